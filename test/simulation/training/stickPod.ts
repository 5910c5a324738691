import { keyOf } from '../../../common/model/keys.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';

/** Makes a started Pod unready, and lets its first container wait for this reason, or else run. */
export function stickPod(api: FakeApiServer, pod: Pod | undefined, reason?: string): void {
  if (pod === undefined) return;
  const {
    conditions = [],
    containerStatuses: [first, ...others] = [],
    startTime,
  } = pod.status ?? {};
  const state = reason ? { waiting: { reason } } : { running: { startedAt: startTime } };
  const status = {
    conditions: conditions.map((each) =>
      each.type.endsWith('Ready') ? { ...each, status: 'False' } : each,
    ),
    containerStatuses: [{ ...first, ready: false, state }, ...others],
  };
  api.patch(PODS, keyOf(pod), 'merge', { status }, { subresource: 'status', by: 'kubelet' });
}
