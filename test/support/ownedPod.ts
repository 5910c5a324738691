import { NAMESPACE_ADMIT, NAMESPACE_ROLE } from '../../common/model/guest.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { RUNNING } from './operatorWorld.ts';

export interface OwnedShape {
  readonly namespace?: string;
  /** `Kind/name`, or empty for a Pod without a controller. Default: `Deployment/web`. */
  readonly owner?: string;
  readonly requests?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
  /** With this field, even if it is empty, the Pod has no node. Otherwise it runs on `node-1`. */
  readonly gates?: readonly string[];
}

/** Builds a Pod as a controller of Kubernetes creates it. */
export function ownedPod(name: string, shape: OwnedShape = {}): Pod {
  const { namespace = 'apps', owner = 'Deployment/web', requests = { cpu: '1' }, gates } = shape;
  const [kind = '', ownerName = ''] = owner.split('/');
  const controller =
    kind === 'Deployment'
      ? { kind: 'ReplicaSet', name: `${ownerName}-7d9f` }
      : { kind, name: ownerName };
  const reference = { apiVersion: 'apps/v1', uid: `uid-${ownerName}`, controller: true };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace,
      labels: { 'pod-template-hash': '7d9f', ...shape.labels },
      ownerReferences: owner === '' ? [] : [{ ...reference, ...controller }],
    },
    spec: {
      containers: [{ name: 'app', image: 'app:1', resources: { requests } }],
      ...(gates
        ? { schedulingGates: gates.map((gate) => ({ name: gate })) }
        : { nodeName: 'node-1' }),
    },
    ...(gates
      ? {}
      : {
          status: {
            ...RUNNING,
            containerStatuses: [{ ...RUNNING.containerStatuses?.[0], name: 'app' }],
          },
        }),
  };
}

/** Builds a namespace whose Pods count in the role. */
export const namespaceIn = (role: string, { name = 'apps', admits = false } = {}): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: {
    name,
    annotations: { [NAMESPACE_ROLE]: role },
    labels: { [NAMESPACE_ADMIT]: String(admits) },
  },
});
