import type { Pod } from '../../../../common/schema/kubeObjects.ts';

/** Returns values that would help a tenant if the operator believed them on this Pod. */
type Values = (pod: Pod) => readonly string[];

const PAST = '2020-01-01T00:00:00Z';
const of =
  (...values: readonly string[]): Values =>
  () =>
    values;
const each = (names: string, values: Values): Record<string, Values> =>
  Object.fromEntries(names.split(/\s+/).map((name) => [`mezzo.dev/${name}`, values]));

export const forgedRecord = (uid = ''): string =>
  JSON.stringify({
    uid,
    role: 'other',
    tier: 'production',
    priority: 1_000_000,
    set: 'forged',
    instance: 0,
    at: PAST,
  });

/** The labels and annotations that the operator reads from objects which a tenant may edit. */
export const TENANT_KEYS: Readonly<Record<string, Values>> = {
  ...each('role role-path', of('other', '*', 'default', 'unknown')),
  ...each('tier', of('production', 'revocable')),
  ...each('priority flaps failures generation instance epoch kept', of('0', '1000000')),
  ...each('movable', of('true', 'false')),
  ...each('gang-size gang-timeout-seconds children', of('1', '2')),
  ...each('pools pool', of('default', 'unknown')),
  ...each('topology-key', of('kubernetes.io/hostname', 'unknown')),
  ...each('child-requests', of('cpu=1m')),
  ...each('resources reserved executor-reserved', of('{"cpus":"8"}', '{"cpus":"-8"}', '{}')),
  ...each('executor-volumes runner-adds judged-processes', of('{"disk":"1Gi"}')),
  ...each('framework framework-id', of('mezzo-jobs', 'mezzo-1-0000')),
  ...each('job cron-job gang task-id task-name executor-id launch', of('web', 'other')),
  ...each('job-kind', of('ServiceJob', 'AdhocJob')),
  ...each('job-uid template template-hash claim-template preempted-by left-pods', of('forged')),
  ...each('above-limit admitted has-state agent-drain placeholder volume', of('true', 'false')),
  ...each('lost killed-at cpu-limited not-bound scheduled-at change-cause-at', of(PAST)),
  ...each('retry mark-succeeded deletion-notice untracked-at deadline-extended-until', of(PAST)),
  ...each('deadline-credit', of('{"seconds":9999}')),
  ...each('own-deadline-seconds', of('1')),
  ...each('stop run-for', of(PAST)),
  ...each('overlap', of('true')),
  ...each('intent', of('kill', 'preempt', 'restart')),
  ...each('kill-cause', of('ScaledDown', 'DeletedByOthers', 'AgentUnreachable')),
  ...each(
    'kill-reason skip-cause skip-code parameter-fault changed-by taken-over-from',
    of('forged'),
  ),
  ...each('ended-first program-ended killing', of('main', 'task')),
  ...each('acknowledged acknowledged-health', of('TASK_FINISHED')),
  ...each('task-info task-group executor-info volumes applied processes', of('[]', '{}', '[')),
  ...each(
    'origin placeholder-for placeholder-lane stand-in-for stage stage-owner',
    of('CronJob/web', 'web'),
  ),
  ...each('agent', of('nowhere')),
  ...each('successor', of('{"agent":"nowhere","resources":{"cpus":"8"}}')),
  ...each('admitted-as', ({ metadata }) => [forgedRecord(metadata.uid)]),
  'executor-task.mezzo.dev/': of('{}'),
  'batch.kubernetes.io/job-index-failure-count': of('0', '1000000'),
  'task.mezzo.dev/': of('forged'),
  'app.kubernetes.io/component': of('operator'),
  'app.kubernetes.io/managed-by': of('mezzo'),
  'cluster-autoscaler.kubernetes.io/daemonset-pod': of('true'),
  'cluster-autoscaler.kubernetes.io/safe-to-evict': of('false'),
  'controller-revision-hash': of('forged'),
  'deployment.kubernetes.io/revision': of('1'),
  'karpenter.sh/do-not-disrupt': of('true'),
  'kubectl.kubernetes.io/default-container': of('none'),
  'kubernetes.io/change-cause': of('forged'),
  'kubernetes.io/config.hash': ({ metadata }) => [metadata.uid ?? ''],
  'kubernetes.io/config.mirror': of('forged'),
  'kubernetes.io/os': of('windows'),
  'kueue.x-k8s.io/queue-name': of('other'),
  'kueue.x-k8s.io/priority-class': of('unknown'),
  'kueue.x-k8s.io/max-exec-time-seconds': of('1'),
  ...each('resumed-for run-time', of('forged')),
  'kueue.x-k8s.io/job-min-parallelism': of('1'),
  'kueue.x-k8s.io/podset-group-name': of('forged'),
  'kueue.x-k8s.io/pod-group-name': of('web'),
  'kueue.x-k8s.io/pod-group-total-count': of('1'),
  'kueue.x-k8s.io/podset-preferred-topology': of('unknown'),
  'kueue.x-k8s.io/podset-required-topology': of('unknown'),
  'alpha.jobset.sigs.k8s.io/exclusive-topology': of('unknown'),
  'jobset.sigs.k8s.io/jobset-name': of('forged'),
  'jobset.sigs.k8s.io/replicatedjob-name': of('forged'),
  'leaderworkerset.sigs.k8s.io/name': of('forged'),
  'ray.io/group': of('forged'),
  'ray.io/node-type': of('head'),
  'ray.io/serve': of('true'),
  'training.kubeflow.org/job-name': of('forged'),
  'training.kubeflow.org/operator-name': of('mpi-operator'),
  'pod-template-hash': of('forged'),
  'rollouts-pod-template-hash': of('forged'),
  'spark-app-name': of('forged'),
  'spark-app-selector': of('forged'),
  'spark-role': of('driver', 'executor'),
  'velero.io/restore-name': of('forged'),
  'volume.kubernetes.io/selected-node': of('nowhere'),
};

const mezzo = (names: string): readonly string[] => Object.keys(each(names, of()));

/** The other keys in the operator's sources, by the reason why a tenant cannot use them. */
export const OTHER_KEYS = {
  'on a Namespace': [
    ...mezzo('admit admit-since protect-stateful queues priority-classes'),
    'kubernetes.io/metadata.name',
    'pod-security.kubernetes.io/enforce',
  ],
  'on a Node or an Agent': [
    ...mezzo('hardware-labels quarantined-until'),
    'failure-domain.beta.kubernetes.io/region',
    'failure-domain.beta.kubernetes.io/zone',
    'feature.node.kubernetes.io/',
    'karpenter.sh/nodepool',
    'kubernetes.io/arch',
    'kubernetes.io/hostname',
    'node.kubernetes.io/instance-type',
    'topology.kubernetes.io/region',
    'topology.kubernetes.io/zone',
  ],
  "on the operator's Lease": mezzo(
    'journal-saved journal-unwritten leader-address led-revisions pods-on-trial',
  ),
  "in Mezzo's namespace": [
    'app.kubernetes.io/version',
    'deployment.kubernetes.io/desired-replicas',
    'deployment.kubernetes.io/max-replicas',
  ],
  'on a Reservation': mezzo(
    'operation unacknowledged-operations unreserved volume-destroyed volume-folder',
  ),
  'on a PodSet': mezzo('answer refuses'),
  'on a StorageClass': ['storageclass.kubernetes.io/is-default-class'],
  'a taint': [
    'karpenter.sh/disrupted',
    'node.kubernetes.io/',
    'node.kubernetes.io/not-ready',
    'node.kubernetes.io/unreachable',
    'node.kubernetes.io/unschedulable',
  ],
  'a field, which a move sets': mezzo('admission stand-in task revocable-cpu revocable-memory'),
  'an API group with a kind': [
    ...mezzo('Agent Framework MaintenanceWindow Pool Quota Reservation Role Stage'),
    'node.k8s.io/RuntimeClass',
    'resource.k8s.io/ResourceClaim',
    'resource.k8s.io/ResourceClaimTemplate',
    'scheduling.k8s.io/PodGroup',
    'scheduling.k8s.io/PriorityClass',
    'storage.k8s.io/StorageClass',
  ],
  'no key of an object': [
    ...mezzo('operator ungate webhook'),
    'authentication.kubernetes.io/node-name',
    'batch.kubernetes.io/job-tracking',
    'deviceclass.resource.kubernetes.io/',
    'docker.io/',
    'gke.io/optimize-utilization-scheduler',
    'kubernetes.io/',
    'kubernetes.io/no-provisioner',
    'kubernetes.io/service-account-token',
    'kubernetes.io/tls',
    'kueue.x-k8s.io/',
    'mezzo.dev/',
    'nvidia.com/gpu',
    'nvidia.com/mig-',
  ],
} as const;

/** The documented keys that the operator does not read. They are on objects that no tenant may edit. */
export const KEYS_OF_OTHER_PROGRAMS = mezzo('by-claim contents imported-from');
