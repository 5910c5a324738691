// Computes what namespaces held from a record of their Pods. It uses only fields of Kubernetes and
// none of Mezzo's accounting, so it can check that accounting.

import type { Pod } from '../../../common/schema/kubeObjects.ts';

/** All Pods of the cluster after one change. */
export interface Snapshot {
  readonly atMs: number;
  readonly pods: readonly Pod[];
}

export type PodFilter = (pod: Pod) => boolean;

export const isGated: PodFilter = ({ spec }) => (spec.schedulingGates ?? []).length > 0;

export const isRunning: PodFilter = ({ status, metadata }) =>
  status?.phase === 'Running' && metadata.deletionTimestamp === undefined;

/** The Eviction API, kube-scheduler and kubelets all set this condition on their victims. */
export const isEvicted: PodFilter = ({ status }) =>
  (status?.conditions ?? []).some(({ type }) => type === 'DisruptionTarget');

/** A Pod holds its requests from its release to its end, also while it is unbound or terminating. */
export const isHolding: PodFilter = (pod) =>
  !isGated(pod) && pod.status?.phase !== 'Succeeded' && pod.status?.phase !== 'Failed';

export const inNamespace =
  (namespace: string): PodFilter =>
  ({ metadata }) =>
    metadata.namespace === namespace;

export function heldCpuMillis(pods: readonly Pod[]): number {
  return pods
    .filter(isHolding)
    .flatMap(({ spec }) => spec.containers)
    .map(({ resources }) => resources?.requests?.['cpu'] ?? '0')
    .reduce((sum, cpu) => sum + Number.parseFloat(cpu) * (cpu.endsWith('m') ? 1 : 1000), 0);
}

/** Returns each Pod that ever passed all filters at the same time, once per uid. */
export function everSeen(history: readonly Snapshot[], ...filters: PodFilter[]): readonly Pod[] {
  const seen = history.flatMap(({ pods }) =>
    pods.filter((pod) => filters.every((passes) => passes(pod))),
  );
  return [...new Map(seen.map((pod) => [pod.metadata.uid, pod])).values()];
}

/** Integrates a figure over time. The result has the figure's unit times seconds. */
export function integrate(
  history: readonly Snapshot[],
  figure: (pods: readonly Pod[]) => number,
): number {
  return history.reduce((sum, { atMs, pods }, index) => {
    const untilMs = history[index + 1]?.atMs ?? atMs;
    return sum + (figure(pods) * (untilMs - atMs)) / 1000;
  }, 0);
}

export const podNames = (pods: readonly Pod[]): readonly string[] =>
  pods.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
