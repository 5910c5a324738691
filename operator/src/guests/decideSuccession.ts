import { NO_AGENT } from '../../../common/model/guest.ts';
import { fits } from '../../../common/model/resources.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { hasOtherScheduler } from '../../../common/schema/guestTier.ts';
import { revisionOf } from '../scheduler/holds/storedReplacements.ts';
import type { Vacancy } from '../scheduler/holds/vacancy.ts';
import { agentOfPod } from '../tasks/agentOfPod.ts';
import type { GangKind } from '../tasks/gangKinds/gangKind.ts';
import { type OwnerObject, ownerKindOf } from '../tasks/ownerKinds.ts';
import { type TaskView, taskViewOf } from '../tasks/taskView.ts';
import { podSetKeysOf } from './guestBook.ts';
import { type GuestPod, type Members, serves } from './rules/members.ts';
import { ordinalOf } from './rules/owners.ts';

export interface SuccessionFacts {
  /** The key of the PodSet that is being reconciled. */
  readonly key: string;
  /** The Pods of the PodSet's owner. They may be in several PodSets, as in a rollout to a new size. */
  readonly ofOwner: Members;
  /** The room that is held for the successors of the owner's Pods, oldest first. */
  readonly vacancies: readonly Vacancy[];
  /** The owner's object. It is `gone` if it was deleted, and undefined if it could not be read. */
  readonly owner: Owner | 'gone' | undefined;
}

export interface Owner extends OwnerObject {
  /** The name of the ReplicaSet of the new template, while a Pod of a rolling Deployment waits. */
  readonly current?: string | undefined;
  /** True if `current` names the template that served last instead. See `withFallback`. */
  readonly fallsBack?: boolean;
}

export interface SuccessionPlan extends Pick<Owner, 'current'> {
  /** The vacancies for which no successor will come. */
  readonly unneeded: readonly Vacancy[];
  /** The vacancies that a rollout has left. */
  readonly ofRollout: readonly Vacancy[];
  /** The vacancies for the Pods of this PodSet. Some may have to move here from another PodSet. */
  readonly own: readonly OfferedVacancy[];
  /** The waiting Pods of old templates that the new Pods pass in the queue. */
  readonly overtaken: readonly GuestPod[];
  /** Set during a rollout that can go on in the room of the Deployment's old Pods. */
  readonly rollout?: Rollout | undefined;
}

export interface OfferedVacancy extends Vacancy {
  /** The waiting Pods that may take the room, the first choice first. */
  readonly takers: readonly GuestPod[];
}

export interface Rollout {
  readonly deployment: Owner;
  /** The number of replicas that have neither a place nor a vacancy. Further Pods are extra. */
  readonly missing: number;
  /** The number of further Pods that must run before an old one may be evicted. They are not extra. */
  readonly lacking: number;
  /** The `TaskGroup.growsTo` of the new Pods. */
  readonly growsTo?: number | undefined;
  readonly vacancies: readonly Vacancy[];
  /** Returns the live Pods of other revisions whose room a gated Pod may take. */
  readonly predecessorsOf: (pod: GuestPod) => readonly TaskView[];
}

/**
 * Decides which of the room that an owner's Pods have left stays held, and for which PodSet.
 *
 * Example: a Deployment of 4 deletes one Pod. In a rollout it still wants 4 Pods, so the room is held
 * for the next new Pod. After a scale-down to 3, the room is free for others at once.
 */
export function decideSuccession(facts: SuccessionFacts): SuccessionPlan {
  const { key, vacancies } = facts;
  const due = dueVacancies(facts);
  const offered = due.map((vacancy) => ({ ...vacancy, takers: takersOf(vacancy, facts) }));
  const isOwn = ({ jobKey, takers: [first] }: OfferedVacancy): boolean =>
    ((first && podSetKeysOf(first)[0]) ?? jobKey) === key;
  return {
    unneeded: vacancies.filter((vacancy) => !due.includes(vacancy)),
    ofRollout: due.filter((vacancy) => isLeftByRollout(vacancy, facts)),
    own: offered.filter(isOwn),
    rollout: rolloutOf(facts, due),
    ...templateOrderOf(facts),
  };
}

/** New Pods get room before old ones, unless a started one does not serve: it may be broken. */
function templateOrderOf({ owner, ofOwner }: SuccessionFacts) {
  if (typeof owner !== 'object' || owner.current === undefined) return { overtaken: [] };
  const { current, spec } = owner;
  const isOld = (pod: GuestPod) => replicaSetOf(pod) !== current;
  const goesOn = !spec?.paused && ofOwner.staying.every((pod) => isOld(pod) || serves(pod));
  return { current, overtaken: goesOn ? ofOwner.gated.filter(isOld) : [] };
}

/**
 * An ordered StatefulSet creates no Pod while one with a lower number waits. Returns a vacancy whose
 * successor is blocked in this way, and the number of the waiting Pod, which should get the room.
 */
export function blockedVacancy({
  owner,
  vacancies,
  ofOwner,
}: SuccessionFacts): { readonly vacancy: Vacancy; readonly instance: number } | undefined {
  const { succession } = ownerKindOf(vacancies[0]?.old.pod.guest?.owner);
  if (!succession.isNumbered || typeof owner !== 'object') return undefined;
  if (owner.spec?.podManagementPolicy === 'Parallel') return undefined;
  const instance = Math.min(...ofOwner.gated.map(({ guest }) => guest.instance));
  const own = vacancies.find((vacancy) => vacancy.instance === instance);
  if (own && !own.isRoomless) return undefined;
  const pods = Object.values(ofOwner).flat();
  const existing = new Set(pods.map(({ guest }) => guest.instance));
  const vacancy = vacancies.find(
    (each) => each.instance > instance && !existing.has(each.instance) && !(own && each.isRoomless),
  );
  return vacancy && { vacancy, instance };
}

function dueVacancies({ owner, vacancies, ofOwner }: SuccessionFacts): readonly Vacancy[] {
  const { succession, gangs } = ownerKindOf(vacancies[0]?.old.pod.guest?.owner);
  if (owner === undefined) return vacancies;
  if (owner === 'gone' || owner.metadata.deletionTimestamp !== undefined) return [];
  // The cache may not show yet that an old Pod was evicted for its successor.
  const old = new Set(vacancies.map((vacancy) => vacancy.old.pod.metadata.uid));
  const staying = ofOwner.staying.filter(
    (pod) => !old.has(pod.metadata.uid) && agentOfPod(pod) !== NO_AGENT,
  );
  if (gangs) return wantedVacancies(vacancies, staying, { kind: gangs, owner });
  const wanted = succession.wanted?.(owner) ?? 0;
  if (!succession.isNumbered) return vacancies.slice(0, Math.max(0, wanted - staying.length));
  const first = owner.spec?.ordinals?.start ?? 0;
  return vacancies.filter(({ instance }) => instance >= first && instance < first + wanted);
}

/** Returns the vacancies of an owner of gangs that its parts still need. */
function wantedVacancies(
  vacancies: readonly Vacancy[],
  staying: readonly GuestPod[],
  { kind, owner }: { readonly kind: GangKind; readonly owner: KubeObject },
): readonly Vacancy[] {
  if (kind.isStopped(owner)) return [];
  const ofPart = Map.groupBy(staying, ({ guest }) => `${guest.set} ${guest.gang?.part}`);
  const filled = new Map([...ofPart].map(([key, pods]) => [key, pods.length]));
  return vacancies.filter(({ old: { pod } }) => {
    const gang = kind.gangOf(owner, pod.metadata);
    // A stored vacancy has its part, but not the labels that name it.
    const part = gang?.parts.find(({ name }) => name === (gang.part ?? pod.guest?.gang?.part));
    if (gang === undefined || part === undefined) return true;
    const key = `${pod.guest?.set} ${part.name}`;
    const count = (filled.get(key) ?? 0) + 1;
    filled.set(key, count);
    return !gang.isUnwanted && count <= part.count;
  });
}

/** The room of a member stays in its gang and part. */
const followsMember = ({ guest }: GuestPod, { pod: old }: Vacancy['old']): boolean =>
  guest.set === old.guest?.set && guest.gang?.part === old.guest.gang?.part;

/** The owner's status also shows a rollout whose new Pods cannot even be created. */
function isLeftByRollout({ old }: Vacancy, { owner, ofOwner }: SuccessionFacts): boolean {
  // The Pods of a gang have several templates, so other revisions among them show no rollout.
  if (ownerKindOf(old.pod.guest?.owner).gangs) return false;
  const { replicas = 0, updatedReplicas = 0 } = (owner !== 'gone' && owner?.status) || {};
  return (
    updatedReplicas < replicas ||
    ofOwner.gated.some((pod) => revisionOf(pod) !== revisionOf(old.pod))
  );
}

/**
 * The Pods of a new revision come first, or a rollout would get nowhere. If they cannot start in the
 * room, it goes back to the revision that had it.
 */
function takersOf(
  { old, instance, isUnusable, heir }: Vacancy,
  { owner, ofOwner: { gated } }: SuccessionFacts,
): readonly GuestPod[] {
  const { succession, gangs } = ownerKindOf(old.pod.guest?.owner);
  if (gangs) return gated.filter((pod) => followsMember(pod, old) && !pod.guest.fault);
  const mayFollow = (pod: GuestPod) => !succession.isNumbered || pod.guest.instance === instance;
  const { same = [], other = [] } = Object.groupBy(
    gated.filter((pod) => mayFollow(pod) && !pod.guest.fault && !hasOtherScheduler(pod)),
    (pod) => (revisionOf(pod) === revisionOf(old.pod) ? 'same' : 'other'),
  );
  if (isUnusable === true && same.length > 0) return same;
  if (typeof owner === 'object' && owner.fallsBack)
    return [...other, ...same].filter((pod) => replicaSetOf(pod) === owner.current);
  const heirs = other.filter((pod) => replicaSetOf(pod) === heir);
  return heirs.length > 0 ? heirs : [...other, ...same];
}

/** True if a gated Pod needs nothing that the old Pod does not have. */
export function fitsIn(pod: GuestPod, old: Vacancy['old']): boolean {
  const { role, tier, resources, revocable } = taskViewOf(pod);
  return (
    role === old.role &&
    tier === old.tier &&
    fits(resources, old.resources) &&
    fits(revocable, old.revocable)
  );
}

/** True while a service has live or waiting replicas of several ReplicaSets. */
export const hasRevisions = ({ gated, staying }: Members): boolean =>
  new Set([...gated, ...staying].map(replicaSetOf)).size > 1;

/** True if a member of a StatefulSet waits while a later one runs. An ordered set cannot scale down then. */
export function hasGap({ gated, staying }: Members): boolean {
  if (gated[0]?.guest.owner.kind !== 'StatefulSet') return false;
  const first = Math.min(...gated.map((pod) => ordinalOf(pod) ?? Infinity));
  return staying.some((pod) => (ordinalOf(pod) ?? 0) > first);
}

/** Returns the live Pods that a StatefulSet needs before it removes its surplus members; 0 without any. */
function sizeForScaleDown({ staying }: Members, { spec }: Owner): number {
  const { replicas = 1, ordinals: { start = 0 } = {} } = spec ?? {};
  const surplus = staying.filter((pod) => (ordinalOf(pod) ?? 0) >= start + replicas).length;
  return surplus === 0 ? 0 : replicas + surplus;
}

/** True while a Pod of a Deployment waits, and another revision has a Pod or has left room. */
export function isRollingOut({ gated, staying, leaving }: Members, left: readonly Vacancy[]) {
  if (gated[0]?.guest.owner.kind !== 'Deployment') return false;
  const pods = [...gated, ...staying, ...leaving, ...left.map(({ old }) => old.pod)];
  return new Set(pods.map(revisionOf)).size > 1;
}

export const replicaSetOf = (pod: GuestPod): string => controllerOf(pod)?.name ?? '';

/**
 * A Deployment of one replica cannot shrink without losing its service, and `maxUnavailable: 0`
 * forbids shrinking. The new Pods of these Deployments look for room like any other Pod.
 */
function canShrink({ spec }: OwnerObject): boolean {
  const { maxUnavailable = '25%' } = spec?.strategy?.rollingUpdate ?? {};
  return (spec?.replicas ?? 1) > 1 && Number.parseInt(String(maxUnavailable), 10) !== 0;
}

export interface RolloutNeeds {
  /** See `Workload.rolloutSize`. */
  readonly size: number;
  readonly replicas: number;
}

/** Returns undefined outside of a rollout. */
export function decideRolloutNeeds(
  ofOwner: Members,
  owner: SuccessionFacts['owner'],
): RolloutNeeds | undefined {
  const size = rolloutSizeOf(ofOwner, owner);
  if (size === 0) return undefined;
  const { staying } = ofOwner;
  const { replicas = 1 } = (typeof owner === 'object' && owner.spec) || {};
  // The margin is for the extra Pod. It protects no second old Pod while no new one finds room.
  const isUntouched = staying.length >= size && new Set(staying.map(replicaSetOf)).size === 1;
  return { size: isUntouched ? 1 : size, replicas };
}

/**
 * Returns how many live Pods a service needs for its rollout: one that serves and one that is being
 * replaced, or one more than its replicas if it cannot shrink.
 */
function rolloutSizeOf(ofOwner: Members, owner: SuccessionFacts['owner']): number {
  if (typeof owner === 'object' && hasGap(ofOwner)) return sizeForScaleDown(ofOwner, owner);
  if (!hasRevisions(ofOwner) || owner === 'gone' || owner?.spec?.paused) return 0;
  // A Deployment that is cut down keeps waiting Pods of its old template after the last one has run.
  if (ofOwner.staying.every((pod) => replicaSetOf(pod) === owner?.current)) return 0;
  return owner === undefined || canShrink(owner) ? 2 : (owner.spec?.replicas ?? 1) + 1;
}

/**
 * True if a waiting new Pod is too large for the room of an old one. It is false while an old Pod waits,
 * or a rollout would win the replicas for which the Deployment had no room.
 */
function isGrowing({ gated, staying }: Members, { current, spec }: Owner): boolean {
  const isOld = (pod: GuestPod) => replicaSetOf(pod) !== current;
  if (!gated[0] || spec?.paused || gated.some(isOld)) return false;
  const { resources } = taskViewOf(gated[0]);
  return staying.some((pod) => isOld(pod) && !fits(resources, taskViewOf(pod).resources));
}

function rolloutOf(
  { owner, ofOwner }: SuccessionFacts,
  vacancies: readonly Vacancy[],
): Rollout | undefined {
  if (typeof owner !== 'object' || !isRollingOut(ofOwner, vacancies)) return undefined;
  if (!canShrink(owner) && !owner.fallsBack) return undefined;
  const { replicas = 1 } = owner.spec ?? {};
  const { gated, staying, leaving } = ofOwner;
  const placed = staying.length + vacancies.length;
  return {
    deployment: owner,
    missing: Math.max(0, replicas - placed),
    lacking: Math.max(0, (staying[0]?.budget?.desiredHealthy ?? 1) + 1 - placed),
    growsTo: isGrowing(ofOwner, owner) ? replicas + 1 : undefined,
    vacancies,
    predecessorsOf: (pod) =>
      [...gated, ...staying, ...leaving]
        .filter((other) => replicaSetOf(other) !== replicaSetOf(pod))
        .map(taskViewOf),
  };
}
