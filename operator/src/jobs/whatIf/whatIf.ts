import { isPerAgent } from '../../../../common/model/desiredInstances.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type {
  JobFault,
  PendingTask,
  PriorityClasses,
  TaskGroup,
} from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import { hasInstanceClaims } from '../../../../common/schema/instanceClaims.ts';
import type { LedgerEntry, QuotaLedger } from '../../capacity/quotaLedger.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { quotaLedgerAt } from '../../placement/clusterFigures.ts';
import { decidePendingReport } from '../../placement/decidePendingReport.ts';
import { decideStarts } from '../../placement/decideStarts.ts';
import {
  gatherSimulation,
  type SimulationSources,
} from '../../placement/gather/gatherSimulation.ts';
import type { Decision } from '../../placement/preemption/decidePreemption.ts';
import { withBudget } from '../../placement/protectingBudget.ts';
import type { Simulation } from '../../placement/simulation.ts';
import { inSlices } from '../../runtime/inSlices.ts';
import type { World } from '../../runtime/world.ts';
import { preemptsFromMs } from '../../scheduler/mayPreempt.ts';
import type { PreemptionController } from '../../scheduler/passes/preemptionController.ts';
import { withPoolWait } from '../../scheduler/queue/poolWaits.ts';
import { hasClaims } from '../../tasks/hasClaims.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import type { RunnerSource } from '../../tasks/runnerPod.ts';
import { type ClaimsVerdict, startsOf, withClaims } from '../claims/decideClaims.ts';
import { gatherClaims } from '../claims/gatherClaims.ts';
import { withoutClaimedVolumes } from '../claims/withoutClaimedVolumes.ts';
import { decideGangBlocked } from '../gang/decideGangBlocked.ts';
import { besideMembers } from '../gang/gangDomain.ts';
import { countPerAgent } from '../perAgent/gatherPerAgent.ts';
import { decideJobFault } from '../shared/decideJobFault.ts';
import { tasksOf } from '../shared/gatherJob.ts';
import { gatherJobPolicy } from '../shared/gatherJobPolicy.ts';
import { groupOf } from '../shared/groupOf.ts';
import { hostnameOf } from '../shared/hostnameOf.ts';
import { refusalText, tryImagined } from './tryImagined.ts';
import type { ImaginedJob, WhatIf } from './types.ts';
import { allOrNone, inBestPlace } from './whatIfGang.ts';
import { withMoves } from './whatIfMoves.ts';

export interface WhatIfOptions {
  readonly world: World;
  /** Reads the claims that the template names, and makes the dry run of its Pod. */
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly allocation: Pick<AllocationState, 'snapshot' | 'podSlots' | 'cluster'>;
  readonly preemption: Pick<PreemptionController, 'propose' | 'poolWaits' | 'moves'>;
  readonly priorityClasses: PriorityClasses;
  readonly runner?: RunnerSource | undefined;
  readonly clusterPicksUser?: boolean | undefined;
  /** After this long, other work runs before the search for victims. Default: never. */
  readonly sliceMs?: number | undefined;
}

/**
 * Maximum number of instances to evaluate, because each is compared with every agent that has room.
 */
export const MAX_EVALUATED_INSTANCES = 100;
/** The maximum for a gang, whose answer depends on its last member. */
export const MAX_EVALUATED_MEMBERS = 500;

/** The allowance of an existing job follows from the stored job, and not from the imagined one. */
function withStoredAllowance(
  { serviceJobs }: World,
  { kind, job }: ImaginedJob,
): ImaginedJob['job'] {
  const allowance = kind === 'ServiceJob' && serviceJobs.get(job.metadata)?.status?.allowance;
  return allowance ? { ...job, status: { allowance } } : job;
}

/**
 * Predicts what the cluster would do with a job now, using the same functions as for existing jobs.
 */
export async function whatIf(options: WhatIfOptions, imagined: ImaginedJob): Promise<WhatIf> {
  const { world, clock, sliceMs = Number.POSITIVE_INFINITY } = options;
  const job = withStoredAllowance(world, imagined);
  const { kind, mayReadClaims, hidesOtherNamespaces = false } = imagined;
  const { namespace = '', uid } = job.metadata;
  const claims = mayReadClaims
    ? await gatherClaims(options, namespace, withoutClaimedVolumes(job.spec, job))
    : undefined;
  const trial = await tryImagined(options, { ...imagined, job });
  const anywhere = withClaims(withBudget(world, groupOf(kind, job, { world, trial })), claims);
  // The caller chooses the uid, but was authorized only for this namespace.
  const tasks = tasksOf(world, uid ?? '').filter(({ pod }) => pod.metadata.namespace === namespace);
  const members = { spec: job.spec, tasks, nowMs: clock.nowMs(), isImagined: true };
  const group = besideMembers(world, anywhere, members);
  const live = tasks.filter((task) => !task.terminal);
  const desired = concurrentInstances(
    job.spec,
    isPerAgent(job) ? countPerAgent(world, group, tasks) : job.spec.instances,
  );
  const wanted = Math.max(0, desired - live.length);
  const together = live.length === 0 ? (group.gang?.minCount ?? 0) : 0;
  const asked = Math.min(
    Math.max(MAX_EVALUATED_INSTANCES, together),
    MAX_EVALUATED_MEMBERS,
    wanted,
  );
  const counts = {
    running: live.length,
    wanted,
    asked,
    ...(hasInstanceClaims(job.spec)
      ? { unjudged: 'which agents can mount the claims of spec.volumeClaimTemplates' }
      : {}),
    ...(mayReadClaims || !hasClaims(podTemplateOf(job.spec))
      ? {}
      : {
          unjudged: `which agents can mount the job's volume claims, because you may not get persistentvolumeclaims in namespace ${namespace}`,
        }),
  };
  // A refusal of new Pods, or claims in use, matter only if the job asks for more instances.
  const blocked =
    asked === 0
      ? undefined
      : (refusalText(trial, imagined) ?? claims?.busy ?? whyNotTogether(claims, together));
  const fault =
    faultText(decideJobFault(job, group, gatherJobPolicy(world)), imagined, group.role) ??
    claims?.fault ??
    blocked;
  if (fault !== undefined) return { ...counts, starts: [], why: fault };
  if (asked === 0) return { ...counts, starts: [] };
  const nowMs = clock.nowMs();
  const open = withPoolWait(group, options.preemption.poolWaits.waitOf(group, nowMs));
  const pending = Array.from({ length: asked }, (_, instance) => ({
    group: open,
    instance,
    generation: 0,
    podName: `${job.metadata.name}-${instance}`,
    sinceMs: nowMs,
  }));
  const simulation = simulationFor(options, {
    role: group.role,
    tasks,
    namespace,
    hidesOtherNamespaces,
  });
  // Instances are placed one by one, and `allOrNone` then applies the rule of a gang.
  const { gang: _gang, ...single } = together > 0 ? inBestPlace(simulation, open, pending) : open;
  const request = {
    world,
    group: single,
    pending: pending.map((task) => ({ ...task, group: single })),
    claims,
  };
  const steps = startOrPreempt(options, simulation, { ...request, hidesOtherNamespaces });
  const answer = allOrNone({ ...counts, ...(await inSlices(steps, { clock, sliceMs })) }, together);
  return await withMoves(options, answer, { group: open, together });
}

interface Asker extends Pick<SimulationSources, 'role' | 'tasks'> {
  readonly namespace: string;
  readonly hidesOtherNamespaces: boolean;
}

/** Returns a simulation of the present cluster, whose reports name only what the caller may see. */
export function simulationFor(
  { world, clock, allocation }: WhatIfOptions,
  { role, tasks, namespace, hidesOtherNamespaces }: Asker,
): Simulation {
  const gathered = allocation.snapshot();
  const kept = quotaLedgerAt(gathered);
  return gatherSimulation({
    world,
    snapshot: gathered.snapshot,
    kept: hidesOtherNamespaces ? hideOtherNamespaces(kept, namespace) : kept,
    role,
    tasks,
    nowMs: clock.nowMs(),
    cluster: allocation.cluster(),
    podSlots: allocation.podSlots(),
  });
}

/** Explains why the claims keep a gang from starting `together` instances. */
function whyNotTogether(claims: ClaimsVerdict | undefined, together: number): string | undefined {
  const { starts = together } = startsOf(claims);
  return decideGangBlocked(together, { pending: together, retried: together, startable: starts });
}

/** Places the instances, and plans preemptions for those without room. */
function* startOrPreempt(
  options: WhatIfOptions,
  simulation: Simulation,
  { hidesOtherNamespaces, ...request }: StartRequest & { readonly hidesOtherNamespaces: boolean },
): Generator<void, Pick<WhatIf, 'starts' | 'why' | 'heldBack' | 'preempts'>> {
  const { agents: besides, next, whyNot } = startClaimed(simulation, request);
  const starts = countStarts(besides);
  if (next === undefined) return { starts, ...whyNot };
  const tasks = Math.max(1, request.pending.length - besides.length);
  const rest = { group: next.group, besides, tasks, whyNot, hidesOtherNamespaces };
  return { starts, ...(yield* preemptFor(options, rest)) };
}

export const countStarts = (agents: readonly AgentId[]): WhatIf['starts'] =>
  Array.from(
    Map.groupBy(agents, (agent) => agent),
    ([agent, { length }]) => ({ agent, instances: length }),
  );

interface Roomless extends Pick<StartResult, 'whyNot'> {
  readonly group: TaskGroup;
  /** The agents of the tasks that have room. */
  readonly besides: readonly AgentId[];
  readonly tasks: number;
  readonly hidesOtherNamespaces: boolean;
}

/** Plans preemptions for tasks without room, if their role may preempt. */
export function* preemptFor(
  { world, clock, preemption }: WhatIfOptions,
  { group, besides, tasks, whyNot, hidesOtherNamespaces }: Roomless,
): Generator<void, Pick<WhatIf, 'why' | 'heldBack' | 'preempts'>> {
  const nowMs = clock.nowMs();
  const fromMs = preemptsFromMs(gatherJobPolicy(world).roleOf.get(group.role), nowMs);
  if (fromMs === undefined) return whyNot;
  yield;
  const decision = preemption.propose(group, besides, tasks);
  const why =
    hidesOtherNamespaces && decision.noPlan?.kind === 'blocked'
      ? { ...decision, noPlan: { ...decision.noPlan, why: BLOCKED } }
      : decision;
  return { ...whyNot, ...withPreemption(whyNot.why, why, (fromMs - nowMs) / 1000) };
}

/** Replaces a reason that may name objects of other namespaces. */
const BLOCKED =
  'preemption is blocked, because the tasks that could make room may not be evicted now';

/**
 * Returns the error message to show. The `NamespaceNotAllowed` message lists the role's namespaces,
 * so it is replaced if other namespaces must be hidden.
 */
function faultText(
  fault: JobFault | undefined,
  imagined: ImaginedJob,
  role: string,
): string | undefined {
  const { job, hidesOtherNamespaces } = imagined;
  return fault?.reason === 'NamespaceNotAllowed' && hidesOtherNamespaces === true
    ? `role \`${role}\` may not be used from namespace ${job.metadata.namespace}; ask the platform team to add it to spec.namespaces of the Role`
    : fault?.message;
}

/** How many instances should run at the same time. */
function concurrentInstances(spec: ImaginedJob['job']['spec'], instances = 1): number {
  const { parallelism = instances } = 'parallelism' in spec ? spec : {};
  return Math.min(instances, parallelism);
}

interface StartResult {
  /** The agent of each instance that would start. */
  readonly agents: readonly AgentId[];
  /** The first instance without room. */
  readonly next: PendingTask | undefined;
  /** Why the remaining instances would wait, for capacity or for a claim. */
  readonly whyNot: Pick<WhatIf, 'why' | 'heldBack'>;
}

interface StartRequest {
  readonly world: World;
  readonly group: TaskGroup;
  readonly pending: readonly PendingTask[];
  readonly claims: ClaimsVerdict | undefined;
}

/** Places instances, but only as many as can get free devices. */
function startClaimed(simulation: Simulation, request: StartRequest): StartResult {
  const { pending, claims } = request;
  const most = claims?.most ?? pending.length;
  const started = startAll(simulation, { ...request, pending: pending.slice(0, most) });
  if (most >= pending.length || started.next !== undefined) return started;
  return {
    ...started,
    whyNot: { why: `there are free devices for only ${most} of the instances` },
  };
}

/**
 * If a claim can be mounted on only one agent, the first instance determines that agent, and the
 * other instances must fit there too.
 */
function startAll(
  simulation: Simulation,
  { world, group, pending, claims }: StartRequest,
): StartResult {
  const volume = claims?.oneByOne === true ? claims.exclusive : undefined;
  const [first] = volume === undefined ? [] : decideStarts(simulation, pending.slice(0, 1));
  if (volume === undefined || first === undefined) return startIn(simulation, pending);
  if (claims?.onePod !== undefined) {
    const why = `PersistentVolumeClaim ${claims.onePod} is ReadWriteOncePod, so only one Pod can mount it`;
    return { agents: [first], next: undefined, whyNot: pending.length > 1 ? { why } : {} };
  }
  const values = [hostnameOf(world, first)];
  const here = { attribute: 'hostname', operator: 'In', values, claim: volume } as const;
  const pinned = { ...group, constraints: [...group.constraints, here] };
  const followers = pending.slice(1).map((task) => ({ ...task, group: pinned }));
  const others = startIn(simulation, followers);
  return { ...others, agents: [first, ...others.agents] };
}

export function startIn(simulation: Simulation, pending: readonly PendingTask[]): StartResult {
  const agents = decideStarts(simulation, pending);
  const next = pending[agents.length];
  if (next === undefined) return { agents, next, whyNot: {} };
  const { summary, heldBack } = decidePendingReport(simulation, next.group);
  return { agents, next, whyNot: { why: summary, heldBack } };
}

/** Gives all jobs outside the namespace one common name, and lists them first. */
function hideOtherNamespaces(kept: QuotaLedger, namespace: string): QuotaLedger {
  const isOwn = ({ jobKey }: LedgerEntry): boolean => parseJobKey(jobKey).namespace === namespace;
  const others = kept.filter((room) => !isOwn(room));
  return [
    ...others.map((room) => ({ ...room, jobKey: 'jobs of other namespaces' })),
    ...kept.filter(isOwn),
  ];
}

/** Adds the preemption that the next instance would start, or the reason why it would start none. */
function withPreemption(
  why: string | undefined,
  { plans, noPlan, takesHeldRoom }: Decision,
  afterSeconds: number,
): Pick<WhatIf, 'why' | 'preempts'> {
  const told =
    why && noPlan
      ? {
          why: `${why}; ${plans.length === 0 ? '' : `beyond ${plans.length} instance(s), `}${noPlan.why}`,
        }
      : {};
  const plan =
    plans.find(({ victims, rescind }) => victims.length + rescind.length > 0) ??
    (takesHeldRoom ? plans[0] : undefined);
  if (plan === undefined) return told;
  const inAll = {
    instances: plans.length,
    victims: plans.flatMap(({ victims }) => victims).length,
  };
  const victims = plan.victims.map(({ key, jobKey, framework, role }) => ({
    pod: key,
    job: jobKey ?? `Framework//${framework}`,
    role,
  }));
  return {
    ...told,
    preempts: { agent: plan.agent.id, afterSeconds, victims, offers: plan.rescind.length, inAll },
  };
}
