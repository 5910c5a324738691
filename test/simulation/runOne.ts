import { RunFailure } from '../support/failures/runFailure.ts';
import { RecountError } from '../support/recount/recount.ts';
import type { History } from './history.ts';
import { plantNamed, SCENARIOS, type ScenarioName } from './scenarios.ts';
import type { RunResult } from './world.ts';

export interface RunRequest {
  readonly scenario?: ScenarioName;
  readonly seed: number;
  readonly plant: string | undefined;
  readonly keepsHistory: boolean;
  readonly checkDeterminism: boolean;
}

/** A recount that differs, an error in the log or a judge that throws ends the run at that step. */
function endedEarly({ seed }: RunRequest, error: unknown, history?: History): RunResult {
  if (!(error instanceof RecountError || error instanceof RunFailure)) throw error;
  const { atMs, message } = error;
  return {
    seed: String(seed),
    violations: [{ oracle: error instanceof RunFailure ? error.source : 'recount', atMs, message }],
    hash: history?.hash() ?? '',
    history: history?.lines ?? [],
    events: history?.count ?? 0,
    simulatedMs: atMs,
    convergedAfterMs: undefined,
  };
}

/** Runs one seed with the real operator. Runs it twice when checking determinism. */
export async function runOne(request: RunRequest): Promise<RunResult> {
  const { scenario = 'faults' } = request;
  const plant = request.plant === undefined ? undefined : plantNamed(scenario, request.plant);
  let history: History | undefined;
  const run = (): Promise<RunResult> =>
    SCENARIOS[scenario]
      .run({
        seed: String(request.seed),
        keepsHistory: request.keepsHistory,
        onHistory: (begun) => void (history = begun),
        ...(plant !== undefined && { sabotage: plant.wrap }),
      })
      .catch((error: unknown) => endedEarly(request, error, history));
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
