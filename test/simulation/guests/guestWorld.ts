import { createSeededRng } from '../../../common/model/seededRng.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { NAMESPACES, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import {
  AGENTS,
  POD_SETS,
  type PodSetObject,
  ROLES,
  type RoleObject,
} from '../../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../../operator/src/manager/operator.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { FakeKubeClient } from '../../support/fakeApi/fakeKubeClient.ts';
import { GarbageCollector } from '../../support/fakeApi/garbageCollector.ts';
import type { Commit } from '../../support/fakeApiServer.ts';
import type { ProcessClock } from '../../support/fakeClock.ts';
import { createTestOperator, type TestOperatorOptions } from '../../support/testOperator.ts';
import { waitFor } from '../../support/waitFor.ts';
import { ExampleWorld } from '../exampleWorld.ts';
import { keyOf } from '../jobs.ts';
import { SeededKubelets } from '../kubelet.ts';
import { applyChange, type Change, type JobPlan } from '../model/changes.ts';
import { startDisruptionController } from '../model/disruptionController.ts';
import type { Finding } from '../model/finding.ts';
import { isMezzo, placeOf, podKey } from '../podFacts.ts';
import { watchSafety } from '../safety/safety.ts';
import { objectName } from '../storyAuthor.ts';
import { Deployment, hostGuests } from './controllers.ts';
import { eventsAbout, isGated, isRunning } from './guestFacts.ts';
import { watchGuestWrites } from './guestOracles.ts';
import { type GuestPlan, guestTemplate } from './guestPlan.ts';
import type { OwnerOptions, PodOwner } from './podOwner.ts';
import { ScriptedNetwork } from './scriptedNetwork.ts';

interface WorldPlan extends Pick<TestOperatorOptions, 'config' | 'log' | 'metrics' | 'journal'> {
  /** The CPUs of `node-1`, `node-2` and so on. */
  readonly nodes: readonly number[];
  /** The limit of CPUs of each role that has one. */
  readonly limits?: { readonly [path: string]: number };
  /** The spec of each Role. Each gets an admitted namespace of its name: `eng-web` for eng/web. */
  readonly roles?: { readonly [path: string]: object };
  /**
   * True if a namespace closes its role to the others. By default each has the label of a Stage, which
   * closes none, so that the jobs in `apps` and the frameworks can compete with its Pods in one role.
   */
  readonly closesRoles?: boolean;
}

/**
 * Test fixture: the whole operator in simulated time, with kube-scheduler and other controllers.
 * `pass` and `until` throw if the operator has made an unsafe write, or a forbidden one to a guest.
 */
export class GuestWorld extends ExampleWorld {
  readonly #forbiddenWrites: string[] = [];
  readonly #forbid = ({ message }: Finding) => this.#forbiddenWrites.push(message);
  readonly books = watchSafety(this.api, this.#forbid).books;
  readonly network = new ScriptedNetwork();
  readonly scheduler = hostGuests(this.api);
  readonly kubelets = new SeededKubelets(this.api, createSeededRng('guests'));
  readonly #plan: WorldPlan;
  readonly #processes: { readonly operator: Operator; readonly clock: ProcessClock }[] = [];

  /** Builds the cluster without an operator. The default roles are `web` and `batch`. */
  constructor(plan: WorldPlan) {
    super();
    this.#plan = plan;
    this.books.facts.gangOwners.kinds = plan.config?.gangsOf ?? [];
    this.books.facts.topLevelReclaim = plan.config?.sharing?.reclaim ?? 'Never';
    void new GarbageCollector(this.api, this.clock, () => 200);
    startDisruptionController(this.api);
    watchGuestWrites(this.books, this.#forbid);
    for (const [index, cpus] of plan.nodes.entries())
      this.apply({ kind: 'node', name: `node-${index + 1}`, cpus });
    for (const [path, spec] of Object.entries(plan.roles ?? { web: {}, batch: {} })) {
      this.role(path, spec);
      this.namespace(objectName(path), path, 'admitted');
    }
    for (const [path, cpus] of Object.entries(plan.limits ?? {}))
      this.quota(path, { limits: { cpus } });
  }

  /** Builds the cluster, and waits until its operator leads. */
  static async start(plan: WorldPlan): Promise<GuestWorld> {
    const world = new GuestWorld(plan);
    world.startOperator();
    await world.pass(1);
    return world;
  }

  /** Starts one more operator. If it exits, another one starts. */
  startOperator(): void {
    const {
      nodes: _nodes,
      roles: _roles,
      limits: _limits,
      closesRoles: _closes,
      config,
      ...ports
    } = this.#plan;
    const identity = `operator-${this.#processes.length + 1}`;
    const clock = this.clock.forProcess();
    const operator = createTestOperator({
      ...ports,
      kube: new FakeKubeClient(this.api, identity, this.network.transportFor(clock)),
      clock,
      config: { identity, ...leaseOf(7500), expectsReports: false, ...config },
    });
    this.#processes.push({ operator, clock });
    void operator.start();
    void operator.exited.then(() =>
      clock.setTimer(1000, () => {
        clock.kill();
        this.startOperator();
      }),
    );
  }

  /** Kills the leader, and starts another operator. */
  replaceLeader(): void {
    this.leader.clock.kill();
    this.startOperator();
  }

  /** The leading process. Its clock can kill, pause and resume it. */
  get leader(): { readonly operator: Operator; readonly clock: ProcessClock } {
    const leader = this.#processes.find(
      ({ operator, clock }) => clock.state === 'running' && operator.isLeader(),
    );
    if (leader === undefined) throw new Error('no operator leads');
    return leader;
  }

  apply(change: Change): void {
    applyChange(this.api, this.kubelets, change);
  }

  /** Creates or changes a namespace. */
  namespace(name: string, role: string | undefined, mode: 'counted' | 'admitted'): void {
    if (this.api.peek(NAMESPACES, { name }) === undefined)
      this.api.create(NAMESPACES, { metadata: { name } });
    const labels = {
      'mezzo.dev/admit': mode === 'admitted' ? 'true' : null,
      'mezzo.dev/stage': this.#plan.closesRoles ? null : name,
    };
    const annotations = { 'mezzo.dev/role': role ?? null };
    this.api.patch(NAMESPACES, { name }, 'merge', { metadata: { labels, annotations } });
  }

  /** Starts a controller. `path` is `NAMESPACE/NAME`. */
  run<Owner>(
    Controller: new (options: OwnerOptions) => Owner,
    path: string,
    replicas: number,
    plan: GuestPlan = {},
  ): Owner {
    const [namespace = '', name = ''] = path.split('/');
    return new Controller({
      api: this.api,
      namespace,
      name,
      replicas,
      template: guestTemplate(name, plan),
    });
  }

  /** Creates a ServiceJob in the namespace `apps`. By default a task has one CPU. */
  service(name: string, role: string, instances: number, plan: Partial<JobPlan> = {}): void {
    this.apply({ kind: 'job', name, role, instances, cpus: 1, ...plan });
  }

  /** Creates a ServiceJob, and waits until all its tasks run. */
  async serve(name: string, role: string, instances: number, plan: Partial<JobPlan> = {}) {
    this.service(name, role, instances, plan);
    await this.until(() => this.runningTasks(name).length === instances);
  }

  /** A node agent reports revocable CPU, and the kubelet makes it allocatable. */
  async lend(name: string, cpuMillis: number, { limitsBorrowers = false } = {}): Promise<void> {
    const observedAt = isoTime(this.clock.nowMs());
    const revocable = { cpuMillis, memoryBytes: 0, observedAt, limitsBorrowers };
    this.setStatus(AGENTS, { name }, { revocable });
    await this.pass(3);
    const { status }: Node = this.get(NODES, name);
    this.setStatus(NODES, { name }, { allocatable: status?.capacity });
    await this.pass(3);
  }

  /** Starts a controller, and waits until all its Pods run. */
  async launch<Owner extends PodOwner>(
    Controller: new (options: OwnerOptions) => Owner,
    path: string,
    replicas: number,
    plan: GuestPlan = {},
  ): Promise<Owner> {
    const owner = this.run(Controller, path, replicas, plan);
    await this.until(() => owner.running.length === replicas);
    return owner;
  }

  deploy(path: string, replicas: number, plan: GuestPlan = {}): Promise<Deployment> {
    return this.launch(Deployment, path, replicas, plan);
  }

  /** Labels a namespace, so that other roles may evict its essential Pods. */
  waive(name: string): void {
    if (this.api.peek(NAMESPACES, { name }) === undefined)
      this.api.create(NAMESPACES, { metadata: { name } });
    const labels = { 'mezzo.dev/tier': 'preemptible' };
    this.api.patch(NAMESPACES, { name }, 'merge', { metadata: { labels } });
  }

  /** Labels a namespace, so that its StatefulSets are never evicted. */
  protectStateful(name: string): void {
    const labels = { 'mezzo.dev/protect-stateful': 'true' };
    this.api.patch(NAMESPACES, { name }, 'merge', { metadata: { labels } });
  }

  /** Waits until the Pod has an event that matches. */
  untilEvent(pod: () => Pod | undefined, pattern: RegExp, withinSeconds = 5): Promise<void> {
    return this.until(() => pattern.test(this.events(pod())), withinSeconds);
  }

  /** Waits until the status of a Role shows this many allocated CPUs. */
  untilAllocated(role: string, cpus: number): Promise<void> {
    const status = () => (this.api.get(ROLES, { name: objectName(role) }) as RoleObject).status;
    return this.until(() => Number(status()?.allocated?.['cpus'] ?? 0) === cpus, 30);
  }

  /** Kills the leader right after its `count`th write that matches. No new operator starts. */
  async killAfter(matches: (change: Commit['change']) => boolean, count = 1): Promise<void> {
    const { clock } = this.leader;
    let seen = 0;
    this.api.onCommit(({ change, by }) => {
      if (by.startsWith('operator') && matches(change) && ++seen === count) clock.kill();
    });
    await this.until(() => seen >= count);
  }

  runningTasks(job: string): readonly Pod[] {
    return this.pods.filter(
      (pod) => isMezzo(pod) && pod.metadata.labels?.['app'] === job && isRunning(pod),
    );
  }

  /** Returns the status of each PodSet of a namespace. */
  podSets(namespace: string): readonly NonNullable<PodSetObject['status']>[] {
    return (this.api.list(POD_SETS, { namespace }).items as PodSetObject[]).map(
      ({ status }) => status ?? {},
    );
  }

  patchPod(pod: Pod, patch: object): void {
    this.api.patch(PODS, keyOf(pod), 'merge', patch, { by: 'user' });
  }

  /** Returns the events of an object as `kubectl describe` shows them: `Type Reason: note`. */
  events(object: KubeObject | undefined): string {
    return eventsAbout(this.api, object)
      .map(({ type, reason, note }) => `${type} ${reason}: ${note}`)
      .join('\n');
  }

  async pass(seconds: number): Promise<void> {
    await this.clock.advance(seconds * 1000);
    this.#checkWrites();
  }

  /** Advances time until the condition holds. Otherwise throws, with the Pods and their events. */
  async until(condition: () => boolean, withinSeconds = 10): Promise<void> {
    const explain = () => [String(condition), ...this.#describePods()].join('\n');
    await waitFor(this.clock, condition, withinSeconds * 1000, explain).finally(() =>
      this.#checkWrites(),
    );
  }

  #describePods(): readonly string[] {
    return this.live
      .slice(0, 25)
      .map(
        (pod) =>
          `${podKey(pod)} ${isGated(pod) ? 'gated' : pod.status?.phase} ${placeOf(pod)} ${this.events(pod).split('\n').at(-1)}`,
      );
  }

  #checkWrites(): void {
    if (this.#forbiddenWrites.length > 0) throw new Error(this.#forbiddenWrites.join('\n'));
  }
}
