import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Oracle, Violation } from '../oracles.ts';
import type { RunRequest } from '../runOne.ts';
import type { RunResult } from '../runResult.ts';
import { type RunSeed, withWorker } from '../workerProcess.ts';
import type { Fault } from './faults.ts';
import { whyNotPlantable } from './plantFault.ts';

/** These report exceptions and the operator's own checks, which say nothing about the oracles. */
const NOT_A_CATCH: ReadonlySet<Oracle> = new Set(['crash', 'harness', 'lifecycle']);

type Run = (request: RunRequest) => Promise<Pick<RunResult, 'violations' | 'hash'>>;

export type Verdict =
  | { readonly kind: 'caught'; readonly seed: number; readonly violation: Violation }
  /** `changed` counts the seeds whose history the fault changed. */
  | { readonly kind: 'survived'; readonly changed: number }
  | { readonly kind: 'broken'; readonly message: string };

/** Returns the first seed on which an oracle objects to the fault, and to nothing without it. */
export async function huntFault(
  { scenario }: Pick<Fault, 'scenario'>,
  seeds: readonly number[],
  run: { readonly withFault: Run; readonly withoutFault: Run },
): Promise<Verdict> {
  const hashes = new Map<RunRequest, string>();
  for (const seed of seeds) {
    const request = {
      scenario,
      seed,
      plant: undefined,
      keepsHistory: false,
      checkDeterminism: false,
    };
    const { violations, hash } = await run.withFault(request);
    hashes.set(request, hash);
    // Later violations may only follow from a crash.
    const [violation] = violations;
    if (violation === undefined || NOT_A_CATCH.has(violation.oracle)) continue;
    if ((await run.withoutFault(request)).violations.length === 0)
      return { kind: 'caught', seed, violation };
  }
  let changed = 0;
  for (const [request, hash] of hashes)
    if ((await run.withoutFault(request)).hash !== hash) changed += 1;
  return { kind: 'survived', changed };
}

interface Hunt {
  readonly faults: readonly Fault[];
  readonly seeds: readonly number[];
  readonly workers: number;
  readonly print: (line: string) => void;
}

/** Prints a line for each fault, and returns how many were not caught. */
export async function huntFaults({ faults, seeds, workers, print }: Hunt): Promise<number> {
  const queue = [...faults];
  const soundResults = new Map<string, Promise<RunResult>>();
  let failed = 0;
  const drain = async (runSound: RunSeed): Promise<void> => {
    const withoutFault: Run = (request) => {
      const key = `${request.scenario} ${request.seed}`;
      const result = soundResults.get(key) ?? runSound(request);
      soundResults.set(key, result);
      return result;
    };
    for (let fault = queue.shift(); fault !== undefined; fault = queue.shift()) {
      const verdict = await huntInWorker(fault, seeds, withoutFault);
      if (verdict.kind !== 'caught') failed += 1;
      print(`${fault.name.padEnd(28)} ${describe(fault, verdict, seeds.length)}`);
    }
  };
  await Promise.all(
    Array.from({ length: Math.min(workers, faults.length) }, () => withWorker(undefined, drain)),
  );
  return failed;
}

async function huntInWorker(
  fault: Fault,
  seeds: readonly number[],
  withoutFault: Run,
): Promise<Verdict> {
  const message = whyNotPlantable(fault);
  if (message !== undefined) return { kind: 'broken', message };
  return await withWorker(fault.name, (withFault) =>
    huntFault(fault, seeds, { withFault, withoutFault }),
  ).catch((error: unknown) => ({ kind: 'broken', message: errorMessage(error) }));
}

function describe({ scenario, bug }: Fault, verdict: Verdict, seeds: number): string {
  switch (verdict.kind) {
    case 'caught': {
      const { oracle, kind, message } = verdict.violation;
      return `seed ${verdict.seed} of ${scenario}, by ${oracle}: ${(kind ?? message).slice(0, 120)}`;
    }
    case 'survived':
      return `SURVIVED ${seeds} seeds of ${scenario}, and changed ${verdict.changed} of them: no oracle notices that ${bug}`;
    case 'broken':
      return `FAILED: ${verdict.message}`;
  }
}
