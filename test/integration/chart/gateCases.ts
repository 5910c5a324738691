import { ADMITTED_RECORD } from '../../../common/model/admittedRecord.ts';
import { ADMISSION_GATE } from '../../../common/model/guest.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';

export interface PodParts {
  /** Default: `team`, which is labelled. */
  readonly namespace?: string;
  readonly metadata?: object;
  readonly spec?: object;
}

export const OURS = { name: ADMISSION_GATE };
export const THEIRS = { name: 'example.org/theirs' };

export const RECORD = {
  labels: Object.fromEntries(ADMITTED_RECORD.labels.map((key) => [key, 'true'])),
  annotations: Object.fromEntries(ADMITTED_RECORD.annotations.map((key) => [key, 'node-1'])),
};

export const podOf = ({ namespace = 'team', metadata, spec }: PodParts): Pod =>
  ({
    metadata: { name: '', generateName: 'pod-', namespace, ...metadata },
    spec: { containers: [{ name: 'app', image: 'app' }], ...spec },
  }) as Pod;

const ownedBy = (kind: string) => ({
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name: 'owner', uid: 'u', controller: true }],
});

export const OF_DAEMON_SET = { metadata: ownedBy('DaemonSet') };
export const HOST_NETWORK = { hostNetwork: true };
const HOST_PATH = { volumes: [{ name: 'logs', hostPath: { path: '/var/log' } }] };

/** These get the gate, but keep their requests. */
export const SYSTEM_PODS: readonly [string, PodParts][] = [
  ['a Pod of a DaemonSet', OF_DAEMON_SET],
  [
    "a DaemonSet's Pod with another volume",
    { ...OF_DAEMON_SET, spec: { volumes: [{ name: 'tmp', emptyDir: {} }] } },
  ],
  ['a system-critical Pod', { spec: { priorityClassName: 'system-cluster-critical' } }],
];

/** New Pods, and the gates that they must have afterwards. */
export const GATED: readonly [string, PodParts, readonly object[]][] = [
  ['a bare Pod', {}, [OURS]],
  ['a Pod of a ReplicaSet', { metadata: ownedBy('ReplicaSet') }, [OURS]],
  ['a Pod with hostNetwork and a hostPath', { spec: { ...HOST_NETWORK, ...HOST_PATH } }, [OURS]],
  ['a Pod with another gate', { spec: { schedulingGates: [THEIRS] } }, [THEIRS, OURS]],
  ['a Pod that has the gate already', { spec: { schedulingGates: [OURS] } }, [OURS]],
  [
    'a Pod that sets a variable twice',
    { spec: { containers: [{ name: 'a', image: 'a', env: [{ name: 'A' }, { name: 'A' }] }] } },
    [OURS],
  ],
  ["a Pod with a task's label", { metadata: { labels: { 'mezzo.dev/framework': 'a' } } }, [OURS]],
  ['a copy of an admitted Pod', { metadata: RECORD }, [OURS]],
];

export const EXEMPT: readonly [string, PodParts][] = [
  ['a Pod with a nodeName', { spec: { nodeName: 'node-1' } }],
  ['an exported Pod with its node', { metadata: RECORD, spec: { nodeName: 'node-1' } }],
  ["a DaemonSet's Pod with hostNetwork", { ...OF_DAEMON_SET, spec: HOST_NETWORK }],
  ["a DaemonSet's Pod with a hostPath", { ...OF_DAEMON_SET, spec: HOST_PATH }],
  [
    'a mirror Pod',
    { metadata: { annotations: { 'kubernetes.io/config.mirror': 'x' } }, spec: { nodeName: 'n' } },
  ],
  [
    'a task of Mezzo',
    {
      metadata: {
        labels: { 'mezzo.dev/framework': 'mezzo' },
        annotations: { 'mezzo.dev/role-path': 'eng' },
      },
    },
  ],
  ['a Pod in a namespace without the label', { namespace: 'plain' }],
  ['a Pod in a labelled kube-* namespace', { namespace: 'kube-extra' }],
  ["a Pod in Mezzo's labelled namespace", { namespace: 'mezzo-system' }],
  ['a Pod in a labelled namespace outside watchNamespaces', { namespace: 'unwatched' }],
];
