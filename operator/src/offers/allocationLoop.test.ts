import { beforeEach, describe, expect, test } from '@jest/globals';
import {
  agentId,
  frameworkId,
  type OfferId,
  offerId,
  type RolePath,
  rolePath,
  taskId,
} from '../../../common/model/ids.ts';
import { AGENT_GATE } from '../../../common/model/labels.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { AGENTS, QUOTAS, type QuotaObject, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { HandLauncher, Member } from '../../../test/support/loopFakes.ts';
import { NO_METRICS, nodeOf, OperatorWorld, taskPod } from '../../../test/support/operatorWorld.ts';
import { testLoop } from '../../../test/support/testLoop.ts';
import { USABLE_HOLD } from '../../../test/support/usableHold.ts';
import type { Unavailability } from '../allocator/offerBook.ts';
import type { AgentReservation } from '../allocator/types.ts';
import type { Hold } from '../capacity/hold.ts';
import { matchesNode } from '../placement/podRules/nodeSelector.ts';
import type { Launch } from '../tasks/launcher.ts';
import type { AllocationLoop } from './allocationLoop.ts';
import type { BackOff } from './offerBackOffs.ts';
import type { LaunchRequest } from './types.ts';

const GIB = 2 ** 30;
const WEB = rolePath('web');
const BATCH = rolePath('batch');
const NONE = { revocable: false, gpu: false };

let clock: FakeClock;
let all: OperatorWorld;
let launcher: HandLauncher;
let loop: AllocationLoop;
let mayAct: boolean;
let holds: Hold[];
const VIP_HOLD: Hold = {
  ...USABLE_HOLD,
  agent: agentId('node-1'),
  role: WEB,
  jobKey: 'ServiceJob/apps/vip',
  instance: 0,
  resources: { cpus: 3000 },
};
let maintained: Set<string>;
let reservations: Map<string, AgentReservation[]>;
let away: Map<string, Unavailability>;
let backOffs: BackOff[];
let counted: string[];
let oldestMs: number;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  launcher = new HandLauncher();
  mayAct = true;
  holds = [];
  maintained = new Set();
  reservations = new Map();
  away = new Map();
  backOffs = [];
  counted = [];
  all.node('node-1', { cpu: '4', memory: '4Gi', pods: '10' });
  loop = testLoop(all, clock, {
    launcher,
    metrics: {
      ...NO_METRICS,
      rescind: (reason) => counted.push(`rescind ${reason}`),
      backOff: (framework) => counted.push(`backOff ${framework}`),
      offerAge: (end, ageMs) => counted.push(`${end} after ${ageMs}`),
      oldestOffer: (ageMs) => {
        oldestMs = ageMs;
      },
    },
    epoch: () => 3,
    mayAct: () => mayAct,
    holds: () => [...holds],
    reservations: () => reservations,
    inMaintenance: () => maintained,
    unavailable: () => away,
    onBackOff: (backOff) => backOffs.push(backOff),
  });
  loop.start();
});

function join(name: string, roles = [WEB], suppressedRoles: (typeof WEB)[] = []): Member {
  const member = new Member();
  loop.scheduling.register(
    {
      id: frameworkId(name),
      roles,
      suppressedRoles,
      capabilities: { revocable: true, gpu: true },
    },
    member,
  );
  return member;
}

/** Connects a framework that wants room, but only in portions that no agent has. */
function joinRival(): void {
  const rival = { id: frameworkId('rival'), roles: [BATCH], suppressedRoles: [] };
  const capabilities = { revocable: false, gpu: true };
  const minAllocatableByRole = { [BATCH]: [{ cpus: 100_000 }] };
  loop.scheduling.register({ ...rival, capabilities, minAllocatableByRole }, new Member());
}

const request = (name: string, resources: Resources): LaunchRequest => ({
  task: taskId(name),
  resources,
  revocable: {},
  pod: taskPod({ job: name, cpus: `${resources['cpus'] ?? 0}m`, mem: '1Gi' }),
});
const F = frameworkId('f');
const accept = (
  framework: typeof F,
  offers: readonly OfferId[],
  launches: readonly LaunchRequest[],
  refuseMs: number,
) =>
  loop.scheduling.perform(
    framework,
    offers,
    launches.map((launch) => ({ kind: 'launch', launch })),
    refuseMs,
  );
const idsOf = (member: Member): OfferId[] => member.offers.map((offer) => offer.id);
const all4 = { cpus: 4000, mem: 4 * GIB };

describe('offers', () => {
  test('are made immediately when no cycle ran recently, and their ids contain the epoch', async () => {
    const f = join('f');
    expect(f.offers).toEqual([]);
    await clock.advance(1);
    expect(f.offers).toMatchObject([{ id: '3-1', role: 'web', agent: 'node-1', resources: all4 }]);
    await clock.advance(20_000);
    expect(f.offers).toHaveLength(1);
  });

  test('are delayed by the batch interval when a cycle has just run', async () => {
    const f = join('f');
    await clock.advance(1);
    loop.scheduling.decline(F, idsOf(f), 0);
    await clock.advance(9);
    expect(f.offers).toHaveLength(1);
    await clock.advance(1);
    expect(f.offers).toHaveLength(2);
  });

  test('are not made while this process is not allowed to act', async () => {
    mayAct = false;
    const f = join('f');
    await clock.advance(10_000);
    expect(f.offers).toEqual([]);
    mayAct = true;
    await clock.advance(5_000);
    expect(f.offers).toHaveLength(1);
  });

  test('are rescinded when an agent enters maintenance, and resume when it leaves', async () => {
    const f = join('f');
    await clock.advance(10);
    maintained.add('node-1');
    loop.trigger();
    await clock.advance(10);
    expect(f.rescinded).toEqual(['3-1']);
    maintained.clear();
    loop.trigger();
    await clock.advance(10);
    expect(idsOf(f)).toEqual(['3-1', '3-2']);
  });

  test('of a tainted agent outlast a change of that agent while the framework tolerates the taint', async () => {
    const spec = { taints: [{ key: 'nvidia.com/gpu', effect: 'NoSchedule' as const }] };
    all.api.create(NODES, nodeOf('gpu', { cpu: '4', pods: '10', 'nvidia.com/gpu': '1' }, { spec }));
    const f = join('f');
    await clock.advance(10);
    expect(f.offers.map(({ agent }) => agent)).toContain('gpu');
    all.api.patch(NODES, { name: 'gpu' }, 'merge', { metadata: { labels: { rack: 'a' } } });
    await clock.advance(6_000);
    expect(f.rescinded).toEqual([]);
  });

  test('are rescinded and made again when they are not answered in time', async () => {
    const f = join('f');
    await clock.advance(60_000);
    expect(f.rescinded).toEqual([]);
    expect(oldestMs).toBeGreaterThanOrEqual(55_000);
    await clock.advance(100);
    expect(f.rescinded).toEqual(['3-1']);
    expect(idsOf(f)).toEqual(['3-1', '3-2']);
    expect(counted).toEqual(['expired after 60001']);
    expect(oldestMs).toBe(0);
  });

  test('are withheld from a framework that never answers, with a doubling back-off, until it answers', async () => {
    const f = join('f');
    const g = join('g', [BATCH]);
    await clock.advance(10);
    const [mute, name] = f.offers.length === 1 ? [f, 'f'] : [g, 'g'];
    const other = mute === f ? g : f;
    loop.scheduling.unregister(frameworkId(mute === f ? 'g' : 'f'));
    joinRival();
    await clock.advance(120_100);
    expect(backOffs).toEqual([{ framework: name, silences: 2, forMs: 60_000 }]);
    expect(counted).toContain(`backOff ${name}`);
    expect(mute.offers).toHaveLength(2);
    await clock.advance(60_000);
    expect(mute.offers).toHaveLength(3);
    await clock.advance(60_100);
    expect(backOffs.at(-1)).toMatchObject({ silences: 3, forMs: 120_000 });
    expect(other.offers).toEqual([]);
    await clock.advance(120_000);
    loop.scheduling.decline(frameworkId(name), [mute.offers.at(-1)?.id as OfferId], 0);
    await clock.advance(60_100);
    expect(backOffs).toHaveLength(2);
    expect(mute.offers.length).toBeGreaterThan(4);
  });

  test('that nobody else wants neither prolong a back-off nor let room be made', async () => {
    const f = join('f');
    await clock.advance(430_000);
    expect(backOffs.map(({ forMs }) => forMs)).toEqual([60_000, 120_000, 240_000]);
    expect(f.offers).toHaveLength(f.rescinded.length + 1);
    joinRival();
    await clock.advance(20);
    expect(f.offers).toHaveLength(f.rescinded.length);
    expect(counted.at(-1)).toBe('rescind OffersHoarded');
  });

  test('resume immediately after a framework was briefly unresponsive, however many offers expired', async () => {
    joinRival();
    const f = join('f');
    await clock.advance(10);
    for (const name of ['node-2', 'node-3', 'node-4']) {
      all.node(name, { cpu: '4', memory: '4Gi', pods: '10' });
      await clock.advance(5_000);
    }
    const missed = f.offers.length;
    expect(missed).toBe(4);
    await clock.advance(125_000);
    // Each round of expired offers counts as one timeout, not one per agent.
    expect(backOffs).toEqual([{ framework: 'f', silences: 2, forMs: 60_000 }]);
    const before = f.offers.length;
    loop.scheduling.decline(F, [f.offers[0]?.id as OfferId], 0);
    await clock.advance(20);
    expect(f.offers.length).toBeGreaterThan(before);
  });

  test('resume immediately on revive, but not because a framework keeps answering late', async () => {
    joinRival();
    const f = join('f');
    await clock.advance(120_100);
    const offersAfter = async (call: () => void): Promise<number> => {
      const before = f.offers.length;
      call();
      await clock.advance(20);
      return f.offers.length - before;
    };
    const declineLate = (): void => loop.scheduling.decline(F, [f.offers[0]?.id as OfferId], 0);
    expect(await offersAfter(declineLate)).toBe(1);
    await clock.advance(60_100);
    expect(await offersAfter(declineLate)).toBe(0);
    expect(await offersAfter(() => loop.scheduling.revive(F, []))).toBe(1);
  });

  test('are not withheld from a framework that lets one offer expire but answers others', async () => {
    all.node('node-2', { cpu: '4', memory: '4Gi', pods: '10' });
    const f = join('f');
    await clock.advance(10);
    const [kept] = idsOf(f);
    for (let round = 0; round < 4; round++) {
      await clock.advance(50_000);
      const answered = f.offers.filter(
        (offer) => offer.id !== kept && !f.rescinded.includes(offer.id),
      );
      loop.scheduling.decline(F, [answered.at(-1)?.id as OfferId], 0);
      await clock.advance(11_000);
    }
    expect(f.rescinded.length).toBeGreaterThan(2);
    expect(backOffs).toEqual([]);
  });

  test('are rescinded when their resources become reserved for another role', async () => {
    const f = join('f');
    await clock.advance(10);
    const mine = { role: BATCH, resources: { cpus: 3000 }, reservationId: 'r' };
    reservations.set('node-1', [mine]);
    loop.trigger();
    await clock.advance(10);
    expect(f.rescinded).toEqual(['3-1']);
    expect(counted).toContain('rescind ReservationsChanged');
    expect(f.offers[1]?.resources['cpus']).toBe(1000);
    reservations.clear();
    loop.trigger();
    await clock.advance(10);
    expect(f.offers[2]?.resources).toEqual({ cpus: 3000 });
  });

  test('are rescinded when their reservation is deleted', async () => {
    const mine = { role: WEB, resources: { cpus: 3000 }, reservationId: 'r' };
    reservations.set('node-1', [mine]);
    const f = join('f');
    await clock.advance(10);
    expect(f.offers[0]).toMatchObject({ reserved: { cpus: 3000 }, reservedBy: [mine] });
    reservations.clear();
    loop.trigger();
    await clock.advance(10);
    expect(f.rescinded).toEqual(['3-1']);
    expect(f.offers[1]).toMatchObject({ resources: all4, reserved: {} });
  });

  test('are rescinded when their role is closed, and resume when it reopens', async () => {
    const f = join('f', [WEB]);
    await clock.advance(10);
    loop.scheduling.closeRoles(F, [WEB]);
    await clock.advance(10);
    expect(f.rescinded).toEqual(['3-1']);
    loop.scheduling.revive(F, []);
    await clock.advance(10_000);
    expect(idsOf(f)).toEqual(['3-1']);
    loop.scheduling.closeRoles(F, []);
    await clock.advance(10);
    expect(idsOf(f)).toEqual(['3-1', '3-2']);
  });

  test('are rescinded when their agent is deleted', async () => {
    const f = join('f');
    await clock.advance(10);
    all.api.delete(NODES, { name: 'node-1' });
    loop.trigger();
    await clock.advance(10);
    expect(f.rescinded).toEqual(['3-1']);
    expect(loop.state.offers()).toEqual([]);
  });

  test('are rescinded when they exceed a lowered limit', async () => {
    const quota = all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '4' } }) as QuotaObject;
    const f = join('f');
    await clock.advance(10);
    expect(f.offers[0]?.resources['cpus']).toBe(4000);
    all.api.update(QUOTAS, {
      ...quota,
      spec: { ...quota.spec, limits: { cpus: '1' } },
    } as QuotaObject);
    loop.trigger();
    await clock.advance(10);
    expect(f.rescinded).toEqual(['3-1']);
    expect(f.offers[1]?.resources['cpus']).toBe(1000);
  });

  test('are rescinded, and not made again, when a new guarantee needs their resources', async () => {
    const f = join('f');
    await clock.advance(10);
    expect(f.offers).toHaveLength(1);
    all.make(ROLES, 'batch', { path: 'batch' });
    all.make(QUOTAS, 'batch', { role: 'batch', guarantees: { cpus: '5' }, force: true });
    loop.trigger();
    await clock.advance(10);
    expect(f.rescinded).toEqual(['3-1']);
    await clock.advance(20_000);
    expect(loop.scheduling.outstanding(F)).toEqual([]);
  });

  test('go to other frameworks when their framework unregisters, without a rescind notification', async () => {
    const f = join('f');
    const g = join('g');
    await clock.advance(10);
    const owner = f.offers.length === 1 ? f : g;
    const { name, other } = owner === f ? { name: 'f', other: g } : { name: 'g', other: f };
    loop.scheduling.unregister(frameworkId(name));
    await clock.advance(10);
    expect(owner.rescinded).toEqual([]);
    expect(other.offers).toHaveLength(1);
  });
});

describe('planned unavailability', () => {
  const MAY = { startMs: 5_000_000, durationMs: 60_000 };
  test('appears in offers, and sends inverse offers to frameworks with resources on the agent', async () => {
    all.pod(taskPod({ job: 'old', cpus: '1' }));
    const f = join('f');
    await clock.advance(10);
    away.set('node-1', MAY);
    loop.trigger();
    await clock.advance(10);
    expect(f.rescinded).toEqual(['3-1']);
    expect(f.offers[1]).toMatchObject({ id: '3-2', unavailability: MAY });
    expect(f.asked).toMatchObject([{ id: '3-I1', agent: 'node-1', unavailability: MAY }]);
    expect(loop.state.inverseAnswers()).toMatchObject([
      { framework: 'f', agent: 'node-1', answer: 'unknown' },
    ]);
    loop.scheduling.answerInverseOffers(F, [offerId('3-I1')], 'accepted', 30_000);
    expect(loop.state.inverseAnswers()).toMatchObject([{ answer: 'accepted' }]);
    await clock.advance(29_000);
    expect(f.asked).toHaveLength(1);
    await clock.advance(1_100);
    expect(f.asked).toHaveLength(2);
  });
  test('rescinds the inverse offer when it is cancelled', async () => {
    const f = join('f');
    away.set('node-1', MAY);
    await clock.advance(10);
    expect(f.asked).toHaveLength(1);
    away.clear();
    loop.trigger();
    await clock.advance(10);
    expect(f.unasked).toEqual(['3-I1']);
    expect(f.offers.map((offer) => offer.unavailability)).toEqual([MAY, undefined]);
  });
  test('drops the inverse offers of a framework that unregisters', async () => {
    join('f');
    away.set('node-1', MAY);
    await clock.advance(10);
    loop.scheduling.unregister(F);
    expect(loop.state.inverseAnswers()).toEqual([]);
  });
});

describe('decline', () => {
  test('withholds the same resources until the filter expires', async () => {
    const f = join('f');
    await clock.advance(10);
    // The duration is not a multiple of the periodic cycle's interval, so the filter's expiry must
    // trigger the cycle.
    loop.scheduling.decline(F, ['3-1' as OfferId], 12_345);
    await clock.advance(12_300);
    expect(f.offers).toHaveLength(1);
    await clock.advance(100);
    expect(idsOf(f)).toEqual(['3-1', '3-2']);
  });
  test('offers the resources to other frameworks immediately', async () => {
    const f = join('f');
    await clock.advance(10);
    const g = join('g', [BATCH]);
    loop.scheduling.decline(F, idsOf(f), 60_000);
    await clock.advance(10);
    expect(g.offers).toHaveLength(1);
  });
  test('sets no filter when the duration is zero', async () => {
    const f = join('f');
    await clock.advance(10);
    loop.scheduling.decline(F, idsOf(f), 0);
    await clock.advance(10);
    expect(f.offers).toHaveLength(2);
  });
  test('does not filter an offer that is larger than the declined offer', async () => {
    const f = join('f');
    await clock.advance(10);
    loop.scheduling.decline(F, idsOf(f), 600_000);
    await clock.advance(10);
    const node = all.api.get(NODES, { name: 'node-1' }) as Node;
    const allocatable = { cpu: '8', memory: '4Gi', pods: '10' };
    all.api.update(NODES, { ...node, status: { ...node.status, allocatable } } as Node, {
      subresource: 'status',
    });
    loop.trigger();
    await clock.advance(10);
    expect(f.offers.at(-1)?.resources['cpus']).toBe(8000);
  });
  test('ignores an unknown offer', () => {
    join('f');
    expect(() => loop.scheduling.decline(F, [offerId('1-9')], 5_000)).not.toThrow();
  });
});

describe('suppress and revive', () => {
  test('suppressed roles get no offers until they are revived, and reviving also clears filters', async () => {
    const f = join('f', [WEB], [WEB]);
    await clock.advance(6_000);
    expect(f.offers).toEqual([]);
    loop.scheduling.revive(F, []);
    await clock.advance(10);
    expect(f.offers).toHaveLength(1);
    loop.scheduling.decline(F, idsOf(f), 600_000);
    loop.scheduling.suppress(F, [WEB]);
    await clock.advance(6_000);
    loop.scheduling.revive(F, [WEB]);
    await clock.advance(10);
    expect(f.offers).toHaveLength(2);
  });
  test('ignores the whole call if it names a role that the framework does not have', async () => {
    const f = join('f', [WEB], [WEB]);
    loop.scheduling.revive(F, [WEB, BATCH]);
    await clock.advance(6_000);
    expect(f.offers).toEqual([]);
  });
  test('an update that unsuppresses a role clears its filters', async () => {
    const f = join('f');
    await clock.advance(10);
    loop.scheduling.decline(F, idsOf(f), 600_000);
    const update = (suppressedRoles: readonly RolePath[]): void =>
      loop.scheduling.update({ id: F, roles: [WEB], suppressedRoles, capabilities: NONE });
    update([WEB]);
    await clock.advance(6_000);
    expect(f.offers).toHaveLength(1);
    update([]);
    await clock.advance(6_000);
    expect(f.offers).toHaveLength(2);
  });
  test('reports why a connected framework gets no offers', async () => {
    const f = join('f');
    await clock.advance(10);
    loop.scheduling.decline(F, idsOf(f), 600_000);
    await clock.advance(20);
    const heldBack = () => loop.state.whyNoOffers(F)?.map((reasons) => reasons.heldBack);
    expect(heldBack()).toEqual([[{ check: 'RefusedByFilter', agents: 1 }]]);
    expect(loop.state.whyNoOffers(F)?.[0]?.why).toContain('its last filter expires in 10 min');
    loop.scheduling.suppress(F, []);
    loop.trigger();
    await clock.advance(20);
    expect(heldBack()).toEqual([[{ check: 'RoleSuppressed', agents: 1 }]]);
    loop.scheduling.closeRoles(F, [WEB]);
    expect(loop.state.whyNoOffers(F)?.[0]?.why).toContain('not open');
    loop.scheduling.unregister(F);
    expect(loop.state.whyNoOffers(F)).toBeUndefined();
  });
  test('removing a role from a framework rescinds its offers in that role', async () => {
    const f = join('f');
    await clock.advance(10);
    const capabilities = { revocable: true, gpu: true };
    loop.scheduling.update({ id: F, roles: [BATCH], suppressedRoles: [], capabilities });
    await clock.advance(10);
    expect(f.rescinded).toEqual(['3-1']);
    expect(f.offers.map((offer) => offer.role)).toEqual(['web', 'batch']);
  });
});

describe('accept', () => {
  test('launches tasks that fit on the agent, and offers the remaining resources again', async () => {
    const f = join('f');
    await clock.advance(10);
    const outcome = accept(F, idsOf(f), [request('a', { cpus: 1000, mem: GIB })], 0);
    expect(outcome).toEqual({
      kind: 'accepted',
      agent: 'node-1',
      role: 'web',
      verdicts: [{ kind: 'launching', task: 'a', agent: 'node-1' }],
    });
    expect(launcher.open[0]?.launch.pod.spec.nodeName).toBe('node-1');
    await clock.advance(10);
    expect(f.offers[1]?.resources).toEqual({ cpus: 3000, mem: 3 * GIB });
  });

  test('refuses only the tasks that exceed the remaining resources', async () => {
    const f = join('f');
    await clock.advance(10);
    const tasks = [3000, 2000, 1000].map((cpus) => request(`t${cpus}`, { cpus }));
    const outcome = accept(F, idsOf(f), tasks, 0);
    expect(outcome).toMatchObject({
      verdicts: [
        { kind: 'launching', task: 't3000' },
        {
          kind: 'refused',
          task: 't2000',
          reason: 'NotEnoughOffered',
          message: 'task t2000 asks for more than is left of the accepted offers on node-1',
        },
        { kind: 'launching', task: 't1000' },
      ],
    });
  });

  test("refuses tasks beyond the kubelet's Pod limit, counting launches in progress", async () => {
    all.pod(taskPod({ agent: 'node-1', cpus: '10m' }));
    const f = join('f');
    await clock.advance(10);
    const tasks = (from: number, count: number): LaunchRequest[] =>
      Array.from({ length: count }, (_, at) => request(`t${from + at}`, { cpus: 10 }));
    const verdicts = (launches: readonly LaunchRequest[]): unknown => {
      const outcome = accept(F, idsOf(f).slice(-1), launches, 0);
      return outcome.kind === 'accepted'
        ? outcome.verdicts.map((verdict) => verdict.kind)
        : outcome;
    };
    expect(verdicts(tasks(0, 7))).toEqual(Array(7).fill('launching'));
    await clock.advance(10);
    const joining = { ...request('joins', { cpus: 10 }), instead: async () => undefined };
    expect(verdicts([...tasks(7, 3), joining])).toEqual([
      'launching',
      'launching',
      'refused',
      'launching',
    ]);
  });

  test("refuses tasks above a tier's limit in every role, counting launches in progress", async () => {
    all.make(QUOTAS, 'web-tiers', {
      role: 'web',
      tierLimits: [{ tier: 'preemptible', limits: { cpus: '2' } }],
    });
    const f = join('f');
    await clock.advance(10);
    const [own] = idsOf(f);
    const tasks = [1000, 1500, 1000].map((cpus, at) => request(`t${at}`, { cpus }));
    expect(accept(F, [own as OfferId], tasks, 0)).toMatchObject({
      verdicts: [
        { kind: 'launching', task: 't0' },
        {
          kind: 'refused',
          task: 't1',
          reason: 'QuotaExceeded',
          message:
            'Quota web-tiers limits tier preemptible of role web to cpus 2: its tasks hold 1 and one more needs 1500m; ' +
            'raise spec.tierLimits or stop other tasks of the tier',
        },
        { kind: 'launching', task: 't2' },
      ],
    });
    all.api.delete(QUOTAS, { name: 'web-tiers' });
  });

  test.each<[string, () => unknown]>([
    ['frozen', () => all.make(AGENTS, 'node-2', { freeze: true })],
    ['in maintenance', () => maintained.add('node-2')],
    [
      'reserved',
      () =>
        reservations.set('node-2', [
          { role: BATCH, resources: { cpus: 1000 }, reservationId: 'r' },
        ]),
    ],
  ])('prevents kube-scheduler from binding a task to an agent that is %s', async (_how, close) => {
    close();
    const f = join('f');
    await clock.advance(10);
    const launch = request('a', { cpus: 1000, mem: GIB });
    const { containers } = launch.pod.spec;
    const spec = { containers, schedulingGates: [{ name: AGENT_GATE }] };
    accept(F, idsOf(f), [{ ...launch, pod: { ...launch.pod, spec } }], 0);
    const { nodeAffinity } = launcher.open[0]?.launch.pod.spec.affinity ?? {};
    const terms =
      nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
    expect(matchesNode(terms, { name: 'node-1', labels: {} })).toBe(true);
    expect(matchesNode(terms, { name: 'node-2', labels: {} })).toBe(false);
  });

  test('filters the unused resources for the requested duration', async () => {
    const f = join('f');
    await clock.advance(10);
    accept(F, idsOf(f), [request('a', { cpus: 1000, mem: GIB })], 30_000);
    await clock.advance(29_000);
    expect(f.offers).toHaveLength(1);
    await clock.advance(2_000);
    expect(f.offers).toHaveLength(2);
  });

  test.each<[string, (own: OfferId) => OfferId[], string]>([
    ['an offer that never was', () => [offerId('3-99')], 'offer 3-99 is no longer valid'],
    ['an offer of a former leader', () => [offerId('2-1')], 'offer 2-1 is no longer valid'],
    ['an offer named twice', (own) => [own, own], 'offer 3-1 is named twice'],
    ['no offer at all', () => [], 'the call names no offer'],
  ])('rejects the whole call when given %s', async (_what, ids, message) => {
    const f = join('f');
    await clock.advance(10);
    const [own] = idsOf(f);
    const outcome = accept(F, ids(own as OfferId), [request('a', { cpus: 1 })], 600_000);
    expect(outcome).toEqual({ kind: 'invalidOffers', message });
    expect(launcher.open).toEqual([]);
  });

  test('after a call is rejected, the resources of its valid offers are offered again immediately, without a filter', async () => {
    const f = join('f');
    await clock.advance(10);
    accept(F, [...idsOf(f), offerId('3-99')], [], 600_000);
    expect(loop.scheduling.outstanding(F)).toEqual([]);
    await clock.advance(10);
    expect(idsOf(f)).toEqual(['3-1', '3-2']);
  });

  test("rejects another framework's offer, which stays outstanding", async () => {
    const f = join('f');
    await clock.advance(10);
    join('g');
    expect(accept(frameworkId('g'), idsOf(f), [], 0)).toEqual({
      kind: 'invalidOffers',
      message: 'offer 3-1 was made to another framework',
    });
    expect(loop.scheduling.outstanding(F)).toHaveLength(1);
  });

  test('reports the result of each launch, and frees the resources of failed launches', async () => {
    const f = join('f');
    await clock.advance(10);
    const tasks = [request('a', { cpus: 2000 }), request('b', { cpus: 2000 })];
    accept(F, idsOf(f), tasks, 0);
    await clock.advance(10);
    expect(f.offers).toHaveLength(1);
    launcher.end({ kind: 'failed', failure: { reason: 'Forbidden', message: 'no' } });
    const made = all.pod(launcher.open[0]?.launch.pod as Pod);
    launcher.end({ kind: 'created', pod: made });
    await clock.advance(10);
    expect(f.failures).toEqual(['a Forbidden']);
    expect(f.offers[1]?.resources['cpus']).toBe(2000);
  });
});

describe('the snapshot', () => {
  test("held resources are offered only to the hold's role, and the hold ends when its instance runs", async () => {
    holds = [VIP_HOLD];
    const g = join('g', [BATCH]);
    await clock.advance(10);
    expect(g.offers[0]?.resources['cpus']).toBe(1000);
    all.pod(taskPod({ job: 'vip', cpus: '3' }));
    expect(
      loop.state.snapshot().snapshot.allocations.filter((allocation) => allocation.kind === 'hold'),
    ).toEqual([]);
  });
  test('counts Pods, Pods being created, and offers', async () => {
    all.pod(taskPod({ job: 'old', cpus: '1' }));
    const f = join('f');
    await clock.advance(10);
    accept(F, idsOf(f), [request('a', { cpus: 500, mem: GIB })], 0);
    await clock.advance(10);
    const { allocations } = loop.state.snapshot().snapshot;
    expect(
      allocations.map((allocation) => [allocation.kind, allocation.resources['cpus']]),
    ).toEqual([
      ['task', 1000],
      ['task', 500],
      ['offer', 2500],
    ]);
    expect([...all.api.all(PODS)]).toHaveLength(1);
  });
});

test('the audit detects a missed change to an agent, and reloads the agent', async () => {
  const f = join('f');
  await clock.advance(10);
  expect(await loop.audit()).toEqual([]);
  const { nodes } = all.world;
  const shrunk = nodeOf('node-1', { cpu: '1', memory: '1Gi', pods: '10' });
  const get = nodes.get.bind(nodes);
  nodes.get = (key) => (key.name === 'node-1' ? shrunk : get(key));
  expect(await loop.audit()).toEqual(['node node-1: a change was missed']);
  await clock.advance(10);
  expect(f.rescinded).toEqual(['3-1']);
  expect(f.offers[1]?.resources).toEqual({ cpus: 1000, mem: GIB });
  expect(await loop.audit()).toEqual([]);
});

test('makes no offers after stop', async () => {
  const f = join('f');
  loop.stop();
  loop.trigger();
  await clock.advance(60_000);
  expect(f.offers).toEqual([]);
});

describe('held room that was declined', () => {
  const hold: Hold = { ...VIP_HOLD, framework: F };
  const waiting: Hold = { ...hold, state: 'waiting' };
  const change = (next: readonly Hold[]) => (): void => {
    holds = [...next];
    loop.trigger();
  };

  test.each([
    { when: 'a hold appears', first: [], act: change([hold]) },
    { when: 'it grows', act: change([{ ...hold, resources: { cpus: 3500 } }]) },
    { when: 'it becomes usable', first: [waiting], act: change([hold]) },
    { when: 'the hold ends', first: [waiting], act: change([]) },
    {
      when: 'the hold ends without an event',
      first: [waiting],
      act: () => holds.pop(),
      withinMs: 1_010,
    },
    { when: 'its role is revived', act: () => loop.scheduling.revive(F, [WEB]) },
    {
      when: 'a Pod on its node changes',
      act: () => {
        all.pod(taskPod({ cpus: '100m' }));
        loop.trigger();
      },
    },
  ])('is not offered again until $when', async ({ first = [hold], act, withinMs = 10 }) => {
    holds = [...first];
    const jobs = join(F);
    await clock.advance(10);
    loop.scheduling.decline(F, idsOf(jobs), 60_000);
    await clock.advance(2_500);
    expect(jobs.offers).toHaveLength(1);
    act();
    await clock.advance(withinMs);
    expect(jobs.offers).toHaveLength(2);
  });
});

describe('an offer that is accepted between a sidecar and the next cycle', () => {
  const resize = (cpu: string): void => {
    all.api.delete(NODES, { name: 'node-1' });
    all.node('node-1', { cpu, memory: '4Gi', pods: '10' });
  };
  const limit = () => all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '4' } });
  const reserve = (): void => {
    const kept = (role: RolePath) => ({ role, resources: { cpus: 2000 }, reservationId: role });
    reservations = new Map([['node-1', [kept(WEB), kept(BATCH)]]]);
  };

  test.each([
    { what: 'node', cpu: '4', reason: 'AgentOverdrawn' },
    { what: 'limit', cpu: '8', prepare: limit, reason: 'LimitExceeded' },
    { what: 'reservation', cpu: '4', prepare: reserve, reason: 'ReservationsChanged' },
  ])('is rescinded if it overdraws the $what', async ({ cpu, prepare, reason }) => {
    resize(cpu);
    prepare?.();
    const { f, second, outcome } = await acceptAfterSidecar({ cpus: 300 });
    expect([outcome.kind, f.rescinded]).toEqual(['invalidOffers', second]);
    expect(counted).toContain(`rescind ${reason}`);
  });

  test('stays valid if it still fits', async () => {
    resize('8');
    limit();
    const { outcome } = await acceptAfterSidecar({ cpus: 300 }, () =>
      all.api.delete(QUOTAS, { name: 'web' }),
    );
    expect(outcome.kind).toBe('accepted');
  });

  /** Launches a task, and accepts the offer of the rest right after the task's dry run. */
  async function acceptAfterSidecar(added: Resources, meanwhile?: () => unknown) {
    const f = join('f');
    await clock.advance(10);
    accept(F, idsOf(f), [request('a', { cpus: 1000, mem: GIB })], 0);
    await clock.advance(10);
    meanwhile?.();
    const { launch } = launcher.open[0] as { readonly launch: Launch };
    const verdict = (await launch.judge)?.(launch.pod, { added, rules: {} });
    if (verdict?.ok !== true) throw new Error('the sidecar did not fit');
    const { spec } = verdict.value;
    const sidecar = {
      name: 'mesh',
      image: 'mesh:1',
      resources: { requests: { cpu: `${added['cpus']}m` } },
    };
    const pod = { ...verdict.value, spec: { ...spec, containers: [...spec.containers, sidecar] } };
    launcher.launch({ ...launch, pod }, () => undefined);
    const second = idsOf(f).slice(1);
    return { f, second, outcome: accept(F, second, [request('b', { cpus: 1000, mem: GIB })], 0) };
  }
});
