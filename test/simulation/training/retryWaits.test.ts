import { afterEach, describe, expect, test } from '@jest/globals';
import { BROKEN, breaks, REPAIR, setUpGpus } from '../../../bench/fairness/brokenNodeRows.ts';
import { PODS, PRIORITY_CLASSES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, type AdhocJobObject } from '../../../common/schema/mezzoKinds.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { isPlaceholder } from '../../../operator/src/scheduler/placeholders/rules/placeholderPod.ts';
import { showsPassedRoom } from '../../../operator/src/scheduler/queue/retryWaits.ts';
import type { ConfigChanges } from '../../support/testOperator.ts';
import { job, PRODUCTION, quota, reclaiming, Trial } from '../../support/trial.ts';
import type { BatchJob } from '../guests/controllers.ts';
import { eventsAbout, isGated } from '../guests/guestFacts.ts';
import { type GuestPlan, guestTemplate, onHost } from '../guests/guestPlan.ts';
import { NAMESPACE } from '../jobs.ts';
import type { Change, JobPlan } from '../model/changes.ts';

let trial: Trial;
afterEach(() => void trial.close([]));

/** A long lease makes an hour cheap. */
const LONG_LEASE = { ...leaseOf(600_000), retryPeriodMs: 100_000 };
const FAILS = { runSeconds: 2, annotations: { 'sim.mezzo.dev/exit-code': '1' } };

/**
 * Adds nodes of 8 GPUs. A service of role b fills each but the first `free`. One Pod has failed on
 * the broken node already, so the next failure there is the second in a row.
 */
async function start(count: number, free: number, config: ConfigChanges = LONG_LEASE) {
  trial = new Trial({ ...reclaiming('FairShare'), ...config }, true);
  trial.api.create(PRIORITY_CLASSES, { metadata: { name: 'low' } });
  const cluster = await setUpGpus(trial, count);
  const fillers = Array.from({ length: count - free }, (_item, at) => {
    const { nodeSelector } = onHost(`node-${free + at + 1}`);
    return job(`filler${at}`, 1, { role: 'b', gpus: 8, nodeSelector });
  });
  const earlier = job('earlier', 1, {
    role: 'b',
    isAdhoc: true,
    spec: { maxRetries: 0 },
    ...onHost(BROKEN),
  });
  await trial.play([breaks('failsPrograms'), earlier, ...fillers]);
  return { ...cluster, nodesOf: (app: string) => cluster.podsOf(app).map(nodeOf) };
}

const nodeOf = ({ spec }: Pod) => spec.nodeName ?? '';
const build = (plan: Partial<JobPlan> = {}, name = 'build'): Change =>
  job(name, 1, { role: 'a', gpus: 8, runSeconds: 1800, spec: { maxRetries: 2 }, ...plan });
const statusOf = (name = 'build') =>
  (trial.api.get(ADHOC_JOBS, { namespace: NAMESPACE, name }) as AdhocJobObject).status;
const FAILED_ONCE = { annotations: { 'batch.kubernetes.io/job-index-failure-count': '1' } };
const ONE_RETRY = { spec: { maxRetries: 1 } };
const FREE_A_NODE: Change = { kind: 'delete', of: 'service', name: 'filler0' };

describe('a retry on a full cluster', () => {
  test('waits for another node as an AdhocJob, a run of a CronJob and a Job', async () => {
    const { batch, tries, nodesOf } = await start(2, 1);
    const guest = batch('guest', {}, 2);
    const template = { image: 'build', resources: { cpus: 1, gpus: 1 } };
    const spec = {
      schedule: '* * * * *',
      collisionPolicy: 'CancelNew',
      jobTemplate: { spec: { role: 'a', maxRetries: 2, template } },
    };
    await trial.play([build({ gpus: 1 }), { kind: 'create', of: 'cron', name: 'cron', spec }], 170);
    expect(['build', 'cron', 'guest'].map(tries)).toEqual([1, 1, 1]);
    await trial.play([FREE_A_NODE]);
    for (const app of ['build', 'cron', 'guest']) expect(nodesOf(app)).toEqual([BROKEN, 'node-2']);
    expect(guest.running).toHaveLength(1);
  });

  test.each([
    ['a retry', 3, {}],
    ['the last try', 60, ONE_RETRY],
  ])('says why %s waits, and returns to the node after %i minutes', async (_try, minutes, plan) => {
    const { tries } = await start(2, 1);
    await trial.play([build(plan)], 60);
    await trial.play([REPAIR]);
    const { summary = '', heldBack } = statusOf()?.pending ?? {};
    const until = /until (\S+) at the latest/.exec(summary)?.[1] ?? '';
    expect(summary).toMatch(
      /1 node is avoided, because a task of the job failed there; .*the retry waits for a node without repeated failures of this or other jobs, until \S+ at the latest, and evicts nothing meanwhile; to start sooner, free capacity on another node, or create the job again$/,
    );
    expect(heldBack).toContainEqual({ check: 'TaskFailed', agents: 1 });
    expect(showsPassedRoom({ object: { status: statusOf() } })).toBe(true);
    const leftSeconds = (Date.parse(until) - trial.clock.nowMs()) / 1000;
    expect(Math.round((leftSeconds + 70) / 60)).toBe(minutes);
    await trial.play([], leftSeconds - 1);
    expect(tries('build')).toBe(1);
    await trial.play([], 3);
    expect(tries('build')).toBe(2);
  });

  test.each<[string, number, Partial<BatchJob>, GuestPlan]>([
    ['a Job with retries to spare', 3, { backoffLimit: 2 }, {}],
    ['the last try of a Job', 60, { backoffLimit: 1 }, {}],
    ['an index with retries to spare', 3, { backoffLimitPerIndex: 2 }, FAILED_ONCE],
    ['the last try of an index', 60, { backoffLimitPerIndex: 1 }, FAILED_ONCE],
  ])('tells the Pod of %s that it waits %i minutes', async (_whose, minutes, fields, plan) => {
    const { batch, tries } = await start(2, 1);
    const guest = Object.assign(batch('guest', plan, Infinity), { backOffMs: 10_000 }, fields);
    await trial.play([], 60);
    await trial.play([REPAIR]);
    const events = JSON.stringify(eventsAbout(trial.api, guest.pods.find(isGated)));
    const untilMs = Date.parse(/until (\S+) at the latest/.exec(events)?.[1] ?? '');
    const leftSeconds = (untilMs - trial.clock.nowMs()) / 1000;
    expect(Math.round((leftSeconds + 60) / 60)).toBe(minutes);
    await trial.play([], Math.min(leftSeconds - 1, 200));
    expect(tries('guest')).toBe(1);
    await trial.play([], 3);
    expect(tries('guest')).toBe(minutes === 3 ? 2 : 1);
  });

  test('keeps the last try of an index off the node, whichever number its Pod takes', async () => {
    const { batch, tries } = await start(2, 1);
    const guest = Object.assign(batch('guest', {}, Infinity), { backoffLimitPerIndex: 1 });
    await trial.play([], 30);
    // The waiting Pod has the number of the failed one.
    guest.template = guestTemplate('guest', { role: 'a', gpus: 1, ...FAILED_ONCE });
    guest.scale(2);
    await trial.play([], 30);
    expect([guest.pods.filter(isGated).length, tries('guest')]).toEqual([2, 1]);
  });

  test('spends its spare retries on a broken node, but not the last one', async () => {
    const { batch, tries } = await start(2, 1);
    batch('guest', {}, 3);
    await trial.play([build({ gpus: 1, spec: { maxRetries: 3 } })], 900);
    expect(['build', 'guest'].map(tries)).toEqual([3, 3]);
  });

  test('counts the running Pods of a parallel Job as tries', async () => {
    const { batch, tries } = await start(3, 1);
    await trial.play([FREE_A_NODE]);
    const guest = batch('guest', { gpus: 8 }, 3, 2);
    await trial.play([], 900);
    expect([tries('guest'), guest.running.map(nodeOf)]).toEqual([2, ['node-2']]);
  });

  test('avoids two broken nodes', async () => {
    const { nodesOf } = await start(3, 2);
    await trial.play([breaks('failsPrograms', 'node-2'), build({ spec: { maxRetries: 3 } })], 600);
    await trial.play([FREE_A_NODE]);
    expect(nodesOf('build').toSorted()).toEqual([BROKEN, 'node-2', 'node-2', 'node-3']);
  });

  test('waits on under a new leader', async () => {
    const { tries } = await start(2, 1, {});
    await trial.play([build(PRODUCTION)], 60);
    const until = () => /until (.{16})/.exec(statusOf()?.pending?.summary ?? '')?.[1];
    const before = until();
    trial.killOperator();
    await trial.play([], 100);
    expect([tries('build'), trial.victims.size, until()]).toEqual([1, 0, before ?? 'a time']);
  });

  test('returns to the node as soon as another Pod has succeeded there', async () => {
    const { tries } = await start(2, 1);
    await trial.play([build()], 60);
    await trial.play([REPAIR, job('b', 1, { runSeconds: 30, ...onHost(BROKEN) })], 29);
    expect(tries('build')).toBe(1);
    await trial.play([], 6);
    expect([tries('build'), trial.running('build')]).toEqual([2, 1]);
  });

  test('does not keep a first try of its job from the node', async () => {
    const { nodesOf } = await start(2, 1);
    await trial.play([build({ instances: 2 })], 120);
    expect(nodesOf('build')).toEqual([BROKEN, BROKEN]);
    expect(statusOf()?.pending?.summary).toContain('the retry waits');
  });

  test('does not keep a new Job of the same name from the node', async () => {
    const { batch, tries } = await start(2, 1);
    const first = batch('guest', {}, 2);
    await trial.play([], 60);
    first.remove();
    await trial.play([REPAIR], 10);
    expect(tries('guest')).toBe(1);
    const second = batch('guest', {}, 2);
    await trial.play([], 30);
    expect(second.running.map(nodeOf)).toEqual([BROKEN]);
  });
});

describe('a retry that no other node could hold does not wait', () => {
  const reserve = { role: 'b', resources: { gpus: 8 }, agent: 'node-2' };
  const pool = { selector: { 'kubernetes.io/hostname': 'node-2' } };
  test.each<[string, readonly Change[], Partial<JobPlan>]>([
    ['it selects one node', [], onHost(BROKEN)],
    ['the other one has left', [{ kind: 'nodeLeaves', name: 'node-2' }], {}],
    [
      'the other one is reserved',
      [{ kind: 'create', of: 'reservation', name: 'b', spec: reserve }],
      {},
    ],
    [
      'its role may not use the other pool',
      [
        { kind: 'create', of: 'pool', name: 'dear', spec: pool },
        quota('a', { pools: [{ name: 'dear', limits: { gpus: 0 } }] }),
      ],
      {},
    ],
  ])('if %s', async (_why, changes, plan) => {
    const { tries } = await start(2, 2);
    await trial.play(changes);
    await trial.play([build(plan)], 120);
    expect([tries('build'), statusOf()?.result]).toEqual([3, 'Failed']);
  });

  test('once the other one leaves', async () => {
    const { tries } = await start(2, 1);
    await trial.play([build()], 60);
    await trial.play([{ kind: 'nodeLeaves', name: 'node-2' }], 3);
    expect(tries('build')).toBe(2);
  });
});

describe('the wait of a retry', () => {
  test.each([
    ['preempts', PRODUCTION],
    ['reclaims', {}],
  ])('%s nothing, also after a later job has taken the node', async (_verb, rank) => {
    await start(3, 1);
    await trial.play([build({ ...rank, ...ONE_RETRY })], 60);
    await trial.play([REPAIR, job('later', 1, { role: 'b', gpus: 8 })]);
    expect(trial.running('later')).toBe(1);
    await trial.play([], 400);
    expect([trial.victims.size, statusOf()?.gathering]).toEqual([0, undefined]);
  });

  test.each([
    ['its cause', {}],
    ['only the words of 0.7.0', { causes: null }],
  ])(
    'preempts nothing under a new leader, which finds the node full, and %s',
    async (_what, pending) => {
      await start(2, 1, {});
      await trial.play([build({ ...PRODUCTION, ...ONE_RETRY })], 60);
      await trial.play([REPAIR, job('later', 1, { role: 'b', gpus: 8 })]);
      trial.killOperator();
      const key = { namespace: NAMESPACE, name: 'build' };
      trial.api.patch(ADHOC_JOBS, key, 'merge', { status: { pending } }, { subresource: 'status' });
      await trial.play([], 120);
      expect([trial.running('later'), trial.victims.size]).toEqual([1, 0]);
    },
  );

  test('keeps its right to preempt under a new leader, if it has passed over no room', async () => {
    const { nodesOf } = await start(2, 2, {});
    const filler = (name: string, node: string, rank = {}) =>
      job(name, 1, { role: 'b', gpus: 8, ...rank, ...onHost(node) });
    await trial.play(
      [filler('first', 'node-2', PRODUCTION), build({ ...PRODUCTION, ...ONE_RETRY })],
      1,
    );
    await trial.play([filler('later', BROKEN, PRODUCTION)], 3);
    await trial.play([REPAIR], 60);
    trial.killOperator();
    await trial.play([], 120);
    expect(statusOf()?.pending?.summary).toMatch(/the retry waits .* at the latest; to start/);
    expect(nodesOf('build')).toEqual([BROKEN]);
  });

  test('gathers no room', async () => {
    await start(2, 2);
    const timed = { maxRunSeconds: 600, parallelism: 8 };
    const { nodeSelector } = onHost('node-2');
    await trial.play([job('b', 80, { gpus: 1, runSeconds: 500, nodeSelector, spec: timed })]);
    await trial.play([build()], 120);
    expect([trial.started('build'), statusOf()?.gathering]).toEqual([1, undefined]);
  });

  test('takes no right to preempt if the node is full when the retry is due', async () => {
    const { nodesOf } = await start(2, 1);
    await trial.play([build(PRODUCTION)], 1);
    const later = job('later', 1, { role: 'b', gpus: 8, ...PRODUCTION, ...onHost(BROKEN) });
    await trial.play([later], 3);
    await trial.play([REPAIR], 60);
    expect([nodesOf('build'), [...trial.victims.values()]]).toEqual([
      [BROKEN, 'node-2'],
      ['filler0'],
    ]);
  });

  test('takes no right to preempt for quota', async () => {
    const { nodesOf } = await start(2, 2);
    await trial.play([quota('a', { limits: { gpus: 8 } }), build(PRODUCTION)], 1);
    const { nodeSelector } = onHost('node-2');
    await trial.play([job('a', 1, { gpus: 8, nodeSelector })], 60);
    expect([nodesOf('build'), [...trial.victims.values()]]).toEqual([[BROKEN, 'node-2'], ['a']]);
  });

  test('lets its placeholder use the node, and so brings no new one', async () => {
    const placeholders = { priorityClass: 'low', image: 'pause', maxPods: 10 };
    await start(2, 1, { ...LONG_LEASE, placeholders });
    const pool = { selector: { 'kubernetes.io/hostname': BROKEN }, order: -1, fallbackSeconds: 30 };
    await trial.play([{ kind: 'create', of: 'pool', name: 'own', spec: pool }]);
    await trial.play([build()], 120);
    const asked = ([...trial.api.all(PODS)] as Pod[]).filter(isPlaceholder);
    // It selects no pool, so an autoscaler finds room for it on the avoided node.
    expect(asked.map(({ spec }) => spec.affinity?.nodeAffinity ?? spec.nodeSelector)).toEqual([
      undefined,
    ]);
  });
});

describe('a Job with two retries that fails on every node', () => {
  test('waits only until other tasks end', async () => {
    const { batch } = await start(3, 3);
    await trial.play([REPAIR, job('b', 2, { gpus: 8, runSeconds: 300 })]);
    const bad = batch('bad', FAILS, 2);
    expect(Math.round((await trial.until(() => bad.hasFailed)) / 60)).toBe(5);
  });

  test.each([
    ['an idle cluster', 0, 3],
    ['a cluster whose other nodes never have capacity', 63, 1],
  ])('ends on %s after %i minutes', async (_where, minutes, free) => {
    const { batch } = await start(3, free);
    await trial.play([REPAIR]);
    const [bad, sinceMs] = [batch('bad', FAILS, 2), trial.clock.nowMs()];
    for (let step = 0; step < 750 && !bad.hasFailed; step += 1) await trial.play([]);
    expect(Math.floor((trial.clock.nowMs() - sinceMs) / 60_000)).toBe(minutes);
  });
});
