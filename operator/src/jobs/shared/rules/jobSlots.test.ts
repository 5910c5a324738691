import { describe, expect, test } from '@jest/globals';
import { isTerminal, TASK_STATES, type TaskState } from '../../../../../common/model/taskState.ts';
import * as fc from '../../../../../test/support/fastCheck.ts';
import { DEFAULT_BACKOFF } from './flapping.ts';
import { decideSlots } from './jobSlots.ts';
import type { SlotPod, SlotsInput } from './slots.ts';

const JOB = 'u1';
const NOW = 10_000_000;

function pod(
  instance: number,
  generation: number,
  state: TaskState,
  more: Partial<SlotPod> = {},
): SlotPod {
  return {
    name: `web-${JOB}-${instance}-${generation}`,
    uid: `uid-${instance}-${generation}`,
    jobUidHash: JOB,
    instance,
    generation,
    templateHash: 'h1',
    state,
    deleting: false,
    createdAtMs: NOW - 9_000_000,
    startedAtMs: NOW - 9_000_000,
    ...(isTerminal(state) ? { terminalAtMs: NOW - 1000 } : {}),
    flaps: 0,
    failures: 0,
    ...more,
  };
}

function input(
  replicas: number,
  pods: readonly SlotPod[],
  more: Partial<SlotsInput> = {},
): SlotsInput {
  return {
    replicas,
    jobUidHash: JOB,
    pods,
    nowMs: NOW,
    retentionMs: 120_000,
    restart: { kind: 'service' },
    backoff: DEFAULT_BACKOFF,
    templateHash: 'h1',
    ...more,
  };
}

const bounded = (
  more: Partial<Extract<SlotsInput['restart'], { kind: 'completion' }>> = {},
): Partial<SlotsInput> => ({
  restart: { kind: 'completion', maxRetries: 1, finished: '', failed: '', ...more },
});

/** Summarises the decision, with `pending` as instance/generation and the rest as Pod names. */
function check(given: SlotsInput) {
  const decision = decideSlots(given);
  return {
    pending: decision.pending.map((slot) => `${slot.instance}/${slot.generation}`),
    kill: decision.kill.map(
      ({ pod: victim, why }) => `${victim.instance}/${victim.generation} ${why}`,
    ),
    release: decision.release.map((dead) => `${dead.instance}/${dead.generation}`),
  };
}
const OLD = { terminalAtMs: NOW - 120_000 };

describe('decideSlots for a service', () => {
  test('a job without Pods requests generation 0 of every instance', () => {
    expect(check(input(2, []))).toEqual({ pending: ['0/0', '1/0'], kill: [], release: [] });
  });

  test.each(TASK_STATES.filter((state) => !isTerminal(state)))(
    'a Pod in %s occupies its slot, even while it is being deleted',
    (state) => {
      expect(check(input(1, [pod(0, 3, state, { deleting: true })])).pending).toEqual([]);
    },
  );

  test('the replacement of a dead instance gets the highest generation seen plus one', () => {
    const pods = [pod(0, 4, 'KILLED'), pod(0, 2, 'FAILED')];
    expect(check(input(1, pods)).pending).toEqual(['0/5']);
  });

  test('a terminated Pod is released only after its successor exists and the retention period has passed', () => {
    expect(check(input(1, [pod(0, 0, 'KILLED', OLD)])).release).toEqual([]);
    expect(check(input(1, [pod(0, 0, 'KILLED'), pod(0, 1, 'RUNNING')])).release).toEqual([]);
    expect(check(input(1, [pod(0, 0, 'KILLED', OLD), pod(0, 1, 'RUNNING')])).release).toEqual([
      '0/0',
    ]);
  });

  test("schedules a wake-up for when a superseded Pod's retention period ends", () => {
    const decision = decideSlots(input(1, [pod(0, 0, 'KILLED'), pod(0, 1, 'RUNNING')]));
    expect(decision.nextWakeMs).toBe(NOW - 1000 + 120_000);
  });

  test('surplus instances are killed, the highest first', () => {
    const pods = [
      pod(0, 0, 'RUNNING'),
      pod(1, 0, 'RUNNING'),
      pod(2, 1, 'STARTING'),
      pod(3, 0, 'KILLED', OLD),
    ];
    expect(check(input(1, pods))).toEqual({
      pending: [],
      kill: ['2/1 Surplus', '1/0 Surplus'],
      release: ['3/0'],
    });
  });

  test('the numbers of the instances may have gaps', () => {
    const pods = [pod(0, 0, 'RUNNING'), pod(2, 0, 'RUNNING'), pod(5, 1, 'KILLED')];
    expect(check({ ...input(0, pods), replicas: new Set([5, 2]) })).toEqual({
      pending: ['5/2'],
      kill: ['0/0 Surplus'],
      release: [],
    });
  });

  test('keeps the lower generation when an instance has two live Pods', () => {
    const pods = [pod(0, 1, 'RUNNING'), pod(0, 0, 'RUNNING')];
    expect(check(input(1, pods)).kill).toEqual(['0/1 Duplicate']);
    const leaving = [pod(0, 0, 'KILLING', { deleting: true }), pod(0, 1, 'RUNNING')];
    expect(check(input(1, leaving)).kill).toEqual([]);
  });

  test('kills and releases Pods of an earlier job with the same name, and ignores their generations', () => {
    const pods = [
      pod(0, 7, 'RUNNING', { jobUidHash: 'u0' }),
      pod(1, 7, 'KILLED', { jobUidHash: 'u0', ...OLD }),
    ];
    expect(check(input(2, pods))).toEqual({
      pending: ['0/0', '1/0'],
      kill: ['0/7 OtherJob'],
      release: ['1/7'],
    });
  });

  test('a stopping job requests no Pods, and its ended Pods skip the retention period only if the job is deleted', () => {
    const pods = [pod(0, 0, 'RUNNING'), pod(1, 0, 'KILLED')];
    expect(check(input(2, pods, { stopping: true }))).toEqual({
      pending: [],
      kill: ['0/0 JobStopping'],
      release: [],
    });
    expect(check(input(2, pods, { jobDeleted: true })).release).toEqual(['1/0']);
  });

  test('a lost Pod that may still run is killed and replaced', () => {
    const lost = pod(0, 0, 'LOST', { mayStillRun: true });
    expect(check(input(1, [lost]))).toEqual({ pending: ['0/1'], kill: ['0/0 Lost'], release: [] });
  });

  test('each consecutive short run doubles the back-off, and a long run resets it', () => {
    const crashed = { startedAtMs: NOW - 2000, terminalAtMs: NOW - 1000 };
    const first = decideSlots(input(1, [pod(0, 0, 'FAILED', crashed)])).pending[0];
    expect(first).toMatchObject({ flaps: 1, failures: 1, notBeforeMs: NOW - 1000 + 30_000 });
    const third = decideSlots(input(1, [pod(0, 2, 'FAILED', { ...crashed, flaps: 2 })])).pending[0];
    expect(third).toMatchObject({ flaps: 3, notBeforeMs: NOW - 1000 + 120_000 });
    const healthy = decideSlots(input(1, [pod(0, 2, 'FAILED', { flaps: 9 })])).pending[0];
    expect(healthy).toEqual({ instance: 0, generation: 3, flaps: 0, failures: 1 });
  });

  test('short runs of a different template cause no back-off', () => {
    const crashed = { startedAtMs: NOW - 2000, terminalAtMs: NOW - 1000, flaps: 3 };
    const mended = input(1, [pod(0, 3, 'FAILED', crashed)], { templateHash: 'h2' });
    expect(decideSlots(mended).pending).toEqual([
      { instance: 0, generation: 4, flaps: 0, failures: 1 },
    ]);
  });

  test('short runs from before the job was scaled to 0 cause no back-off', () => {
    const crashed = (createdAtMs: number): SlotPod =>
      pod(0, 3, 'FAILED', { createdAtMs, startedAtMs: NOW - 2000, flaps: 3 });
    const rested = { restedAtMs: NOW - 5000 };
    expect(decideSlots(input(1, [crashed(NOW - 5000)], rested)).pending).toEqual([
      { instance: 0, generation: 4, flaps: 0, failures: 1 },
    ]);
    expect(decideSlots(input(1, [crashed(NOW - 4000)], rested)).pending).toMatchObject([
      { flaps: 4, notBeforeMs: NOW - 1000 + 240_000 },
    ]);
  });
});

describe('(describe) decideSlots for a job that runs to completion', () => {
  test('finished instances are not rerun, and their Pods are released only after the result is recorded', () => {
    const pods = [pod(0, 0, 'FINISHED', OLD), pod(1, 0, 'RUNNING')];
    const seen = decideSlots(input(2, pods, bounded()));
    expect(seen).toMatchObject({ pending: [], kill: [], release: [], finished: '0', failed: '' });
    expect(check(input(2, pods, bounded({ finished: '0' }))).release).toEqual(['0/0']);
    expect(check(input(2, [], bounded({ finished: '0-1' }))).pending).toEqual([]);
  });

  test('keeps a Pod whose result is not yet recorded when the job is scaled down or suspended', () => {
    const pods = [pod(1, 0, 'FINISHED', OLD)];
    expect(check(input(1, pods, bounded())).release).toEqual([]);
    expect(check(input(2, pods, { ...bounded(), stopping: true })).release).toEqual([]);
  });

  test('retries a failed instance with back-off, then marks it as failed', () => {
    const retry = decideSlots(input(1, [pod(0, 0, 'FAILED')], bounded()));
    expect(retry.pending).toEqual([
      { instance: 0, generation: 1, flaps: 0, failures: 1, notBeforeMs: NOW - 1000 + 30_000 },
    ]);
    const over = decideSlots(input(1, [pod(0, 1, 'FAILED', { failures: 1 })], bounded()));
    expect(over).toMatchObject({ pending: [], failed: '0' });
  });

  test('a retry with a different template has no back-off, but still counts as a retry', () => {
    const retry = decideSlots(
      input(1, [pod(0, 0, 'FAILED')], { ...bounded(), templateHash: 'h2' }),
    );
    expect(retry.pending).toEqual([{ instance: 0, generation: 1, flaps: 0, failures: 1 }]);
  });

  test('an instance counts as finished if one attempt finished, even if another failed permanently', () => {
    const pods = [pod(0, 1, 'FAILED', { failures: 1 }), pod(0, 2, 'FINISHED')];
    expect(decideSlots(input(1, pods, bounded()))).toMatchObject({ finished: '0', failed: '' });
  });

  test('a killed or lost attempt does not use up a retry', () => {
    const after = decideSlots(input(1, [pod(0, 3, 'LOST', { failures: 1 })], bounded()));
    expect(after.pending).toEqual([{ instance: 0, generation: 4, flaps: 0, failures: 1 }]);
  });

  test('limits concurrent instances to the parallelism, starting with the lowest numbers', () => {
    const pods = [pod(0, 0, 'FINISHED'), pod(1, 0, 'RUNNING')];
    expect(check(input(5, pods, bounded({ parallelism: 2 }))).pending).toEqual(['2/0']);
  });

  test('a second attempt of a finished instance is stopped', () => {
    const pods = [pod(0, 0, 'FINISHED'), pod(0, 1, 'RUNNING')];
    expect(check(input(1, pods, bounded())).kill).toEqual(['0/1 InstanceDone']);
  });
});

describe('decideSlots for arbitrary Pods', () => {
  const anyPod = fc
    .record({
      instance: fc.nat(3),
      generation: fc.nat(3),
      state: fc.constantFrom(...TASK_STATES),
      deleting: fc.boolean(),
      jobUidHash: fc.constantFrom(JOB, 'u0'),
      ageMs: fc.nat(300_000),
      flaps: fc.nat(4),
      failures: fc.nat(3),
      mayStillRun: fc.boolean(),
    })
    .map(({ instance, generation, state, ageMs, ...more }) =>
      pod(instance, generation, state, {
        ...more,
        ...(isTerminal(state) ? { terminalAtMs: NOW - ageMs } : {}),
      }),
    );
  const inputs = fc
    .record({
      replicas: fc.nat(4),
      pods: fc.uniqueArray(anyPod, {
        maxLength: 8,
        selector: (slotPod) => `${slotPod.jobUidHash} ${slotPod.instance} ${slotPod.generation}`,
      }),
      stopping: fc.boolean(),
      jobDeleted: fc.boolean(),
      restart: fc.oneof(
        fc.constant({ kind: 'service' } as const),
        fc.record({
          kind: fc.constant('completion' as const),
          maxRetries: fc.nat(2),
          finished: fc.constantFrom('', '0', '1-2'),
          failed: fc.constantFrom('', '3'),
        }),
      ),
    })
    .map(({ replicas, pods, ...more }) => input(replicas, pods, more));

  test('never requests a second live Pod for an instance, and always uses a generation above all existing generations', () => {
    fc.assert(
      fc.property(inputs, (given) => {
        const own = given.pods.filter((slotPod) => slotPod.jobUidHash === JOB);
        for (const slot of decideSlots(given).pending) {
          const same = own.filter((slotPod) => slotPod.instance === slot.instance);
          expect(same.every((slotPod) => isTerminal(slotPod.state))).toBe(true);
          expect(same.every((slotPod) => slotPod.generation < slot.generation)).toBe(true);
          expect(slot.instance).toBeLessThan(Number(given.replicas));
        }
      }),
      { numRuns: 2000 },
    );
  });

  test('never releases a live Pod, a Pod in its retention period unless it is deleted, or the latest Pod of a pending slot', () => {
    fc.assert(
      fc.property(inputs, (given) => {
        const decision = decideSlots(given);
        const wanted = new Set(decision.pending.map((slot) => slot.instance));
        for (const dead of decision.release) {
          expect(isTerminal(dead.state)).toBe(true);
          if (given.jobDeleted !== true && !dead.deleting)
            expect(NOW - (dead.terminalAtMs ?? NOW)).toBeGreaterThanOrEqual(given.retentionMs);
          const isLast = !given.pods.some(
            (otherPod) =>
              otherPod.jobUidHash === dead.jobUidHash &&
              otherPod.instance === dead.instance &&
              otherPod.generation > dead.generation,
          );
          if (dead.jobUidHash === JOB && wanted.has(dead.instance)) expect(isLast).toBe(false);
        }
      }),
      { numRuns: 2000 },
    );
  });

  test('after the kills, each instance has at most one live Pod that is not being deleted', () => {
    fc.assert(
      fc.property(inputs, (given) => {
        const killed = new Set(
          decideSlots(given).kill.map(({ pod: victim }) => victim.name + victim.jobUidHash),
        );
        const staying = given.pods.filter(
          (slotPod) =>
            !isTerminal(slotPod.state) &&
            !slotPod.deleting &&
            !killed.has(slotPod.name + slotPod.jobUidHash),
        );
        const instances = staying.map((slotPod) => slotPod.instance);
        expect(new Set(instances).size).toBe(instances.length);
        expect(instances.every((instance) => instance < Number(given.replicas))).toBe(true);
      }),
      { numRuns: 2000 },
    );
  });
});
