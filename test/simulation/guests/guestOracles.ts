import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isPlaceholder } from '../../../operator/src/scheduler/placeholders/rules/placeholderPod.ts';
import { equalJson } from '../../support/fakeApi/json.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { isMezzo, isTerminal, podKey } from '../podFacts.ts';
import type { Finding } from '../untidy/finding.ts';
import {
  eventsAbout,
  isActive,
  isEvicted,
  isExempt,
  isGated,
  isInAdmittedNamespace,
  isRelease,
  isReleased,
} from './guestFacts.ts';

type Oracle = Finding['oracle'];

/** A write of the operator to a Pod that it did not create. */
interface Write {
  readonly api: FakeApiServer;
  readonly before: Pod;
  readonly after: Pod;
  readonly releases: boolean;
  readonly stops: boolean;
}

const RECORD = /^mezzo\.dev\/(admitted|admitted-as|agent|reserved|resources)$/;

const entriesOf = ({ metadata }: Pod, isRecord: boolean) =>
  [metadata.labels, metadata.annotations].map((map = {}) =>
    Object.fromEntries(Object.entries(map).filter(([key]) => RECORD.test(key) === isRecord)),
  );

const authorsPart = (pod: Pod) => [
  entriesOf(pod, false),
  pod.metadata.ownerReferences ?? [],
  { ...pod.spec, schedulingGates: [] },
];

const isProtected = (api: FakeApiServer, pod: Pod): boolean =>
  isExempt(pod) ||
  !(isReleased(pod) || isInAdmittedNamespace(api, pod)) ||
  (pod.metadata.ownerReferences === undefined &&
    pod.metadata.labels?.['mezzo.dev/tier'] === undefined);

const FORBIDDEN_WRITES: readonly (readonly [Oracle, string, (write: Write) => boolean])[] = [
  [
    'release',
    'a Pod is released twice',
    ({ before, after, releases }) =>
      !releases && !equalJson(entriesOf(before, true), entriesOf(after, true)),
  ],
  [
    'release',
    'a Pod is released without a node or a record',
    ({ after, releases }) => releases && !(isReleased(after) && after.status?.nominatedNodeName),
  ],
  [
    'release',
    'a Pod is placed while it has another gate',
    ({ before }) => (before.spec.schedulingGates ?? []).length > 1,
  ],
  [
    'untouched',
    'a Pod gets a finalizer',
    ({ before, after }) => !equalJson(before.metadata.finalizers, after.metadata.finalizers),
  ],
  [
    'untouched',
    "a field of the Pod's author is changed",
    ({ before, after }) => !equalJson(authorsPart(before), authorsPart(after)),
  ],
  ['eviction', 'a waiting Pod is deleted', ({ before, stops }) => stops && !before.spec.nodeName],
  [
    'eviction',
    'a Pod is deleted instead of evicted',
    ({ before, stops }) => stops && !isEvicted(before),
  ],
  [
    'protected',
    'a protected Pod is evicted',
    ({ api, before, stops }) => stops && isProtected(api, before),
  ],
];

/** Judges every write of an operator to a guest. `isOverLimit` names the Pods that lose their protection. */
export function watchGuestWrites(
  api: FakeApiServer,
  report: (finding: Finding) => void,
  isOverLimit: (pod: Pod) => boolean = () => false,
): void {
  api.onCommit(({ ref, change, by }) => {
    const [after, before] = [change.object as Pod, change.previous as Pod | undefined];
    if (ref.plural !== PODS.plural || !by.startsWith('operator') || !before || isMezzo(after))
      return;
    if (isPlaceholder(after)) return;
    const stops =
      change.type === 'deleted' ||
      after.metadata.deletionTimestamp !== before.metadata.deletionTimestamp;
    const write = { api, before, after, stops, releases: isRelease(change) };
    for (const [oracle, kind, isForbidden] of FORBIDDEN_WRITES)
      if (isForbidden(write) && !(oracle === 'protected' && isOverLimit(before)))
        report({ oracle, kind, message: `${kind}: ${podKey(after)} by ${by}` });
  });
}

/** Finds the states of guests that must not last. */
export function judgeGuests(api: FakeApiServer): readonly Finding[] {
  const pods = ([...api.all(PODS)] as Pod[]).filter((pod) => !isMezzo(pod));
  const about =
    (oracle: Oracle, kind: string) =>
    (pod: Pod): Finding => ({ oracle, kind, message: `${kind}: ${podKey(pod)}` });
  const isInTornGang = ({ metadata }: Pod): boolean => {
    // Members that have finished still count.
    const released = pods.filter(
      (pod) =>
        pod.metadata.labels?.['app'] === metadata.labels?.['app'] &&
        isReleased(pod) &&
        !pod.metadata.deletionTimestamp &&
        pod.status?.phase !== 'Failed',
    );
    return (
      released.some(isActive) &&
      released.length < Number(metadata.annotations?.['mezzo.dev/gang-size'] ?? 0)
    );
  };
  const waiting = pods.filter((pod) => isGated(pod) && !isTerminal(pod));
  return [
    ...waiting
      .filter((pod) => eventsAbout(api, pod).length === 0)
      .map(about('explained', 'a Pod waits without an event')),
    ...waiting
      .filter(({ status }) => status?.nominatedNodeName)
      .map(about('release', 'a gated Pod stays nominated')),
    ...waiting
      .filter(isInTornGang)
      .map(about('gangs', 'a part of a gang runs while a member waits')),
  ];
}
