import { describe, expect, test } from '@jest/globals';
import { ASSET_NAMES, isAssetName, unitOf } from '../../local-cluster/assets/catalog.ts';
import { DEFAULT_KUBERNETES } from '../../local-cluster/assets/kubernetesVersions.ts';
import type { StepOutcome } from '../gates/runStep.ts';
import { runSteps } from '../gates/runSteps.ts';
import { type Lane, STEPS, type Step, stepsOf, TIERS } from '../gates/steps.ts';
import { SUITES, suiteOf } from '../gates/suites.ts';
import { projectOf, TEST_FILES } from '../gates/testFiles.ts';

const step = (name: string, lane: Lane, ...after: readonly string[]): Step => ({
  tier: 'gates',
  suite: 'short',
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
  skippedTests: [],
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
      'jobset',
      'lws',
      'kuberay',
      'mpi-operator',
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

describe('the suites', () => {
  test('run every test file exactly once between them', () => {
    expect(TEST_FILES.map(({ path }) => path)).toContain('test/unit/runSteps.test.ts');
    const steps = SUITES.flatMap((suite) => stepsOf([suite]));
    const runs = (file: (typeof TEST_FILES)[number]): number =>
      steps.filter(({ command }) => command.includes(projectOf(file))).length;
    expect(TEST_FILES.filter((file) => runs(file) !== 1)).toEqual([]);
  });

  test('share only the steps that fetch programs', () => {
    const shared = stepsOf(['short']).filter((entry) => stepsOf(['long']).includes(entry));
    expect(shared.filter(({ lane }) => lane !== 'build')).toEqual([]);
  });

  test.each([
    ['operator/src/jobs/new.test.ts', 'short'],
    ['test/simulation/new.test.ts', 'long'],
    ['test/integration/new.test.ts', 'long'],
    ['test/e2e/new.test.ts', 'extra'],
  ])('a new file %s is in the %s suite', (path, suite) => {
    expect(suiteOf(path)).toBe(suite);
  });

  test('npm test has tests of every tier', () => {
    const tests = stepsOf(['short']).filter(({ lane }) => lane !== 'build');
    expect(new Set(tests.map(({ tier }) => tier))).toEqual(new Set(TIERS));
  });

  test('no test starts before the gates have reported', () => {
    const gates = STEPS.filter(({ tier }) => tier === 'gates').map(({ name }) => name);
    const early = STEPS.filter(({ tier, lane }) => tier !== 'gates' && lane !== 'build').filter(
      ({ after = [] }) => gates.some((name) => !after.includes(name)),
    );
    expect(early).toEqual([]);
  });

  test('npm test compiles only one program: all others have packages', () => {
    const units = stepsOf(['short']).flatMap(({ command }) =>
      command.filter(isAssetName).map((name) => unitOf(name, DEFAULT_KUBERNETES)),
    );
    const built = units.filter(({ conda, debian }) => (conda ?? debian) === undefined);
    expect(built.map(({ name }) => name)).toEqual(['cni']);
  });

  test('where real nodes cannot run, npm test fetches none of their programs', () => {
    const fetched = stepsOf(['short'], false).flatMap(({ command }) => command.filter(isAssetName));
    expect(fetched).toContain('kube-apiserver');
    expect(fetched).not.toContain('cni');
  });

  test.each([
    ['test/e2e/mainJob.test.ts', 'short'],
    ['test/integration/chart/tenant.test.ts', 'long'],
    ['test/e2e/upgrade.test.ts', 'long'],
    ['test/e2e/upgrade.test.ts', 'long'],
  ])('CI runs %s, in the %s suite', (path, suite) => {
    expect(TEST_FILES.find((file) => file.path === path)?.suite).toBe(suite);
  });
});
