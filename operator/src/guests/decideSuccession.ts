// A *vacancy* is the room that Mezzo holds for the successor of a guest that has left. This file
// decides which vacancies stay, which waiting Pods may take them, and how a rollout stands. An
// owner's Pods are `gated` (waiting), `staying` (admitted) or `leaving` (terminating).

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
  /**
   * True if the rollout has lost its last serving Pod. `current` then names that Pod's ReplicaSet
   * instead, so that the template that works gets the room.
   */
  readonly fallsBack?: boolean;
}

const isPresent = (owner: SuccessionFacts['owner']): owner is Owner => typeof owner === 'object';

export interface SuccessionPlan extends Pick<Owner, 'current'> {
  /** The vacancies for which no successor will come. */
  readonly unneeded: readonly Vacancy[];
  /** The needed vacancies whose old Pod has left in a rollout. They are held for longer. */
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
  /** The number of replicas that have neither a started Pod nor a vacancy. */
  readonly missing: number;
  /** How many more Pods must run before the disruption budget lets an old one be evicted. */
  readonly lacking: number;
  /** Set if the new Pods are larger than the old: the most live Pods that the rollout needs. */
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
  const needed = neededVacancies(facts);
  const offered = needed.map((vacancy) => ({ ...vacancy, takers: takersOf(vacancy, facts) }));
  // A vacancy goes to the PodSet of its first taker. Without a taker, it stays where it is.
  const isOwn = ({ jobKey, takers: [first] }: OfferedVacancy): boolean => {
    const takerKey = first && podSetKeysOf(first)[0];
    return (takerKey ?? jobKey) === key;
  };
  return {
    unneeded: vacancies.filter((vacancy) => !needed.includes(vacancy)),
    ofRollout: needed.filter((vacancy) => isLeftByRollout(vacancy, facts)),
    own: offered.filter(isOwn),
    rollout: rolloutOf(facts, needed),
    ...templateOrderOf(facts),
  };
}

/**
 * New Pods get room before old ones. They do not if the rollout is paused, or if a started new Pod
 * does not serve, because the new template may be broken.
 */
function templateOrderOf({ owner, ofOwner }: SuccessionFacts) {
  if (!isPresent(owner) || owner.current === undefined) return { overtaken: [] };
  const { current, spec } = owner;
  const isOld = (pod: GuestPod) => replicaSetOf(pod) !== current;
  const goesOn = !spec?.paused && ofOwner.staying.every((pod) => isOld(pod) || serves(pod));
  return { current, overtaken: goesOn ? ofOwner.gated.filter(isOld) : [] };
}

/**
 * An ordered StatefulSet creates no Pod while one with a lower number waits. If Pod 1 waits without
 * room, room held for Pod 3 would stay idle. Returns that vacancy, and the instance (1) to give it to.
 */
export function blockedVacancy({
  owner,
  vacancies,
  ofOwner,
}: SuccessionFacts): { readonly vacancy: Vacancy; readonly instance: number } | undefined {
  const { succession } = ownerKindOf(vacancies[0]?.old.pod.guest?.owner);
  if (!succession.isNumbered || !isPresent(owner)) return undefined;
  if (owner.spec?.podManagementPolicy === 'Parallel') return undefined;
  const firstWaiting = Math.min(...ofOwner.gated.map(({ guest }) => guest.instance));
  const own = vacancies.find((vacancy) => vacancy.instance === firstWaiting);
  // A vacancy is *roomless* if no node has room for it any more.
  const hasOwnRoom = own !== undefined && !own.isRoomless;
  if (hasOwnRoom) return undefined;
  const pods = Object.values(ofOwner).flat();
  const existing = new Set(pods.map(({ guest }) => guest.instance));
  const vacancy = vacancies.find((each) => {
    const isBlocked = each.instance > firstWaiting && !existing.has(each.instance);
    const isBetterThanOwn = own === undefined || !each.isRoomless;
    return isBlocked && isBetterThanOwn;
  });
  return vacancy && { vacancy, instance: firstWaiting };
}

/** Returns the vacancies for which the owner still wants a Pod; all of them if it is unread. */
function neededVacancies({ owner, vacancies, ofOwner }: SuccessionFacts): readonly Vacancy[] {
  const { succession, gangs } = ownerKindOf(vacancies[0]?.old.pod.guest?.owner);
  if (owner === undefined) return vacancies;
  if (owner === 'gone' || owner.metadata.deletionTimestamp !== undefined) return [];
  // Count the Pods that will keep their room. The cache may not show yet that an old Pod was
  // evicted for its successor, and a Pod with `NO_AGENT` was admitted without room.
  const old = new Set(vacancies.map((vacancy) => vacancy.old.pod.metadata.uid));
  const staying = ofOwner.staying.filter(
    (pod) => !old.has(pod.metadata.uid) && agentOfPod(pod) !== NO_AGENT,
  );
  if (gangs) return neededByGangs(vacancies, staying, { kind: gangs, owner });
  const wanted = succession.wanted?.(owner) ?? 0;
  if (!succession.isNumbered) return vacancies.slice(0, Math.max(0, wanted - staying.length));
  // A StatefulSet wants a range of ordinals.
  const first = owner.spec?.ordinals?.start ?? 0;
  return vacancies.filter(({ instance }) => instance >= first && instance < first + wanted);
}

/** Keeps as many vacancies for each part of a gang, such as its workers, as the part lacks Pods. */
function neededByGangs(
  vacancies: readonly Vacancy[],
  staying: readonly GuestPod[],
  { kind, owner }: { readonly kind: GangKind; readonly owner: KubeObject },
): readonly Vacancy[] {
  if (kind.isStopped(owner)) return [];
  const ofPart = Map.groupBy(staying, ({ guest }) => `${guest.set} ${guest.gang?.part}`);
  const filled = new Map([...ofPart].map(([key, pods]) => [key, pods.length]));
  const needed: Vacancy[] = [];
  for (const vacancy of vacancies) {
    const { pod } = vacancy.old;
    const gang = kind.gangOf(owner, pod.metadata);
    // A stored vacancy has its part, but not the labels that name it.
    const part = gang?.parts.find(({ name }) => name === (gang.part ?? pod.guest?.gang?.part));
    if (gang === undefined || part === undefined) {
      needed.push(vacancy);
      continue;
    }
    const key = `${pod.guest?.set} ${part.name}`;
    const count = (filled.get(key) ?? 0) + 1;
    filled.set(key, count);
    if (!gang.isUnwanted && count <= part.count) needed.push(vacancy);
  }
  return needed;
}

/** The room of a member stays in its gang and part. */
const followsMember = ({ guest }: GuestPod, { pod: old }: Vacancy['old']): boolean =>
  guest.set === old.guest?.set && guest.gang?.part === old.guest.gang?.part;

/** True if a Pod of another revision waits. If none can even be created, the owner's status tells. */
function isLeftByRollout({ old }: Vacancy, { owner, ofOwner }: SuccessionFacts): boolean {
  // The Pods of a gang have several templates, so other revisions among them show no rollout.
  if (ownerKindOf(old.pod.guest?.owner).gangs) return false;
  const status = isPresent(owner) ? owner.status : undefined;
  const { replicas = 0, updatedReplicas = 0 } = status ?? {};
  return (
    updatedReplicas < replicas ||
    ofOwner.gated.some((pod) => revisionOf(pod) !== revisionOf(old.pod))
  );
}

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
  // The new revision could not start in this room, so it goes back to the revision that had it.
  if (isUnusable === true && same.length > 0) return same;
  if (isPresent(owner) && owner.fallsBack)
    return [...other, ...same].filter((pod) => replicaSetOf(pod) === owner.current);
  // The `heir` is the ReplicaSet for which Mezzo has evicted the old Pod. Without one, Pods of
  // another revision come first, or a rollout would get nowhere.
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

/** True while a Pod of a Deployment waits, and another revision has a Pod or has left room. */
export function isRollingOut({ gated, staying, leaving }: Members, left: readonly Vacancy[]) {
  if (gated[0]?.guest.owner.kind !== 'Deployment') return false;
  const pods = [...gated, ...staying, ...leaving, ...left.map(({ old }) => old.pod)];
  return new Set(pods.map(revisionOf)).size > 1;
}

export const replicaSetOf = (pod: GuestPod): string => controllerOf(pod)?.name ?? '';

/**
 * True if the Deployment may stop an old Pod before a new one runs. With one replica it would lose
 * its service, and `maxUnavailable: 0` forbids it.
 */
export function canShrink({ spec }: OwnerObject): boolean {
  const { maxUnavailable = '25%' } = spec?.strategy?.rollingUpdate ?? {};
  return (spec?.replicas ?? 1) > 1 && Number.parseInt(String(maxUnavailable), 10) !== 0;
}

/**
 * True if a waiting new Pod is too large for an old one's room. False while an old Pod waits too:
 * the Deployment then lacked room before its rollout, and must not gain it by rolling out.
 */
function isGrowing({ gated, staying }: Members, { current, spec }: Owner): boolean {
  const isOld = (pod: GuestPod) => replicaSetOf(pod) !== current;
  if (!gated[0] || spec?.paused || gated.some(isOld)) return false;
  const { resources } = taskViewOf(gated[0]);
  return staying.some((pod) => isOld(pod) && !fits(resources, taskViewOf(pod).resources));
}

/**
 * Returns undefined unless a rollout can use the room of old Pods. In any other rollout, the new
 * Pods look for room like any Pod.
 */
function rolloutOf(
  { owner, ofOwner }: SuccessionFacts,
  vacancies: readonly Vacancy[],
): Rollout | undefined {
  if (!isPresent(owner) || !isRollingOut(ofOwner, vacancies)) return undefined;
  if (!canShrink(owner) && !owner.fallsBack) return undefined;
  const { replicas = 1 } = owner.spec ?? {};
  const { gated, staying, leaving } = ofOwner;
  const withRoom = staying.length + vacancies.length;
  const minHealthy = staying[0]?.budget?.desiredHealthy ?? 1;
  return {
    deployment: owner,
    missing: Math.max(0, replicas - withRoom),
    lacking: Math.max(0, minHealthy + 1 - withRoom),
    growsTo: isGrowing(ofOwner, owner) ? replicas + 1 : undefined,
    vacancies,
    predecessorsOf: (pod) =>
      [...gated, ...staying, ...leaving]
        .filter((other) => replicaSetOf(other) !== replicaSetOf(pod))
        .map(taskViewOf),
  };
}
