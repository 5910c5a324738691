export const KUEUE_PREFIX = 'kueue.x-k8s.io/';

/** The label by which a Pod, or its owner, names a LocalQueue of Kueue. */
export const QUEUE_LABEL = 'kueue.x-k8s.io/queue-name';

/** Kueue puts work without a queue label into the LocalQueue of this name. */
export const DEFAULT_QUEUE = 'default';

/** Kueue's settings of a Pod that Mezzo reads where its own are missing. */
export const KUEUE_SETTING = {
  group: 'kueue.x-k8s.io/pod-group-name',
  groupSize: 'kueue.x-k8s.io/pod-group-total-count',
  requiredTopology: 'kueue.x-k8s.io/podset-required-topology',
  preferredTopology: 'kueue.x-k8s.io/podset-preferred-topology',
  podSetGroup: 'kueue.x-k8s.io/podset-group-name',
} as const;

/** Kueue's labels of a workload that mean what `priority` and `maxRunSeconds` of a job mean. */
export const KUEUE_LABEL = {
  priorityClass: 'kueue.x-k8s.io/priority-class',
  maxRunSeconds: 'kueue.x-k8s.io/max-exec-time-seconds',
} as const;

/** Kueue's annotation of a Job with the fewest Pods that it can start with. */
export const KUEUE_MIN_PARALLELISM = 'kueue.x-k8s.io/job-min-parallelism';

/** The labels and annotations of an object. */
export interface Marked {
  readonly labels?: { readonly [key: string]: string };
  readonly annotations?: { readonly [key: string]: string };
}

export const isKueueKey = (key: string): boolean =>
  key.startsWith(KUEUE_PREFIX) || key.includes(`.${KUEUE_PREFIX}`);

const kueueKeysIn = (all: Marked['labels'] = {}) =>
  Object.fromEntries(Object.entries(all).filter(([key]) => isKueueKey(key)));

export const kueueMarksOf = ({ labels, annotations }: Marked): Marked => ({
  labels: kueueKeysIn(labels),
  annotations: kueueKeysIn(annotations),
});

export const positiveNumber = (text = ''): number | undefined =>
  /^[1-9]\d{0,9}$/.test(text) ? Number(text) : undefined;

/** The annotation of an object that was resumed at its creation: the field manager that created it. */
export const RESUMED_FOR = 'mezzo.dev/resumed-for';

/** The annotation of an object with a limit on run time: for how long its Pods have run. */
export const RUN_TIME = 'mezzo.dev/run-time';

/** The annotation of a namespace with the value of each priority class, such as `low=10,high=100`. */
export const NAMESPACE_PRIORITIES = 'mezzo.dev/priority-classes';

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
