import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { POD_SETS, type PodSetObject, QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import type { Shortfall } from '../convergence.ts';
import { isOpen } from '../untidy/cluster.ts';
import { BatchJob, Buildbot, Deployment, SparkApplication, StatefulSet } from './controllers.ts';
import { isActive } from './guestFacts.ts';
import { judgeGuests } from './guestOracles.ts';
import { type GuestPlan, guestTemplate } from './guestPlan.ts';
import type { OwnerOptions, PodOwner } from './podOwner.ts';

interface Tenant {
  readonly Controller: new (options: OwnerOptions) => PodOwner;
  readonly plan?: GuestPlan;
  readonly namespace?: string;
  /** If set, this many Pods run in the end, the others wait, and users only delete Pods. */
  readonly running?: number;
}

const REPLICAS = 3;
/** The role `tight` has a limit of two Pods, so its production Pod must preempt one. */
const TIGHT_LIMIT = '100m';

const TENANTS: { readonly [name: string]: Tenant } = {
  shop: { Controller: Deployment },
  db: { Controller: StatefulSet },
  sum: { Controller: BatchJob, plan: { runSeconds: 8 } },
  train: {
    Controller: Deployment,
    plan: { annotations: { 'mezzo.dev/gang-size': '3' } },
    running: 3,
  },
  pi: { Controller: SparkApplication },
  build: { Controller: Buildbot, plan: { runSeconds: 12 } },
  counted: { Controller: Deployment, namespace: 'counted' },
  huge: { Controller: Deployment, plan: { cpus: 64 }, running: 0 },
  misspelled: { Controller: Deployment, plan: { role: 'gusets' }, running: 0 },
};

/** Simulates the users of other controllers in the scenario with faults. All their Pods are small. */
export class GuestWorkload {
  readonly #api: FakeApiServer;
  readonly #rng: Rng;
  readonly #owners = new Map<PodOwner, Tenant>();

  constructor(api: FakeApiServer, rng: Rng) {
    this.#api = api;
    this.#rng = rng;
  }

  /** If `isFull`, a job fills the cluster, and guests need the tier production to run. */
  start(activeMs: number, isFull: boolean): void {
    const [api, rng] = [this.#api, this.#rng];
    api.clearsNominations = rng.next() < 0.5;
    const annotations = { 'mezzo.dev/role': 'guests' };
    api.create(NAMESPACES, { metadata: { name: 'counted', annotations } });
    api.create(NAMESPACES, {
      metadata: { name: 'admitted', annotations, labels: { 'mezzo.dev/admit': 'true' } },
    });
    const roles = ['guests', 'tight'].map((path) => ({ metadata: { name: path }, spec: { path } }));
    for (const role of roles) api.create(ROLES, role);
    const quota = {
      metadata: { name: 'tight' },
      spec: { role: 'tight', limits: { cpus: TIGHT_LIMIT } },
    };
    api.create(QUOTAS, quota);
    const tier = isFull && { tier: 'production' };
    const addAt = (atMs: number, name: string, tenant: Tenant, replicas = REPLICAS): void => {
      const { Controller, plan, namespace = 'admitted' } = tenant;
      const template = guestTemplate(name, { cpus: 0.05, ...tier, ...plan });
      api.clock.setTimer(atMs, () =>
        this.#owners.set(new Controller({ api, name, namespace, replicas, template }), tenant),
      );
    };
    // Nothing makes room for a Pod that is only counted.
    for (const [name, tenant] of Object.entries(TENANTS))
      if (rng.next() < 0.4 && !(isFull && tenant.namespace)) addAt(rng.int(activeMs), name, tenant);
    addAt(0, 'low', { Controller: Deployment, plan: { role: 'tight' }, running: 1 });
    addAt(
      rng.int(activeMs),
      'high',
      {
        Controller: Deployment,
        plan: { role: 'tight', tier: 'production', priority: 5 },
        running: 1,
      },
      1,
    );
    if (api.clearsNominations && !isFull) this.#addBarePod();
    this.#replaceWhileReleased(activeMs);
    for (let atMs = 5000; atMs < activeMs; atMs += rng.int(12_000))
      api.clock.setTimer(atMs, () => this.#changeMind());
  }

  /** Lists the differences from the desired state. */
  shortfalls(): readonly Shortfall[] {
    const owners = [...this.#owners].flatMap(([owner, { plan, running }]) => {
      const active = owner.pods.filter(isActive).length;
      const wanted = running ?? active;
      const isDone =
        plan?.runSeconds === undefined
          ? owner.running.length === wanted && owner.gated.length === active - wanted
          : active === 0;
      return isDone
        ? []
        : `${owner.name}: ${owner.running.length} of ${wanted} Pods run, ${owner.gated.length} are gated`;
    });
    const sets = ([...this.#api.all(POD_SETS)] as PodSetObject[])
      .filter(({ status }) => status?.gathering ?? status?.preemptions?.some(isOpen))
      .map(({ metadata }) => `PodSet ${metadata.name} still holds room`);
    return [
      ...judgeGuests(this.#api),
      ...[...owners, ...sets].map((message): Shortfall => ({ oracle: 'convergence', message })),
    ];
  }

  /** A Pod without a controller fills its role's limit, and a higher priority waits in vain. */
  #addBarePod(): void {
    const api = this.#api;
    const [role, cpus] = ['bare', 0.05];
    api.create(ROLES, { metadata: { name: role }, spec: { path: role } } as KubeObject);
    const spec = { role, limits: { cpus: '50m' } };
    api.create(QUOTAS, { metadata: { name: role }, spec } as KubeObject);
    const optionsFor = (name: string, plan: GuestPlan): OwnerOptions => ({
      api,
      name,
      namespace: 'admitted',
      replicas: 1,
      template: guestTemplate(name, { role, cpus, ...plan }),
    });
    void new Buildbot(optionsFor('bare', {}));
    api.clock.setTimer(
      15_000,
      () => void new Deployment(optionsFor('rival', { tier: 'production', priority: 5 })),
    );
  }

  /** Deletes each Pod of a StatefulSet once, just after its nomination. Its successor has the same name. */
  #replaceWhileReleased(activeMs: number): void {
    const replaced = new Set<string>();
    this.#api.onCommit(({ change }) => {
      const pod = change.object as Pod;
      const { name, uid } = pod.metadata;
      if (!pod.status?.nominatedNodeName || replaced.has(name)) return;
      const owner = [...this.#owners.keys()].find(({ gated }) =>
        gated.some(({ metadata }) => metadata.uid === uid),
      );
      if (!(owner instanceof StatefulSet) || this.#api.clock.monotonicMs() >= activeMs) return;
      replaced.add(name);
      this.#api.clock.setTimer(0, () => owner.recreate(pod));
    });
  }

  #changeMind(): void {
    const rng = this.#rng;
    const [owner, tenant] = [...this.#owners][rng.int(this.#owners.size)] ?? [];
    if (owner === undefined) return;
    const pod = owner.pods[rng.int(owner.pods.length || 1)];
    const choice = tenant?.running === undefined ? rng.int(3) : 0;
    if (choice === 1) owner.scale(rng.int(REPLICAS + 2));
    else if (choice === 2 && (owner instanceof Deployment || owner instanceof StatefulSet))
      owner.rollOut();
    else if (pod !== undefined) owner.deletePod(pod);
  }
}
