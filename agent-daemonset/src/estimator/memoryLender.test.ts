import { expect, test } from '@jest/globals';
import {
  GUARANTEED_UID,
  hostOf,
  procFiles,
  somePods,
  v2Files,
} from '../../../test/support/agent/cgroupTrees.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { UsageSampler } from '../usage/usageSampler.ts';
import { DEFAULT_MEMORY_CONFIG } from './estimateMemory.ts';
import { MemoryLender } from './memoryLender.ts';

const PATHS = { proc: '/proc', sys: '/sys' };
const GIB = 2 ** 30;
const OWNERS = [{ uid: GUARANTEED_UID, ownsBytes: 4 * GIB, keepsBytes: 0 }];
const ANSWER = JSON.stringify({ memory: { freeBytes: 0, owners: OWNERS, borrowers: [] } });

/** An 8 GiB node with an owner that requested 4 GiB and uses almost nothing. */
class Scene {
  readonly clock = new FakeClock();
  readonly files = hostOf(
    v2Files(
      somePods().map((pod) => ({ ...pod, peakBytes: GIB / 8 })),
      'systemd',
    ),
    procFiles(4, 1000),
  );
  readonly sampler = new UsageSampler(this.files, this.clock, {
    paths: PATHS,
    cgroupRoot: '/',
    nodeUsage: 'machine',
  });
  readonly lender = new MemoryLender({
    files: this.files,
    clock: this.clock,
    paths: PATHS,
    cgroupRoot: '/',
    config: { ...DEFAULT_MEMORY_CONFIG, calmSamples: 1, growPercent: 100 },
  });

  lends(): { readonly isLending: boolean; readonly limitedBy: string } {
    const { bytes, limitedBy } = this.lender.estimate(this.sampler.sample(), undefined);
    return { isLending: bytes > 3 * GIB, limitedBy };
  }
}

test("stops lending memory 30 seconds after the operator's last reply, and resumes at the next reply", async () => {
  const scene = new Scene();
  scene.lender.learn(ANSWER);
  expect(scene.lends()).toEqual({ isLending: true, limitedBy: 'slack' });
  await scene.clock.advance(30_000);
  expect(scene.lends().isLending).toBe(true);
  await scene.clock.advance(1000);
  expect(scene.lends()).toEqual({ isLending: false, limitedBy: 'noOperator' });
  await scene.clock.advance(569_000);
  scene.lender.learn(ANSWER);
  expect(scene.lends().isLending).toBe(true);
});

test.each(['', 'Accepted', '{}', 'null', '{"memory":'])(
  'the operator reply %j stops lending, even if an earlier reply allowed it',
  (answer) => {
    const scene = new Scene();
    scene.lender.learn(ANSWER);
    scene.lender.learn(answer);
    expect(scene.lends()).toEqual({ isLending: false, limitedBy: 'noOperator' });
  },
);

test('lends nothing while the cgroups are missing or the node cannot be measured', () => {
  const scene = new Scene();
  scene.lender.learn(ANSWER);
  expect(scene.lender.estimate(undefined, undefined)).toMatchObject({ limitedBy: 'noData' });
  scene.files.remove('/sys/fs/cgroup/kubepods.slice');
  expect(scene.lends()).toEqual({ isLending: false, limitedBy: 'noData' });
});

test('restores the history saved by an earlier process, and ignores invalid data', async () => {
  const first = new Scene();
  for (const peakBytes of [GIB / 8, GIB, GIB]) {
    const pods = somePods().map((pod) => ({ ...pod, peakBytes }));
    first.files.write(v2Files(pods, 'systemd'));
    first.lender.learn(ANSWER);
    first.lends();
    await first.clock.advance(60_000);
  }
  const learned = first.lender.save();
  const next = new Scene();
  expect(next.lender.save()).not.toBe(learned);
  for (const text of [learned, learned.slice(0, 20), undefined]) {
    next.lender.restore(text);
    expect(next.lender.save()).toBe(learned);
  }
  next.lender.learn(ANSWER);
  // An owner whose usage once grew by 900 MiB may do so again.
  expect(next.lends()).toEqual({ isLending: false, limitedBy: 'slack' });
});
