import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import type { Commit, MemoryApiServer } from '../fakeApi/memoryApiServer.ts';
import { conditionsWith } from '../fakeApi/podSubresources.ts';
import { type Attempt, freeAmount, hasAntiAffinity, reasonAgainst } from './nodeFilters.ts';
import { type Provisioning, provisionAndBind } from './provisionAndBind.ts';

const by = 'kube-scheduler';

const priorityOf = ({ spec }: Pod): number => spec.priority ?? 0;
const placeOf = ({ spec, status }: Pod): string => spec.nodeName ?? status?.nominatedNodeName ?? '';
const keyOf = ({ metadata: { name, namespace = '' } }: Pod) => ({ name, namespace });

/**
 * Simulates kube-scheduler. A Pod without gates is bound to its nominated node if it fits there,
 * else to the node with the most free CPU. A nominated Pod, even a gated one, keeps its room against
 * Pods of equal or lower priority. A Pod that fits nowhere becomes Unschedulable, preempts Pods of
 * lower priority, and is tried again after each back-off and whenever a Pod ends.
 * Source: Kubernetes `pkg/scheduler/schedule_one.go` and `framework/preemption`.
 * Does not: consider disruption budgets when it chooses victims.
 */
export class KubeScheduler {
  /** While true, no Pod is scheduled. */
  isPaused = false;
  /** Selects the Pods that a plugin refuses on every node. */
  refuses: (pod: Pod) => boolean = () => false;
  /** Selects the Pods that are bound to any node that fits, as if they had no nomination. */
  ignoresNomination: (pod: Pod) => boolean = () => false;
  backOffMs = 1_000;
  devices: Provisioning['devices'];
  /** The names of the Pods that it has preempted. */
  readonly victims: string[] = [];
  readonly #api: MemoryApiServer;
  readonly #delayMs: number;
  /** Pods that are bound or nominated, by node and UID. */
  readonly #occupants = new Map<string, Map<string, Pod>>();
  readonly #avoiders = new Map<string, Pod>();
  readonly #queue = new Map<string, Pod>();
  readonly #plannedDelays = new Set<number>();

  constructor(api: MemoryApiServer, delayMs = 50) {
    this.#api = api;
    this.#delayMs = delayMs;
    api.onCommit(({ ref, change }) => {
      if (ref.plural === PODS.plural) this.#podChanged(change);
    });
  }

  #podChanged({ type, object, previous }: Commit['change']): void {
    const pod = object as Pod;
    if ((pod.spec.schedulerName ?? 'default-scheduler') !== 'default-scheduler') return;
    const { uid = '', deletionTimestamp } = pod.metadata;
    const isLive = type !== 'deleted' && !/Succeeded|Failed/.test(pod.status?.phase ?? '');
    if (previous !== undefined) this.#occupants.get(placeOf(previous as Pod))?.delete(uid);
    this.#avoiders.delete(uid);
    // The end of a Pod wakes the Pods that wait, and they are faster than any other controller.
    if (!isLive && this.#queue.size > 0) this.#planPass(0);
    if (isLive && placeOf(pod) !== '') {
      const occupants = this.#occupants.get(placeOf(pod)) ?? new Map<string, Pod>();
      this.#occupants.set(placeOf(pod), occupants.set(uid, pod));
      if (hasAntiAffinity(pod)) this.#avoiders.set(uid, pod);
    }
    if (!isLive || deletionTimestamp || pod.spec.nodeName || pod.spec.schedulingGates?.length) {
      this.#queue.delete(uid);
      return;
    }
    if (!this.#queue.has(uid)) this.#planPass(this.#delayMs);
    this.#queue.set(uid, pod);
  }

  #planPass(delayMs: number): void {
    if (this.#plannedDelays.has(delayMs)) return;
    this.#plannedDelays.add(delayMs);
    this.#api.clock.setTimer(delayMs, () => {
      this.#plannedDelays.delete(delayMs);
      const pods = this.isPaused ? [] : [...this.#queue.values()];
      for (const pod of pods.toSorted((left, right) => priorityOf(right) - priorityOf(left)))
        this.#schedule(pod);
      if (this.#queue.size > 0) this.#planPass(this.backOffMs);
    });
  }

  #schedule(pod: Pod): void {
    const api = this.#api;
    const nodes: readonly Node[] = [...api.all(NODES)];
    const podsOn = ({ metadata }: Node): readonly Pod[] =>
      [...(this.#occupants.get(metadata.name)?.values() ?? [])].filter(
        (other) =>
          other.metadata.uid !== pod.metadata.uid &&
          (other.spec.nodeName !== undefined || priorityOf(other) >= priorityOf(pod)),
      );
    const attempts = nodes.map((node) => ({ api, pod, node, nodes, podsOn }));
    const fits = (attempt: Attempt): boolean => this.#reasonAgainst(attempt) === undefined;
    const nominated = this.ignoresNomination(pod) ? '' : placeOf(pod);
    const chosen =
      attempts.find((attempt) => attempt.node.metadata.name === nominated && fits(attempt)) ??
      attempts
        .filter(fits)
        .toSorted((left, right) => freeAmount(right, 'cpu') - freeAmount(left, 'cpu'))[0];
    if (chosen === undefined) this.#fail(pod, attempts);
    else provisionAndBind({ api, devices: this.devices }, pod, chosen.node.metadata.name);
  }

  #reasonAgainst(attempt: Attempt): string | undefined {
    if (this.refuses(attempt.pod)) return 'node(s) were refused by a plugin';
    return reasonAgainst(attempt, [...this.#avoiders.values()]);
  }

  #fail(pod: Pod, attempts: readonly Attempt[]): void {
    const reasons = [...Map.groupBy(attempts, (attempt) => this.#reasonAgainst(attempt))].map(
      ([reason, { length }]) => `${length} ${reason}`,
    );
    const conditions = conditionsWith(pod, this.#api.clock.nowMs(), {
      type: 'PodScheduled',
      status: 'False',
      reason: 'Unschedulable',
      message: `0/${attempts.length} nodes are available: ${reasons.join(', ')}.`,
    });
    const awaitsVictims = [...(this.#occupants.get(placeOf(pod))?.values() ?? [])].some(
      (other) =>
        priorityOf(other) < priorityOf(pod) &&
        other.status?.conditions?.some(({ reason }) => reason === 'PreemptionByScheduler'),
    );
    // Only an attempt to preempt changes or clears the nomination.
    const preempts =
      !awaitsVictims && (pod.spec as { preemptionPolicy?: string }).preemptionPolicy !== 'Never';
    this.#setStatus(pod, {
      conditions,
      ...(preempts && { nominatedNodeName: this.#preempt(attempts) ?? null }),
    });
  }

  /** Deletes the smallest set of victims that makes room, and returns their node. */
  #preempt(attempts: readonly Attempt[]): string | undefined {
    const [victims = []] = attempts
      .map((attempt) => this.#victimsOn(attempt))
      .filter(({ length }) => length > 0)
      .toSorted((left, right) => left.length - right.length);
    for (const victim of victims) {
      const conditions = conditionsWith(victim, this.#api.clock.nowMs(), {
        type: 'DisruptionTarget',
        status: 'True',
        reason: 'PreemptionByScheduler',
        message: 'default-scheduler: preempting to accommodate a higher priority pod',
      });
      this.#setStatus(victim, { conditions });
      this.#api.delete(PODS, keyOf(victim), { by });
      this.victims.push(victim.metadata.name);
    }
    return victims[0]?.spec.nodeName;
  }

  #victimsOn(attempt: Attempt): readonly Pod[] {
    const { pod, node, podsOn } = attempt;
    const fitsWithout = (gone: readonly Pod[]): boolean =>
      this.#reasonAgainst({
        ...attempt,
        podsOn: (any) => podsOn(any).filter((other) => !gone.includes(other)),
      }) === undefined;
    let victims = podsOn(node).filter((other) => priorityOf(other) < priorityOf(pod));
    if (!fitsWithout(victims)) return [];
    for (const spared of victims.toSorted((left, right) => priorityOf(right) - priorityOf(left))) {
      const rest = victims.filter((victim) => victim !== spared);
      if (fitsWithout(rest)) victims = rest;
    }
    return victims;
  }

  #setStatus(pod: Pod, status: object): void {
    this.#api.patch(PODS, keyOf(pod), 'merge', { status }, { subresource: 'status', by });
  }
}
