import { LABEL } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { DEPLOYMENTS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { keepBudgets } from '../../../sandbox/controllers/disruptionController.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';

export interface BudgetObject extends KubeObject {
  readonly spec: {
    readonly selector: { readonly matchLabels: { readonly [label: string]: string } };
    readonly minAvailable?: number;
    readonly maxUnavailable?: number;
  };
  readonly status?: { readonly disruptionsAllowed?: number; readonly desiredHealthy?: number };
}

export { SYNC_DELAY_MS } from '../../../sandbox/controllers/disruptionController.ts';

export const startDisruptionController = (api: FakeApiServer): void =>
  keepBudgets(api, (pods) => scaleOf(api, pods));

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
