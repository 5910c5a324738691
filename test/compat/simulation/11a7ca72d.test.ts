import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import {
  BATCH_JOBS,
  CONFIG_MAPS,
  CONTROLLER_REVISIONS,
  DISRUPTION_BUDGETS,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  SERVICES,
} from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  FRAMEWORKS,
  POD_SETS,
  QUOTAS,
  RESERVATIONS,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { clusterSteps } from '../clusterSteps.ts';
import { resubscription } from '../requests.ts';
import { LONGER_THAN_ANY_TIMEOUT_MS, WITHOUT_MEZZOS_PODS } from '../storedChanges.ts';
import { eventsIn, type UpgradedCluster, upgradeFrom } from '../upgradedCluster.ts';

// The promises to users of 11a7ca72d, numbered as in README.md. Promise 10 is in journal.test.ts.

const KEEPER = 'system:serviceaccount:fw:keeper';
const NEXT_ATTEMPTS = ['cart-3tzv9-0-5', 'flaky-ed5y5-0-6'];

let cluster: UpgradedCluster;
let streams: { readonly keeper: Response; readonly workers: Response };

async function start(): Promise<void> {
  cluster = await upgradeFrom('11a7ca72d');
  // The connected frameworks follow the new leader. They want no offers, since they would answer none.
  const keeper = resubscription('mezzo-1-0000', { name: 'keeper', role: 'batch' }, ['batch']);
  const info = {
    name: 'workers',
    role: 'batch',
    capabilities: [{ type: 'PARTITION_AWARE' }],
  };
  streams = {
    keeper: await cluster.subscribe(keeper, KEEPER),
    workers: await cluster.subscribe(resubscription(undefined, info, ['batch']), KEEPER),
  };
}

const { get, statusOf, podsNamed, countPods, pass, patch, endPod } = clusterSteps(() => cluster);
const passUntil = (time: string) =>
  cluster.clock.advance(Date.parse(`2027-01-04T${time}Z`) - cluster.clock.nowMs());
const stopping = (): readonly string[] =>
  [...cluster.api.all(PODS)].flatMap(({ metadata: { name, deletionTimestamp } }) =>
    deletionTimestamp === undefined ? [] : name,
  );

/** Changes that follow from time, from what this cluster lacks, or from fields of later versions. */
const EXPECTED_CHANGES: readonly RegExp[] = [
  /: status\.\S+: nothing became /,
  ...WITHOUT_MEZZOS_PODS,
  // The next attempts of flaky and cart start and work here, and the failed ones before them are kept.
  /^AdhocJob flaky: status\.(conditions|counts|finished|pending|retrying|settledFailures|wait\w+)\b/,
  /^ServiceJob cart: status\.(conditions|counts|pending|replicas|revisions\.1\.good|update)\b/,
  /^Pod (cart-3tzv9-0-4|flaky-ed5y5-0-5): metadata\.(finalizers: \S+ became nothing|labels\.mezzo\.dev\/kept: nothing became "0")$/,
  /^Role batch: status\.(allocated|consumed|dominantShare|entitlement|pools|tasks)\b/,
  /^(Pool reserved|Agent mezzo-node-1): \S+: ("960m" became "980m"|"432Mi" became "448Mi"|23 became 24)$/,
  // Past use goes on, and the deadline of late is extended while it waits: see 3 and 4.
  /^Role org-(data|ml): status\.pastUse\.0\.(used|factor): /,
  /^ConfigMap mezzo-past-use: (data\.levels: |binaryData: nothing became )/,
  /^Job late: (spec\.activeDeadlineSeconds|metadata\.annotations\.mezzo\.dev\/deadline-(credit|extended-until)): /,
  // Two sentences have become more exact.
  /^ServiceJob site: status\.\S+: "(.*) is starting, keeps failing or has ended(.*)" became "\1 has not run for long enough yet\2"$/,
  /^AdhocJob train: status\.\S+: "(.*) it reserves capacity against fair shares (until \S+)" became "\1 \2 it reserves capacity against the fair shares of the roles that were ahead"$/,
  /^Framework (mezzo-1-0000|workers): status\.subscribedAt: /,
];

describe('six minutes after the upgrade', () => {
  beforeAll(async () => {
    await start();
    await cluster.clock.advance(LONGER_THAN_ANY_TIMEOUT_MS);
  });
  afterAll(() => cluster.stop());

  test('1, 2, 5, 7, 8: every stored object is unchanged, including bursts, kept Pods and records', () => {
    expect(cluster.changesExcept(EXPECTED_CHANGES)).toEqual([]);
    expect(cluster.illegal).toEqual([]);
  });

  test('1, 5: only flaky and cart get a Pod, and no run, revision, PodSet, Service, claim or budget is created', () => {
    expect(cluster.created).toEqual(NEXT_ATTEMPTS);
    const kinds = [ADHOC_JOBS, CONTROLLER_REVISIONS, POD_SETS, SERVICES, FRAMEWORKS];
    expect(
      [...kinds, PERSISTENT_VOLUME_CLAIMS, DISRUPTION_BUDGETS].flatMap((ref) => cluster.added(ref)),
    ).toEqual([]);
  });

  test('3: the average of org/data goes on from 122.8 millicores towards the 200 that it holds', () => {
    const { data } = get(CONFIG_MAPS, 'mezzo-system/mezzo-past-use') as {
      readonly data?: { readonly levels: string };
    };
    const { savedMs, levels } = JSON.parse(data?.levels ?? '') as {
      readonly savedMs: number;
      readonly levels: readonly { children: readonly { average: { cpus?: number } }[] }[];
    };
    const halfLives = (savedMs - Date.parse('2027-01-04T02:02:56Z')) / 600_000;
    expect(halfLives).toBeGreaterThan(0.2);
    const expected = 200 - (200 - 122.8) / 2 ** halfLives;
    expect(levels[0]?.children[0]?.average.cpus).toBeCloseTo(expected, -1);
  });

  test('4: the deadline of late lies ahead, and its own stays 420 seconds', () => {
    const { metadata, spec, status } = get(BATCH_JOBS, 'data/late') as Pod & {
      readonly status: { readonly startTime: string };
    };
    const endMs = Date.parse(status.startTime) + (spec.activeDeadlineSeconds ?? 0) * 1_000;
    expect(endMs).toBeGreaterThan(cluster.clock.nowMs());
    expect(metadata.annotations).toMatchObject({ 'mezzo.dev/own-deadline-seconds': '420' });
  });

  test('9: keeper has subscribed with its id, workers without one, and each has its task', async () => {
    expect(await eventsIn(streams.keeper)).toContain('"framework_id":{"value":"mezzo-1-0000"}');
    expect(await eventsIn(streams.workers)).toContain('"framework_id":{"value":"mezzo-2-0000"}');
    for (const name of ['mezzo-1-0000', 'workers'])
      expect(statusOf(FRAMEWORKS, `fw/${name}`)).toMatchObject({ tasks: { TASK_RUNNING: 1 } });
  });
});

describe('after the upgrade', () => {
  beforeEach(start);
  afterEach(() => cluster.stop());

  test('2, 6: only the stuck gang is evicted, as a whole and at 02:19:55, and the bursts hold', async () => {
    await passUntil('02:19:50');
    expect(stopping()).toEqual(['store-0']);
    expect(podsNamed('lab/train')).toHaveLength(2);
    await pass(15);
    const staying = podsNamed('lab/train').filter(({ metadata }) => !metadata.deletionTimestamp);
    expect(staying).toEqual([]);
    expect(stopping().filter((name) => !name.startsWith('train-'))).toEqual(['store-0']);
    expect([countPods('org/model').running, countPods('org/backfill').running]).toEqual([1, 2]);
    expect(statusOf(ADHOC_JOBS, 'org/model')).toMatchObject({
      burst: { phase: 'Running', until: '2027-01-04T03:12:20Z' },
    });
    expect(statusOf(ADHOC_JOBS, 'org/train')).toMatchObject({
      burst: { phase: 'Gathering', since: '2027-01-04T01:53:10Z' },
    });
  });

  test('4: search and late start at a limit of 200m for data', async () => {
    patch(QUOTAS, 'data', { spec: { limits: { cpus: '200m' } } });
    await pass(15);
    expect(countPods('data/search')).toEqual({ running: 3, gated: 0 });
    expect(countPods('data/late')).toEqual({ running: 1, gated: 0 });
  });

  test('5: the next failures are the seventh of flaky, and the fifth in the update of cart', async () => {
    const fail = async (name: string): Promise<void> => {
      while (!cluster.created.includes(name)) await cluster.clock.advance(400);
      endPod(`default/${name}`, { phase: 'Failed', reason: 'Error' });
    };
    for (const name of NEXT_ATTEMPTS) await fail(name);
    await pass(15);
    expect(statusOf(ADHOC_JOBS, 'default/flaky')).toMatchObject({ retrying: [{ failures: 7 }] });
    expect(statusOf(SERVICE_JOBS, 'default/cart')).toMatchObject({
      update: { retrying: [{ failures: 5 }] },
    });
  });

  test('8: spot-desk is no longer suspended when its node is uncordoned', async () => {
    patch(NODES, 'mezzo-node-2', { spec: { unschedulable: null } });
    await pass(15);
    const status = statusOf(RESERVATIONS, 'spot-desk');
    expect(status).toMatchObject({ agents: ['mezzo-node-2'], boundCount: 1 });
    expect(status).not.toHaveProperty('suspended');
  });
});
