import { LABEL } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { CONTROLLER_REVISIONS } from '../../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { type Amounts, copiesIn } from '../model/facts/amounts.ts';
import { borrowedBy, instanceOf, type PodRecord } from '../model/facts/podRecord.ts';
import { canStart, demandOf, roomFor } from '../model/fit/demands.ts';
import { refusingBudgets, without } from '../model/fit/reference.ts';
import { withoutGuarantees } from '../model/fit/room.ts';
import { type Job, type LivePod, ownerOf, waitingCount } from '../model/observed/cluster.ts';
import { templateOf } from '../model/observed/observer.ts';
import {
  historyOf,
  neverStarts,
  objectOf,
  openWindows,
  type Rest,
  recordOf,
} from '../model/observed/restScene.ts';
import { activeTasks, cpus, dropping, type SharedJob } from '../model/observed/scene.ts';
import { PROGRESS_DEADLINE_MS } from '../swarm/breakNextTemplate.ts';
import type { Verdict } from '../swarm/judges/judge.ts';
import { isPausedForDeadNodes } from './isPausedForDeadNodes.ts';

// Judges updates, rollouts and drains at rest.
// Source: docs/reference/{update,guest}-rules.md and docs/concepts/maintenance.md.

/** Pods store whole seconds, and the operator's clock may be ahead. */
const SLACK_MS = 5000;

const revisionOf = ({ pod: { metadata } }: PodRecord): string | undefined =>
  metadata.labels?.['pod-template-hash'] ?? metadata.labels?.[LABEL.templateHash];

/** A job's former template may get its first Pod after the new one, so the stored order counts if there is one. */
function newestRevision({ api }: Rest['facts'], history: readonly PodRecord[]): string | undefined {
  const started = [...new Set(history.map(revisionOf))];
  const stored = ([...api.all(CONTROLLER_REVISIONS)] as (KubeObject & { revision: number })[])
    .filter(({ metadata }) => metadata.labels?.[LABEL.jobUid] === history[0]?.owner)
    .toSorted((a, b) => a.revision - b.revision)
    .map(({ metadata }) => metadata.labels?.[LABEL.templateHash])
    .filter((hash) => started.includes(hash));
  return (stored.length === started.length ? stored : started).at(-1);
}

/** Returns the tasks with a revision that existed before the service's latest template. */
export function outdatedTasks({ facts, scene }: Rest, job: SharedJob): readonly LivePod[] {
  const history = historyOf(facts, job);
  const newest = newestRevision(facts, history);
  const isOld = (record: PodRecord): boolean => {
    const specs = facts.jobs.get(record.owner ?? '')?.since(record.createdMs + 1) ?? [];
    const size = borrowedBy(record) || record.amounts.cpus;
    return (
      revisionOf(record) !== newest ||
      (!job.isGuest && size !== cpus(job)) ||
      new Set((specs as ServiceJobObject[]).map(templateOf)).size > 1
    );
  };
  const old = new Set(history.filter(isOld).map(revisionOf));
  return activeTasks(scene, job).filter((pod) => old.has(revisionOf(recordOf(facts, pod))));
}

/** Returns the old Pods in whose room the next Pod of a rollout would fit. No guarantee keeps it from that room. */
export const replaceable = (rest: Rest, job: SharedJob): readonly LivePod[] =>
  outdatedTasks(rest, job).filter((old) => {
    const [demand, scene] = [demandOf(rest.scene, job), without(rest.scene, [old])];
    return (
      canStart(rest, demand, scene) ||
      (copiesIn(old.amounts, job.amounts) >= 1 &&
        canStart(rest, demand, withoutGuarantees(scene), ({ name }) => name === old.node))
    );
  });

/** Whether a Pod of the job never starts or never ends, for which everything else waits. */
export const hangs = ({ scene }: Rest, { name }: Job): boolean =>
  scene.pods.some(
    ({ task, state }) => task?.job === name && (state === 'starting' || state === 'stuck'),
  );

/** Mezzo evicts an old Pod for a blocked rollout, within the budgets, unless it is the last one or the Deployment may not shrink. */
export function judgeRollout(rest: Rest, job: SharedJob): Verdict {
  const { scene } = rest;
  // The newest Pod that waits may be a replacement from the old template.
  const revisions = Map.groupBy(historyOf(rest.facts, job), revisionOf);
  const { amounts } = [...revisions.values()].at(-1)?.[0] ?? job;
  const old = replaceable(rest, { ...job, amounts }).find(
    (pod) => refusingBudgets(scene, [pod]).length === 0,
  );
  const isDue =
    old &&
    !rest.run.plans.get(job.name)?.staysWhole &&
    activeTasks(scene, job).length > 1 &&
    !hangs(rest, job);
  return {
    subject: `${job.name} ("${job.status.pending?.summary}") fits in place of ${old?.name}`,
    fault: isDue && 'a rollout does not use the room of an old Pod',
  };
}

const describe = ({ name, status }: Job): string =>
  `${name} ("${status.conditions?.find(({ type }) => type === 'Ready')?.message}")`;

/** Returns how many ready instances the job has above its minimum, and whether an extra one can start. */
function marginOf(rest: Rest, job: SharedJob) {
  const { sla, update } = objectOf(rest.facts, job)?.spec ?? {};
  const tasks = activeTasks(rest.scene, job);
  return {
    spare: tasks.filter(({ state }) => state === 'running').length - (sla?.minAvailable ?? 0),
    canSurge:
      Boolean(update?.maxSurge) &&
      tasks.length === job.instances &&
      canStart(rest, demandOf(rest.scene, job)),
  };
}

/**
 * The update may take the instances in any order, so it is due only if each successor has room. The
 * room of an extra instance, which has the highest number, counts as free if the minimum allows.
 */
function roomOfUpdate(rest: Rest, job: SharedJob, old: readonly LivePod[]): string | undefined {
  const { scene } = rest;
  const { spare, canSurge } = marginOf(rest, job);
  // A template is refused if its gang would not fit on empty nodes.
  const empty = { ...scene, pods: [], pools: [] };
  if (job.gang && !canStart(rest, demandOf(empty, job), empty)) return undefined;
  if (spare <= 0) return canSurge ? 'free room' : undefined;
  const extra = activeTasks(scene, job)
    .filter((pod) => spare > 1 && !old.includes(pod))
    .toSorted((a, b) => (a.instance ?? 0) - (b.instance ?? 0))
    .slice(Math.max(0, job.instances - old.length));
  const rooms = old.map((replaced) =>
    roomFor(
      rest,
      demandOf(scene, job),
      dropping(scene, (pod) => pod === replaced || extra.includes(pod)),
    ),
  );
  return rooms.includes(undefined) ? undefined : rooms[0];
}

/**
 * While a new template has found no room and the former one would, missing instances get the former one.
 * A gang does not return to a template of which no member was ever ready.
 */
function fitsAsBefore(rest: Rest, job: SharedJob): boolean {
  const last = historyOf(rest.facts, job).findLast(({ wasReady }) => wasReady || !job.gang);
  if (last === undefined || job.tier === 'revocable') return false;
  const canStartAs = (amounts: Amounts) =>
    canStart(rest, demandOf(rest.scene, { ...job, amounts }));
  return canStartAs(last.amounts) && !canStartAs(job.amounts);
}

/** An update fails for good once all instances of the present template have missed the progress deadline. */
function hasFailedEverywhere({ facts }: Rest, job: SharedJob): boolean {
  const failed = historyOf(facts, job).filter((record) => {
    const specs = facts.jobs.get(record.owner ?? '')?.since(record.createdMs + 1) ?? [];
    const livedMs = (record.stopped?.atMs ?? facts.nowMs) - record.createdMs;
    return (
      neverStarts(record) &&
      livedMs >= PROGRESS_DEADLINE_MS - SLACK_MS &&
      new Set((specs as ServiceJobObject[]).map(templateOf)).size === 1
    );
  });
  return new Set(failed.map(instanceOf)).size >= job.instances;
}

/** The default of `update.maxWaitSeconds`. */
const MAX_WAIT_MS = 3_600_000;

/** An update fails for good after an hour without room. The status may say so only of a template that old. */
function hasWaitedInVain({ facts }: Rest, job: SharedJob): boolean {
  const versions = facts.jobs.get(objectOf(facts, job)?.metadata.uid ?? '');
  const specs = (versions?.since(facts.nowMs - MAX_WAIT_MS) ?? []) as ServiceJobObject[];
  return describe(job).includes('(maxWaitSeconds)') && new Set(specs.map(templateOf)).size === 1;
}

function faultOfService(rest: Rest, job: SharedJob): Verdict['fault'] {
  const { scene } = rest;
  const missing = waitingCount(scene, job);
  if (missing > 0) return fitsAsBefore(rest, job) && 'an update leaves a service below what it had';
  const old = outdatedTasks(rest, job);
  const leaving = activeTasks(scene, job).filter(({ node }) =>
    scene.agents.some(({ name, isCordoned }) => name === node && isCordoned),
  );
  // An extra instance is needed while a wanted instance is still old, or may be drained.
  if (-missing > (old.length > 1 || leaving.length > 0 ? 1 : 0)) return 'an extra instance remains';
  const goesOn =
    old.length > 0 &&
    !hasFailedEverywhere(rest, job) &&
    !hasWaitedInVain(rest, job) &&
    !isPausedForDeadNodes(rest.facts, objectOf(rest.facts, job) as ServiceJobObject);
  const room = goesOn && roomOfUpdate(rest, job, old);
  return room && `an update does not use ${room}`;
}

export const judgeServices = (rest: Rest): readonly Verdict[] =>
  rest.scene.jobs
    .filter((job) => objectOf(rest.facts, job)?.kind === SERVICE_JOBS.kind)
    .map((job) => ({
      subject: describe(job),
      fault: faultOfService(rest, job),
      excuse: hangs(rest, job) && 'a Pod never starts or never ends',
    }));

/**
 * A window drains one node at a time, in any order. So it must go on if each node has a task that may go.
 * A deadline, which passes before a fault at rest counts, overrides the minimums.
 */
export function judgeDrains(rest: Rest): readonly Verdict[] {
  const { run, facts, scene } = rest;
  const mayGo = (pod: LivePod, hasDeadline: boolean): boolean => {
    const job = ownerOf(scene, pod);
    if (!job || pod.state !== 'running' || refusingBudgets(scene, [pod]).length > 0) return false;
    const { spare, canSurge } = marginOf(rest, job);
    return hasDeadline || spare > 0 || (canSurge && spare === 0 && !hangs(rest, job));
  };
  const windows = openWindows(facts).filter(({ mode }) => mode !== 'Freeze');
  return [...windows, ...Array.from(run.drained, (node) => ({ agents: [node] }))].map((drain) => {
    const left = scene.pods.filter(
      (pod) => drain.agents?.includes(pod.node) && recordOf(facts, pod).kind === 'task',
    );
    const isDue = [...Map.groupBy(left, ({ node }) => node).values()].every((pods) =>
      pods.some((pod) => mayGo(pod, 'deadlineSeconds' in drain)),
    );
    return {
      subject: left.map(({ name }) => name).join(', '),
      fault: left.length > 0 && isDue && 'a drain does not end',
    };
  });
}

export const hasRolledOut = ({ facts }: Rest, job: Job): boolean =>
  new Set(historyOf(facts, job).map(revisionOf)).size > 1;

/** Whether a Pod of the job is outdated, stuck or on a closed node, so that room may be held for another. */
export const needsReplacement = (rest: Rest, job: SharedJob): boolean =>
  outdatedTasks(rest, job).length > 0 ||
  rest.scene.pods.some(
    ({ task, node, state }) =>
      task?.job === job.name && (state === 'stuck' || !rest.facts.isOpen(node)),
  );
