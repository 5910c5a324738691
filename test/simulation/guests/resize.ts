import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { keyOf } from '../jobs.ts';

/** Resizes a Pod in place, as if the chart's policy had let that pass. */
export function resize(api: FakeApiServer, pod: Pod | undefined, cpu: string): void {
  if (pod === undefined) throw new Error('no Pod to resize');
  const containers = pod.spec.containers.map((old) => ({
    ...old,
    resources: { requests: { ...old.resources?.requests, cpu } },
  }));
  api.patch(PODS, keyOf(pod), 'merge', { spec: { containers } }, { subresource: 'resize' });
}
