import {
  type FrameworkId,
  frameworkId,
  JOBS_FRAMEWORK,
  type OfferId,
} from '../../../../common/model/ids.ts';
import { type FrameworkObject, frameworkIdOf } from '../../../../common/schema/mezzoKinds.ts';
import type { PortRange } from '../../mesos/frameworks/pod/podConfig.ts';
import type { FrameworkSummary } from '../../mesos/frameworks/types.ts';
import type { Offer } from '../../offers/types.ts';
import { filterInSteps } from '../../runtime/inSlices.ts';
import type { World } from '../../runtime/world.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { portsField, sumOfHoldings, sumOfHoldingsInSteps } from './holdings.ts';
import type { TaskIndex } from './taskIndex.ts';
import type { ViewedFramework } from './types.ts';

export interface FrameworkSources {
  readonly world: World;
  /** The hub's frameworks; empty while this process is not the leader. */
  readonly summaries: readonly FrameworkSummary[];
  readonly outstanding: (framework: FrameworkId) => readonly Offer[];
  /** The ports in one offer. */
  readonly portsIn: (offer: OfferId) => readonly PortRange[];
}

type WithoutTasks = Omit<ViewedFramework, 'allocated'>;

/** Returns Mezzo's own job scheduler, and each framework that has an id. */
export function frameworksWithoutTasks(input: FrameworkSources): readonly WithoutTasks[] {
  const summaryOf = new Map(input.summaries.map((summary) => [summary.id, summary]));
  return [
    jobsFramework(input),
    ...input.world.frameworks.list().flatMap((object) => {
      const id = frameworkIdOf(object);
      return id === undefined ? [] : [viewedFramework(input, object, summaryOf.get(id))];
    }),
  ];
}

/** Adds the allocated resources. The job scheduler is listed only while it has tasks or offers. */
export function* withTasks(
  frameworks: readonly WithoutTasks[],
  index: TaskIndex,
): Generator<void, readonly ViewedFramework[]> {
  const viewed: ViewedFramework[] = [];
  for (const framework of frameworks) {
    const isOwn = framework.objectName === undefined;
    const { byBucket, liveByRole } = index.of(framework.id);
    const live = isOwn
      ? byBucket.live
      : yield* filterInSteps(byBucket.live, ({ namespace }) => namespace === framework.namespace);
    const roles = isOwn
      ? [...new Set([...liveByRole.keys(), ...framework.offers.map(({ role }) => role)])].toSorted()
      : framework.roles;
    if (!isOwn || roles.length > 0)
      viewed.push({ ...framework, roles, allocated: yield* sumOfHoldingsInSteps(live) });
  }
  return viewed;
}

/** The job scheduler has no Framework object and no stream. */
function jobsFramework(input: FrameworkSources): WithoutTasks {
  return {
    id: JOBS_FRAMEWORK,
    name: JOBS_FRAMEWORK,
    user: '',
    hostname: '',
    webuiUrl: '',
    namespace: undefined,
    objectName: undefined,
    principal: undefined,
    roles: [],
    capabilities: ['REVOCABLE_RESOURCES', 'GPU_RESOURCES', 'PARTITION_AWARE', 'MULTI_ROLE'],
    failoverTimeoutMs: 0,
    connected: true,
    completed: false,
    registeredMs: undefined,
    reregisteredMs: undefined,
    unregisteredMs: undefined,
    ...offersOf(input, input.outstanding(JOBS_FRAMEWORK)),
    counts: undefined,
  };
}

function viewedFramework(
  input: FrameworkSources,
  object: FrameworkObject,
  summary: FrameworkSummary | undefined,
): WithoutTasks {
  const { metadata, spec, status } = object;
  const id = frameworkIdOf(object) ?? metadata.name;
  const completed = summary?.completed ?? status?.completed === true;
  const { sent = 0, accepted = 0, declined = 0, rescinded = 0 } = status?.offers ?? {};
  const createdMs = timeOf(metadata.creationTimestamp);
  const subscribedMs = timeOf(status?.subscribedAt);
  return {
    id,
    name: spec.frameworkName ?? metadata.name,
    user: spec.user ?? '',
    hostname: spec.hostname ?? '',
    webuiUrl: spec.webuiUrl ?? '',
    namespace: metadata.namespace,
    objectName: metadata.name,
    principal: spec.principal,
    roles: spec.roles ?? [],
    capabilities: spec.capabilities ?? [],
    failoverTimeoutMs: (spec.failoverTimeoutSeconds ?? 0) * 1000,
    connected: summary?.connected ?? status?.connected === true,
    completed,
    registeredMs: createdMs,
    reregisteredMs: subscribedMs,
    unregisteredMs: completed ? timeOf(status?.disconnectedAt) : undefined,
    ...offersOf(input, completed ? [] : input.outstanding(frameworkId(id))),
    counts: { sent, accepted, declined, rescinded },
  };
}

function offersOf(
  { portsIn }: Pick<FrameworkSources, 'portsIn'>,
  offers: readonly Offer[],
): Pick<ViewedFramework, 'offered' | 'offers'> {
  const viewed = offers.map(({ id, agent, role, resources, revocable, reserved }) => ({
    id,
    agent,
    role,
    resources,
    revocable,
    ...portsField(portsIn(id)),
    reserved,
  }));
  return { offered: sumOfHoldings(viewed), offers: viewed };
}
