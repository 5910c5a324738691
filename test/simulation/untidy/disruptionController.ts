import { LABEL } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { DEPLOYMENTS, DISRUPTION_BUDGETS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { keyOf } from '../jobs.ts';

export interface BudgetObject extends KubeObject {
  readonly spec: {
    readonly selector: { readonly matchLabels: { readonly [label: string]: string } };
    readonly minAvailable?: number;
    readonly maxUnavailable?: number;
  };
  readonly status?: { readonly disruptionsAllowed?: number; readonly desiredHealthy?: number };
}

export const SYNC_DELAY_MS = 20;

/**
 * Keeps the status of every PodDisruptionBudget, shortly after a Pod or a budget has changed.
 * Source: Kubernetes `pkg/controller/disruption`.
 * Does not: support percentages, selector expressions or several namespaces.
 */
export function startDisruptionController(api: FakeApiServer): void {
  const by = 'disruption-controller';
  const watched = new Set([PODS.plural, DISRUPTION_BUDGETS.plural, SERVICE_JOBS.plural]);
  let isDue = false;
  const sync = (): void => {
    for (const budget of [...api.all(DISRUPTION_BUDGETS)] as BudgetObject[]) {
      const patch = { status: statusOf(api, budget) };
      api.patch(DISRUPTION_BUDGETS, keyOf(budget), 'merge', patch, { subresource: 'status', by });
    }
    isDue = false;
  };
  api.onCommit(({ ref }) => {
    if (isDue || !watched.has(ref.plural) || [...api.all(DISRUPTION_BUDGETS)].length === 0) return;
    isDue = true;
    api.clock.setTimer(SYNC_DELAY_MS, sync);
  });
}

function statusOf(api: FakeApiServer, { metadata, spec }: BudgetObject): object {
  const wanted = Object.entries(spec.selector.matchLabels);
  const pods = ([...api.all(PODS)] as Pod[]).filter((pod) =>
    wanted.every(([label, value]) => pod.metadata.labels?.[label] === value),
  );
  const currentHealthy = pods.filter(isHealthy).length;
  const expectedPods = spec.maxUnavailable === undefined ? pods.length : scaleOf(api, pods);
  const desiredHealthy =
    spec.minAvailable ?? Math.max(0, expectedPods - (spec.maxUnavailable ?? 0));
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

/** Sums the instances of the services that own the Pods. */
function scaleOf(api: FakeApiServer, pods: readonly Pod[]): number {
  const owners = new Set(
    pods.map(({ metadata }) => metadata.labels?.[LABEL.job] ?? metadata.labels?.['app']),
  );
  // Only a world with guests serves Deployments.
  const hasGuests = pods.some(({ metadata }) => metadata.labels?.[LABEL.job] === undefined);
  return (
    [...api.all(SERVICE_JOBS), ...(hasGuests ? api.all(DEPLOYMENTS) : [])] as (KubeObject & {
      spec: Record<string, number>;
    })[]
  )
    .filter(({ metadata }) => owners.has(metadata.name))
    .reduce((total, { spec }) => total + (spec['instances'] ?? spec['replicas'] ?? 1), 0);
}
