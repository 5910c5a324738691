import { dominantShare } from '../../../common/model/dominantShare.ts';
import { JOBS_FRAMEWORK } from '../../../common/model/ids.ts';
import { NO_RESOURCES, type Resources, sumOf, times } from '../../../common/model/resources.ts';
import type { AccessScope } from '../../../common/ports/access.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { AGENTS, FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import { consumptionWithoutOffers } from '../allocator/quotaCheck.ts';
import { RoleSums } from '../allocator/roleSums.ts';
import type { AllocatorSnapshot, RoleConsumption } from '../allocator/types.ts';
import { nodeCapacity } from '../capacity/agents.ts';
import { roleTableOf } from '../capacity/roleTable.ts';
import type { RoleView } from '../capacity/roleView.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';
import { offerSums, type Sums, Tally, withSubRoles } from '../capacity/sums.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import type { JobSizing } from '../jobs/sizing/measurements.ts';
import type { SizingBook } from '../jobs/sizing/sizingBook.ts';
import { atOnce, inSlices, mapInSteps } from '../runtime/inSlices.ts';
import { viewBudgetOf } from '../runtime/turnBudget.ts';
import type { World } from '../runtime/world.ts';
import type { ShareBook } from '../sharing/shareBook.ts';
import { ownerKeyOfPod, shownJobOf } from '../tasks/shownJob.ts';
import { gatedGuests, whyGated } from './gatedGuests.ts';
import { type JobTasks, type TaskTotals, taskTotalSteps } from './taskTotals.ts';
import type { AgentView, JobView, TaskRow, ViewRows } from './types.ts';

export interface ViewInput {
  readonly world: World;
  readonly gathered: GatheredSnapshot;
  readonly usage: UsageBoard;
  /** If omitted, the usage of jobs is not measured. */
  readonly sizing?: Pick<SizingBook, 'of' | 'savesOf' | 'guests'>;
  /** Returns undefined while this process does not know the waiting tasks. */
  readonly shares?: () => ShareBook | undefined;
}

const SLICE_MS = 4;

/** The views read every task. Whoever needs them regularly runs their steps with this. */
export const inViewSlices = <T>(steps: Generator<void, T>, clock: Clock, weight = 1): Promise<T> =>
  inSlices(steps, { clock, sliceMs: SLICE_MS, budget: viewBudgetOf(clock), weight });

export const roleViews = (input: ViewInput) => atOnce(roleViewSteps(input));
export const jobViews = (input: ViewInput) => atOnce(jobViewSteps(input));
export const agentViews = (input: ViewInput) => atOnce(agentViewSteps(input));

/** Returns one row for each role with an object, a quota, live tasks or offers. */
export function* roleViewSteps(input: ViewInput) {
  return yield* roleRows(input, yield* totalsOf(input), []);
}

export function* jobViewSteps(input: ViewInput) {
  return yield* jobRows(input, yield* totalsOf(input));
}

export function* agentViewSteps(input: ViewInput) {
  return yield* agentRows(input, yield* totalsOf(input));
}

/** Returns the rows of roles, jobs and agents, which then describe the same moment. */
export function* allViewSteps(input: ViewInput): Generator<void, ViewRows> {
  const totals = yield* totalsOf(input);
  return {
    roles: yield* roleRows(input, totals, []),
    jobs: yield* jobRows(input, totals),
    agents: yield* agentRows(input, totals),
  };
}

export type Totals = TaskTotals & Pick<RoleConsumption, 'consumed'>;

export function* totalsOf({ gathered, usage }: ViewInput): Generator<void, Totals> {
  // Read first, because the running sums are cheapest for the newest snapshot.
  const { consumed } = consumptionWithoutOffers(gathered.snapshot);
  yield;
  return { consumed, ...(yield* taskTotalSteps(gathered, usage)) };
}

function sumsOf(tallies: readonly (Tally | undefined)[], offers: Totals['offers'] = []): Sums {
  const total = new Tally();
  for (const tally of tallies) if (tally !== undefined) total.add(tally.sums());
  for (const offer of offers) total.add(offerSums(offer));
  return total.sums();
}

const tallyOf = ({ tally }: JobTasks): Tally => tally;

/** Also returns a row for each role in `more`. */
export function* roleRows(
  { world, gathered, sizing, shares }: ViewInput,
  { consumed, ofJobs, offers }: Totals,
  more: Iterable<string>,
): Generator<void, readonly RoleView[]> {
  const table = roleTableOf(world.roles.list(), world.quotas.list());
  const jobsOf = Map.groupBy(ofJobs, ({ role }) => role);
  const offersTo = Map.groupBy(offers, (offer): string => offer.role);
  const reserved = reservedByRole(gathered.snapshot);
  yield;
  const unlisted = new Set<string>([...jobsOf.keys(), ...offersTo.keys(), ...more]);
  for (const spec of table.specs) unlisted.delete(spec.path);
  const bare = [...unlisted].map((path) => ({
    path,
    weightMilli: 1000,
    guarantees: NO_RESOURCES,
    limits: NO_RESOURCES,
  }));
  const rows = yield* mapInSteps([...table.specs, ...bare], (spec) => {
    const jobs = jobsOf.get(spec.path) ?? [];
    return {
      role: spec.path,
      weight: spec.weightMilli / 1000,
      guaranteed: spec.guarantees,
      limit: spec.limits,
      reserved: reserved.get(spec.path) ?? NO_RESOURCES,
      consumed: consumed.get(spec.path) ?? NO_RESOURCES,
      ...sumsOf(jobs.map(tallyOf), offersTo.get(spec.path)),
      saves: sumOf(jobs.map((job) => savesOf(job, sizing))),
    };
  });
  const treeSums = withSubRoles(rows);
  const total = sumOf(gathered.snapshot.agents.map((agent) => agent.total));
  yield;
  const book = shares?.();
  return yield* mapInSteps(rows, (row) => ({
    ...row,
    ...(book && { entitlement: book.entitlementOf(row.role), borrowed: book.borrowedBy(row.role) }),
    dominantSharePpm: Math.round(1e6 * dominantShare(treeSums(row.role).allocated, total).share),
  }));
}

function savesOf({ job, areGuests, tasks }: JobTasks, sizing: ViewInput['sizing']): Resources {
  if (sizing === undefined) return NO_RESOURCES;
  return areGuests
    ? sumOf(tasks.map((task) => sizing.guests.savesOf(task)))
    : times(sizing.savesOf(job), tasks.length);
}

function reservedByRole({ agents }: AllocatorSnapshot): ReadonlyMap<string, Resources> {
  const sums = new RoleSums();
  for (const agent of agents)
    for (const reservation of agent.reservations) sums.add(reservation.role, reservation.resources);
  return sums.withSubRoles();
}

function* jobRows(input: ViewInput, { ofJobs }: Totals): Generator<void, readonly JobView[]> {
  const { own = [], guests = [] } = Object.groupBy(ofJobs, (tasks) =>
    tasks.areGuests ? 'guests' : 'own',
  );
  return [...(yield* ownJobViews(input, own)), ...(yield* ownerViews(input, guests))];
}

/** Returns one row for each owner of guests and role, even if all its Pods are gated. */
function* ownerViews(
  { world, sizing }: ViewInput,
  guests: readonly JobTasks[],
): Generator<void, readonly JobView[]> {
  const tasksOf = new Map(guests.map((tasks) => [`${tasks.job}/${tasks.role}`, tasks]));
  const gatedOf = Map.groupBy(
    gatedGuests(world),
    ({ pod }): string => `${ownerKeyOfPod(pod)}/${pod.guest?.role}`,
  );
  return yield* mapInSteps(new Set([...tasksOf.keys(), ...gatedOf.keys()]), (row) => {
    const [kind = '', namespace = '', job = '', ...role] = row.split('/');
    const [live, gated] = [tasksOf.get(row), gatedOf.get(row)];
    return {
      kind,
      namespace,
      job,
      role: role.join('/'),
      ...sumsOf([live?.tally]),
      ...sizingOf(sizing?.guests.of(live?.tasks ?? [])),
      ...(gated && { gated: { pods: gated.length, why: whyGated(gated) } }),
    };
  });
}

function* ownJobViews(
  { sizing }: ViewInput,
  own: readonly JobTasks[],
): Generator<void, readonly JobView[]> {
  const byJob = Map.groupBy(own, ({ job }) => job);
  return yield* mapInSteps(byJob, ([key, byRole]) => {
    const [kind = '', namespace = '', ...name] = key.split('/');
    return {
      kind,
      namespace,
      job: name.join('/'),
      role: byRole[0]?.role ?? '',
      ...sumsOf(byRole.map(tallyOf)),
      ...sizingOf(sizing?.of(key)),
    };
  });
}

const sizingOf = (sizing: JobSizing | undefined): Pick<JobView, 'sizing'> =>
  sizing === undefined ? {} : { sizing };

function* agentRows(
  { world, gathered }: ViewInput,
  { byAgent, offers }: Totals,
): Generator<void, readonly AgentView[]> {
  const offersOn = Map.groupBy(offers, (offer) => offer.agent);
  return yield* mapInSteps(gathered.snapshot.agents, (agent) => {
    const node = world.nodes.get({ name: agent.id });
    return {
      agent: agent.id,
      capacity: node === undefined ? NO_RESOURCES : nodeCapacity(node),
      foreign: gathered.ledger.foreign.get(agent.id) ?? NO_RESOURCES,
      ...sumsOf([byAgent.get(agent.id)], offersOn.get(agent.id)),
      revocableCapacity: agent.revocable,
      schedulable: agent.schedulable,
      reason: agent.unschedulableReason,
    };
  });
}

export function taskRows({ gathered, usage }: ViewInput): readonly TaskRow[] {
  return gathered.ledger.tasks.map((task) => ({
    namespace: task.pod.metadata.namespace ?? '',
    name: task.pod.metadata.name,
    framework: task.framework,
    role: task.role,
    job: shownJobOf(task),
    agent: task.agent,
    state: task.state.state,
    message: task.state.message,
    allocated: task.resources,
    used: usage.usedBy(task),
    revocable: task.revocable,
  }));
}

/** Ids of the frameworks that have not been torn down, including Mezzo's own. */
export function liveFrameworks({ frameworks }: Pick<World, 'frameworks'>): ReadonlySet<string> {
  const ids = frameworks
    .list()
    .filter(({ status }) => status?.completed !== true)
    .flatMap(({ spec }) => spec.frameworkId ?? []);
  return new Set([JOBS_FRAMEWORK, ...ids]);
}

/**
 * Maps each framework id to the users who may see the framework: its own principal, and users with
 * permission to list its Framework object. Mezzo's own framework has no Framework object.
 */
export function frameworkAccesses({
  frameworks,
}: Pick<World, 'frameworks'>): ReadonlyMap<string, AccessScope> {
  const accesses = new Map<string, AccessScope>([[JOBS_FRAMEWORK, { ref: AGENTS }]]);
  for (const { metadata, spec } of frameworks.list())
    if (spec.frameworkId !== undefined)
      accesses.set(spec.frameworkId, {
        ref: FRAMEWORKS,
        namespace: metadata.namespace,
        owner: spec.principal,
      });
  return accesses;
}
