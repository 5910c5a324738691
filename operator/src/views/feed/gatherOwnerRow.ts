import { parseJobKey } from '../../../../common/model/keys.ts';
import { problemsIn, type StatusProblem } from '../../../../common/model/problems/problemOf.ts';
import { START_MS, WAIT_MS } from '../../../../common/model/servicePatience.ts';
import type { FeedRows, FeedSums } from '../../../../common/schema/http/feed.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasEnded, ledgerOf } from '../../capacity/ledger.ts';
import { countSums } from '../../capacity/sums.ts';
import type { World } from '../../runtime/world.ts';
import { revisionOf } from '../../scheduler/holds/storedReplacements.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { STUCK_REASONS } from '../../tasks/rules/podState.ts';
import { isAdmittedGuest } from '../../tasks/shownJob.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { firstWithReason, type GatedGuest, gatedGuests } from '../gatedGuests.ts';
import { MAX_MESSAGE_LENGTH } from './decideRows.ts';
import { problemsCell } from './problemCells.ts';

type JobRow = FeedRows['jobs'];

/** The row of an owner without its sums and its sizing. */
export type OwnerRow = Omit<JobRow, keyof FeedSums | 'guests'> & {
  readonly guests: Omit<NonNullable<JobRow['guests']>, 'sizing'>;
};

type Sources = Pick<World, 'pods' | 'podSets'>;

/** Maximum number of PodSets, and of roles, that a row lists. */
const MAX_LISTED = 16;

/**
 * Builds the row of the guests of one owner; undefined if it has none. Role, tier and priority are
 * taken from its newest Pod.
 */
export function gatherOwnerRow(world: Sources, key: string): OwnerRow | undefined {
  const pods = world.pods.byIndex('guestOwner', key);
  const newest = pods.length === 0 ? undefined : pods.reduce(newerOf).guest;
  if (newest === undefined) return undefined;
  const gated = gatedGuests(world, pods);
  const sets = setsOf(world, parseJobKey(key).namespace, [...gated, ...pods]);
  const sinceMs = gated.reduce((first, pod) => Math.min(first, pod.sinceMs ?? first), Infinity);
  const explained = firstWithReason(gated);
  const ofSets = sets.flatMap(({ status }) => problemsIn('PodSet', status?.conditions));
  const faults = ofSets.filter(({ name }) => name !== 'Warning');
  return {
    job: key,
    role: newest.role,
    tier: newest.tier,
    priority: newest.priority,
    gang: gangCell(pods),
    paused: false,
    counts: countsOf(pods),
    waitingSince: Number.isFinite(sinceMs) ? sinceMs : undefined,
    why: explained?.why,
    causes: explained?.causes,
    problems: problemsCell([
      ...(faults.length > 0 ? faults.slice(0, 1) : podProblems(pods)),
      ...ofSets.filter(({ name }) => name === 'Warning').slice(0, 1),
    ]),
    version: sets.map(({ metadata }) => metadata.resourceVersion).join(),
    guests: {
      isAdmitted: pods.some(isAdmittedGuest),
      sets: sets.map(({ metadata }) => metadata.name),
      fault: faultOf(pods, gated),
      roles: rolesOf(pods),
      rollout: rolloutOf(pods),
    },
  };
}

const newerOf = (left: Pod, right: Pod): Pod =>
  (left.metadata.creationTimestamp ?? '') > (right.metadata.creationTimestamp ?? '') ? left : right;

const liveTasksOf = (pods: readonly Pod[]): readonly TaskView[] => ledgerOf(pods, []).tasks;

const setsOf = ({ podSets }: Sources, namespace: string, pods: readonly Pick<Pod, 'guest'>[]) =>
  [...new Set(pods.map(({ guest }) => guest?.set ?? ''))]
    .flatMap((name) => podSets.get({ namespace, name }) ?? [])
    .slice(0, MAX_LISTED);

/** A `pending` Pod waits for Mezzo, and an `unscheduled` Pod for kube-scheduler. */
function stateOf(pod: Pod) {
  if (hasEnded(pod)) return 'ended';
  if (pod.metadata.deletionTimestamp !== undefined) return 'killing';
  if (pod.guest?.isWaiting) return 'pending';
  if (!hasNode(pod)) return 'unscheduled';
  return taskViewOf(pod).state.state === 'RUNNING' ? 'running' : 'starting';
}

function countsOf(pods: readonly Pod[]): JobRow['counts'] {
  const counts = { pending: 0, unscheduled: 0, starting: 0, running: 0, killing: 0, ended: 0 };
  for (const pod of pods) counts[stateOf(pod)] += 1;
  return { ...counts, desired: pods.length - counts.killing - counts.ended };
}

/** The parts of a gang have different revisions without any rollout. */
function rolloutOf(all: readonly Pod[]): OwnerRow['guests']['rollout'] {
  const pods = all.filter(
    (pod) =>
      revisionOf(pod) && !pod.guest?.gang && !hasEnded(pod) && !pod.metadata.deletionTimestamp,
  );
  if (new Set(pods.map(revisionOf)).size < 2) return undefined;
  const isReady = (pod: Pod): boolean => taskViewOf(pod).readySinceMs !== undefined;
  // While only one revision serves, a further Pod of that revision is no progress.
  const serving = new Set(pods.filter(isReady).map(revisionOf));
  const watched = pods.filter((pod) => serving.size > 1 || !serving.has(revisionOf(pod)));
  if (watched.every(isReady)) return {};
  return { stuckAt: watched.reduce((last, pod) => Math.max(last, progressDueMs(pod)), 0) };
}

/** Reports a Pod that waits with an error, or an admitted service whose Pods do not become ready. */
function podProblems(all: readonly Pod[]): readonly StatusProblem[] {
  const pods = all.filter((pod) => !hasEnded(pod) && !pod.metadata.deletionTimestamp);
  const placed = pods.filter(hasNode).map(taskViewOf);
  const stuck = placed.find(({ state }) => STUCK_REASONS.has(state.reason));
  const isDown =
    pods.some((pod) => revisionOf(pod) && isAdmittedGuest(pod)) &&
    placed.every(({ readySinceMs }) => readySinceMs === undefined);
  const task = stuck ?? (isDown ? placed[0] : undefined);
  if (task === undefined) return [];
  const dueAt = stuck
    ? undefined
    : pods.reduce((last, pod) => Math.max(last, progressDueMs(pod)), 0);
  const message = `Pod ${task.pod.metadata.name} on ${task.agent} is not ready: ${task.state.message}`;
  return [{ name: 'InstancesFailing', message, dueAt }];
}

function progressDueMs(pod: Pod): number {
  const { readySinceMs, createdAtMs } = taskViewOf(pod);
  if (readySinceMs !== undefined) return readySinceMs + WAIT_MS;
  return (pod.guest?.admittedAtMs ?? createdAtMs) + (hasNode(pod) ? START_MS : WAIT_MS);
}

/** The members of a gang share a PodSet. */
function gangCell(pods: readonly Pod[]): JobRow['gang'] {
  const sets = new Set<string>();
  let size = 0;
  for (const pod of pods) {
    if (pod.guest?.gang === undefined || hasEnded(pod)) continue;
    sets.add(pod.guest.set);
    size = Math.max(size, pod.guest.gang.size);
  }
  return sets.size === 0 ? undefined : { count: sets.size, size };
}

function faultOf(pods: readonly Pod[], gated: readonly GatedGuest[]) {
  const refused = gated.filter(({ fault }) => fault !== undefined);
  const faulty = pods.find((pod) => pod.guest?.fault !== undefined && !hasEnded(pod));
  const message = (refused[0]?.why ?? faulty?.guest?.fault?.message)?.slice(0, MAX_MESSAGE_LENGTH);
  return message === undefined ? undefined : { message, gated: refused.length };
}

function rolesOf(pods: readonly Pod[]) {
  const byRole = Map.groupBy(pods, ({ guest }) => guest?.role ?? '');
  if (byRole.size < 2) return undefined;
  return [...byRole.keys()]
    .toSorted()
    .slice(0, MAX_LISTED)
    .map((role) => {
      const own = byRole.get(role) ?? [];
      return { role, counts: countsOf(own), allocated: countSums(liveTasksOf(own), []).allocated };
    });
}
