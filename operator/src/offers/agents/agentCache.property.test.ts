import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, offerId, rolePath } from '../../../../common/model/ids.ts';
import { NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { AGENTS } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import * as fc from '../../../../test/support/fastCheck.ts';
import { gatherSnapshot } from '../../../../test/support/gatherSnapshot.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { USABLE_HOLD } from '../../../../test/support/usableHold.ts';
import type { OutstandingOffer } from '../../allocator/offerBook.ts';
import type { AgentReservation } from '../../allocator/types.ts';
import type { Hold } from '../../capacity/hold.ts';
import { DEFAULT_ROLE } from '../../capacity/roleTable.ts';
import { offerAllocation } from '../../capacity/snapshot.ts';
import { clusterFigures } from '../../placement/clusterFigures.ts';
import { quotaUseOf } from '../../placement/quotaChecks.ts';
import { AgentCache } from './agentCache.ts';
import { SnapshotCache } from './snapshotCache.ts';

const NODE_NAMES = ['n1', 'n2', 'n3'];
const POLICIES = [
  {
    path: DEFAULT_ROLE,
    weightMilli: 1000,
    guarantees: { cpus: 1 },
    limits: {},
    tierLimits: {},
    topLevelSharing: { reclaim: 'FairShare', afterMs: 0, minRunMs: 0 },
  },
] as const;
const JOBS = ['shop', 'mail'];
const START = '2026-01-01T00:00:00Z';

type Step =
  | { readonly kind: 'node'; readonly node: string; readonly how: 'make' | 'delete' | 'cordon' }
  | { readonly kind: 'pod'; readonly node: string; readonly job: string; readonly how: PodChange }
  | { readonly kind: 'foreign'; readonly node: string }
  | { readonly kind: 'assume'; readonly node: string; readonly job: string }
  | { readonly kind: 'forget'; readonly pick: number }
  | { readonly kind: 'offer'; readonly node: string }
  | { readonly kind: 'end'; readonly pick: number }
  | { readonly kind: 'hold'; readonly node: string; readonly job: string }
  | { readonly kind: 'unhold' }
  | { readonly kind: 'reserve'; readonly node: string; readonly cpus: number }
  | { readonly kind: 'maintain'; readonly node: string }
  | { readonly kind: 'estimate'; readonly node: string }
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'back'; readonly ms: number };
type PodChange = 'make' | 'run' | 'end' | 'delete';

const node = fc.constantFrom(...NODE_NAMES);
const job = fc.constantFrom(...JOBS);
const pick = fc.nat(5);
const kind = <K extends Step['kind']>(name: K): fc.Arbitrary<K> => fc.constant(name);

const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ kind: kind('node'), node, how: fc.constantFrom('make', 'delete', 'cordon') }),
  {
    weight: 4,
    arbitrary: fc.record({
      kind: kind('pod'),
      node,
      job,
      how: fc.constantFrom('make', 'make', 'run', 'end', 'delete'),
    }),
  },
  fc.record({ kind: kind('foreign'), node }),
  fc.record({ kind: kind('assume'), node, job }),
  fc.record({ kind: kind('forget'), pick }),
  { weight: 2, arbitrary: fc.record({ kind: kind('offer'), node }) },
  fc.record({ kind: kind('end'), pick }),
  fc.record({ kind: kind('hold'), node, job }),
  fc.record({ kind: kind('unhold') }),
  fc.record({ kind: kind('reserve'), node, cpus: fc.nat(2000) }),
  fc.record({ kind: kind('maintain'), node }),
  fc.record({ kind: kind('estimate'), node }),
  fc.record({ kind: kind('wait'), ms: fc.nat(100_000) }),
  fc.record({ kind: kind('back'), ms: fc.nat(100_000) }),
) as fc.Arbitrary<Step>;

/** A changing cluster together with its agent cache. */
class ChangingCluster {
  readonly #clock = new FakeClock();
  readonly #all = new OperatorWorld(this.#clock);
  readonly #assumed: Pod[] = [];
  readonly #offers: OutstandingOffer[] = [];
  #holds: Hold[] = [];
  readonly #reservations = new Map<string, AgentReservation[]>();
  readonly #maintained = new Set<string>();
  #snapshots: SnapshotCache | undefined;
  readonly #cache = new AgentCache({
    world: this.#all.world,
    launcher: { assumed: () => this.#assumed },
    clock: this.#clock,
    holds: () => this.#holds,
    reservations: () => this.#reservations,
    inMaintenance: () => this.#maintained,
    offersOn: (agent) => this.#offers.filter((offer) => offer.agent === agent),
  });
  #made = 0;

  async play(action: Step): Promise<void> {
    const { api } = this.#all;
    switch (action.kind) {
      case 'node':
        this.#changeNode(action.node, action.how);
        break;
      case 'pod':
        this.#changePod(action.node, action.job, action.how);
        break;
      case 'foreign':
        api.create(PODS, foreignPod(`dns-${this.#made++}`, action.node));
        break;
      case 'assume':
        this.#assume(taskPod({ job: action.job, agent: action.node, cpus: '500m' }));
        break;
      case 'forget':
        this.#assumed.splice(action.pick, 1);
        break;
      case 'offer':
        this.#offer(offerOn(action.node, this.#made++));
        break;
      case 'end':
        for (const ended of this.#offers.splice(action.pick, 1))
          this.#cache.invalidateOffers(ended.agent);
        break;
      case 'hold':
        this.#holds = [...this.#holds, holdOn(action.node, action.job)];
        break;
      case 'unhold':
        this.#holds = this.#holds.slice(1);
        break;
      case 'reserve':
        this.#reservations.set(action.node, [
          { role: rolePath('web'), resources: { cpus: action.cpus }, reservationId: 'r' },
        ]);
        break;
      case 'maintain':
        if (!this.#maintained.delete(action.node)) this.#maintained.add(action.node);
        break;
      case 'estimate':
        this.#estimate(action.node);
        break;
      case 'wait':
        await this.#clock.advance(action.ms);
        break;
      case 'back':
        this.#clock.stepWall(-action.ms);
    }
  }

  check(): void {
    const gathered = gatherSnapshot({
      world: this.#all.world,
      assumed: this.#assumed,
      offers: this.#offers,
      holds: this.#holds,
      reservations: this.#reservations,
      inMaintenance: this.#maintained,
      frameworks: [],
      filters: [],
      counts: [],
      nowMs: this.#clock.nowMs(),
    });
    this.#cache.detectChanges();
    for (const _ of this.#cache.refresh());
    const records = [...this.#cache.records.values()];
    const { agents, allocations } = gathered.snapshot;
    const byId = (left: { readonly id: string }, right: { readonly id: string }): number =>
      left.id < right.id ? -1 : 1;
    expect(records.flatMap((entry) => entry.facts.agent ?? []).toSorted(byId)).toEqual(
      agents.toSorted(byId),
    );
    const taken = records.flatMap((entry) => entry.facts.allocations);
    const words = (list: readonly unknown[]) => list.map((item) => JSON.stringify(item)).toSorted();
    expect(words(taken)).toEqual(words(allocations));
    this.#checkSums();
  }

  /** A copy of a snapshot has no running sums, so its figures come from all allocations. */
  #checkSums(): void {
    this.#snapshots ??= new SnapshotCache(this.#cache);
    const { snapshot } = this.#snapshots.now(POLICIES, []);
    const [running, recounted] = [snapshot, { ...snapshot }].map((each) => {
      const { consumed, preemptible = [], ...use } = quotaUseOf(each, []);
      const sums = [consumed, preemptible].map(
        (byRole) =>
          new Map([...byRole].filter(([, amounts]) => Object.values(amounts).some(Boolean))),
      );
      return [use, sums, each.agents.map(clusterFigures(each).roomOn)];
    });
    expect(running).toEqual(recounted);
    const facts = Array.from(this.#cache.records.values(), (record) => record.facts);
    expect(new Set(snapshot.agents)).toEqual(new Set(facts.flatMap(({ agent }) => agent ?? [])));
    expect(new Set(snapshot.allocations)).toEqual(
      new Set(facts.flatMap((agentFacts) => agentFacts.allocations)),
    );
  }

  #offer(offer: OutstandingOffer): void {
    this.#offers.push(offer);
    const facts = this.#cache.addOffers(offer.agent, [offerAllocation(offer, this.#reservations)]);
    if (facts === undefined) this.#cache.invalidate(offer.agent);
  }

  /** Keeps at most one assumed Pod per name. */
  #assume(pod: Pod): void {
    const known = this.#assumed.findIndex((assumed) => assumed.metadata.name === pod.metadata.name);
    if (known >= 0) this.#assumed.splice(known, 1);
    this.#assumed.push(pod);
  }

  #changeNode(name: string, how: 'make' | 'delete' | 'cordon'): void {
    const { api, world } = this.#all;
    const known = world.nodes.get({ name });
    if (how === 'make' && known === undefined)
      this.#all.node(name, { cpu: '4', memory: '4Gi', pods: '3', [REVOCABLE]: '2000' });
    if (known === undefined) return;
    if (how === 'delete') api.delete(NODES, { name });
    if (how === 'cordon') api.update(NODES, { ...known, spec: { unschedulable: true } } as Node);
  }

  #changePod(agent: string, name: string, how: PodChange): void {
    const { api, world } = this.#all;
    const key = { namespace: 'apps', name: `${name}-0-0` };
    const known = world.pods.get(key);
    if (how === 'make' && known === undefined) {
      this.#all.pod({
        ...taskPod({ job: name, agent, cpus: '500m' }),
        metadata: { ...taskPod({ job: name }).metadata, finalizers: [] },
      });
      return;
    }
    if (known === undefined) return;
    if (how === 'run') this.#all.report(key.name, RUNNING);
    if (how === 'end') this.#all.report(key.name, { phase: 'Succeeded' });
    if (how === 'delete') api.delete(PODS, key, { gracePeriodSeconds: 0 });
  }

  #estimate(name: string): void {
    const { api, world } = this.#all;
    if (world.agents.get({ name }) === undefined) this.#all.make(AGENTS, name, {});
    const observedAt = new Date(this.#clock.nowMs()).toISOString();
    const revocable = { cpuMillis: 1500, memoryBytes: 0, observedAt };
    const object = api.get(AGENTS, { name });
    api.update(AGENTS, { ...object, status: { revocable } } as never, { subresource: 'status' });
  }
}

const REVOCABLE = 'mezzo.dev/revocable-cpu';

const foreignPod = (name: string, nodeName: string): Pod => ({
  metadata: { name, namespace: 'kube-system', creationTimestamp: START },
  spec: {
    nodeName,
    containers: [{ name: 'c', image: 'x', resources: { requests: { cpu: '100m' } } }],
  },
});

const offerOn = (agent: string, at: number): OutstandingOffer => ({
  id: offerId(`3-${at}`),
  framework: frameworkId('fw'),
  role: rolePath('web'),
  agent: agentId(agent),
  resources: { cpus: 100 },
  revocable: {},
  reserved: {},
  fromHold: {},
  issuedAtMs: 0,
});

const holdOn = (agent: string, name: string): Hold => ({
  ...USABLE_HOLD,
  agent: agentId(agent),
  role: rolePath('web'),
  jobKey: `ServiceJob/apps/${name}`,
  instance: 0,
  resources: { cpus: 500 },
});

describe('the agent cache', () => {
  test('equals a full snapshot after any sequence of changes', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.array(step, { minLength: 1, maxLength: 4 }), { maxLength: 12 }),
        async (history) => {
          const changing = new ChangingCluster();
          for (const steps of history) {
            for (const action of steps) await changing.play(action);
            changing.check();
          }
        },
      ),
      { numRuns: 400 },
    );
  });
});
