import { LABEL } from '../../common/model/labels.ts';
import type { KubeObject, ObjectKey, ResourceRef } from '../../common/ports/kubeApi.ts';
import {
  DISRUPTION_BUDGETS,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
} from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import {
  MAINTENANCE_WINDOWS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { GarbageCollector } from '../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { type PretendKubeletOptions, pretendKubelet } from '../support/pretendKubelet.ts';
import { startOperatorIn, type TestOperatorOptions } from '../support/testOperator.ts';
import { NAMESPACE } from './jobs.ts';
import { isTerminal, podsIn } from './podFacts.ts';
import { objectName } from './storyAuthor.ts';

type Amounts = Readonly<Record<string, string>>;

function keyAt(ref: ResourceRef, path: string) {
  const [name = '', namespace = NAMESPACE] = path.split('/').toReversed();
  return ref.namespaced ? { name, namespace } : { name };
}

/**
 * The base of the example tests' fixtures: an empty cluster in simulated time, and what users do
 * there. The path of an object is `NAMESPACE/NAME`, or only its name for the namespace `apps`.
 */
export class ExampleWorld {
  readonly clock = new FakeClock();
  readonly api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });

  /** Starts an operator, and waits until it leads. */
  startLeader(options: TestOperatorOptions = {}): Promise<Operator> {
    return startOperatorIn(this.api, this.clock, options);
  }

  make(ref: ResourceRef, path: string, spec: object, fields: object = {}): KubeObject {
    const object = { metadata: keyAt(ref, path), spec, ...fields };
    return this.api.create(ref, object);
  }

  get(ref: ResourceRef, path: string): KubeObject {
    return this.api.get(ref, keyAt(ref, path));
  }

  edit(ref: ResourceRef, path: string, spec: object): KubeObject {
    return this.api.patch(ref, keyAt(ref, path), 'merge', { spec });
  }

  /** Creates or changes an object. */
  put(ref: ResourceRef, path: string, spec: object): void {
    if (this.api.peek(ref, keyAt(ref, path))) this.edit(ref, path, spec);
    else this.make(ref, path, spec);
  }

  setStatus(ref: ResourceRef, key: ObjectKey, status: object): void {
    this.api.patch(ref, key, 'merge', { status }, { subresource: 'status' });
  }

  conditionOf(ref: ResourceRef, path: string, type = 'Ready') {
    const { status } = this.get(ref, path) as ServiceJobObject;
    return status?.conditions?.find((condition) => condition.type === type);
  }

  /** Adds a node with 8 CPUs, unless `amounts` says otherwise. */
  addNode(name: string, amounts: Amounts = {}, fields: Partial<Node> = {}): void {
    const allocatable = { cpu: '8', memory: '8Gi', pods: '110', ...amounts };
    this.api.create(NODES, nodeOf(name, allocatable, fields));
  }

  labelNode(name: string, labels: object): void {
    this.api.patch(NODES, { name }, 'merge', { metadata: { labels } });
  }

  cordon(name: string, unschedulable = true): void {
    this.edit(NODES, name, { unschedulable });
  }

  /** Creates the MaintenanceWindow `repair`, which drains the agents for an hour from now. */
  drain(agents: readonly string[], more: object = {}): void {
    const window = { start: new Date(this.clock.nowMs()).toISOString(), durationSeconds: 3_600 };
    this.make(MAINTENANCE_WINDOWS, 'repair', { ...window, agents, mode: 'Drain', ...more });
  }

  /** Creates or changes a Role. */
  role(path: string, spec: object = {}): void {
    this.put(ROLES, objectName(path), { path, ...spec });
  }

  /** Creates or changes the Quota of a role. */
  quota(role: string, spec: object): void {
    this.put(QUOTAS, objectName(role), { role, ...spec });
  }

  reserve(name: string, spec: object): void {
    this.make(RESERVATIONS, name, spec);
  }

  /** Creates a PodDisruptionBudget. By default it selects the Pods whose `app` is its name. */
  budget(path: string, spec: object, labels: object = { app: path.split('/').at(-1) }): void {
    this.make(DISRUPTION_BUDGETS, path, { selector: { matchLabels: labels }, ...spec });
  }

  /** Creates a claim with its volume. Only the nodes that match `term` can mount it. */
  boundClaim(path: string, accessMode: string, term?: object): void {
    const accessModes = [accessMode];
    const affinity = term && { nodeAffinity: { required: { nodeSelectorTerms: [term] } } };
    this.make(PERSISTENT_VOLUMES, 'disk', { accessModes, ...affinity });
    const spec = { accessModes, volumeName: 'disk', resources: { requests: { storage: '1Gi' } } };
    this.make(PERSISTENT_VOLUME_CLAIMS, path, spec, { status: { phase: 'Bound' } });
  }

  editService(path: string, spec: object): void {
    this.edit(SERVICE_JOBS, path, spec);
  }

  serviceStatus(path: string): NonNullable<ServiceJobObject['status']> {
    return (this.get(SERVICE_JOBS, path) as ServiceJobObject).status ?? {};
  }

  /** Returns why the instances of a ServiceJob wait. */
  why(path: string): string {
    return this.serviceStatus(path).pending?.summary ?? '';
  }

  /** Returns a condition of a ServiceJob as `Reason: message`. */
  reportOf(path: string, type?: string): string {
    const { reason, message } = this.conditionOf(SERVICE_JOBS, path, type) ?? {};
    return `${reason}: ${message}`;
  }

  get pods(): readonly Pod[] {
    return podsIn(this.api);
  }

  get live(): readonly Pod[] {
    return this.pods.filter((pod) => !isTerminal(pod));
  }

  /** Returns the live Pods of a job. */
  podsOf(job: string): readonly Pod[] {
    return this.live.filter(({ metadata }) => metadata.labels?.[LABEL.job] === job);
  }

  deletePod(pod: KubeObject | undefined, options: { gracePeriodSeconds?: number } = {}): void {
    this.api.delete(PODS, (pod as Pod).metadata, { by: 'user', ...options });
  }

  /** Adds a webhook that changes each new Pod, or throws to refuse it. It sees dry runs too. */
  admitPods(admit: (pod: Pod) => Pod): void {
    this.api.admissions.add((object, { ref, old }) =>
      ref.plural === PODS.plural && old === undefined ? admit(object as Pod) : object,
    );
  }
}

/** Returns a cluster without an operator whose Pods start and stop in half a second. */
export function plainWorld(
  nodeCpus: readonly number[] = [],
  kubelet: Partial<PretendKubeletOptions> = {},
): ExampleWorld {
  const world = new ExampleWorld();
  void new GarbageCollector(world.api, world.clock, () => 100);
  pretendKubelet({ startMs: 500, ...kubelet, api: world.api });
  for (const [at, cpus] of nodeCpus.entries()) world.addNode(`node-${at + 1}`, { cpu: `${cpus}` });
  return world;
}
