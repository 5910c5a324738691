import { dominantShare } from '../../../common/model/dominantShare.ts';
import { JOBS_FRAMEWORK } from '../../../common/model/ids.ts';
import { NO_RESOURCES, type Resources, sumOf, times } from '../../../common/model/resources.ts';
import type { AccessScope } from '../../../common/ports/access.ts';
import { AGENTS, FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import { consumptionWithoutOffers } from '../allocator/quotaCheck.ts';
import { RoleSums } from '../allocator/roleSums.ts';
import type { AllocatorSnapshot } from '../allocator/types.ts';
import { nodeCapacity } from '../capacity/agents.ts';
import { roleTableOf } from '../capacity/roleTable.ts';
import type { RoleView } from '../capacity/roleView.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';
import { countSums, withSubRoles } from '../capacity/sums.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import { ownerKeyOfPod, shownJobOf } from '../guests/shownJob.ts';
import type { JobSizing } from '../jobs/sizing/measurements.ts';
import type { SizingBook } from '../jobs/sizing/sizingBook.ts';
import { atOnce, groupInSteps, mapInSteps } from '../runtime/inSlices.ts';
import type { World } from '../runtime/world.ts';
import type { ShareBook } from '../sharing/shareBook.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { gatedGuests, whyGated } from './gatedGuests.ts';
import type { AgentView, JobView, TaskRow } from './types.ts';

export interface ViewInput {
  readonly world: World;
  readonly gathered: GatheredSnapshot;
  readonly usage: UsageBoard;
  /** If omitted, the usage of jobs is not measured. */
  readonly sizing?: Pick<SizingBook, 'of' | 'savesOf' | 'guests'>;
  /** Returns undefined while this process does not know the waiting tasks. */
  readonly shares?: () => ShareBook | undefined;
}

/** The views read every task. Whoever needs them regularly runs their steps in slices of this time. */
export const VIEW_SLICE_MS = 4;

export const roleViews = (input: ViewInput, more?: Iterable<string>) =>
  atOnce(roleViewSteps(input, more));
export const jobViews = (input: ViewInput) => atOnce(jobViewSteps(input));
export const agentViews = (input: ViewInput) => atOnce(agentViewSteps(input));

function* offersIn({ allocations }: AllocatorSnapshot) {
  const byKind = yield* groupInSteps(allocations, ({ kind }) => kind);
  return byKind.get('offer') ?? [];
}

/**
 * Returns one row for each role with an object, a quota, live tasks or offers, and for each role
 * in `more`.
 */
export function* roleViewSteps(
  { world, gathered, usage, sizing, shares }: ViewInput,
  more: Iterable<string> = [],
): Generator<void, readonly RoleView[]> {
  const table = roleTableOf(world.roles.list(), world.quotas.list());
  // Read first, because the running sums are cheapest for the newest snapshot.
  const { consumed } = consumptionWithoutOffers(gathered.snapshot);
  yield;
  const tasksOf = yield* groupInSteps(gathered.ledger.tasks, (task): string => task.role);
  const offersTo = Map.groupBy(yield* offersIn(gathered.snapshot), (offer): string => offer.role);
  const reserved = reservedByRole(gathered.snapshot);
  yield;
  const unlisted = new Set<string>([...tasksOf.keys(), ...offersTo.keys(), ...more]);
  for (const spec of table.specs) unlisted.delete(spec.path);
  const bare = [...unlisted].map((path) => ({
    path,
    weightMilli: 1000,
    guarantees: NO_RESOURCES,
    limits: NO_RESOURCES,
  }));
  const rows = yield* mapInSteps([...table.specs, ...bare], (spec) => {
    const tasks = tasksOf.get(spec.path) ?? [];
    return {
      role: spec.path,
      weight: spec.weightMilli / 1000,
      guaranteed: spec.guarantees,
      limit: spec.limits,
      reserved: reserved.get(spec.path) ?? NO_RESOURCES,
      consumed: consumed.get(spec.path) ?? NO_RESOURCES,
      ...countSums(tasks, offersTo.get(spec.path) ?? [], usage),
      saves: savesOf(tasks, sizing),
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

function savesOf(tasks: readonly TaskView[], sizing: ViewInput['sizing']): Resources {
  if (sizing === undefined) return NO_RESOURCES;
  const { own = [], guests = [] } = byOrigin(tasks);
  const byJob = Map.groupBy(own, (task) => task.jobKey ?? '');
  return sumOf([
    ...[...byJob].map(([key, { length }]) => times(sizing.savesOf(key), length)),
    ...guests.map((task) => sizing.guests.savesOf(task)),
  ]);
}

function reservedByRole({ agents }: AllocatorSnapshot): ReadonlyMap<string, Resources> {
  const sums = new RoleSums();
  for (const agent of agents)
    for (const reservation of agent.reservations) sums.add(reservation.role, reservation.resources);
  return sums.withSubRoles();
}

const byOrigin = (tasks: readonly TaskView[]) =>
  Object.groupBy(tasks, ({ pod }) => (pod.guest === undefined ? 'own' : 'guests'));

export function* jobViewSteps(input: ViewInput): Generator<void, readonly JobView[]> {
  const byIsOwn = yield* groupInSteps(
    input.gathered.ledger.tasks,
    ({ pod }) => pod.guest === undefined,
  );
  const own = yield* ownJobViews(input, byIsOwn.get(true) ?? []);
  return [...own, ...(yield* ownerViews(input, byIsOwn.get(false) ?? []))];
}

/** Returns one row for each owner of guests and role, even if all its Pods are gated. */
function* ownerViews(
  { world, usage, sizing }: ViewInput,
  guests: readonly TaskView[],
): Generator<void, readonly JobView[]> {
  const rowOf = ({ pod }: Pick<TaskView, 'pod'>) => `${ownerKeyOfPod(pod)}/${pod.guest?.role}`;
  const [tasksOf, gatedOf] = [
    yield* groupInSteps(guests, rowOf),
    Map.groupBy(gatedGuests(world), rowOf),
  ];
  return yield* mapInSteps(new Set([...tasksOf.keys(), ...gatedOf.keys()]), (row) => {
    const [kind = '', namespace = '', job = '', ...role] = row.split('/');
    const [tasks = [], gated] = [tasksOf.get(row), gatedOf.get(row)];
    return {
      kind,
      namespace,
      job,
      role: role.join('/'),
      ...countSums(tasks, [], usage),
      ...sizingOf(sizing?.guests.of(tasks)),
      ...(gated && { gated: { pods: gated.length, why: whyGated(gated) } }),
    };
  });
}

function* ownJobViews(
  { usage, sizing }: ViewInput,
  own: readonly TaskView[],
): Generator<void, readonly JobView[]> {
  const byJob = yield* groupInSteps(own, (task) => task.jobKey ?? `Framework//${task.framework}`);
  return yield* mapInSteps(byJob, ([key, tasks]) => {
    const [kind = '', namespace = '', ...name] = key.split('/');
    return {
      kind,
      namespace,
      job: name.join('/'),
      role: tasks[0]?.role ?? '',
      ...countSums(tasks, [], usage),
      ...sizingOf(sizing?.of(key)),
    };
  });
}

const sizingOf = (sizing: JobSizing | undefined): Pick<JobView, 'sizing'> =>
  sizing === undefined ? {} : { sizing };

export function* agentViewSteps({
  world,
  gathered,
  usage,
}: ViewInput): Generator<void, readonly AgentView[]> {
  const tasksOf = yield* groupInSteps(gathered.ledger.tasks, (task) => task.agent);
  const offersOn = Map.groupBy(yield* offersIn(gathered.snapshot), (offer) => offer.agent);
  return yield* mapInSteps(gathered.snapshot.agents, (agent) => {
    const node = world.nodes.get({ name: agent.id });
    return {
      agent: agent.id,
      capacity: node === undefined ? NO_RESOURCES : nodeCapacity(node),
      foreign: gathered.ledger.foreign.get(agent.id) ?? NO_RESOURCES,
      ...countSums(tasksOf.get(agent.id) ?? [], offersOn.get(agent.id) ?? [], usage),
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
