import { ADMISSION_GATE, GUEST_SETTING } from '../../../common/model/guest.ts';
import { NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { bindPod } from '../../support/fakeApi/podSubresources.ts';
import { FakeApiServer } from '../../support/fakeApiServer.ts';
import { namespaceIn, type OwnedShape, ownedPod } from '../../support/ownedPod.ts';

function addPods(api: FakeApiServer, names: readonly string[], shape: OwnedShape): void {
  // The demo has no controllers, and the garbage collector deletes a Pod whose owner's uid is unknown.
  const { uid } = api.get(NAMESPACES, { name: shape.namespace ?? '' }).metadata;
  for (const name of names) {
    const { status: _status, ...pod } = ownedPod(name, shape);
    const spec = shape.gates ? pod.spec : { ...pod.spec, nodeName: 'gpu-35' };
    const ownerReferences = pod.metadata.ownerReferences?.map((owner) => ({ ...owner, uid }));
    api.create(PODS, { ...pod, metadata: { ...pod.metadata, ownerReferences }, spec } as Pod);
  }
}

/** A Deployment whose Pods only count in a role. */
export function addCountedPods(api: FakeApiServer): void {
  api.create(NAMESPACES, namespaceIn('ops', { name: 'tools' }));
  const requests = { cpu: '2', memory: '4Gi' };
  addPods(api, ['wiki-7d9f-b2x8k', 'wiki-7d9f-m4q7z'], {
    namespace: 'tools',
    owner: 'Deployment/wiki',
    requests,
  });
}

/** A Job whose Pods fit on no agent, and a StatefulSet with a misspelt role. */
export function addGatedPods(api: FakeApiServer): void {
  api.create(NAMESPACES, namespaceIn('data/etl', { name: 'reports', admits: true }));
  const gated = { namespace: 'reports', gates: [ADMISSION_GATE] };
  addPods(api, ['yearly-5kq2w', 'yearly-9tz4c'], {
    ...gated,
    owner: 'Job/yearly',
    requests: { cpu: '72' },
  });
  addPods(api, ['cache-0'], {
    ...gated,
    owner: 'StatefulSet/cache',
    labels: { [GUEST_SETTING.role]: 'data.elt' },
  });
}

const GANG = ['solve-0', 'solve-1'];

/** A Job whose Pods are a gang. */
export function addGangOfPods(api: FakeApiServer): void {
  api.create(NAMESPACES, namespaceIn('ops', { name: 'mpi', admits: true }));
  addPods(api, GANG, {
    namespace: 'mpi',
    gates: [ADMISSION_GATE],
    owner: 'Job/solve',
    labels: { [GUEST_SETTING.gangSize]: '2' },
  });
}

/** Binds the released Pods, because the demo has no kube-scheduler. */
export function bindGangOfPods(api: FakeApiServer): void {
  for (const name of GANG) bindPod(api, { namespace: 'mpi', name }, 'lab-1', {});
}
