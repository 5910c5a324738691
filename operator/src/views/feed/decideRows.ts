import { triggerField } from '../../../../common/model/cronTrigger.ts';
import {
  dependenciesOf,
  type LinkedJob,
  mainCondition,
} from '../../../../common/model/dependencies/linkedJob.ts';
import { cronOfRun, roundOf } from '../../../../common/model/dependencies/round.ts';
import { STOPPED } from '../../../../common/model/dependencies/stop.ts';
import { frameworkNameOf } from '../../../../common/model/frameworkName.ts';
import { problemOf, problemsIn } from '../../../../common/model/problems/problemOf.ts';
import { reportedRoleOf } from '../../../../common/model/reportedRole.ts';
import {
  add,
  min,
  type Resources,
  resources,
  subtract,
} from '../../../../common/model/resources.ts';
import { stalledOf } from '../../../../common/model/update/situation.ts';
import type { FeedRows, FeedSums } from '../../../../common/schema/http/feed.ts';
import type {
  AdhocJobObject,
  CronJobObject,
  FrameworkObject,
  ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { Sums } from '../../capacity/sums.ts';
import type { Offer } from '../../offers/types.ts';
import { ZONE } from '../../placement/jobPlaces.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { shownJobOf } from '../../tasks/shownJob.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { problemsCell, serviceProblems } from './problemCells.ts';

// Builds the feed's rows from the objects that they show. A row changes whenever its object
// changes.

/** Maximum length of a task's or job's message in a row. The object has the full text. */
export const MAX_MESSAGE_LENGTH = 300;

/** Precision of usage values in bits: the rounding step is at most 1/32 of the value. */
const USE_BITS = 5;

/** Rounds usage so that a row does not change with every measurement. */
export function roundedUse(used: Resources): Resources {
  const rounded: { [name: string]: number } = {};
  for (const name in used) {
    const amount = used[name] ?? 0;
    const step = 2 ** Math.max(0, Math.floor(Math.log2(Math.max(1, amount))) - USE_BITS);
    rounded[name] = Math.round(amount / step) * step;
  }
  return resources(rounded);
}

export const roundedSums = (sums: Sums): Sums => ({
  ...sums,
  used: sums.used && roundedUse(sums.used),
});

export const taskRow = (task: TaskView): FeedRows['tasks'] => ({
  task: task.key,
  framework: task.framework,
  role: task.role,
  job: shownJobOf(task),
  instance: task.pod.guest === undefined ? task.instance : undefined,
  generation: task.generation,
  template: task.templateHash || undefined,
  agent: task.agent,
  tier: task.tier,
  priority: task.priority,
  state: task.state.state,
  reason: task.state.reason,
  message: task.state.message.slice(0, MAX_MESSAGE_LENGTH),
  created: task.createdAtMs,
  started: task.startedAtMs,
  ended: task.terminalAtMs,
  resources: task.resources,
  revocable: task.revocable,
});

export const offerRow = (offer: Offer, since: number): FeedRows['offers'] => ({
  offer: offer.id,
  framework: offer.framework,
  role: offer.role,
  agent: offer.agent,
  resources: offer.resources,
  revocable: offer.revocable,
  since,
});

/** `awaited` is the room for waiting Pods of DaemonSets. It remains capacity while tasks still use it. */
export function agentRow(
  agent: AllocatorAgent,
  sums: FeedSums,
  awaited?: Resources,
): FeedRows['agents'] {
  return {
    agent: agent.id,
    zone: agent.attributes[ZONE] ?? agent.attributes['zone'],
    rack: agent.attributes['rack'],
    pool: agent.pool?.name,
    capacity: awaited
      ? add(agent.total, min(awaited, subtract(sums.allocated, agent.total)))
      : agent.total,
    lent: agent.revocable,
    closed: agent.unschedulableReason,
    ...sums,
  };
}

export function frameworkRow(
  id: string,
  object: FrameworkObject | undefined,
  sums: FeedSums,
): FeedRows['frameworks'] {
  const { metadata, spec, status } = object ?? {};
  return {
    framework: id,
    namespace: metadata?.namespace,
    object: metadata?.name,
    name: object === undefined ? id : frameworkNameOf(object),
    roles: spec?.roles ?? [],
    // Mezzo's own job scheduler has no object and is always connected.
    connected: object === undefined || status?.connected === true,
    completed: status?.completed === true,
    offers: status?.offers,
    problems: problemsCell(problemsIn('Framework', status?.conditions)),
    version: metadata?.resourceVersion,
    ...sums,
  };
}

export const serviceJobRow = (
  { metadata, spec, status }: ServiceJobObject,
  sums: FeedSums,
): FeedRows['jobs'] => ({
  ...jobBase('ServiceJob', metadata, { spec, status }, sums),
  counts: status?.counts,
  update: status?.update?.state,
  updateHeld: status?.conditions?.some(({ reason }) => reason === 'UpdateHeld') || undefined,
  approval: status?.update?.approval,
  problems: serviceProblems(status),
  stalled: stalledCell(status),
  receiverFault: receiverFaultCell(status?.receivers),
  paused: spec.update?.paused === true,
  waitingSince: timeOf(status?.pending?.since),
  why: status?.pending?.summary,
  causes: status?.pending?.causes,
  ...graphCells({ metadata, spec, status }),
});

/** The cells from which the console draws the graph of `spec.after`. */
function graphCells(
  job: LinkedJob,
  hasFault = false,
): Pick<FeedRows['jobs'], 'parents' | 'parentStates' | 'after' | 'why'> {
  const state = job.status?.after?.state;
  const after = state === 'Met' ? undefined : state;
  const parents = cronOfRun(job) === undefined ? dependenciesOf(job) : [];
  const why = mainCondition(job)?.message;
  return {
    parents: parents.length === 0 ? undefined : parents,
    parentStates: job.status?.after?.parents,
    after,
    ...(hasFault || after !== undefined ? { why } : {}),
  };
}

function runCell(metadata: AdhocJobObject['metadata']): FeedRows['jobs']['run'] {
  const owner = metadata.ownerReferences?.find(({ kind }) => kind === 'CronJob');
  return (
    owner && {
      of: `CronJob/${metadata.namespace}/${owner.name}`,
      created: timeOf(metadata.creationTimestamp) ?? 0,
      round: roundOf({ metadata }),
    }
  );
}

function stalledCell(
  status: (ServiceJobObject | CronJobObject | AdhocJobObject)['status'],
): FeedRows['jobs']['stalled'] {
  const stalled = stalledOf({ status });
  return (
    stalled && { reason: stalled.reason, message: stalled.message.slice(0, MAX_MESSAGE_LENGTH) }
  );
}

export function receiverFaultCell(
  receivers: NonNullable<CronJobObject['status']>['receivers'],
): string | undefined {
  const failing = receivers?.find(({ problem }) => problem !== undefined);
  return failing && `receiver ${failing.name}: ${failing.problem}`.slice(0, MAX_MESSAGE_LENGTH);
}

export const adhocJobRow = (
  { metadata, spec, status }: AdhocJobObject,
  sums: FeedSums,
): FeedRows['jobs'] => ({
  ...jobBase('AdhocJob', metadata, { spec, status }, sums),
  counts: status?.counts,
  waitingSince: isAtParallelism(spec, status) ? undefined : timeOf(status?.pending?.since),
  why: status?.pending?.summary,
  causes: status?.pending?.causes,
  result: status?.result,
  stopped: mainCondition({ status })?.reason === STOPPED || undefined,
  problems: problemsCell(problemsIn('AdhocJob', status?.conditions)),
  receiverFault: receiverFaultCell(status?.receivers),
  run: runCell(metadata),
  stalled: status?.after?.state === 'Waiting' ? stalledCell(status) : undefined,
  ...graphCells({ metadata, spec, status }, status?.result === 'Failed'),
});

/** True if as many instances are live as `spec.parallelism` allows. */
function isAtParallelism(spec: AdhocJobObject['spec'], status: AdhocJobObject['status']): boolean {
  const { assigned = 0, starting = 0, running = 0, killing = 0 } = status?.counts ?? {};
  return assigned + starting + running + killing >= (spec.parallelism ?? Infinity);
}

/** Returns why a run cannot start; undefined if it runs, is about to, or has ended. */
function whyRunWaits({ metadata, status }: AdhocJobObject): string | undefined {
  const { running = 0, pending = 0, throttled = 0 } = status?.counts ?? {};
  if (status === undefined || status.result !== undefined || running > 0) return undefined;
  const main = mainCondition({ status });
  const hasProblem = main !== undefined && problemOf('AdhocJob', main) !== undefined;
  const waits = hasProblem || pending + throttled > 0 || status.after?.state === 'Waiting';
  const why = hasProblem ? main.message : (status.pending?.summary ?? main?.message);
  return waits && why !== undefined ? `run ${metadata.name}: ${why}` : undefined;
}

/**
 * Builds a CronJob's row, whose counts are of runs. Its tasks, and how long they wait, are in the
 * rows of its AdhocJobs.
 */
export function cronJobRow(
  { metadata, spec, status }: CronJobObject,
  sums: FeedSums,
  runs: readonly AdhocJobObject[] = [],
): FeedRows['jobs'] {
  const waits = runs.flatMap((run) => whyRunWaits(run) ?? []).toSorted();
  return {
    ...jobBase('CronJob', metadata, { spec: spec.jobTemplate.spec, status }, sums),
    counts: {
      running: status?.activeCount && Math.max(0, status.activeCount - waits.length),
      waiting: waits.length || undefined,
      missed: status?.missed,
    },
    why: waits[0],
    paused: spec.suspend === true,
    next: timeOf(status?.nextScheduleTime),
    receiverFault: receiverFaultCell(status?.receivers),
    lastRun: status?.lastRun && { name: status.lastRun.name, result: status.lastRun.result },
    lastSuccess: timeOf(status?.lastSuccessfulTime),
    trigger: triggerField(spec),
    problems: problemsCell(problemsIn('CronJob', status?.conditions)),
    ...graphCells(
      { metadata, spec, status },
      spec.suspend === true || mainCondition({ status })?.status === 'False',
    ),
    stalled: stalledCell(status),
  };
}

const MAX_LABELS = 32;

function jobBase(
  kind: string,
  { namespace = '', name, labels, resourceVersion: version }: ServiceJobObject['metadata'],
  {
    spec,
    status,
  }: {
    readonly spec: Pick<AdhocJobObject['spec'], 'role' | 'tier' | 'priority' | 'gang'>;
    readonly status: object | undefined;
  },
  { tasks, allocated, revocable, used, unmeasured }: FeedSums,
): FeedRows['jobs'] {
  return {
    job: `${kind}/${namespace}/${name}`,
    role: reportedRoleOf({ spec, status }),
    tier: spec.tier ?? 'preemptible',
    priority: spec.priority ?? 0,
    gang: spec.gang && { count: 1, size: spec.gang.minCount, topologyKey: spec.gang.topologyKey },
    labels:
      labels &&
      Object.entries(labels)
        .slice(0, MAX_LABELS)
        .map((label) => label.join('=')),
    paused: false,
    version,
    tasks,
    allocated,
    revocable,
    used,
    unmeasured,
  };
}
