import { describe, expect, test } from '@jest/globals';
import { ASSET_NAMES, isAssetName } from '../../local-cluster/assets/catalog.ts';
import type { StepOutcome } from '../gates/runStep.ts';
import { runSteps } from '../gates/runSteps.ts';
import { type Lane, STEPS, type Step } from '../gates/steps.ts';

const step = (name: string, lane: Lane, ...after: readonly string[]): Step => ({
  tier: 'gates',
  name,
  lane,
  after,
  command: [],
  counts: 'gate',
  timeoutMinutes: 1,
});
const outcomeOf = (of: Step): StepOutcome => ({
  step: of,
  passed: 1,
  failed: 0,
  skipped: 0,
  skipReasons: [],
  files: [],
  startedMs: 0,
  tookMs: 0,
  processorMs: 0,
  complaint: '',
});
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Runs steps that end when the test calls `end`. `seen` records every start (+) and end (-). */
function stage(steps: readonly Step[]): {
  readonly seen: string[];
  readonly done: Promise<readonly StepOutcome[]>;
  readonly end: (name: string) => Promise<void>;
} {
  const seen: string[] = [];
  const endings = new Map<string, () => void>();
  const done = runSteps(
    steps,
    {
      starts: ({ name }) => seen.push(`+${name}`),
      ended: ({ step: { name } }) => seen.push(`-${name}`),
    },
    (of) => new Promise((resolve) => endings.set(of.name, () => resolve(outcomeOf(of)))),
  );
  const end = async (name: string): Promise<void> => {
    endings.get(name)?.();
    await turn();
  };
  return { seen, done, end };
}

describe('the steps of npm test', () => {
  test('run in parallel lanes, and the steps in the "timed" lane run one after another', async () => {
    const { seen, done, end } = stage([step('a', 'timed'), step('b', 'timed'), step('c', 'build')]);
    await end('a');
    await end('c');
    await end('b');
    expect((await done).map((outcome) => outcome.step.name)).toEqual(['a', 'b', 'c']);
    expect(seen).toEqual(['+a', '+c', '-a', '+b', '-c', '-b']);
  });

  test('a step waits for its dependencies without blocking later steps in its lane', async () => {
    const { seen, done, end } = stage([
      step('binary', 'build'),
      step('needs it', 'timed', 'binary'),
      step('does not', 'timed', 'not asked for'),
    ]);
    expect(seen).toEqual(['+binary', '+does not']);
    await end('does not');
    expect(seen).toEqual(['+binary', '+does not', '-does not']);
    await end('binary');
    await end('needs it');
    await done;
    expect(seen.slice(3)).toEqual(['-binary', '+needs it', '-needs it']);
  });

  test('each step runs exactly once, even if there are more steps than can run concurrently', async () => {
    const steps = Array.from({ length: 200 }, (_, index) => step(String(index), 'compute'));
    let atOnce = 0;
    let most = 0;
    const outcomes = await runSteps(
      steps,
      { starts: () => undefined, ended: () => undefined },
      async (of) => {
        atOnce += 1;
        most = Math.max(most, atOnce);
        await turn();
        atOnce -= 1;
        return outcomeOf(of);
      },
    );
    expect(outcomes.map((outcome) => outcome.step)).toEqual(steps);
    expect(most).toBeGreaterThan(1);
    expect(most).toBeLessThan(200);
  });

  test('a dependency cycle is an error instead of a hang', async () => {
    const ring = [step('a', 'build', 'b'), step('b', 'build', 'a')];
    await expect(stage(ring).done).rejects.toThrow(/wait for each other/);
  });

  test('no real step builds the programs of benchmarks and drills', () => {
    const lists = STEPS.filter(({ command }) => command.includes('ensure')).map(({ command }) =>
      command.filter(isAssetName),
    );
    // Without names, the command builds every asset.
    expect(lists).not.toContainEqual([]);
    expect(ASSET_NAMES.filter((name) => !lists.flat().includes(name))).toEqual([
      'kueue',
      'karpenter',
    ]);
  });

  test('every dependency of a real step names an existing step', () => {
    const names = new Set(STEPS.map((entry) => entry.name));
    expect(STEPS.flatMap((entry) => entry.after ?? []).filter((name) => !names.has(name))).toEqual(
      [],
    );
    expect(names.size).toBe(STEPS.length);
  });
});
