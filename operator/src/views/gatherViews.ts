import { dominantShare } from '../../../common/model/dominantShare.ts';
import { frameworkNameOf } from '../../../common/model/frameworkName.ts';
import { JOBS_FRAMEWORK } from '../../../common/model/ids.ts';
import type { NamespacedKey } from '../../../common/model/keys.ts';
import { isOwnerKey } from '../../../common/model/ownerKey.ts';
import { NO_RESOURCES, type Resources, sumOf, times } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { sortedWithin } from '../../../common/model/rowsWithin.ts';
import type { AccessScope } from '../../../common/ports/access.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { AGENTS, FRAMEWORKS, type FrameworkObject } from '../../../common/schema/mezzoKinds.ts';
import { pastSharesOf } from '../allocator/effectiveWeight.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import type { ClusterTotals } from '../allocator/types.ts';
import { roleTableOf } from '../capacity/roleTable.ts';
import type { RoleView } from '../capacity/roleView.ts';
import { shownConsumed } from '../capacity/shownConsumed.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';
import { frameworkOfSums, withOffers } from '../capacity/sums.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import type { JobSizing } from '../jobs/sizing/measurements.ts';
import type { SizingBook } from '../jobs/sizing/sizingBook.ts';
import type { Offer } from '../offers/types.ts';
import { quotaLedgerAt } from '../placement/clusterFigures.ts';
import { atOnce, inSlices, mapInSteps } from '../runtime/inSlices.ts';
import type { World } from '../runtime/world.ts';
import type { ShareBooks } from '../sharing/shareBooks.ts';
import { frameworksById, shownFrameworkOf } from '../tasks/shownFramework.ts';
import { ownerKeyOfPod, shownJobOf } from '../tasks/shownJob.ts';
import { firstWithReason, gatedGuests } from './gatedGuests.ts';
import { nodeFigures } from './nodeFigures.ts';
import { poolShares } from './poolViews.ts';
import type { AgentView, JobView, TaskRow } from './types.ts';

export interface ViewInput {
  readonly world: World;
  readonly gathered: GatheredSnapshot;
  readonly totals: ClusterTotals;
  readonly offers: readonly Offer[];
  readonly usage: UsageBoard;
  /** If omitted, the usage of jobs is not measured. */
  readonly sizing?: Pick<SizingBook, 'of' | 'savesOf' | 'guests'>;
  /** Returns undefined while this process does not know the waiting tasks. */
  readonly shares?: () => ShareBooks | undefined;
}

const SLICE_MS = 4;

/** Runs a view that reads every task as background work. */
export const inViewSlices = <T>(steps: Generator<void, T>, clock: Clock): Promise<T> =>
  inSlices(steps, { clock, sliceMs: SLICE_MS });

export const roleViews = (input: ViewInput, paths?: Iterable<string>) =>
  atOnce(roleViewSteps(input, paths));
export const jobViews = (input: ViewInput) => atOnce(jobViewSteps(input));
export const agentViews = (input: ViewInput) => atOnce(agentViewSteps(input));

/** Returns the roles with an object, a quota, live tasks or offers; with `root`, of its subtree. */
export function shownRoles(
  { world, usage, offers }: ViewInput,
  root?: string,
): ReadonlySet<string> {
  const { specs } = roleTableOf(world.roles.list(), world.quotas.list());
  const paths = [
    ...(root === undefined ? specs : sortedWithin(specs, root)).map(({ path }) => path),
    ...usage.sums().roles.keys(),
    ...offers.map(({ role }) => role),
  ];
  return new Set(paths.filter((path) => root === undefined || isWithin(path, root)));
}

export function* roleViewSteps(
  input: ViewInput,
  paths: Iterable<string> = shownRoles(input),
): Generator<void, readonly RoleView[]> {
  const { world, totals, offers, usage, shares } = input;
  const specs = specsByPath(roleTableOf(world.roles.list(), world.quotas.list()).specs);
  const offersTo = Map.groupBy(offers, (offer): string => offer.role);
  const [sums, book] = [usage.sums(), shares?.()];
  const ledger = quotaLedgerAt(input.gathered);
  return yield* mapInSteps(paths, (role) => {
    const { weightMilli = 1000, guarantees = {}, limits = {} } = specs.get(role) ?? {};
    const { share } = dominantShare(sums.subtrees.of(role).allocated, totals.total);
    const charged = totals.consumption.consumed.get(role) ?? NO_RESOURCES;
    const pools = poolShares({ world, totals, ledger, book }, role);
    const pastUse = pastSharesOf(input.gathered.snapshot.roles, role);
    return {
      role,
      weight: weightMilli / 1000,
      guaranteed: guarantees,
      limit: limits,
      reserved: totals.reserved.get(role) ?? NO_RESOURCES,
      consumed: shownConsumed(ledger, { role, limits }, charged),
      ...withOffers(sums.roles.of(role), offersTo.get(role)),
      saves: savesIn(input, role),
      ...(book && { entitlement: book.entitlementOf(role), borrowed: book.borrowedBy(role) }),
      dominantSharePpm: Math.round(1e6 * share),
      ...(pools && { pools }),
      ...(pastUse.length > 0 && { pastUse }),
    };
  });
}

function savesIn({ usage, sizing }: ViewInput, role: string): Resources {
  if (sizing === undefined) return NO_RESOURCES;
  const jobs = usage.sums().jobsIn(role);
  const savesOf = (job: string): Resources =>
    isOwnerKey(job)
      ? sizing.guests.savesOf(job, role)
      : times(sizing.savesOf(job), jobs.of(job).tasks);
  return sumOf(Array.from(jobs.keys(), savesOf));
}

/**
 * Returns one row for each job and framework with live tasks. An owner of guests has one row for
 * each role, even if all its Pods are gated.
 */
export function* jobViewSteps({
  world,
  usage,
  sizing,
}: ViewInput): Generator<void, readonly JobView[]> {
  const sums = usage.sums();
  const gatedOf = Map.groupBy(
    gatedGuests(world),
    ({ pod }): string => `${ownerKeyOfPod(pod)}/${pod.guest?.role}`,
  );
  const [roleOf, owners] = [new Map<string, string>(), new Set<string>()];
  // Sorted, so that a job or framework with several roles is always shown in the same one.
  for (const role of [...sums.roles.keys()].toSorted())
    for (const job of sums.jobsIn(role).keys())
      if (isOwnerKey(job)) owners.add(`${job}/${role}`);
      else if (!roleOf.has(job)) roleOf.set(job, role);
  const jobs = yield* mapInSteps(roleOf, ([key, role]) => {
    return { ...namesIn(world, key), role, ...sums.jobs.of(key), ...sizingOf(sizing?.of(key)) };
  });
  const guests = yield* mapInSteps(new Set([...owners, ...gatedOf.keys()]), (row) => {
    const [kind = '', namespace = '', job = '', ...path] = row.split('/');
    const [key, role, gated] = [`${kind}/${namespace}/${job}`, path.join('/'), gatedOf.get(row)];
    return {
      kind,
      namespace,
      job,
      role,
      ...sums.jobsIn(role).of(key),
      ...sizingOf(sizing?.guests.of(key, role)),
      ...(gated && { gated: { pods: gated.length, why: firstWithReason(gated)?.why } }),
    };
  });
  return [...jobs, ...guests];
}

/** Returns the fields that name the row of a key of the running sums. */
function namesIn(
  world: World,
  key: string,
): Pick<JobView, 'kind' | 'namespace' | 'job' | 'framework'> {
  const framework = frameworkOfSums(key);
  if (framework === undefined) {
    const [kind = '', namespace = '', ...name] = key.split('/');
    return { kind, namespace, job: name.join('/') };
  }
  const object = frameworksById(world).get(framework);
  const { namespace = '', name = framework } = object ? nameOf(object) : {};
  return { kind: FRAMEWORKS.kind, namespace, job: name, framework };
}

const nameOf = (object: FrameworkObject): NamespacedKey => ({
  namespace: object.metadata.namespace ?? '',
  name: frameworkNameOf(object),
});

const sizingOf = (sizing: JobSizing | undefined): Pick<JobView, 'sizing'> =>
  sizing === undefined ? {} : { sizing };

export function* agentViewSteps(
  { world, gathered, offers, usage }: ViewInput,
  { hasFigures = false } = {},
): Generator<void, readonly AgentView[]> {
  const [sums, offersOn] = [usage.sums(), Map.groupBy(offers, (offer) => offer.agent)];
  return yield* mapInSteps(gathered.snapshot.agents, (agent) => {
    const own = withOffers(sums.agents.of(agent.id), offersOn.get(agent.id));
    return {
      agent: agent.id,
      ...(agent.pool && { pool: agent.pool.name }),
      capacity: agent.allocatable ?? agent.total,
      foreign: gathered.ledger.foreign.get(agent.id) ?? NO_RESOURCES,
      ...own,
      ...(hasFigures && { figures: nodeFigures(world, agent, own) }),
      revocableCapacity: agent.revocable,
      schedulable: agent.schedulable,
      reason: agent.unschedulableReason,
    };
  });
}

export function taskRows({ world, gathered, usage }: ViewInput): readonly TaskRow[] {
  return gathered.ledger.tasks.map((task) => ({
    namespace: task.pod.metadata.namespace ?? '',
    name: task.pod.metadata.name,
    framework: task.framework,
    role: task.role,
    job: shownJobOf(task) ?? shownFrameworkOf(world, task),
    agent: task.agent,
    state: task.state.state,
    message: task.state.message,
    allocated: task.resources,
    used: usage.usedBy(task),
    revocable: task.revocable,
  }));
}

/** The names of the external frameworks that have not been torn down, by id. */
export function liveFrameworks(
  world: Pick<World, 'frameworks'>,
): ReadonlyMap<string, NamespacedKey> {
  const live = [...frameworksById(world)].filter(([, { status }]) => status?.completed !== true);
  return new Map(live.map(([id, object]) => [id, nameOf(object)]));
}

/**
 * Maps each framework id to the users who may see the framework: its own principal, and users with
 * permission to list its Framework object. Mezzo's own framework has no Framework object.
 */
export function frameworkAccesses(
  world: Pick<World, 'frameworks'>,
): ReadonlyMap<string, AccessScope> {
  const accesses = new Map<string, AccessScope>([[JOBS_FRAMEWORK, { ref: AGENTS }]]);
  for (const [id, { metadata, spec }] of frameworksById(world))
    accesses.set(id, { ref: FRAMEWORKS, namespace: metadata.namespace, owner: spec.principal });
  return accesses;
}
