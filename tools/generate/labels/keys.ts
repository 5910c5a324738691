// What each key below `mezzo.dev/` means. `keys.test.ts` compares these tables with the sources.

import { BOOKKEEPING } from './bookkeeping.ts';
import { type KeySection, TASK_ANNOTATION } from './keySection.ts';

const ON_NAMESPACES: KeySection = {
  title: 'Set on a namespace',
  introduction:
    'These keys put the Pods of Deployments, Jobs and other controllers [under Mezzo](../concepts/pods.md).',
  rows: [
    [
      'role',
      'annotation or label',
      "The role in which the namespace's Pods count, such as `eng/web`. In a label, write `eng.web`. The annotation wins over the label.",
    ],
    [
      'admit',
      'label',
      'With `true`, new Pods wait behind a scheduling gate until Mezzo admits them, and Mezzo may evict running Pods.',
    ],
    [
      'protect-stateful',
      'label',
      'With `true`, Mezzo never preempts [Pods that look like databases](../concepts/pods.md#protect-a-database). They get the tier `production` if their Role allows it.',
    ],
    [
      'tier',
      'label',
      "With `preemptible`, other roles' fair shares and production Pods may also evict the namespace's [essential Pods](../concepts/preemption.md#essential-and-spare-pods).",
    ],
    [
      'queues',
      'annotation',
      'The role for each [queue of Kueue](../guide/from-kueue.md), such as `cpu=ml/cpu,gpu=ml/gpu`.',
    ],
    [
      'priority-classes',
      'annotation',
      "The value of each of Kueue's priority classes, such as `low=10,high=100`.",
    ],
  ],
};

const EITHER = 'label or annotation';

const ON_PODS: KeySection = {
  title: 'Set on a Pod template',
  introduction:
    "These keys apply to the Pods of other controllers. Mezzo's own jobs have fields instead. If a Pod has a key both as a label and as an annotation,\nthe label wins. A value with a slash, a comma or an equals sign fits only in an annotation.",
  rows: [
    [
      'role',
      EITHER,
      "The Pod's role, if it differs from that of its namespace. In a label, write `eng.web` for `eng/web`.",
    ],
    [
      'tier',
      EITHER,
      '`production`, `preemptible` or `revocable`. The tier decides [who can evict the Pod](../concepts/who-can-evict-whom.md).',
    ],
    [
      'priority',
      EITHER,
      "The Pod's priority within its role. The default is the value of its PriorityClass.",
    ],
    [
      'pools',
      EITHER,
      'The only [pools](../concepts/pools.md) in which the Pod may start, in order of preference, such as `reserved,spot`.',
    ],
    [
      'movable',
      EITHER,
      '`true` allows Mezzo to [migrate](../concepts/large-pods.md#moves) the Pod to another node, and `false` forbids it.',
    ],
    [
      'gang-size',
      EITHER,
      'The number of Pods that must start together as a [gang](../concepts/gangs.md).',
    ],
    ['gang', EITHER, 'The name of a gang whose Pods have different owners.'],
    ['gang-timeout-seconds', EITHER, "Replaces the gang's [default timeouts](timeouts.md#gangs)."],
    [
      'topology-key',
      EITHER,
      'A node label. All members of the gang run on nodes that have the same value of it.',
    ],
    [
      'children',
      EITHER,
      'The number of Pods that this Pod will create. It starts only if they fit too.',
    ],
    [
      'child-requests',
      'annotation',
      "The requests of each such Pod, such as `cpu=700m,memory=896Mi`. The default is the parent's requests.",
    ],
    [
      'admission',
      'scheduling gate',
      'Makes the Pod wait for Mezzo. In a managed namespace, Mezzo adds this gate itself.',
    ],
  ],
};

const ELSEWHERE: KeySection = {
  title: 'Set on other objects',
  introduction:
    'The command `mezzo` sets the first four for you. Set them yourself where you have only kubectl.',
  rows: [
    [
      'retry',
      'annotation of an AdhocJob',
      "Runs a failed job [again](../guide/dependencies.md). The value is the job's `status.finishedAt`.",
    ],
    [
      'mark-succeeded',
      'annotation of an AdhocJob',
      "Counts a failed job as succeeded, so that dependent jobs start. The value is the job's `status.finishedAt`.",
    ],
    ['stop', 'annotation of an AdhocJob', 'Stops the job. Any new value counts.'],
    [
      'overlap',
      'annotation of a run',
      'With `true`, the run starts beside the active runs of its CronJob, whatever `collisionPolicy` says.',
    ],
    [
      'above-limit',
      'annotation of a single Pod',
      "With `true`, the Pod may exceed its role's limits. Setting it takes the permission `admit` on `podsets.mezzo.dev`.",
    ],
    [
      'deletion-notice',
      "annotation of Mezzo's objects",
      'Set a new value just before you delete the object, and the journal records which client deleted it.',
    ],
    [
      'template',
      "label of a framework's task",
      "Chooses an entry of the Framework's [`templates`](framework-settings.md) for the task's Pod.",
    ],
    [
      'webhook',
      'type of a Secret',
      'Marks a Secret that holds the address for [notifications](../guide/notices.md).',
    ],
  ],
};

const TASK_LABEL = "label of a task's Pod";

const TO_SELECT: KeySection = {
  title: 'Set by Mezzo, for you to select on',
  introduction:
    'Use these keys in selectors, dashboards and scripts, as in `kubectl get pods -l mezzo.dev/job=hello`. Do not change them.',
  rows: [
    ['job', TASK_LABEL, 'The name of the job.'],
    ['job-kind', TASK_LABEL, 'The kind of the job.'],
    ['job-uid', TASK_LABEL, 'The UID of the job.'],
    ['cron-job', "label of a CronJob's run", 'The name of the CronJob.'],
    ['instance', TASK_LABEL, 'The number of the instance, from 0.'],
    ['generation', TASK_LABEL, 'Distinguishes the tasks that have run for the same instance.'],
    ['template-hash', TASK_LABEL, 'A hash of the template from which the Pod was made.'],
    [
      'framework',
      TASK_LABEL,
      "The name of the Framework object, or `mezzo-jobs` for Mezzo's own jobs.",
    ],
    ['role', TASK_LABEL, 'The role, with `.` in place of each `/`.'],
    ['role-path', TASK_ANNOTATION, 'The exact path of the role.'],
    ['tier', TASK_LABEL, 'The tier of the task.'],
    ['priority', TASK_ANNOTATION, 'The priority of the task.'],
    [
      'kept',
      TASK_LABEL,
      'The task has ended, and its Pod is [retained for its log](../guide/console.md#logs-of-ended-pods).',
    ],
    ['framework-id', TASK_ANNOTATION, "The framework's id in the Mesos API."],
    ['task-id', TASK_ANNOTATION, "The task's id in the Mesos API."],
    ['task-name', TASK_ANNOTATION, 'The name that a framework gave to the task.'],
    ['task.mezzo.dev/', TASK_LABEL, 'The prefix of the labels that a framework gave to the task.'],
    ['kill-reason', TASK_ANNOTATION, 'Why Mezzo stops the task.'],
    ['admitted', "label of another controller's Pod", '`true` once Mezzo has admitted the Pod.'],
    [
      'placeholder',
      'label of a placeholder Pod',
      'The Pod only [asks the autoscaler for a node](../guide/node-autoscaling.md), and never runs.',
    ],
    [
      'stand-in',
      'scheduling gate',
      'Marks a blocking Pod, which never runs. It keeps kube-scheduler from using capacity that Mezzo has reserved for a pending Pod.',
    ],
    [
      'claim-template',
      'label of a PersistentVolumeClaim',
      "The claim's entry in the job's `volumeClaimTemplates`.",
    ],
    [
      'volume',
      'label and finalizer',
      'The object belongs to this persistent volume of a framework.',
    ],
    [
      'stage',
      'label of a namespace',
      'The [preview environment](../guide/stages.md) for which Mezzo created the namespace.',
    ],
    ['stage-owner', 'annotation of a namespace', 'The user who owns that preview environment.'],
    [
      'agent-drain',
      'label of a MaintenanceWindow',
      'The window drains one node until you reactivate the node.',
    ],
    ['scheduled-at', "annotation of a CronJob's run", 'The time for which the run was scheduled.'],
    [
      'taken-over-from',
      'annotation of a ServiceJob',
      'The [Deployment that the job has taken over](../guide/from-a-deployment.md).',
    ],
    [
      'imported-from',
      'label of a Role, Quota or Pool',
      '`mezzo import kueue` wrote the object. A second import replaces only such objects.',
    ],
    [
      'own-deadline-seconds',
      'annotation of a Job',
      "The original `activeDeadlineSeconds`, while Mezzo extends the deadline by the time that the Job's Pods waited.",
    ],
    ['pool', 'attribute in an offer', "The node's pool. The nodes of the pool `default` lack it."],
    [
      'revocable-cpu',
      'extended resource',
      'The CPU of a node that may be [oversubscribed](../guide/oversubscription.md), in milli-CPUs.',
    ],
    [
      'revocable-memory',
      'extended resource',
      'The memory of a node that may be oversubscribed, in bytes.',
    ],
    [
      'task',
      "finalizer of a task's Pod",
      'Keeps the Pod until Mezzo has recorded how the task ended.',
    ],
  ],
};

export const KEY_SECTIONS: readonly KeySection[] = [
  ON_NAMESPACES,
  ON_PODS,
  ELSEWHERE,
  TO_SELECT,
  BOOKKEEPING,
];
