import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Oracle, Violation } from '../oracles.ts';
import type { RunRequest } from '../runOne.ts';
import { kindOf, type RunResult } from '../runResult.ts';
import { storyOf } from '../scenarios.ts';
import { shrink } from '../swarm/shrink.ts';
import { formatStory, parseStory, type Story } from '../swarm/story.ts';
import { type RunSeed, withWorker } from '../workerProcess.ts';
import type { Fault } from './faults.ts';
import { whyNotPlantable } from './plantFault.ts';

/** These report exceptions and the operator's own checks, which say nothing about the oracles. */
const NOT_A_CATCH: ReadonlySet<Oracle> = new Set(['crash', 'harness', 'lifecycle']);
/** Further attempts only remove single fields, which saves no time in a hunt. */
const MAX_SHRINK_ATTEMPTS = 36;

type Run = (request: RunRequest) => Promise<Pick<RunResult, 'violations' | 'hash'>>;
type Runs = { readonly withFault: Run; readonly withoutFault: Run };

type Verdict =
  | { readonly kind: 'caught'; readonly request: RunRequest; readonly violation: Violation }
  /** `changed` counts the runs whose history the fault changed. */
  | { readonly kind: 'survived'; readonly changed: number }
  | { readonly kind: 'broken'; readonly message: string };

function objection(violations: readonly Violation[], caughtBy = ''): Violation | undefined {
  // Later violations may only follow from a crash.
  const [first] = violations;
  if (first && NOT_A_CATCH.has(first.oracle) && !caughtBy.startsWith(first.oracle))
    return undefined;
  return violations.find((violation) => kindOf(violation).startsWith(caughtBy));
}

/** Returns the first run in which an oracle objects to the fault, and to nothing without it. */
export async function huntFault(
  { caughtBy }: Pick<Fault, 'caughtBy'>,
  requests: readonly RunRequest[],
  run: Runs,
): Promise<Verdict> {
  const hashes = new Map<RunRequest, string>();
  for (const request of requests) {
    const { violations, hash } = await run.withFault(request);
    hashes.set(request, hash);
    const violation = objection(violations, caughtBy);
    if (violation && (await run.withoutFault(request)).violations.length === 0)
      return { kind: 'caught', request, violation };
  }
  let changed = 0;
  for (const [request, hash] of hashes)
    if ((await run.withoutFault(request)).hash !== hash) changed += 1;
  return { kind: 'survived', changed };
}

const storyFileOf = ({ name }: Fault): URL => new URL(`stories/${name}.yaml`, import.meta.url);

/** The run that caught the fault before: its story, or else the seed in its row. */
function storedRun(fault: Fault): readonly RunRequest[] {
  const { scenario, seed } = fault;
  if (!existsSync(storyFileOf(fault))) return seed === undefined ? [] : [{ scenario, seed }];
  const story = parseStory(readFileSync(storyFileOf(fault), 'utf8'));
  return [{ scenario, seed: Number(story.seed), story }];
}

/** Stores the shortest form of the seed's story that fails with the fault, and passes without it. */
async function storeStory(fault: Fault, verdict: Verdict, run: Runs): Promise<void> {
  if (verdict.kind !== 'caught' || verdict.request.story) return;
  const [{ seed }, name] = [verdict.request, kindOf(verdict.violation)];
  const whole = storyOf(fault.scenario, seed);
  if (whole === undefined) return;
  const failing = [whole];
  const fails = async (story: Story): Promise<boolean> => {
    if (objection((await run.withFault({ seed, story })).violations, name)) failing.unshift(story);
    return failing[0] === story;
  };
  await shrink(whole, fails, MAX_SHRINK_ATTEMPTS);
  for (const story of failing)
    if ((await run.withoutFault({ seed, story })).violations.length === 0)
      return writeFileSync(storyFileOf(fault), formatStory({ ...story, name, seed: String(seed) }));
}

interface Hunt {
  readonly faults: readonly Fault[];
  readonly seeds: readonly number[];
  readonly playsStored: boolean;
  readonly shrinks: boolean;
  readonly workers: number;
  readonly print: (line: string) => void;
}

/** Prints a line for each fault, and returns how many were not caught. */
export async function huntFaults(hunt: Hunt): Promise<number> {
  const { faults, seeds, workers, print } = hunt;
  const queue = [...faults];
  const soundResults = new Map<string, Promise<RunResult>>();
  let failed = 0;
  const drain = async (runSound: RunSeed): Promise<void> => {
    const withoutFault: Run = (request) => {
      const key = JSON.stringify(request);
      const result = soundResults.get(key) ?? runSound(request);
      soundResults.set(key, result);
      return result;
    };
    for (let fault = queue.shift(); fault !== undefined; fault = queue.shift()) {
      const verdict = await huntInWorker(fault, hunt, withoutFault);
      if (verdict.kind !== 'caught') failed += 1;
      print(`${fault.name.padEnd(28)} ${describe(fault, verdict, seeds.length)}`);
    }
  };
  await Promise.all(
    Array.from({ length: Math.min(workers, faults.length) }, () => withWorker(undefined, drain)),
  );
  return failed;
}

async function huntInWorker(fault: Fault, hunt: Hunt, withoutFault: Run): Promise<Verdict> {
  const message = whyNotPlantable(fault);
  if (message !== undefined) return { kind: 'broken', message };
  const drawn = hunt.seeds.map((seed) => ({ scenario: fault.scenario, seed }));
  return await withWorker(fault.name, async (withFault) => {
    const requests = [...(hunt.playsStored ? storedRun(fault) : []), ...drawn];
    const verdict = await huntFault(fault, requests, { withFault, withoutFault });
    if (hunt.shrinks) await storeStory(fault, verdict, { withFault, withoutFault });
    return verdict;
  }).catch((error: unknown) => ({ kind: 'broken', message: errorMessage(error) }));
}

function describe({ scenario, bug, caughtBy }: Fault, verdict: Verdict, seeds: number): string {
  switch (verdict.kind) {
    case 'caught': {
      const [{ story, seed }, { oracle, kind, message }] = [verdict.request, verdict.violation];
      return `${story ? 'its story' : `seed ${seed} of ${scenario}`}, by ${oracle}: ${(kind ?? message).slice(0, 120)}`;
    }
    case 'survived':
      return `SURVIVED ${seeds} seeds of ${scenario}, and changed ${verdict.changed} of them: ${caughtBy ? `"${caughtBy}" does not notice` : 'no oracle notices'} that ${bug}`;
    case 'broken':
      return `FAILED: ${verdict.message}`;
  }
}
