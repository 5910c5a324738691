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
  offeredAtMs = 0;

  request(): void {
    this.otherResources = { mem: this.mem };
    const resources = Object.entries({ cpus: this.cpus, mem: this.mem }).map(([name, value]) => ({
      name,
      type: 'SCALAR',
      scalar: { value },
    }));
    this.call({ type: 'REQUEST', request: { requests: [{ resources }] } });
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

describe('freed capacity goes to the framework with the lower share', () => {
  test.each([
    ['while it has not answered the offers of what is left', 20],
    ['while its filters last', 2_000],
    ['in the cycle in which its filters expire', 50 + FILTER_MS],
  ])('%s', async (_name, ms) => {
    await start();
    await freeAfter(ms);
    await world.pass(3);
    expect(outcome()).toEqual({ waiting: 0, ml: 3 });
  });

  test('if its task also needs the memory of an unanswered offer', async () => {
    await start({ mem: 512 });
    await freeAfter(20);
    await world.pass(3);
    expect(outcome()).toEqual({ waiting: 0, ml: 3 });
  });
});

describe('the other role gets freed capacity', () => {
  test.each([
    ['declines everything', { agents: /none/ }],
    ['declines everything without a filter', { agents: /none/, filters: { refuse_seconds: 0 } }],
  ])('within seconds if the framework %s', async (_name, fields) => {
    await start(fields);
    await freeAfter(20);
    await world.until(() => job.running.length === 3);
    await world.until(() => job.running.length === 4, 4);
  });

  test('once the wait for an answer is over, if the framework keeps its offers', async () => {
    await start({ agents: /none/, keepsUnused: true });
    await freeAfter(20);
    await world.until(() => job.running.length === 3);
    await world.until(() => job.running.length === 4, 20);
  });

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
