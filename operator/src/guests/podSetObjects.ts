// Stores and deletes the object of a PodSet, and writes its status. The object exists only while it
// has reasons or preemptions to record.

import type { JobFault } from '../../../common/model/job.ts';
import { keyOf, parseJobKey } from '../../../common/model/keys.ts';
import type { Reason } from '../../../common/model/reason.ts';
import { isoTime, parseTime } from '../../../common/model/timestamps.ts';
import { ignoring, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { API_VERSION, POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { type ConditionValue, withCondition } from '../runtime/rules/conditions.ts';
import { writeStatus } from '../runtime/statusWriter.ts';
import { isOpen } from '../scheduler/records/preemptionRecords.ts';
import { keepsRoom } from '../scheduler/workload.ts';
import { contestIn } from '../sharing/contest.ts';
import { createdMsOf, type GuestPod } from './rules/members.ts';

export type PodSetStatus = NonNullable<PodSetObject['status']>;

/** How long the object stays for its finished preemptions: as long as Kubernetes keeps events. */
export const RECORDS_KEPT_MS = 3_600_000;
const CREATION_MS = 10_000;
/** The condition of a PodSet whose Pods have settings of Kueue that Mezzo does not follow. */
const IGNORED = {
  type: 'SettingsHonoured',
  status: 'False',
  reason: 'KueueSettingIgnored',
} as const;

/** Returns the object of a PodSet that is not stored yet. */
export function newPodSet(key: string, { guest }: GuestPod): PodSetObject {
  const { namespace, name } = parseJobKey(key);
  const { owner, role, tier, priority } = guest;
  const spec = { owner, role, tier, priority: Math.max(0, priority) };
  return { apiVersion: API_VERSION, kind: POD_SETS.kind, metadata: { namespace, name }, spec };
}

/** Changes parts of the status, and creates the object first if it is not stored. */
export async function savePodSet(
  kube: KubeApi,
  object: PodSetObject,
  parts: PodSetStatus,
): Promise<void> {
  const stored = object.metadata.uid === undefined ? await kube.create(POD_SETS, object) : object;
  const entries = Object.entries({ ...stored.status, ...parts }).filter(
    ([, value]) => value !== undefined,
  );
  await writeStatus(kube, POD_SETS, stored, Object.fromEntries(entries));
}

/** Returns until when a status has something to say; infinity while anything is open. */
export function neededUntilMs(status: PodSetStatus): number {
  const { pending, gang, stuck, successors, preemptions = [], preempted = [] } = status;
  if (pending || keepsRoom(status) || gang || stuck || successors || preemptions.some(isOpen))
    return Number.POSITIVE_INFINITY;
  if (status.notices?.unsent !== undefined) return Number.POSITIVE_INFINITY;
  const times = [
    ...preemptions.map((record) => record.finishedAt ?? record.startedAt),
    ...[...preempted, ...(status.moves ?? [])].map(({ at }) => at),
  ];
  const keptUntilMs = Math.max(...times.map(parseTime)) + RECORDS_KEPT_MS;
  // While two roles keep evicting each other (a *contest*), the records are needed to slow that down.
  return Math.max(keptUntilMs, contestIn(status)?.endsMs ?? keptUntilMs);
}

interface Wait {
  readonly reason: Reason;
  readonly pending: NonNullable<PodSetStatus['pending']>;
}

interface Notes {
  readonly nowMs: number;
  /** Describes the room that is held for members of a gang that do not exist yet. */
  readonly hold: string | undefined;
  readonly fault: JobFault | undefined;
  /** Names the settings of Kueue that Mezzo does not follow for the waiting Pods. */
  readonly ignored: string | undefined;
}

/** Returns the parts of the status that say whether Pods wait. */
export function waitingStatus(
  { metadata: { generation = 1 }, status }: PodSetObject,
  waiting: Wait | undefined,
  { nowMs, hold, fault, ignored }: Notes,
): PodSetStatus {
  const cause = waiting ? { reason: waiting.reason, message: waiting.pending.summary } : fault;
  const ready: ConditionValue = cause
    ? { type: 'Ready', status: 'False', reason: cause.reason, message: cause.message }
    : {
        type: 'Ready',
        status: 'True',
        reason: hold ? 'ExpectingMembers' : 'NoPodHeldBack',
        message: hold ?? 'Mezzo holds no Pod back',
      };
  const now = isoTime(nowMs);
  const conditions = withCondition(status?.conditions, ready, generation, now);
  return {
    observedGeneration: generation,
    conditions:
      ignored === undefined
        ? conditions.filter(({ type }) => type !== IGNORED.type)
        : withCondition(conditions, { ...IGNORED, message: ignored }, generation, now),
    pending: waiting?.pending,
  };
}

/** True between the creation of an object and the write of its first status. */
export const isBeingCreated = (object: PodSetObject, nowMs: number): boolean =>
  object.status?.conditions === undefined && nowMs - createdMsOf(object) < CREATION_MS;

/** Deletes the object, unless a record was added since it was read. */
export async function deletePodSet(kube: KubeApi, object: PodSetObject): Promise<void> {
  const { uid, resourceVersion } = object.metadata;
  if (uid === undefined || resourceVersion === undefined) return;
  await kube
    .delete(POD_SETS, keyOf(object), { uid, resourceVersion })
    .catch(ignoring('notFound', 'conflict'));
}
