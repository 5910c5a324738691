import { type KeySection, TASK_ANNOTATION } from './keySection.ts';

const OTHER_POD = "annotation of another controller's Pod";
const OWNER = "annotation of a Pod's owner";
const LEASE = "annotation of the operator's Lease";
const RUN = 'annotation of an AdhocJob';
const RESERVATION = 'annotation of a Reservation';

export const BOOKKEEPING: KeySection = {
  title: "Mezzo's own records",
  introduction:
    'Mezzo stores its state in these keys, so that a new leader can continue where the old one stopped. Do not set, change or rely on them.',
  rows: [
    [
      'agent',
      `${TASK_ANNOTATION}, and its scheduling gate`,
      'The node that Mezzo chose for a Pod that kube-scheduler binds.',
    ],
    ['not-bound', TASK_ANNOTATION, 'kube-scheduler did not bind the Pod in time.'],
    ['epoch', TASK_ANNOTATION, 'The leader that created the Pod.'],
    [
      'has-state',
      TASK_ANNOTATION,
      'The Pod has its own volumes, so it is not replaced while it may still run.',
    ],
    [
      'resources',
      TASK_ANNOTATION,
      'The amounts of a task that its requests do not show, such as devices from claims.',
    ],
    ['reserved', TASK_ANNOTATION, 'The amounts that are charged to Reservations.'],
    ['volumes', TASK_ANNOTATION, 'The persistent volumes that the task uses.'],
    ['flaps', TASK_ANNOTATION, 'The number of short runs in a row before this task.'],
    ['failures', TASK_ANNOTATION, 'The number of failed runs in a row before this task.'],
    [
      'intent',
      TASK_ANNOTATION,
      'Whether the Pod is deleted for a kill, a preemption, a restart or a drain.',
    ],
    ['preempted-by', TASK_ANNOTATION, 'The preemption for which the Pod is evicted.'],
    ['kill-cause', TASK_ANNOTATION, 'A code for the kill reason, if Mezzo acts on it later.'],
    ['killed-at', TASK_ANNOTATION, 'When Mezzo requested the deletion.'],
    [
      'killing',
      TASK_ANNOTATION,
      'The containers that still ran when Mezzo decided to stop the Pod.',
    ],
    ['ended-first', TASK_ANNOTATION, 'The containers that had ended before the Pod was deleted.'],
    [
      'program-ended',
      TASK_ANNOTATION,
      "The container with which the task's program ended by itself.",
    ],
    [
      'successor',
      TASK_ANNOTATION,
      'The node and the size of the task that replaces this one in an update.',
    ],
    ['cpu-limited', TASK_ANNOTATION, "When a revocable task's CPU was first throttled."],
    ['lost', TASK_ANNOTATION, "The task's node is unreachable, and the task counts as lost."],
    ['processes', TASK_ANNOTATION, "The names of the task's processes."],
    ['judged-processes', TASK_ANNOTATION, 'The processes whose failures make the task unready.'],
    [
      'runner-adds',
      TASK_ANNOTATION,
      "The part of the Pod's requests that the process runner needs.",
    ],
    ['launch', TASK_ANNOTATION, 'The launch by which a framework created the Pod.'],
    [
      'task-info',
      TASK_ANNOTATION,
      'The labels and discovery information that a framework gave to the task.',
    ],
    ['task-group', TASK_ANNOTATION, 'The tasks of a task group.'],
    ['acknowledged', TASK_ANNOTATION, 'The last state that the framework has acknowledged.'],
    [
      'acknowledged-health',
      TASK_ANNOTATION,
      'The last result of a check that the framework has acknowledged.',
    ],
    ['executor-id', TASK_ANNOTATION, 'The executor with which a task group was launched.'],
    ['executor-info', TASK_ANNOTATION, 'The `ExecutorInfo` of a custom executor.'],
    [
      'executor-reserved',
      TASK_ANNOTATION,
      "The part of an executor's resources that is charged to Reservations.",
    ],
    [
      'executor-volumes',
      TASK_ANNOTATION,
      "The disk space of the persistent volumes in an executor's Pod.",
    ],
    [
      'executor-task.mezzo.dev/',
      TASK_ANNOTATION,
      'The prefix of one annotation for each task of a custom executor.',
    ],
    ['admitted-as', OTHER_POD, 'The terms, such as role and tier, on which the Pod was admitted.'],
    ['untracked-at', OTHER_POD, 'When its Job stopped counting the Pod, just before an eviction.'],
    [
      'placeholder-for',
      'annotation of a placeholder Pod',
      'The workload for which the Pod asks for a node.',
    ],
    [
      'placeholder-lane',
      'label of a placeholder Pod',
      'The group of placeholders that must not share a node or zone.',
    ],
    ['stand-in-for', 'annotation of a blocking Pod', 'The reserved capacity that the Pod blocks.'],
    ['deadline-credit', OWNER, "The waiting time that Mezzo will add to a Job's deadline."],
    ['deadline-extended-until', OWNER, 'The time up to which that waiting time is counted.'],
    ['resumed-for', OWNER, 'The client that created the object suspended, for Kueue to resume.'],
    ['run-time', OWNER, 'How long the Pods of an object with a limit on run time have run.'],
    [
      'refuses',
      'label of a PodSet',
      'The Pods of one controller are refused if they bypass the gate.',
    ],
    ['answer', 'annotation of that PodSet', 'The message with which such Pods are refused.'],
    ['origin', RUN, 'The manual run that this run depends on.'],
    ['run-for', RUN, 'The time that a manual run works for.'],
    ['skip-cause', RUN, 'Why the run was skipped.'],
    ['skip-code', RUN, 'The code of that cause.'],
    ['parameter-fault', RUN, 'Why the run lacks a parameter.'],
    [
      'change-cause-at',
      'annotation of a job',
      'When the command `mezzo` wrote the cause of a change.',
    ],
    [
      'changed-by',
      'annotation of a ControllerRevision',
      "The client that last wrote the job's spec.",
    ],
    [
      'applied',
      "annotation of a job's Service",
      'The parts of the Service that came from `spec.discovery`.',
    ],
    [
      'left-pods',
      "annotation of a job's PodDisruptionBudget",
      'Changes when Pods leave the Service, so that Kubernetes counts again.',
    ],
    ['operation', RESERVATION, 'The operation by which a framework created the Reservation.'],
    [
      'unacknowledged-operations',
      RESERVATION,
      'The operations whose results the framework has not acknowledged.',
    ],
    ['unreserved', RESERVATION, 'The Reservation remains only for such operations.'],
    ['volume-folder', RESERVATION, "The volume's folder exists on its node."],
    ['volume-destroyed', RESERVATION, 'The volume is destroyed, and its data is being removed.'],
    [
      'admit-since',
      "annotation of a preview environment's namespace",
      'When Mezzo added the label `mezzo.dev/admit`. Older Pods are only counted.',
    ],
    ['hardware-labels', 'annotation of a Node', 'The hardware labels that Mezzo wrote.'],
    ['by-claim', 'attribute of a node', 'The node provides a resource only to ResourceClaims.'],
    ['leader-address', LEASE, 'The address of the leader.'],
    ['led-revisions', LEASE, "The last revisions of the operator's Deployment that have led."],
    ['pods-on-trial', LEASE, "The operator's Pods that have tried to lead a new revision."],
    [
      'quarantined-until',
      LEASE,
      'The time until which Mezzo deletes no Pod, after a backup was restored.',
    ],
    ['journal-unwritten', LEASE, 'The journal entries that the leader has not written yet.'],
    ['journal-saved', LEASE, 'How many of those entries are saved for the next leader.'],
    [
      'contents',
      "annotation of the operator's ClusterRoleBinding and FlowSchema",
      'The CRDs and policies that the release installs, for `mezzo doctor`.',
    ],
  ],
};
