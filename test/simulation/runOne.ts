import { RunFailure } from '../support/failures/runFailure.ts';
import { RecountError } from '../support/recount/recount.ts';
import type { History } from './history.ts';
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

/** A recount that differs, an error in the log or a judge that throws ends the run at that step. */
function endedEarly({ seed }: RunRequest, error: unknown, history?: History): RunResult {
  if (!(error instanceof RecountError || error instanceof RunFailure)) throw error;
  const { atMs, message } = error;
  const kind = message.replaceAll(/\S*\d\S*/g, '_').slice(0, 100);
  return {
    seed: String(seed),
    violations: [
      { oracle: error instanceof RunFailure ? error.source : 'recount', atMs, kind, message },
    ],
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
  const run = (): Promise<RunResult> =>
    start({
      seed: String(request.seed),
      keepsHistory: request.keepsHistory ?? false,
      onHistory: (begun) => void (history = begun),
    }).catch((error: unknown) => endedEarly(request, error, history));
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
