import { describe, expect, test } from '@jest/globals';
import { isoTime } from '../../common/model/timestamps.ts';
import { EVENTS, NAMESPACES } from '../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  QUOTAS,
  type QuotaObject,
  ROLES,
  type RoleObject,
} from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import type { ProcessClock } from '../support/fakeClock.ts';
import { waitFor } from '../support/waitFor.ts';
import { BatchJob } from './guests/controllers.ts';
import { GuestWorld } from './guests/guestWorld.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';
import { startRealOperator } from './realOperator.ts';

/** With this many changing workloads, a state must last ten seconds to be written. */
const MANY = 35;

/** Role `eng` may run one task. */
class World extends QueueWorld {
  /** The reason in each stored status of the job `run`. */
  readonly reasons: (string | undefined)[] = [];
  #process = this.#startOperator('one');

  constructor() {
    super({ eng: {} });
    this.nodes('node', 1).quota('eng', { limits: { cpus: '1' } });
    this.api.onCommit(({ ref, change: { type, object } }) => {
      if (ref.plural === ADHOC_JOBS.plural && type === 'modified' && object.metadata.name === 'run')
        this.reasons.push(this.status.conditions?.[0]?.reason);
    });
  }

  static async quiet(): Promise<World> {
    const world = new World();
    await world.until(() => world.conditionOf(ROLES, 'eng') !== undefined);
    return world;
  }

  /** Other jobs, which run nothing, are edited every 25 seconds. */
  static async busy(): Promise<World> {
    const world = await World.quiet();
    const names = Array.from({ length: MANY }, (_, index) => `other-${index}`);
    for (const name of names) world.service(name, 'eng', 0);
    const edit = (priority: number): void => {
      for (const name of names) world.editService(name, { priority });
      world.clock.setTimer(25_000, () => edit(priority + 1));
    };
    edit(1);
    await world.clock.advance(1_000);
    return world;
  }

  #startOperator(identity: string): ProcessClock {
    return startRealOperator(this.clock, { identity, kube: directClient(this.api, identity) });
  }

  kill(): void {
    this.#process.kill();
  }

  restart(): void {
    this.#process = this.#startOperator('two');
  }

  /** Uses up the limit of the role for some seconds, or for ever. */
  async fill(seconds = 0): Promise<void> {
    this.batch('filler', 'eng', 1, taskOf(seconds));
    await this.untilStarts(1, 2_000);
  }

  get status() {
    return (this.get(ADHOC_JOBS, 'run') as AdhocJobObject).status ?? {};
  }

  get usage() {
    const [role, quota] = [
      this.get(ROLES, 'eng') as RoleObject,
      this.get(QUOTAS, 'eng') as QuotaObject,
    ];
    return { tasks: role.status?.tasks, headroom: quota.status?.headroom?.['cpus'] };
  }

  get events(): readonly string[] {
    const all = [...this.api.all(EVENTS)] as { reason?: string; regarding?: { name: string } }[];
    return all.flatMap(({ reason = '', regarding }) => (regarding?.name === 'run' ? reason : []));
  }

  until(holds: () => boolean, withinMs = 60_000): Promise<void> {
    return waitFor(this.clock, holds, withinMs, () => JSON.stringify(this.status));
  }

  /** Waits until the Pod of `run` runs, and returns the time. */
  async untilRuns(): Promise<string> {
    await this.until(() => this.podsOf('run')[0]?.status?.phase === 'Running');
    return isoTime(this.clock.nowMs());
  }
}

test('a quiet cluster reports each state of a short job at once, with its events', async () => {
  const world = await World.quiet();
  await world.fill(3);
  world.batch('run', 'eng', 1, taskOf(2));
  await world.clock.advance(50);
  expect(world.status.pending?.summary).toContain('role eng is at its limit');
  const startedAt = await world.untilRuns();
  await world.clock.advance(50);
  expect(world.status).toMatchObject({ startedAt, counts: { running: 1 } });
  await world.clock.advance(3_000);
  expect(world.events).toEqual(['InstancesPending', 'Running', 'AllInstancesFinished']);
});

test('a quiet cluster shows what a role uses at the next refresh', async () => {
  const world = await World.quiet();
  await world.fill();
  await world.clock.advance(5_100);
  expect(world.usage).toEqual({ tasks: 1, headroom: '0' });
});

describe('in a busy cluster', () => {
  test('what a role uses is stored later, but the headroom for a resize is not', async () => {
    const world = await World.busy();
    await world.fill();
    await world.clock.advance(11_000);
    expect(world.usage).toEqual({ tasks: 0, headroom: '0' });
    await world.until(() => world.usage.tasks === 1, 15_000);
  });

  test('a job that waits and runs briefly gets only its result, at once and with true times', async () => {
    const world = await World.busy();
    await world.fill(7);
    world.batch('run', 'eng', 1, taskOf(7));
    const startedAt = await world.untilRuns();
    await world.clock.advance(6_900);
    // Helm, Flux and Argo CD take a job with this status for one that is in progress.
    expect(world.status).toEqual({ observedGeneration: -1 });
    await world.clock.advance(200);
    expect(world.status).toMatchObject({ result: 'Succeeded', placedAt: startedAt, startedAt });
    await world.clock.advance(60_000);
    expect([world.reasons, world.events]).toEqual([['AllInstancesFinished'], []]);
  });

  test('a state that lasts is stored after ten seconds, with its reason', async () => {
    const world = await World.busy();
    await world.fill(15);
    const since = isoTime(world.clock.nowMs());
    world.batch('run', 'eng', 1);
    await world.clock.advance(10_100);
    expect(world.status.pending).toMatchObject({ since, position: 1 });
    expect(world.status.pending?.summary).toContain('role eng is at its limit');
    const startedAt = await world.untilRuns();
    await world.clock.advance(10_100);
    expect(world.status.startedAt).toBe(startedAt);
    expect(world.reasons).toEqual(['InstancesPending', 'Running']);
  });

  test('a stored reason follows its cause, and its figures follow later', async () => {
    const world = await World.busy();
    await world.fill();
    world.batch('run', 'eng', 1, taskOf(0, { cpus: '2' }));
    world.quota('eng', { limits: { cpus: '2' } });
    await world.until(() => world.status.pending?.summary.includes('cpus limit 2,') === true);
    world.quota('eng', { limits: { cpus: '2500m' } });
    await world.clock.advance(12_000);
    expect(world.status.pending?.summary).toContain('cpus limit 2,');
    await world.until(() => world.status.pending?.summary.includes('limit 2,') === false, 50_000);
    world.quota('eng', { limits: { cpus: '9' } });
    await world.clock.advance(11_000);
    expect(world.status.pending?.summary).toContain('the only node does not fit');
  });

  test('a job that gets the role of its namespace stores that role at once, and then only its result', async () => {
    const world = await World.busy();
    const metadata = { name: 'apps', annotations: { 'mezzo.dev/role': 'eng' } };
    world.api.create(NAMESPACES, { metadata });
    await world.fill(3);
    world.batch('run', '*', 1, taskOf(2));
    await world.clock.advance(50);
    expect(world.status.role).toBe('eng');
    expect(world.status.pending?.summary).toContain('role eng is at its limit');
    await world.until(() => world.status.result !== undefined);
    expect(world.reasons).toEqual(['InstancesPending', 'AllInstancesFinished']);
  });

  test('a warning is stored at once, and has its event', async () => {
    const world = await World.busy();
    world.batch('run', 'missing', 1);
    await world.clock.advance(50);
    expect([world.reasons, world.events]).toEqual([['RoleNotFound'], ['RoleNotFound']]);
  });

  test('an eviction is stored at once with the start of the run, and has its event', async () => {
    const world = await World.busy();
    world.batch('run', 'eng', 1);
    const startedAt = await world.untilRuns();
    world.batch('urgent', 'eng', 1, { ...taskOf(), priority: 9 });
    await world.until(() => world.starts.includes('urgent'), 5_000);
    expect(world.status).toMatchObject({ startedAt, preempted: [expect.anything()] });
    expect(world.events).toEqual(['TaskPreempted']);
  });

  test('an evicted job stores its loss and the cause of its wait, and nothing more', async () => {
    const world = await World.busy();
    world.batch('run', 'eng', 1);
    await world.untilRuns();
    world.batch('urgent', 'eng', 1, { ...taskOf(), priority: 9 });
    await world.until(() => world.starts.includes('urgent'), 5_000);
    expect(world.status.pending?.summary).toContain('role eng is at its limit');
    await world.clock.advance(12_000);
    expect(world.reasons).toEqual([undefined, 'InstancesPending']);
  });

  test.each<[string, object, (world: World) => void]>([
    ['has a limit on its run time', { maxRunSeconds: 60 }, () => undefined],
    [
      'another job waits for',
      {},
      (world) => world.batch('child', 'eng', 1, { ...taskOf(), after: [{ job: 'run' }] }),
    ],
  ])('the start of a job that %s is stored at once', async (_what, spec, prepare) => {
    const world = await World.busy();
    prepare(world);
    world.batch('run', 'eng', 1, { ...taskOf(), ...spec });
    const startedAt = await world.untilRuns();
    await world.clock.advance(50);
    expect(world.status.startedAt).toBe(startedAt);
  });
});

describe('after a busy operator is killed, the next one', () => {
  test('finds the times and the result of a run that was never reported', async () => {
    const world = await World.busy();
    world.batch('run', 'eng', 1, taskOf(5));
    const startedAt = await world.untilRuns();
    world.kill();
    world.restart();
    await world.until(() => world.status.result !== undefined);
    const finishedAt = isoTime(Date.parse(startedAt) + 5_000);
    expect(world.status).toMatchObject({ result: 'Succeeded', startedAt, finishedAt });
    expect([world.reasons, world.starts]).toEqual([['AllInstancesFinished'], ['run']]);
  });

  test('keeps the start of a wait that was never reported', async () => {
    const world = await World.busy();
    await world.fill();
    const since = isoTime(world.clock.nowMs());
    world.batch('run', 'eng', 1);
    await world.clock.advance(8_000);
    expect(world.reasons).toEqual([]);
    world.kill();
    world.restart();
    await world.until(() => world.status.pending !== undefined);
    expect(world.status.pending?.since).toBe(since);
  });

  test('does not continue a stored wait whose end was never reported', async () => {
    const world = await World.busy();
    await world.fill(15);
    world.batch('run', 'eng', 1);
    const startedAt = await world.untilRuns();
    await world.clock.advance(2_000);
    expect(world.reasons).toEqual(['InstancesPending']);
    world.kill();
    world.cordon('node-1');
    world.deletePod(world.podsOf('run')[0]);
    world.restart();
    await world.until(() => world.status.waitingSince !== undefined);
    await world.clock.advance(30_000);
    expect(world.status.startedAt).toBe(startedAt);
    expect(Date.parse(world.status.pending?.since ?? '')).toBeGreaterThan(Date.parse(startedAt));
  });
});

describe('when many managed Pods arrive on a full node', () => {
  async function arrival() {
    const world = await GuestWorld.start({ nodes: [1] });
    await world.launch(BatchJob, 'web/filler', 1);
    const jobs = Array.from({ length: MANY }, (_, at) => world.run(BatchJob, `batch/job-${at}`, 1));
    return { world, events: () => jobs.map(({ pods }) => world.events(pods[0])).filter(Boolean) };
  }

  test('a wait that passes costs no PodSet and no event', async () => {
    const { world, events } = await arrival();
    await world.pass(8);
    expect([world.podSets('batch'), events()]).toEqual([[], []]);
  });

  test('a wait that lasts gets both', async () => {
    const { world, events } = await arrival();
    await world.pass(13);
    expect(world.podSets('batch').filter(({ pending }) => pending)).toHaveLength(MANY);
    expect(events()).toHaveLength(MANY);
  });

  test('a Pod with a fault gets its warning as in a quiet cluster', async () => {
    const { world } = await arrival();
    const job = world.run(BatchJob, 'batch/typo', 1, { role: 'bacth' });
    await world.pass(2);
    expect(world.events(job.pods[0])).toMatch(/^Warning RoleNotFound/);
    expect(world.podSets('batch')).toMatchObject([{ conditions: [{ reason: 'RoleNotFound' }] }]);
  });
});
