import { RunFailure } from '../support/failures/runFailure.ts';
import { RecountError } from '../support/recount/recount.ts';
import type { History } from './history.ts';
import type { Violation } from './oracles.ts';
import type { RunResult } from './runResult.ts';
import { SCENARIOS, type ScenarioName } from './scenarios.ts';
import type { StoryOptions } from './stage.ts';
import { play } from './swarm/play.ts';
import type { Story } from './swarm/story.ts';

export interface RunRequest {
  readonly scenario?: ScenarioName;
  readonly seed: number;
  /** If set, this story is played in place of the seed's. */
  readonly story?: Story | undefined;
  readonly keepsHistory?: boolean;
  readonly checkDeterminism?: boolean;
}

function failureOf(error: unknown): Omit<Violation, 'kind'> {
  if (error instanceof RecountError)
    return { oracle: 'recount', atMs: error.atMs, message: error.message };
  if (error instanceof RunFailure)
    return { oracle: error.source, atMs: error.atMs, message: error.message };
  return {
    oracle: 'harness',
    atMs: 0,
    message: (error as Error | undefined)?.stack ?? String(error),
  };
}

/** Any error ends only its own run: a recount that differs, an error in the log, or one of the test code. */
export function endedEarly(seed: number, error: unknown, history?: History): RunResult {
  const failure = failureOf(error);
  const { atMs, message } = failure;
  const kind = message
    .replaceAll(/\S*\d\S*/g, '_')
    .replaceAll(/\s+/g, ' ')
    .slice(0, 100);
  return {
    seed: String(seed),
    violations: [{ ...failure, kind }],
    hash: history?.hash() ?? '',
    history: history?.lines ?? [],
    events: history?.count ?? 0,
    simulatedMs: atMs,
  };
}

/** Runs one seed with the real operator. Runs it twice when checking determinism. */
export async function runOne(request: RunRequest): Promise<RunResult> {
  const { scenario = 'faults', story } = request;
  let history: History | undefined;
  const start = story ? (options: StoryOptions) => play(story, options) : SCENARIOS[scenario].run;
  const run = async (): Promise<RunResult> => {
    try {
      return await start({
        seed: String(request.seed),
        keepsHistory: request.keepsHistory ?? false,
        onHistory: (begun) => void (history = begun),
      });
    } catch (error) {
      return endedEarly(request.seed, error, history);
    }
  };
  const first = await run();
  if (!request.checkDeterminism) return first;
  const second = await run();
  if (second.hash === first.hash) return first;
  const message = `the same seed gave two histories: ${first.hash} (${first.events} events) and ${second.hash} (${second.events} events)`;
  return {
    ...first,
    violations: [...first.violations, { oracle: 'determinism', atMs: 0, message }],
  };
}
