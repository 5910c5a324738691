import { randomUUID } from 'node:crypto';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { frozenCopy } from '../../sandbox/fakeApi/json.ts';

export const DAY_MS = 86_400_000;
const CONDITIONS = [
  'PodReadyToStartContainers',
  'Initialized',
  'Ready',
  'ContainersReady',
  'PodScheduled',
];
const SPEC_DEFAULTS = frozenCopy({
  dnsPolicy: 'ClusterFirst',
  serviceAccountName: 'default',
  serviceAccount: 'default',
  schedulerName: 'default-scheduler',
  priority: 0,
  preemptionPolicy: 'PreemptLowerPriority',
  tolerations: ['not-ready', 'unreachable'].map((state) => ({
    key: `node.kubernetes.io/${state}`,
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: 300,
  })),
});

/**
 * Adds what an API server and a kubelet add to a Pod that has run for a day or more. Times,
 * addresses and ids differ from Pod to Pod, because the operator's memory depends on that.
 */
export function runningPod(pod: Pod, nodeName: string, index: number): Pod {
  const at = `${new Date(Date.now() - DAY_MS - index * 1000).toISOString().slice(0, 19)}Z`;
  const uid = randomUUID();
  const podIP = `10.${index >> 16}.${(index >> 8) & 255}.${index & 255}`;
  const status = {
    phase: 'Running',
    conditions: CONDITIONS.map((type) => ({
      type,
      status: 'True',
      lastProbeTime: null,
      lastTransitionTime: at,
    })),
    podIP,
    podIPs: [{ ip: podIP }],
    startTime: at,
    qosClass: 'Guaranteed',
    containerStatuses: pod.spec.containers.map(({ name, image, resources }) => ({
      name,
      state: { running: { startedAt: at } },
      ready: true,
      restartCount: 0,
      image,
      imageID: `${image}@sha256:${'0'.repeat(64)}`,
      containerID: `containerd://${uid}${uid.slice(8)}`,
      started: true,
      allocatedResources: resources?.requests,
      resources,
    })),
  };
  return {
    ...pod,
    metadata: { ...pod.metadata, uid, creationTimestamp: at },
    spec: { ...SPEC_DEFAULTS, ...pod.spec, nodeName },
    status,
  } as Pod;
}
