import { beforeEach, describe, expect, test } from '@jest/globals';
import {
  agentId,
  type FrameworkId,
  frameworkId,
  type OfferId,
  offerId,
  rolePath,
  taskId,
} from '../../common/model/ids.ts';
import type { Resources } from '../../common/model/resources.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { QUOTAS } from '../../common/schema/mezzoKinds.ts';
import type { Scheduling } from '../../operator/src/offers/frameworkCalls.ts';
import type {
  FrameworkCallbacks,
  FrameworkRegistration,
  LaunchRequest,
  Offer,
  PerformOutcome,
} from '../../operator/src/offers/types.ts';
import type { LaunchFailure } from '../../operator/src/tasks/launchFailure.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { OperatorWorld, taskPod } from '../support/operatorWorld.ts';

const F = frameworkId('f');
const G = frameworkId('g');
const WEB = rolePath('web');
const BATCH = rolePath('batch');
const NODE = agentId('node-1');

/** Free resources of the only agent. */
export const WHOLE_AGENT: Resources = { cpus: 4000, mem: 4 * 2 ** 30 };
const POD_SLOTS = 3;
/** Long enough for one allocation cycle and its effects. */
const CYCLE_MS = 50;

/** A framework that records all notifications. */
class Member implements FrameworkCallbacks {
  readonly offers: Offer[] = [];
  readonly rescinded: OfferId[] = [];
  readonly failures: string[] = [];
  onOffers(offers: readonly Offer[]): void {
    this.offers.push(...offers);
  }
  onRescind(offer: OfferId): void {
    this.rescinded.push(offer);
  }
  onLaunchFailed(task: string, { reason }: LaunchFailure): void {
    this.failures.push(`${task} ${reason}`);
  }
}

const membership = (
  id: FrameworkId,
  more: Partial<FrameworkRegistration> = {},
): FrameworkRegistration => ({
  id,
  roles: [WEB],
  suppressedRoles: [],
  capabilities: { revocable: false, gpu: false },
  ...more,
});

const request = (name: string, cpus: number, more: Partial<LaunchRequest> = {}): LaunchRequest => ({
  task: taskId(name),
  resources: { cpus },
  revocable: {},
  pod: taskPod({ job: name, cpus: `${cpus}m` }),
  ...more,
});

/**
 * The behaviour that frameworks need from every implementation of `Scheduling`. `create` must
 * return an implementation that offers `WHOLE_AGENT` whenever a framework registers or calls
 * REVIVE.
 */
export function describeScheduling(
  create: (all: OperatorWorld, clock: FakeClock) => Scheduling,
): void {
  let clock: FakeClock;
  let all: OperatorWorld;
  let scheduling: Scheduling;
  let f: Member;
  beforeEach(() => {
    clock = new FakeClock();
    all = new OperatorWorld(clock);
    all.node(NODE, { cpu: '4', memory: '4Gi', pods: String(POD_SLOTS) });
    scheduling = create(all, clock);
    f = new Member();
  });

  const cycle = (): Promise<void> => clock.advance(CYCLE_MS);
  /** Registers the framework, and returns the offer it gets. */
  async function offered(): Promise<OfferId> {
    scheduling.register(membership(F), f);
    await cycle();
    expect(f.offers).toMatchObject([{ role: WEB, agent: NODE, resources: WHOLE_AGENT }]);
    return f.offers[0]?.id as OfferId;
  }
  const accept = (ids: readonly OfferId[], ...launches: readonly LaunchRequest[]): PerformOutcome =>
    scheduling.perform(
      F,
      ids,
      launches.map((launch) => ({ kind: 'launch', launch })),
      60_000,
    );
  const pods = (): string[] => [...all.api.all(PODS)].map((pod) => pod.metadata.name);

  describe('offers', () => {
    test('are outstanding until they are declined', async () => {
      const id = await offered();
      expect(scheduling.outstanding(F)).toEqual(f.offers);
      expect(scheduling.offered(F, id)).toEqual(f.offers[0]);
      expect(scheduling.offered(G, id)).toBeUndefined();
      scheduling.decline(F, [id, offerId('0-99')], 60_000);
      expect(scheduling.outstanding(F)).toEqual([]);
      expect(f.rescinded).toEqual([]);
    });

    test('are removed without a rescind notification when their framework unregisters', async () => {
      const id = await offered();
      scheduling.unregister(F);
      expect(scheduling.offered(F, id)).toBeUndefined();
      expect(f.rescinded).toEqual([]);
    });

    test.each<[string, (own: OfferId) => readonly OfferId[], string]>([
      ['an offer that never was', (own) => [own, offerId('0-99')], 'offer 0-99 is no longer valid'],
      ['an offer named twice', (own) => [own, own], 'is named twice'],
      ['no offer', () => [], 'the call names no offer'],
    ])(
      'a call with %s is rejected, and the valid offers it names are removed',
      async (_what, ids, message) => {
        const named = ids(await offered());
        const outcome = accept(named, request('a', 1000));
        expect(outcome).toEqual({
          kind: 'invalidOffers',
          message: expect.stringContaining(message),
        });
        await clock.settle();
        expect(pods()).toEqual([]);
        expect(scheduling.outstanding(F)).toHaveLength(named.length === 0 ? 1 : 0);
      },
    );

    test("a call with another framework's offer is rejected, and that framework keeps the offer", async () => {
      const id = await offered();
      scheduling.register(membership(G), new Member());
      expect(scheduling.perform(G, [id], [], 0)).toEqual({
        kind: 'invalidOffers',
        message: `offer ${id} was made to another framework`,
      });
      expect(scheduling.offered(F, id)).toBeDefined();
    });
  });

  describe('roles', () => {
    test('removing a role from a framework rescinds its offers for that role', async () => {
      const id = await offered();
      scheduling.update(membership(F, { roles: [BATCH] }));
      expect(f.rescinded).toEqual([id]);
      expect(scheduling.offered(F, id)).toBeUndefined();
    });

    test('after closeRoles, the framework gets no offers for that role until it registers again', async () => {
      const id = await offered();
      scheduling.closeRoles(F, [WEB]);
      expect(f.rescinded).toEqual([id]);
      scheduling.revive(F, []);
      await cycle();
      expect(f.offers).toHaveLength(1);
      scheduling.register(membership(F), f);
      await cycle();
      expect(f.offers).toHaveLength(2);
    });

    test('a suppressed role gets no offers until revived; a revive call is ignored if it names a role the framework lacks', async () => {
      scheduling.register(membership(F, { suppressedRoles: [WEB] }), f);
      await cycle();
      scheduling.revive(F, [WEB, BATCH]);
      await cycle();
      expect(f.offers).toEqual([]);
      scheduling.revive(F, [WEB]);
      await cycle();
      expect(f.offers).toHaveLength(1);
    });
  });

  describe('an accepted launch', () => {
    test('becomes a Pod on the agent of the offer', async () => {
      expect(accept([await offered()], request('a', 1000))).toEqual({
        kind: 'accepted',
        agent: NODE,
        role: WEB,
        verdicts: [{ kind: 'launching', task: 'a', agent: NODE }],
      });
      await cycle();
      expect(all.api.get(PODS, { name: 'a-0-0', namespace: 'apps' })).toMatchObject({
        spec: { nodeName: NODE },
      });
      expect(f.failures).toEqual([]);
    });

    test('creates no Pod for a task that joins an existing Pod, and such a task can fail independently', async () => {
      const gone: LaunchFailure = { reason: 'AgentLost', message: 'its executor is gone' };
      const id = await offered();
      accept(
        [id],
        request('joins', 1000, { instead: async () => undefined }),
        request('fails', 1000, { instead: async () => gone }),
      );
      await cycle();
      expect(pods()).toEqual([]);
      expect(f.failures).toEqual(['fails AgentLost']);
    });
  });

  describe('a launch is refused if it asks for', () => {
    test('more than remains in the offers after the earlier tasks of the call', async () => {
      const id = await offered();
      const tasks = [3000, 2000, 1000].map((cpus) => request(`t${cpus}`, cpus));
      const message = 'task t2000 asks for more than is left of the accepted offers on node-1';
      expect(accept([id], ...tasks)).toMatchObject({
        verdicts: [
          { kind: 'launching', task: 't3000' },
          { kind: 'refused', task: 't2000', reason: 'NotEnoughOffered', message },
          { kind: 'launching', task: 't1000' },
        ],
      });
    });

    test('a volume that was not offered', async () => {
      const task = request('a', 1000, { volumes: ['none'] });
      expect(accept([await offered()], task)).toMatchObject({
        verdicts: [{ kind: 'refused', reason: 'NotEnoughOffered' }],
      });
    });

    test('more Pods than the agent allows, not counting tasks that join an existing Pod', async () => {
      const id = await offered();
      const tasks = Array.from({ length: POD_SLOTS + 1 }, (_, at) => request(`t${at}`, 10));
      const joins = request('joins', 10, { instead: async () => undefined });
      const launching = { kind: 'launching' };
      expect(accept([id], ...tasks, joins)).toMatchObject({
        verdicts: [
          ...Array.from({ length: POD_SLOTS }, () => launching),
          { kind: 'refused', reason: 'AgentFull' },
          launching,
        ],
      });
    });

    test('more than the limit of a tier', async () => {
      all.make(QUOTAS, 'web-tiers', {
        role: 'web',
        tierLimits: [{ tier: 'preemptible', limits: { cpus: '2' } }],
      });
      const id = await offered();
      const tasks = [1000, 1500, 1000].map((cpus, at) => request(`t${at}`, cpus));
      expect(accept([id], ...tasks)).toMatchObject({
        verdicts: [
          { kind: 'launching', task: 't0' },
          {
            kind: 'refused',
            task: 't1',
            reason: 'QuotaExceeded',
            message: expect.stringContaining('Quota web-tiers limits tier preemptible'),
          },
          { kind: 'launching', task: 't2' },
        ],
      });
    });
  });
}
