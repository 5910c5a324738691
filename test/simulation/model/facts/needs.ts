import { equalJson } from '../../../../common/model/hash.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  FRAMEWORKS,
  type FrameworkObject,
  type JobObject,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { habitsOf } from '../../frameworkJobs.ts';
import { isFragileStep } from '../../guests/guestFacts.ts';
import { type Job, readJob } from '../observed/cluster.ts';
import { readRequests } from './amounts.ts';
import {
  countFinished,
  jobRank,
  neededMembers,
  roleIn,
  sizeOf,
  type Waiter,
  waitersSince,
} from './demand.ts';
import type { Facts } from './facts.ts';
import { topologyKeyOf } from './gang.ts';
import { listedPools } from './nodePools.ts';
import { isActive, type PodRecord } from './podRecord.ts';

/** Waiting work in the terms of `model/fit/reference.ts`. */
export interface Need extends Waiter {
  /** Each revision or part that may have waited. */
  readonly shapes: readonly Job[];
  /** One entry for each task that waits now. */
  readonly tasks: readonly Job[];
  /** `missing` is the number of tasks that must start together. */
  readonly gang?: { readonly missing: number; readonly topologyKey?: string | undefined };
  /** Whether it has placement rules that the reference does not know. */
  readonly isOpaque?: boolean;
  /** The nodes that it may not use at a time, because they have rejected one of its Pods. */
  readonly rejectedBy?: (atMs: number) => readonly string[];
}

/** A job or guest waits this long before it tries such a node again. Source: docs/guide/pending.md. */
const REJECTION_MS = 45_000;

const OPAQUE =
  /"(nodeAffinity|matchExpressions|topologySpreadConstraints|perAgent|persistentVolumeClaim|volumeClaimTemplates|resourceClaims|values)"|\{"operator":"Exists"/;

const times = <T>(length: number, item: T): T[] => Array.from({ length }, () => item);
export const toShape = (name: string | undefined, spec: object): Job => {
  const job = { metadata: { name }, spec } as ServiceJobObject;
  return { ...readJob(job, []), amounts: sizeOf(job) };
};

function ofJob(facts: Facts, waiter: Waiter, jobs: readonly JobObject[]): Need {
  const { instances = 1, gang } = (jobs.at(-1) as JobObject).spec;
  const pods = facts.podsOf(waiter.owner ?? '');
  const present =
    pods.filter((pod) => isActive(pod) && !facts.isLost(pod)).length + countFinished(pods);
  const shapes = jobs.map(({ spec }) => toShape(waiter.owner, spec));
  const hasOtherConstraint = ({ spec }: JobObject) =>
    spec.constraints?.some(({ operator }) => operator !== 'MaxPerValue');
  return {
    ...waiter,
    shapes,
    tasks: times(Math.max(instances - present, waiter.isUpdating ? 1 : 0), shapes.at(-1) as Job),
    ...(gang && { gang: { ...gang, missing: gang.minCount - present } }),
    isOpaque: OPAQUE.test(JSON.stringify(jobs)) || jobs.some(hasOtherConstraint),
  };
}

function ofGuests(facts: Facts, waiter: Waiter, guests: readonly PodRecord[]): Need {
  const first = guests.at(-1) as PodRecord;
  const shapeOf = (pod: Pod): Job => ({
    ...toShape(waiter.owner, {
      role: first.role,
      tier: first.tier,
      podTemplate: pod,
      pools: listedPools(pod),
    }),
    isGuest: true,
    isFragile: isFragileStep(facts.api, pod),
  });
  const members = neededMembers(facts, first).map((spec) => ({ ...first.pod, spec }));
  const pods = guests.map(({ pod }) => pod);
  const gated = guests.filter(({ node, endedMs }) => node === '' && endedMs === undefined);
  const running = facts.podsOf(waiter.owner ?? '').filter(isActive);
  const unborn = members.length > 1 ? [...members] : [];
  for (const { amounts } of [...gated, ...running]) {
    const at = unborn.findIndex(({ spec }) => equalJson(readRequests(spec), amounts));
    if (at >= 0) unborn.splice(at, 1);
  }
  const gang = { missing: members.length - running.length, topologyKey: topologyKeyOf(first.pod) };
  return {
    ...waiter,
    shapes: [...pods, ...members].map(shapeOf),
    tasks: [...gated.map(({ pod }) => pod), ...unborn].map(shapeOf),
    ...(members.length > 1 && { gang }),
    isOpaque: OPAQUE.test(JSON.stringify([...pods, ...members].map(({ spec }) => spec))),
  };
}

function ofSize(waiter: Waiter): Need {
  const shape = { ...toShape('', waiter.ranks[0] ?? {}), amounts: waiter.sizes[0] ?? {} };
  return { ...waiter, shapes: [shape], tasks: times(waiter.count, shape) };
}

/** Without REQUEST, a framework asks for room of an unknown size until it suppresses offers. */
const frameworkNeeds = (facts: Facts, sinceMs: number): readonly Need[] =>
  ([...facts.api.all(FRAMEWORKS)] as FrameworkObject[]).flatMap(({ metadata, spec }) => {
    const habits = habitsOf(facts.jobs.get(metadata.uid ?? '')?.latest);
    const { suppressedMs = Infinity } = facts.frameworks.get(metadata.name) ?? {};
    if ((habits && !habits.sendsNoRequest) || suppressedMs < sinceMs) return [];
    const waiter = { owner: undefined, count: 0, sizes: [{ cpus: 1 }], isUpdating: false };
    return (spec.roles ?? []).map((role) => ({
      ...ofSize({
        ...waiter,
        ranks: [
          { role: roleIn(facts, role, metadata.namespace), tier: 'preemptible', priority: 0 },
        ],
        createdMs: 0,
      }),
      isOpaque: true,
    }));
  });

/** The wait begins at the Pod's creation, and the leader measures it on its own clock. */
function rejectingNodes(facts: Facts, { owner = '' }: Waiter, sinceMs: number): readonly string[] {
  const agoMs = facts.nowMs - sinceMs;
  const clock = facts.operatorClocks.get(facts.leader?.name ?? '');
  const readingMs = clock?.readingAgo(agoMs) ?? facts.api.clock.nowMs() - agoMs;
  return facts
    .podsOf(owner)
    .filter(
      ({ pod: { metadata, status } }) =>
        status?.message?.startsWith('Pod was rejected') &&
        metadata.ownerReferences?.[0]?.kind !== FRAMEWORKS.kind &&
        readingMs < Date.parse(metadata.creationTimestamp ?? '') + REJECTION_MS,
    )
    .map(({ node }) => node);
}

function needOf(facts: Facts, waiter: Waiter, sinceMs: number): Need {
  if (waiter.guests) return ofGuests(facts, waiter, waiter.guests);
  // A rollback returns to an earlier revision.
  const jobs = facts.jobs.get(waiter.owner ?? '')?.since(waiter.isUpdating ? 0 : sinceMs);
  return jobs ? ofJob(facts, waiter, jobs) : ofSize(waiter);
}

/**
 * A service whose minimum lets no instance stop asks for one more while a task of it is on a closed
 * node. Source: docs/concepts/maintenance.md.
 */
const drainWaiters = (facts: Facts, sinceMs: number): readonly Waiter[] =>
  [...facts.jobs].flatMap(([owner, versions]) => {
    const job = versions.latest;
    const { instances = 1, sla } = (job?.spec ?? {}) as Partial<ServiceJobObject['spec']>;
    if (job === undefined || (sla?.minAvailable ?? 0) < instances) return [];
    const tasks = facts.podsOf(owner).filter((pod) => isActive(pod) && pod.createdMs < sinceMs);
    if (tasks.length > instances || tasks.every(({ node }) => facts.isOpen(node, sinceMs)))
      return [];
    const [ranks, sizes] = [[jobRank(facts, job)], [sizeOf(job)]];
    return { owner, count: 1, ranks, sizes, isUpdating: true, createdMs: 0 };
  });

/** Returns all work that may have asked for room since `sinceMs`. */
export function needsSince(facts: Facts, sinceMs: number): readonly Need[] {
  const waiters = waitersSince(facts, sinceMs);
  const extra = drainWaiters(facts, sinceMs).filter(({ owner }) =>
    waiters.every((other) => other.owner !== owner),
  );
  return [
    ...[...waiters, ...extra].map((waiter) => ({
      ...needOf(facts, waiter, sinceMs),
      rejectedBy: (atMs: number) => rejectingNodes(facts, waiter, Math.min(atMs, facts.nowMs)),
    })),
    ...frameworkNeeds(facts, sinceMs),
  ];
}
