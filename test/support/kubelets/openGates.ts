import { keyOf } from '../../../common/model/keys.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { gatesOf, isTrue } from '../../../sandbox/kubelets/podRun.ts';
import type { FakeApiServer } from '../fakeApiServer.ts';

const REGISTRATION_MS = 300;

const dueGates = (pod: Pod | undefined): readonly string[] =>
  gatesOf(pod).filter((gate) => isTrue(pod, 'ContainersReady') && !isTrue(pod, gate));

/** Opens a Pod's readiness gates soon after its containers are ready, as a load balancer does. */
export function openGates(api: FakeApiServer): void {
  api.onCommit(({ ref, change }) => {
    if (ref.plural !== PODS.plural || dueGates(change.object as Pod).length === 0) return;
    const key = keyOf(change.object);
    api.clock.setTimer(REGISTRATION_MS, () => {
      const pod = api.peek(PODS, key) as Pod | undefined;
      const opened = dueGates(pod).map((type) => ({ type, status: 'True' }));
      if (opened.length === 0) return;
      const status = { conditions: [...(pod?.status?.conditions ?? []), ...opened] };
      api.patch(PODS, key, 'merge', { status }, { subresource: 'status', by: 'load-balancer' });
    });
  });
}
