import { selects } from '../../common/model/labelSelector.ts';
import type { LabelSelector } from '../../common/model/podPlacement.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import type { MemoryApiServer } from '../fakeApi/memoryApiServer.ts';

interface Budget extends KubeObject {
  readonly spec: {
    readonly selector?: LabelSelector;
    readonly minAvailable?: number | string;
    readonly maxUnavailable?: number | string;
  };
  readonly status?: { readonly expectedPods?: number; readonly desiredHealthy?: number };
}

/** Returns how many Pods the owners of these Pods want. */
type ScaleOf = (pods: readonly Pod[]) => number;

export const SYNC_DELAY_MS = 20;

/**
 * Keeps the status of every PodDisruptionBudget, shortly after a Pod or a budget has changed.
 * A percentage keeps its stored result. So does `maxUnavailable`, unless `scaleOf` is given.
 * Source: Kubernetes `pkg/controller/disruption`.
 */
export function keepBudgets(api: MemoryApiServer, scaleOf?: ScaleOf): void {
  const options = { subresource: 'status', by: 'disruption-controller' } as const;
  const watched = new Set([PODS.plural, DISRUPTION_BUDGETS.plural, SERVICE_JOBS.plural]);
  const due = new Set<string | undefined>();
  const sync = (): void => {
    const pods = Map.groupBy(api.all(PODS) as Iterable<Pod>, ({ metadata }) => metadata.namespace);
    for (const budget of [...api.all(DISRUPTION_BUDGETS)] as Budget[]) {
      if (!due.has(budget.metadata.namespace)) continue;
      const status = statusOf(budget, pods.get(budget.metadata.namespace) ?? [], scaleOf);
      api.patch(DISRUPTION_BUDGETS, budget.metadata, 'merge', { status }, options);
    }
    due.clear();
  };
  api.onCommit(({ ref, change }) => {
    if (!watched.has(ref.plural) || [...api.all(DISRUPTION_BUDGETS)].length === 0) return;
    if (due.size === 0) api.clock.setTimer(SYNC_DELAY_MS, sync);
    due.add(change.object.metadata.namespace);
  });
}

function statusOf({ metadata, spec, status }: Budget, all: readonly Pod[], scaleOf?: ScaleOf) {
  const { selector, minAvailable, maxUnavailable = 0 } = spec;
  const pods = all.filter((pod) => selects(selector, pod.metadata.labels ?? {}));
  const currentHealthy = pods.filter(isHealthy).length;
  const expectedPods =
    typeof minAvailable === 'number' ? pods.length : (scaleOf?.(pods) ?? status?.expectedPods ?? 0);
  const desiredHealthy = [minAvailable, maxUnavailable].some((it) => typeof it === 'string')
    ? (status?.desiredHealthy ?? 0)
    : Number(minAvailable ?? Math.max(0, expectedPods - Number(maxUnavailable)));
  return {
    observedGeneration: metadata.generation,
    expectedPods,
    currentHealthy,
    desiredHealthy,
    disruptionsAllowed: expectedPods === 0 ? 0 : Math.max(0, currentHealthy - desiredHealthy),
    // An evicted Pod is terminating by now, so it no longer needs an entry.
    disruptedPods: null,
  };
}

const isHealthy = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp === undefined &&
  status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
