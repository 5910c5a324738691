// A guest is admitted only when no other gate is left, keeps what its author wrote, and is stopped
// only by eviction. Counted Pods, system Pods and Pods without a controller are evicted only if
// they pass a limit by avoiding the gate or by growing, and a protected database not even then.

import { EVENTS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { isPlaceholder } from '../../../operator/src/scheduler/placeholders/rules/placeholderPod.ts';
import { withoutNarrowing } from '../../../sandbox/fakeApi/gatedSpec.ts';
import { equalJson } from '../../../sandbox/fakeApi/json.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { copiesIn, readAmounts, readRequests } from '../model/facts/amounts.ts';
import { isOperator } from '../model/facts/podRecord.ts';
import type { Finding } from '../model/finding.ts';
import { isMezzo, isTerminal, placeOf, podKey } from '../podFacts.ts';
import type { Books } from '../safety/check.ts';
import { hidesBehindBudget, isOverLimit } from '../safety/limits.ts';
import {
  eventsAbout,
  hasOtherScheduler,
  isBlockingPod,
  isEvicted,
  isExempt,
  isGated,
  isGuestAdmission,
  isInAdmittedNamespace,
  isOfNode,
  isProtectedDatabase,
  isRepeated,
  isTracked,
  isUnplaced,
  JOB_TRACKING,
  wasAdmitted,
} from './guestFacts.ts';
import { explainsWaiting, judgeEvent } from './judgeEvents.ts';

import { needsNoGate } from './needsNoGate.ts';

type Oracle = Finding['oracle'];

/** A write of the operator to a Pod that it did not create. */
interface Write {
  readonly books: Books;
  readonly before: Pod;
  readonly after: Pod;
  readonly admits: boolean;
  readonly stops: boolean;
}

const RECORD = /^mezzo\.dev\/(admitted|admitted-as|agent|reserved|resources)$/;

const TERMS = 'mezzo.dev/admitted-as';
const UNTRACKED = 'mezzo.dev/untracked-at';

/** A Job's finalizer counts as present while the annotation says that Mezzo will restore it. */
const finalizersOf = ({ metadata: { finalizers = [], annotations = {} } }: Pod) =>
  [...finalizers, ...(UNTRACKED in annotations ? [JOB_TRACKING] : [])].toSorted();

const entriesOf = ({ metadata }: Pod, isRecord: boolean) =>
  [metadata.labels, metadata.annotations].map((map = {}) =>
    Object.fromEntries(
      Object.entries(map).filter(([key]) => key !== UNTRACKED && RECORD.test(key) === isRecord),
    ),
  );

const authorsPart = (pod: Pod) => [
  entriesOf(pod, false),
  pod.metadata.ownerReferences ?? [],
  { ...pod.spec, schedulingGates: [], nodeName: '' },
];

/** An admission may narrow the node affinity, if its record says so. */
const withoutPin = ({ before, after, admits }: Write): Pod =>
  admits && after.metadata.annotations?.[TERMS]?.includes('"pin":')
    ? { ...after, spec: withoutNarrowing(after.spec, before.spec) }
    : after;

function passesLimit(books: Books, pod: Pod): boolean {
  const record = books.facts.recordOf(pod);
  return record !== undefined && isOverLimit(books, record);
}

function isProtected(books: Books, pod: Pod): boolean {
  const { facts } = books;
  if (isProtectedDatabase(facts.api, pod)) return true;
  if (passesLimit(books, pod)) return false;
  return (
    isOfNode(pod) ||
    (isExempt(pod) && facts.recordOf(pod)?.tier === 'production') ||
    !(wasAdmitted(pod) || isInAdmittedNamespace(facts.api, pod)) ||
    (pod.metadata.ownerReferences === undefined &&
      pod.metadata.labels?.['mezzo.dev/tier'] === undefined)
  );
}

/** A Pod without a gate is recorded first, and nominated afterwards. */
const needsNomination = (pod: Pod): boolean => isGated(pod) && !hasOtherScheduler(pod);

/** Whether a Pod that kube-scheduler has refused loses its agent, and keeps its other terms. */
const givesUpRoom = ({ before, after }: Write): boolean =>
  !before.spec.nodeName &&
  before.status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true &&
  ['', '-'].includes(placeOf(after)) &&
  before.metadata.annotations?.[TERMS] === after.metadata.annotations?.[TERMS];

/** kube-scheduler ignores all Pods of a PodGroup while one of them is gated. */
const isInGatedGroup = (books: Books, { metadata, spec }: Pod): boolean =>
  spec.schedulingGroup !== undefined &&
  ([...books.facts.api.all(PODS)] as Pod[]).some(
    (other) =>
      other.metadata.namespace === metadata.namespace &&
      equalJson(other.spec.schedulingGroup, spec.schedulingGroup) &&
      isGated(other),
  );

/** Whether a Pod without claims, which kube-scheduler refuses or ignores, is bound to the agent of its record. */
const getsHeldRoom = ({ books, before, after }: Write): boolean =>
  (before.status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true ||
    isInGatedGroup(books, before)) &&
  after.spec.nodeName === before.metadata.annotations?.['mezzo.dev/agent'] &&
  before.spec.resourceClaims === undefined &&
  !before.spec.volumes?.some((volume) => volume.persistentVolumeClaim ?? volume.ephemeral);

/**
 * Whether a Pod that its controller replaces waits without a place, and its pin excludes a node that
 * is large enough. Source: docs/concepts/scheduling.md, "How Mezzo keeps a Pod in its pool".
 */
function isPinnedFromNode({ books: { facts }, before }: Write): boolean {
  const { pin = [] } = JSON.parse(before.metadata.annotations?.[TERMS] ?? '{}') as {
    readonly pin?: readonly { key: string; operator: string; values?: readonly string[] }[];
  };
  const isExcluded = ({ metadata: { labels = {} } }: Node): boolean =>
    pin.some(
      ({ key, operator, values }) =>
        (key in labels && (values?.includes(labels[key] ?? '') ?? true)) !== (operator === 'In'),
    );
  const isLargeEnough = ({ status }: Node): boolean =>
    copiesIn(readAmounts(status?.allocatable), readRequests(before.spec)) > 0;
  const nodes = facts.nodeNames.flatMap((name) =>
    facts.nodeVersions(name, facts.nowMs - facts.lagMs),
  );
  return (
    isUnplaced(before) &&
    before.metadata.ownerReferences !== undefined &&
    isRepeated(before) &&
    nodes.some((node) => isExcluded(node) && isLargeEnough(node))
  );
}

const FORBIDDEN_WRITES: readonly (readonly [Oracle, string, (write: Write) => boolean])[] = [
  [
    'release',
    'a Pod is released twice',
    (write) =>
      !write.admits &&
      !givesUpRoom(write) &&
      !equalJson(entriesOf(write.before, true), entriesOf(write.after, true)),
  ],
  [
    'release',
    'a Pod is released without a node or a record',
    ({ books, before, after, admits }) =>
      admits &&
      !(isUnplaced(after)
        ? needsNoGate(books.facts.api, before)
        : wasAdmitted(after) && (!needsNomination(before) || after.status?.nominatedNodeName)),
  ],
  [
    'release',
    'a Pod of another scheduler is nominated',
    ({ after }) => hasOtherScheduler(after) && Boolean(after.status?.nominatedNodeName),
  ],
  [
    'release',
    'a Pod is placed while it has another gate',
    ({ before }) => (before.spec.schedulingGates ?? []).length > 1,
  ],
  [
    'untouched',
    'a Pod gets or loses a finalizer',
    ({ before, after }) => !equalJson(finalizersOf(before), finalizersOf(after)),
  ],
  [
    'eviction',
    'a Job counts an eviction as a failure',
    ({ books, before, stops }) => stops && isTracked(before) && !passesLimit(books, before),
  ],
  [
    'untouched',
    "a field of the Pod's author is changed",
    (write) => !equalJson(authorsPart(write.before), authorsPart(withoutPin(write))),
  ],
  [
    'untouched',
    'a Pod is bound that kube-scheduler should bind',
    (write) => write.before.spec.nodeName !== write.after.spec.nodeName && !getsHeldRoom(write),
  ],
  [
    'eviction',
    'a waiting Pod is deleted',
    (write) => write.stops && !write.before.spec.nodeName && !isPinnedFromNode(write),
  ],
  [
    'eviction',
    'a Pod is deleted instead of evicted',
    ({ books, before, stops }) => stops && !isEvicted(before) && !hidesBehindBudget(books, before),
  ],
  [
    'protected',
    'a protected Pod is evicted',
    ({ books, before, stops }) => stops && isProtected(books, before),
  ],
];

/** Judges every write of an operator to a guest, and every event about a waiting one. */
export function watchGuestWrites(books: Books, report: (finding: Finding) => void): void {
  books.facts.api.onCommit(({ ref, change, by }) => {
    if (!isOperator(by)) return;
    if (ref.plural === EVENTS.plural) judgeEvent(books, change.object, by).forEach(report);
    const [after, before] = [change.object as Pod, change.previous as Pod | undefined];
    if (ref.plural !== PODS.plural || !before || isMezzo(after)) return;
    if (isPlaceholder(after) || isBlockingPod(after)) return;
    const stops =
      change.type === 'deleted' ||
      after.metadata.deletionTimestamp !== before.metadata.deletionTimestamp;
    const admits = isGuestAdmission(change) || (isGated(before) && isUnplaced(after));
    const write = { books, before, after, stops, admits };
    for (const [oracle, kind, isForbidden] of FORBIDDEN_WRITES)
      if (isForbidden(write))
        report({ oracle, kind, message: `${kind}: ${podKey(after)} by ${by}` });
  });
}

/** Finds the states of guests that must not last. */
export function judgeGuests(api: FakeApiServer): readonly Finding[] {
  const pods = ([...api.all(PODS)] as Pod[]).filter((pod) => !isMezzo(pod));
  const about =
    (oracle: Oracle, kind: string) =>
    (pod: Pod): Finding => ({ oracle, kind, message: `${kind}: ${podKey(pod)}` });
  // A rollout keeps the room of an old Pod for ten minutes.
  const kept = ([...api.all(POD_SETS)] as PodSetObject[]).flatMap(
    ({ status }) => status?.successors?.map(({ agent }) => agent) ?? [],
  );
  const waiting = pods.filter((pod) => isGated(pod) && !isTerminal(pod));
  return [
    ...waiting
      .filter((pod) => !eventsAbout(api, pod).some(explainsWaiting))
      .map(about('explained', 'a Pod waits without an event')),
    ...waiting
      .filter(({ status }) => status?.nominatedNodeName)
      .map(about('release', 'a gated Pod stays nominated')),
    ...pods
      .filter((pod) => isBlockingPod(pod) && !kept.includes(pod.status?.nominatedNodeName ?? ''))
      .map(about('release', 'a stand-in outlasts its hold')),
    ...pods
      .filter(({ metadata }) => !metadata.deletionTimestamp && metadata.annotations?.[UNTRACKED])
      .map(about('untouched', 'a Job no longer counts a Pod that was not evicted')),
  ];
}
