import { describe, expect, test } from '@jest/globals';
import { TASK_STATES } from '../../../../../common/model/taskState.ts';
import * as fc from '../../../../../test/support/fastCheck.ts';
import { decideJobUpdate, type UpdateInput, type UpdateInstance } from './jobUpdate.ts';

const NOW = 1_000_000;
const NONE: ReadonlySet<number> = new Set();

function instance(
  number: number,
  hash: 'old' | 'new',
  more: Partial<UpdateInstance> = {},
): UpdateInstance {
  return {
    instance: number,
    state: 'RUNNING',
    templateHash: hash,
    ready: true,
    sinceMs: 0,
    ...more,
  };
}
/** Returns an instance whose image cannot be pulled. */
const broken = (number: number, hash: 'old' | 'new' = 'old'): UpdateInstance =>
  instance(number, hash, { state: 'ASSIGNED', ready: false });

function decide(instances: readonly UpdateInstance[], more: Partial<UpdateInput> = {}) {
  return decideJobUpdate({
    wanted: [0, 1, 2],
    instances,
    targetHash: 'new',
    batchSize: 1,
    watchMs: 10_000,
    before: { replaced: NONE, waiting: NONE },
    throttled: NONE,
    replaceable: ({ inTurn, count }) => inTurn.slice(0, count),
    nowMs: NOW,
    ...more,
  });
}

describe('a healthy instance', () => {
  test('is stopped for the update in order of instance number, one instance at a time', () => {
    const decision = decide([instance(0, 'new'), instance(1, 'old'), instance(2, 'old')]);
    expect(decision).toMatchObject({ kind: 'Rolling', updated: 1, restart: [1], waitingFor: [] });
  });

  test.each([
    { name: 'not ready', more: { ready: false } },
    { name: 'still starting', more: { state: 'STARTING' as const, ready: false } },
    { name: 'being stopped', more: { state: 'RESTARTING' as const } },
  ])('is not stopped while an updated instance is $name', ({ more }) => {
    const decision = decide([instance(0, 'new', more), instance(1, 'old'), instance(2, 'old')]);
    expect(decision).toMatchObject({ kind: 'Rolling', restart: [], waitingFor: [0] });
  });

  test('is not stopped while a stopped instance has no replacement Pod yet', () => {
    const before = { replaced: new Set([0]), waiting: NONE };
    expect(decide([instance(1, 'old'), instance(2, 'old')], { before })).toMatchObject({
      restart: [],
      waitingFor: [0],
      absences: before,
    });
  });

  test('is not stopped while another instance is in back-off after failing on the new template', () => {
    const throttled = new Set([0]);
    expect(decide([instance(1, 'old'), instance(2, 'old')], { throttled })).toMatchObject({
      restart: [],
      waitingFor: [0],
    });
  });

  test('is not stopped until the previous instance has been ready for watchMs, and the next check is scheduled', () => {
    const watched = instance(0, 'new', { sinceMs: NOW - 4000 });
    expect(decide([watched, instance(1, 'old'), instance(2, 'old')])).toMatchObject({
      restart: [],
      waitingFor: [0],
      nextWakeMs: NOW + 6000,
    });
    const last = [instance(0, 'new'), instance(1, 'new'), { ...watched, instance: 2 }];
    expect(decide(last).kind).toBe('Rolling');
    expect(decide(last, { nowMs: NOW + 6000 })).toEqual({
      kind: 'RolledForward',
      updated: 3,
      arrived: 3,
      failed: 0,
    });
  });

  test('is skipped in favour of another instance if its replacement would not fit', () => {
    const replaceable: UpdateInput['replaceable'] = ({ inTurn }) =>
      inTurn.filter((number) => number === 2);
    const all = [instance(0, 'old'), instance(1, 'old'), instance(2, 'old')];
    expect(decide(all, { replaceable })).toMatchObject({ restart: [2] });
    expect(decide(all, { replaceable: () => [] })).toMatchObject({ restart: [] });
  });

  test('is not stopped again while it is being stopped', () => {
    const leaving = instance(0, 'old', { state: 'RESTARTING' });
    expect(decide([leaving, instance(1, 'old'), instance(2, 'old')])).toMatchObject({
      restart: [],
    });
  });
});

describe('with waitForBatch', () => {
  const wanted = [0, 1, 2, 3];
  const batch = { wanted, batchSize: 2, waitForBatch: true };
  const [arrived, arriving] = [instance(0, 'new'), instance(1, 'new', { sinceMs: NOW - 1000 })];
  const old = [instance(2, 'old'), instance(3, 'old')];

  test('the next batch begins after all instances of the previous batch have been ready for watchMs', () => {
    const half = [arrived, arriving, ...old];
    expect(decide(half, { ...batch, waitForBatch: false })).toMatchObject({ restart: [2] });
    expect(decide(half, batch)).toMatchObject({ restart: [], waitingFor: [1] });
    expect(decide([arrived, instance(1, 'new'), ...old], batch)).toMatchObject({ restart: [2, 3] });
  });

  test('an instance that could not be stopped is stopped again as part of its batch', () => {
    const before = { replaced: new Set([0, 1]), waiting: NONE };
    const leaving = instance(0, 'old', { state: 'RESTARTING' });
    expect(decide([leaving, instance(1, 'old'), ...old], { ...batch, before })).toMatchObject({
      restart: [1],
    });
  });
});

describe('an instance that waits for capacity', () => {
  test('does not delay the update, which may free that capacity', () => {
    expect(decide([instance(0, 'old'), instance(1, 'old')])).toMatchObject({
      restart: [0],
      waitingFor: [],
      absences: { replaced: NONE, waiting: new Set([2]) },
    });
  });

  test('can take the capacity freed by a replaced instance, and the replaced instance then waits', () => {
    const before = { replaced: new Set([0]), waiting: new Set([2]) };
    const starting = [instance(1, 'old'), broken(2, 'new')];
    expect(decide(starting, { before })).toMatchObject({
      restart: [],
      waitingFor: [2],
      absences: { replaced: NONE, waiting: new Set([0]) },
    });
    const arrived = [instance(1, 'old'), instance(2, 'new')];
    expect(decide(arrived, { before })).toMatchObject({ restart: [1] });
  });

  test('does not take the capacity of an instance that is still being stopped', () => {
    const before = { replaced: new Set([0]), waiting: new Set([2]) };
    const leaving = instance(0, 'old', { state: 'RESTARTING' });
    expect(decide([leaving, instance(1, 'old'), instance(2, 'new')], { before })).toMatchObject({
      restart: [],
      absences: { replaced: new Set([0]) },
    });
  });
});

describe('an unhealthy instance', () => {
  test('is replaced immediately, regardless of how many instances are unhealthy', () => {
    expect(decide([broken(0), broken(1), broken(2)])).toMatchObject({ restart: [0, 1, 2] });
  });

  test('is replaced first, and healthy instances keep running until its replacement is ready', () => {
    const unready = instance(2, 'old', { ready: false });
    expect(decide([instance(0, 'old'), instance(1, 'old'), unready])).toMatchObject({
      restart: [2],
    });
  });

  test('is replaced only within the batch size until an instance of the new template has become ready', () => {
    const unready = instance(2, 'old', { ready: false });
    expect(decide([broken(0, 'new'), instance(1, 'old'), unready])).toMatchObject({ restart: [] });
    expect(decide([broken(0, 'new'), instance(1, 'old'), unready], { batchSize: 2 })).toMatchObject(
      { restart: [2] },
    );
  });

  test('is replaced before any healthy instance, even with a batch size above 1', () => {
    const mixed = [broken(0), broken(1), instance(2, 'old'), instance(3, 'old')];
    expect(decide(mixed, { wanted: [0, 1, 2, 3], batchSize: 2 })).toMatchObject({
      restart: [0, 1],
    });
  });
});

describe('an instance whose failure is tolerated', () => {
  const tolerated = new Set([0]);
  const [two, three] = [instance(1, 'old'), instance(2, 'old')];

  test.each([
    { name: 'has a Pod that never got ready', live: [broken(0, 'new')], throttled: NONE },
    { name: 'waits for its back-off', live: [], throttled: tolerated },
    { name: 'is about to start again', live: [], throttled: NONE },
  ])('does not delay other instances when it $name', ({ live, throttled }) => {
    const more = { tolerated, throttled };
    expect(decide([...live, two, three], more)).toMatchObject({
      restart: [1],
      waitingFor: [],
      failed: 1,
    });
    const others = [instance(1, 'new'), instance(2, 'new')];
    expect(decide([...live, ...others], more)).toMatchObject({
      kind: 'RolledForward',
      arrived: 2,
      failed: 1,
    });
  });

  test('counts towards the limit on updated instances, and is treated like any other instance once it is healthy', () => {
    expect(decide([broken(0, 'new'), two, three], { tolerated, limit: 1 })).toMatchObject({
      restart: [],
    });
    const recovered = instance(0, 'new', { sinceMs: NOW - 1000 });
    expect(decide([recovered, two, three], { tolerated })).toMatchObject({
      restart: [],
      waitingFor: [0],
    });
  });

  test('does not take the capacity of a replaced instance when it restarts', () => {
    const before = { replaced: new Set([1]), waiting: new Set([0]) };
    expect(decide([broken(0, 'new'), three], { tolerated, before })).toMatchObject({
      restart: [],
      waitingFor: [1],
      absences: { replaced: new Set([1]) },
    });
  });
});

describe('the limit on updated instances', () => {
  const [first, two, three] = [instance(0, 'new'), instance(1, 'old'), instance(2, 'old')];

  test('stops the update of healthy instances once it is reached', () => {
    expect(decide([first, two, three], { limit: 1 })).toMatchObject({ restart: [], arrived: 1 });
    expect(decide([first, two, three], { limit: 2, batchSize: 3 })).toMatchObject({ restart: [1] });
  });

  test('also applies to unhealthy instances and to instances without a Pod', () => {
    expect(decide([broken(0), broken(1), broken(2)], { limit: 1 })).toMatchObject({ restart: [0] });
    const behind = new Set([1, 2]);
    expect(decide([first], { behind, limit: 2 })).toMatchObject({ restart: [], catchUp: [1] });
    expect(decide([first], { behind, limit: 1 })).toMatchObject({ restart: [], catchUp: [] });
  });

  test('includes a stopped instance that has no replacement Pod yet', () => {
    const before = { replaced: new Set([0]), waiting: NONE };
    expect(decide([two, three], { before, limit: 1, batchSize: 3 })).toMatchObject({ restart: [] });
  });
});

describe('rolling update', () => {
  const anyInstance = fc.record({
    state: fc.constantFrom(...TASK_STATES),
    templateHash: fc.constantFrom('old', 'new'),
    ready: fc.boolean(),
    sinceMs: fc.constantFrom(0, NOW - 5000),
  });
  const isUp = (candidate: UpdateInstance | undefined): boolean =>
    candidate?.state === 'RUNNING' && candidate.ready;

  test('stops at most batchSize healthy instances, minus the instances that are already being updated', () => {
    fc.assert(
      fc.property(
        fc.array(anyInstance, { minLength: 1, maxLength: 6 }),
        fc.integer({ min: 1, max: 3 }),
        (drawn, batchSize) => {
          const instances = drawn.map((fields, index) => ({ ...fields, instance: index }));
          const wanted = instances.map((item) => item.instance);
          const decision = decide(instances, { wanted, batchSize });
          if (decision.kind === 'RolledForward') {
            expect(instances.every((item) => item.templateHash === 'new' && item.ready)).toBe(true);
            return;
          }
          const stopped = decision.restart.filter((number) => isUp(instances[number])).length;
          if (stopped > 0)
            expect(stopped + decision.waitingFor.length).toBeLessThanOrEqual(batchSize);
        },
      ),
      { numRuns: 1000 },
    );
  });

  test('completes from any state if started instances become ready', () => {
    fc.assert(
      fc.property(
        fc.array(fc.option(anyInstance, { nil: undefined }), { minLength: 1, maxLength: 6 }),
        (drawn) => {
          const wanted = drawn.map((_, index) => index);
          let live: readonly UpdateInstance[] = drawn.flatMap((fields, index) =>
            fields === undefined ? [] : [{ ...fields, instance: index }],
          );
          let before: UpdateInput['before'] = { replaced: NONE, waiting: NONE };
          for (let round = 0; round < 20; round++) {
            const decision = decide(live, { wanted, before });
            if (decision.kind === 'RolledForward') return;
            const { replaced, waiting } = decision.absences;
            before = { replaced: new Set([...replaced, ...decision.restart]), waiting };
            const staying = live.filter(
              (item) =>
                item.templateHash === 'old' && isUp(item) && !before.replaced.has(item.instance),
            );
            live = wanted.map(
              (number) =>
                staying.find((item) => item.instance === number) ?? instance(number, 'new'),
            );
          }
          throw new Error('still rolling after 20 rounds');
        },
      ),
      { numRuns: 300 },
    );
  });
});
