import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Pod, PodTemplateSpec } from '../../../../common/schema/kubeObjects.ts';
import type { FakeApiServer } from '../../../support/fakeApiServer.ts';
import { GATE, isActive, isGated, isRunning } from '../../guests/guestFacts.ts';
import { guestTemplate } from '../../guests/guestPlan.ts';
import { PodOwner } from '../../guests/podOwner.ts';
import { NAMESPACE } from '../../jobs.ts';
import { isTerminal } from '../../podFacts.ts';
import { GANG_KINDS } from './gangKinds.ts';
import { type GangPlan, type PartPlan, RACK } from './gangPlan.ts';

export const GANG_TIMEOUT_SECONDS = 30;

/** Returns the label `app` of a part's Pods. */
export const appOf = (plan: GangPlan, part: PartPlan): string => `${plan.name}-${part.name}`;

function templateOf(plan: GangPlan, part: PartPlan): PodTemplateSpec {
  const { kind, role, tier = 'preemptible' } = plan;
  const key =
    kind === 'kueue' ? 'kueue.x-k8s.io/podset-required-topology' : 'mezzo.dev/topology-key';
  const annotations = {
    'mezzo.dev/gang-timeout-seconds': String(GANG_TIMEOUT_SECONDS),
    ...GANG_KINDS[kind].annotations?.(plan, part),
    ...(plan.needsOneRack && { [key]: RACK }),
    ...(plan.isMovable && { 'mezzo.dev/movable': 'true' }),
  };
  const podSpec = {
    schedulingGates: [{ name: GATE }],
    restartPolicy: ['LeaderWorkerSet', 'RayCluster'].includes(kind) ? 'Always' : 'Never',
  };
  return guestTemplate(appOf(plan, part), { role, tier, ...part, annotations, podSpec });
}

/** Keeps the Pods of a gang. Their names are those of a LeaderWorkerSet's first group. */
export class GangController extends PodOwner {
  readonly plan: GangPlan;
  /** The uids of the Pods whose loss restarts the gang. */
  #vital: readonly (string | undefined)[] = [];
  #isRestarting = false;

  constructor(api: FakeApiServer, plan: GangPlan) {
    const { name, worker } = plan;
    const template = templateOf(plan, worker);
    super({ api, name, namespace: NAMESPACE, replicas: worker.count, template });
    this.plan = plan;
  }

  get parts(): readonly PartPlan[] {
    return [this.plan.head, this.plan.worker];
  }

  /** The members that have a place and keep it. */
  get placed(): readonly Pod[] {
    return this.pods.filter((pod) => isActive(pod) && !isGated(pod));
  }

  /** One entry for each member that the gang lacks. `gang-size` counts the Pods of any part. */
  get missing(): readonly PartPlan[] {
    const { placed, plan } = this;
    if (plan.kind === 'labels' && placed.length > plan.worker.minCount) return [];
    return this.parts.flatMap((part) =>
      Array.from({ length: part.minCount - this.#inPart(placed, part).length }, () => part),
    );
  }

  /** Whether a missing member gets no Pod until an old one is gone. */
  get awaitsOldPod(): boolean {
    const hasNone = (part: PartPlan) => this.#inPart(this.gated, part).length === 0;
    return this.missing.some(hasNone) && this.pods.some((pod) => pod.metadata.deletionTimestamp);
  }

  protected sync(): void {
    const { plan } = this;
    const { ref, spec, restartsWith = [] } = GANG_KINDS[plan.kind];
    const fields = { spec: spec?.(plan, (part) => templateOf(plan, part)) ?? {} };
    const owner = this.publish(ref, this.name, fields);
    const active = new Set(this.pods.filter(isActive).map(({ metadata }) => metadata.uid));
    this.#isRestarting ||= this.#vital.some((uid) => !active.has(uid));
    for (const pod of this.pods)
      if (!pod.metadata.deletionTimestamp && (this.#isRestarting || isTerminal(pod)))
        this.deletePod(pod);
    if (this.#isRestarting && this.pods.length > 0) return;
    this.#isRestarting = false;
    for (const part of this.parts) if (this.#isDue(part)) this.#fill(owner, part);
    this.#vital = restartsWith
      .flatMap((name) => this.#inPart(this.pods, plan[name]))
      .map(({ metadata }) => metadata.uid);
  }

  #inPart(pods: readonly Pod[], part: PartPlan): readonly Pod[] {
    return pods.filter(({ metadata }) => metadata.labels?.['app'] === appOf(this.plan, part));
  }

  #isDue(part: PartPlan): boolean {
    const runs = (other: PartPlan): boolean =>
      this.#inPart(this.pods, other).filter(isRunning).length >= other.count;
    return !part.isLate || this.parts.every((other) => other === part || runs(other));
  }

  #fill(owner: KubeObject, part: PartPlan): void {
    const { plan } = this;
    const { controllers, labels } = GANG_KINDS[plan.kind];
    const ref = controllers?.[part.name];
    const spec = { [ref?.kind === 'Job' ? 'parallelism' : 'replicas']: part.count };
    const [parent = owner] = part.isOwned ? this.#inPart(this.pods, plan.head) : [];
    const controller = ref ? this.ownerObject(ref, appOf(plan, part), { spec }) : parent;
    for (let index = 0; index < part.count; index += 1) {
      const name = part === plan.head ? `${this.name}-0` : `${this.name}-0-${index + 1}`;
      if (this.pods.every(({ metadata }) => metadata.name !== name))
        this.createPod(name, controller, labels(plan, part, index), templateOf(plan, part));
    }
  }
}
