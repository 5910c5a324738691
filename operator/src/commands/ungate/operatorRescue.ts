import { keyOf } from '../../../../common/model/keys.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { isUnschedulable } from '../../tasks/unschedulable.ts';
import { listAll } from '../objects.ts';
import type { CommandTools } from '../tools.ts';

const OPERATORS = 'app.kubernetes.io/component=operator';

type Requests = Readonly<Record<string, unknown>>;

/**
 * Starts an operator on a full cluster that has none. Only an operator makes room for Mezzo's Pods,
 * because kube-scheduler would preempt essential Pods too. So one waiting operator gets requests of 0,
 * which fit on any node. It then leads, and makes room for the other replicas by Mezzo's rules.
 *
 * Once the Pod runs, it gets its requests back. Its kubelet grants them when the node has room.
 */
export class OperatorRescue {
  readonly #tools: CommandTools;
  readonly #namespace: string;
  /** The Pod as it was before it lost its requests. */
  #shrunk: Pod | undefined;

  constructor(tools: CommandTools, namespace: string) {
    this.#tools = tools;
    this.#namespace = namespace;
  }

  /** Takes the next step. `isAway` is true while no operator leads. */
  async step(isAway: boolean): Promise<void> {
    if (!isAway && this.#shrunk === undefined) return;
    const { api, log } = this.#tools;
    const pods = await listAll<Pod>(api, PODS, OPERATORS, this.#namespace);
    // The Pod is noted before the write, whose answer may get lost.
    const before = (this.#shrunk ??= pods.find(isUnschedulable));
    if (before === undefined) return;
    const pod = pods.find(({ metadata }) => metadata.uid === before.metadata.uid);
    if (pod !== undefined && isAway && isUnschedulable(pod)) {
      await this.#resize(pod, { cpu: '0', memory: '0' });
      log.warn('no operator leads, so one that finds no node starts without its requests', {
        pod: pod.metadata.name,
      });
    }
    // A kubelet would reject a Pod that has grown before its start.
    if (pod?.status?.phase === 'Pending') return;
    if (pod?.status?.phase === 'Running') await this.#resize(pod, requestsOf(before));
    this.#shrunk = undefined;
  }

  async #resize(pod: Pod, requests: Requests): Promise<void> {
    const path = `/spec/containers/${containerIn(pod)}/resources/requests`;
    const patch = [{ op: 'add', path, value: { ...requestsOf(pod), ...requests } }] as const;
    await this.#tools.api.patch(PODS, keyOf(pod), 'json', patch, { subresource: 'resize' });
  }
}

/** A service mesh may put its own container first. */
const containerIn = ({ spec }: Pod): number =>
  spec.containers.findIndex(({ name }) => name === 'operator');

const requestsOf = (pod: Pod): Requests =>
  pod.spec.containers[containerIn(pod)]?.resources?.requests ?? {};
