import { describe, expect, test } from '@jest/globals';
import type { SchedulerEvent } from '../../common/schema/mesos/event.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { BatchJob } from './guests/controllers.ts';
import { GuestWorld } from './guests/guestWorld.ts';

/**
 * A Job of role `ml` has a backlog, and runs on four nodes, each with 0.05 CPUs left. A framework in role
 * `queue` holds nothing and has requested one task. Every five seconds it declines what is left, which is
 * nearly all memory of the cluster. Then one Pod of the Job is deleted.
 */

const FILTER_MS = 5_000;

class Queue extends PretendFramework {
  override cpus = 0.1;
  override wanted = 1;
  override answerMs = 50;
  override filters = { refuse_seconds: FILTER_MS / 1_000 };
  mem = 64;
  sendsRequest = true;
  offeredAtMs = 0;

  request(): void {
    this.otherResources = { mem: this.mem };
    const resources = Object.entries({ cpus: this.cpus, mem: this.mem }).map(([name, value]) => ({
      name,
      type: 'SCALAR',
      scalar: { value },
    }));
    if (this.sendsRequest) this.call({ type: 'REQUEST', request: { requests: [{ resources }] } });
  }

  override send(event: SchedulerEvent): void {
    if (event.type === 'OFFERS') this.offeredAtMs = world.clock.nowMs();
    super.send(event);
  }
}

let world: GuestWorld;
let job: BatchJob;
let queue: Queue;

/** Returns at the moment of the framework's first offers. */
async function start(fields: Partial<Queue> = {}): Promise<void> {
  world = await GuestWorld.start({ nodes: [1, 1, 1, 1], roles: { queue: {}, ml: {}, shop: {} } });
  await world.deploy('shop/web', 4, { cpus: 0.65 });
  job = world.run(BatchJob, 'ml/backlog', 6, { cpus: 0.3 });
  await world.until(() => job.running.length === 4);
  queue = Object.assign(new Queue(world.clock, 'queue'), fields);
  await queue.subscribe(world.leader.operator);
  queue.request();
  while (queue.offeredAtMs === 0) await world.clock.advance(1);
}

/** Deletes a Pod of the Job at this time after the last offers. */
async function freeAfter(ms: number): Promise<void> {
  await world.clock.advance(queue.offeredAtMs + ms - world.clock.nowMs());
  world.deletePod(job.running[0], { gracePeriodSeconds: 0 });
}

const outcome = () => ({ waiting: queue.wanted, ml: job.running.length });

const KINDS = [
  ['with', true],
  ['without', false],
] as const;

describe.each(KINDS)(
  'freed capacity goes to a framework %s REQUEST that has the lower share',
  (_with, sendsRequest) => {
    test.each([
      ['while it has not answered the offers of what is left', 20],
      ['while its filters last', 2_000],
      ['in the cycle in which its filters expire', 50 + FILTER_MS],
    ])('%s', async (_name, ms) => {
      await start({ sendsRequest });
      await freeAfter(ms);
      await world.pass(3);
      expect(outcome()).toEqual({ waiting: 0, ml: 3 });
    });

    test('if it needs three seconds for an answer', async () => {
      await start({ sendsRequest, answerMs: 3_000 });
      await freeAfter(20);
      await world.pass(5);
      expect(outcome()).toEqual({ waiting: 0, ml: 3 });
    });
  },
);

describe('freed capacity goes to the framework with the lower share', () => {
  test('if its task also needs the memory of an unanswered offer', async () => {
    await start({ mem: 512 });
    await freeAfter(20);
    await world.pass(3);
    expect(outcome()).toEqual({ waiting: 0, ml: 3 });
  });
});

/** Lets a framework without REQUEST launch a task in the place of a Pod of the Job, and decline the rest. */
async function startWithOneTask(cpus: number): Promise<void> {
  await start({ sendsRequest: false, cpus, answerMs: 500 });
  await freeAfter(1_000);
  await world.until(() => queue.wanted === 0);
  await world.pass(12);
  queue.wanted = 1;
}

describe('the last task of a framework without REQUEST', () => {
  test('shows that larger leftovers are too small', async () => {
    await startWithOneTask(0.2);
    const { offeredAtMs } = queue;
    // The node of its task has 0.15 CPUs left.
    while (queue.offeredAtMs === offeredAtMs) await world.clock.advance(10);
    await freeAfter(20);
    await world.pass(3);
    expect(outcome()).toEqual({ waiting: 0, ml: 2 });
  });

  test('does not cost a smaller task its turn', async () => {
    await startWithOneTask(0.35);
    const fillers = world.run(BatchJob, 'shop/fillers', 3, { cpus: 0.05 });
    await world.until(() => fillers.running.length === 3);
    queue.cpus = 0.1;
    await freeAfter(world.clock.nowMs() - queue.offeredAtMs);
    await world.pass(3);
    expect(outcome()).toEqual({ waiting: 0, ml: 2 });
  });
});

describe.each(KINDS)(
  'beside a framework %s REQUEST, the other role gets freed capacity',
  (_with, sendsRequest) => {
    test.each([
      ['declines everything', { agents: /none/ }],
      ['declines everything without a filter', { agents: /none/, filters: { refuse_seconds: 0 } }],
      [
        'declines slowly without a filter',
        { agents: /none/, filters: { refuse_seconds: 0 }, answerMs: 1_500 },
      ],
    ])('within seconds if the framework %s', async (_name, fields) => {
      await start({ ...fields, sendsRequest });
      await freeAfter(20);
      await world.until(() => job.running.length === 3);
      await world.until(() => job.running.length === 4, 4);
    });

    test('once the wait for an answer is over, if the framework keeps its offers', async () => {
      await start({ agents: /none/, keepsUnused: true, sendsRequest });
      await freeAfter(20);
      await world.until(() => job.running.length === 3);
      await world.until(() => job.running.length === 4, 20);
    });
  },
);

describe('the other role gets freed capacity', () => {
  test('at once if it is too small for the requested task', async () => {
    await start({ cpus: 0.5 });
    await world.pass(1);
    const { offeredAtMs } = queue;
    queue.answerMs = 10_000;
    await freeAfter(1_000);
    await world.pass(3);
    expect([job.running.length, queue.offeredAtMs]).toEqual([4, offeredAtMs]);
  });
});
