/**
 * What Mezzo does with each label, annotation and default of Kueue. The events, the condition of a
 * PodSet, `mezzo doctor` and the manual's table all follow from `KUEUE_RULES`.
 * Source: Kueue 0.19, "Labels and Annotations", its task pages and its examples.
 */
import { GUEST_SETTING } from '../../model/guest.ts';
import {
  DEFAULT_QUEUE,
  KUEUE_LABEL,
  KUEUE_MIN_PARALLELISM,
  KUEUE_SETTING,
  NAMESPACE_PRIORITIES,
  parseQueues,
  positiveNumber,
  QUEUE_LABEL,
} from '../../model/queues.ts';
import { roleLabel } from '../../model/rolePaths.ts';
import { settingOf } from '../guestTier.ts';
import { type KueueWork, podOf } from './kueueWork.ts';

/** Where a key has its effect: as a label of the object or its Pods, as an annotation of the object, or in a Pod template. */
export type Place = 'label' | 'annotation' | 'template';

/** Returns why a rule is not followed for this object, and what to do; nothing if it is followed. */
type Unless = (work: KueueWork) => string | false | undefined;

export type KueueRule =
  | {
      readonly kind: 'honoured';
      readonly place: Place;
      readonly does: string;
      readonly unless?: Unless;
    }
  | { readonly kind: 'reported'; readonly why: string }
  | {
      readonly kind: 'default';
      readonly inKueue: string;
      readonly does: string;
      /** Unset if Mezzo always does what Kueue does. */
      readonly unless?: Unless;
    };

const valuesOf = ({ templates }: KueueWork, key: string): readonly string[] => [
  ...new Set(templates.flatMap((template) => settingOf(podOf(template), key) ?? [])),
];
const names = (work: KueueWork, key: string): boolean =>
  Boolean(work.metadata.labels?.[key]) || valuesOf(work, key).length > 0;

/** The label of a Pod wins over its owner's, and Mezzo's own setting over both. */
function overridden(work: KueueWork, key: string, setting: string) {
  const own = work.metadata.labels?.[key];
  const other = valuesOf(work, key).find((value) => own && value !== own);
  if (valuesOf(work, setting).length > 0) return `${setting} of the Pods wins; remove one of them`;
  return other && `the Pod template says \`${other}\`, which wins; remove the label there`;
}

function outsideOneDomain(work: KueueWork, key: string) {
  const levels = valuesOf(work, key);
  if (levels.length > 1)
    return `a gang has one topology, but its templates name ${levels.join(' and ')}; give them the same`;
  return (
    !work.isGang &&
    (work.together > 1 || names(work, KUEUE_SETTING.group)) &&
    `the Pods are no gang, so they may start in several domains; set ${GUEST_SETTING.gangSize} in the template before any of them starts`
  );
}

const withoutGroup: Unless = (work) =>
  !(names(work, KUEUE_SETTING.group) && names(work, KUEUE_SETTING.groupSize)) &&
  `a group needs both ${KUEUE_SETTING.group} and ${KUEUE_SETTING.groupSize}`;

function unenforcedLimit({ kind, metadata: { labels = {} } }: KueueWork) {
  const text = labels[KUEUE_LABEL.maxRunSeconds];
  if (['Deployment', 'StatefulSet', 'LeaderWorkerSet'].includes(kind))
    return 'the replicas of a service would only be replaced; remove the label';
  if (text === undefined) return `move it from the Pod template to the ${kind}`;
  if (!labels[QUEUE_LABEL]) return `it needs ${QUEUE_LABEL} beside it`;
  return !positiveNumber(text) && 'write a positive number without a unit, such as "600"';
}

function outsideDefaultQueue(work: KueueWork) {
  const { queues, namespaceRole = '*' } = work.namespace;
  const role = parseQueues(queues).get(DEFAULT_QUEUE);
  if (role === undefined || names(work, QUEUE_LABEL)) return false;
  return (
    roleLabel(role) !== roleLabel(namespaceRole) &&
    valuesOf(work, GUEST_SETTING.role).length === 0 &&
    `work without a queue gets the role of its namespace; name the queue \`default\`, or annotate the namespace with ${GUEST_SETTING.role}=${role}`
  );
}

const reported = (why: string) => ({ kind: 'reported', why }) as const;
const RECORD = reported('Kueue keeps this for itself, and Mezzo neither reads nor updates it');
const MULTI_KUEUE = reported('Mezzo schedules one cluster, and reports to no other');
const SLICES = reported(
  'Mezzo divides no gang into slices; require one domain for the whole gang, or run one Job for each slice',
);
const RANKS = reported('Mezzo does not place Pods in the order of their indexes');

/** The name of a row is its key without `kueue.x-k8s.io/`, or else it has a space. */
export const KUEUE_RULES = {
  'queue-name': {
    kind: 'honoured',
    place: 'label',
    does: 'Chooses the role that is mapped to the queue. If you change the label, pending Pods move to the new role. Reported if the Pod template sets another queue or a role.',
    unless: (work) => overridden(work, QUEUE_LABEL, GUEST_SETTING.role),
  },
  'priority-class': {
    kind: 'honoured',
    place: 'label',
    does: `Sets the priority from the namespace's \`${NAMESPACE_PRIORITIES}\`. A change applies to pending Pods. Reported if the namespace lacks that annotation, or if the Pod template sets another class or a priority.`,
    unless: (work) =>
      work.namespace.priorityClasses === undefined
        ? `the namespace has no annotation ${NAMESPACE_PRIORITIES}; \`mezzo import kueue\` prints it`
        : overridden(work, KUEUE_LABEL.priorityClass, GUEST_SETTING.priority),
  },
  'max-exec-time-seconds': {
    kind: 'honoured',
    place: 'label',
    does: '[Stops the object](../guide/from-kueue.md#priority-and-run-time) after this run time. Reported if the label is on a service or in a Pod template, if the object has no queue label, or if the value has a unit.',
    unless: unenforcedLimit,
  },
  'job-min-parallelism': {
    kind: 'honoured',
    place: 'annotation',
    does: 'Makes the Job a gang of this size. Its `parallelism` stays, and further Pods start as capacity allows. Reported if the Job cannot be a gang.',
    unless(work) {
      if (
        work.kind !== 'Job' ||
        !positiveNumber(work.metadata.annotations?.[KUEUE_MIN_PARALLELISM])
      )
        return 'it must be a positive number, on a Job';
      if (valuesOf(work, GUEST_SETTING.gangSize).length > 0)
        return `${GUEST_SETTING.gangSize} of the Pods wins; remove one of them`;
      return (
        !work.isGang &&
        work.together > 1 &&
        'the Pods start one by one, because some have already started, or they are revocable or name another scheduler'
      );
    },
  },
  'podset-required-topology': {
    kind: 'honoured',
    place: 'template',
    does: "Keeps the whole gang in one domain of this node label, and makes a Job a gang. Reported if the Pods are not a gang, or if the gang's templates set different labels or set `mezzo.dev/topology-key`.",
    unless: (work) =>
      valuesOf(work, GUEST_SETTING.topologyKey).length > 0
        ? `${GUEST_SETTING.topologyKey} wins; remove one of them`
        : outsideOneDomain(work, KUEUE_SETTING.requiredTopology),
  },
  'podset-preferred-topology': {
    kind: 'honoured',
    place: 'template',
    does: "Starts a gang in one domain if a domain has enough free capacity. It does not make a Job a gang. Reported if the Pods are not a gang, or if the gang's templates set different labels.",
    unless: (work) => outsideOneDomain(work, KUEUE_SETTING.preferredTopology),
  },
  'podset-unconstrained-topology': {
    kind: 'honoured',
    place: 'template',
    does: 'The Pods start on any nodes that have capacity, as they do without it.',
  },
  'podset-group-name': {
    kind: 'honoured',
    place: 'template',
    does: 'All parts of a gang run in the same topology domain. Reported if the templates set several groups.',
    unless: (work) =>
      valuesOf(work, KUEUE_SETTING.podSetGroup).length > 1 &&
      'a gang has one domain, so its groups cannot each have their own',
  },
  'pod-group-name': {
    kind: 'honoured',
    place: 'template',
    does: 'Names a gang, like `mezzo.dev/gang`. Reported if `pod-group-total-count` is missing.',
    unless: (work) => !work.isGang && withoutGroup(work),
  },
  'pod-group-total-count': {
    kind: 'honoured',
    place: 'template',
    does: 'Sets the size of the gang, like `mezzo.dev/gang-size`. Reported if `pod-group-name` is missing.',
    unless: withoutGroup,
  },
  'pod-group-fast-admission': {
    kind: 'honoured',
    place: 'template',
    does: 'The first Pod of a group starts once there is capacity for the whole group, and Mezzo reserves that capacity for the other Pods. Mezzo does this without the annotation too.',
  },
  'elastic-job': {
    kind: 'honoured',
    place: 'annotation',
    does: 'An object that grows keeps its running Pods, and its new Pods wait for capacity. Mezzo does this without the annotation too.',
  },
  'admission-gated-by': reported(
    'the Pods do not wait for these gates; put a scheduling gate in the Pod template instead',
  ),
  'prebuilt-workload-name': reported(
    'Mezzo reads no Workload; put the queue and the priority class on the object itself',
  ),
  'priority-boost': reported('Mezzo adds nothing to a priority; name a higher priority class'),
  'retriable-in-group': reported(
    'a failed Pod does not end its group; delete the other Pods to end it',
  ),
  'pod-group-serving': reported(
    'Mezzo recognises a service by its controller; run the group as a StatefulSet or LeaderWorkerSet',
  ),
  'job-completions-equal-parallelism': reported(
    'Mezzo changes neither `parallelism` nor `completions`, so all completions run',
  ),
  'safe-to-forcefully-delete': reported(
    'Mezzo does not delete Pods of other controllers by force; delete a lost node or its Pods yourself',
  ),
  'podset-slice-required-topology': SLICES,
  'podset-slice-required-topology-constraints': SLICES,
  'podset-slice-size': SLICES,
  'pod-group-pod-index': RANKS,
  'pod-group-pod-index-label': RANKS,
  'pod-index-offset': RANKS,
  'multikueue-origin': MULTI_KUEUE,
  'multikueue-origin-uid': MULTI_KUEUE,
  'cluster-queue-name': RECORD,
  'component-workload-index': RECORD,
  'is-group-workload': RECORD,
  'job-owner-gvk': RECORD,
  'job-owner-name': RECORD,
  'job-uid': RECORD,
  'local-queue-name': RECORD,
  managed: RECORD,
  'pod-suspending-parent': RECORD,
  podset: RECORD,
  'role-hash': RECORD,
  stopping: RECORD,
  workload: RECORD,
  'workload-slice-name': RECORD,
  'workload-slice-replacement-for': RECORD,
  'any key of provreq.kueue.x-k8s.io': reported(
    'Mezzo creates no ProvisioningRequest; its placeholder Pods ask an autoscaler for nodes',
  ),
  'any other key': reported('Mezzo does not know this key; check its spelling'),
  'all-or-nothing admission': {
    kind: 'default',
    inKueue: 'All Pods of a Job or StatefulSet are admitted together.',
    does: 'Honoured for Pod groups, the kinds in `guests.gangsOf`, and Jobs with `podset-required-topology` or `job-min-parallelism`. Other Pods start one by one, so that a Job which is larger than its quota still runs. Reported if such an object has a queue label and runs several Pods at a time.',
    unless: (work) =>
      work.together > 1 &&
      !work.isGang &&
      names(work, QUEUE_LABEL) &&
      `its ${work.together} Pods start one by one; if they need each other, set ${GUEST_SETTING.gangSize} in the template to ${work.together}, and otherwise to 1`,
  },
  'the default LocalQueue': {
    kind: 'default',
    inKueue: 'Work without a queue goes to the LocalQueue `default`.',
    does: "A new Job or training job gets the label of that queue if it is suspended or has `max-exec-time-seconds`. Any other workload without a queue gets the role in the namespace's `mezzo.dev/role`. The import sets that to the role of the queue `default`. Reported if the two roles differ.",
    unless: outsideDefaultQueue,
  },
  'the default WorkloadPriorityClass': {
    kind: 'default',
    inKueue: 'With a feature gate, work without a class gets the class `default`.',
    does: 'Reported if the namespace has that class, and a workload with a queue sets neither a class nor a priority.',
    unless: (work) =>
      parseQueues(work.namespace.priorityClasses ?? '').has('default') &&
      names(work, QUEUE_LABEL) &&
      !names(work, KUEUE_LABEL.priorityClass) &&
      !names(work, GUEST_SETTING.priority) &&
      `a class applies only if it is named; set ${KUEUE_LABEL.priorityClass}=default`,
  },
  'priority from the PriorityClass': {
    kind: 'default',
    inKueue: "Work without a class has the priority of its Pods' PriorityClass.",
    does: 'Honoured.',
  },
  'waiting without suspend': {
    kind: 'default',
    inKueue: 'A Job waits for its queue even if it is created without `suspend: true`.',
    does: 'Honoured: its Pods wait at the gate. A Job with `suspend: true` [is resumed](../guide/from-kueue.md#suspended-objects), and its Pods wait at the gate too.',
  },
  'labels of other kinds': {
    kind: 'default',
    inKueue: 'The labels of every integrated kind are read.',
    does: 'Honoured for Pods, Jobs, Deployments, StatefulSets and the kinds in `guests.gangsOf`. Reported for training jobs whose kind is not in that list, and for AppWrappers, RayServices and SparkApplications, unless their Pods have a queue label themselves.',
    unless: (work) =>
      work.unreadKind !== undefined &&
      valuesOf(work, QUEUE_LABEL).length === 0 &&
      `Mezzo does not read the labels of the kind ${work.unreadKind}; put them in its Pod templates, or add a kind of training job to guests.gangsOf`,
  },
} as const satisfies Record<string, KueueRule>;

export type KueueRuleName = keyof typeof KUEUE_RULES;
