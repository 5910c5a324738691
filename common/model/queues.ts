/** The label by which a Pod, or its owner, names a LocalQueue of Kueue. */
export const QUEUE_LABEL = 'kueue.x-k8s.io/queue-name';

/** Kueue's settings of a Pod that Mezzo reads where its own are missing. */
export const KUEUE_SETTING = {
  group: 'kueue.x-k8s.io/pod-group-name',
  groupSize: 'kueue.x-k8s.io/pod-group-total-count',
  requiredTopology: 'kueue.x-k8s.io/podset-required-topology',
  preferredTopology: 'kueue.x-k8s.io/podset-preferred-topology',
} as const;

/** The annotation of a namespace with the role of each queue, such as `cpu=ml/cpu,gpu=ml/gpu`. */
export const NAMESPACE_QUEUES = 'mezzo.dev/queues';

export const formatQueues = (roles: ReadonlyMap<string, string>): string =>
  [...roles].map((entry) => entry.join('=')).join(',');

/** Returns the roles by queue. A malformed entry is left out, so its Pods report an unknown queue. */
export const parseQueues = (text: string): ReadonlyMap<string, string> =>
  new Map(
    text.split(',').flatMap((entry) => {
      const [queue, role, ...rest] = entry.split('=').map((part) => part.trim());
      return queue && role && rest.length === 0 ? [[queue, role] as const] : [];
    }),
  );
