import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  MAINTENANCE_WINDOWS,
  type MaintenanceWindowObject,
  POD_SETS,
  QUOTAS,
  type QuotaObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { frameworkJobs } from '../../frameworkJobs.ts';
import { isActive } from '../../guests/guestFacts.ts';
import { jobNameOf, recordedJobOf } from '../../guests/guestJobs.ts';
import { FAILS_TO_START } from '../../kubelet.ts';
import type { Run } from '../../swarm/run.ts';
import { namesIn } from '../facts/amounts.ts';
import { countFinished } from '../facts/demand.ts';
import type { Facts } from '../facts/facts.ts';
import {
  borrowedBy,
  hasFinished,
  isOperator,
  type PodRecord,
  tierCharge,
  writtenGangSize,
} from '../facts/podRecord.ts';
import { readQuota } from '../facts/quotaRules.ts';
import type { Job, LivePod } from './cluster.ts';
import { withPerAgentJob } from './perAgent.ts';
import {
  DEFAULT_POLICY,
  type Policy,
  ROOT,
  type Role,
  type Scene,
  type SharedJob,
} from './scene.ts';

interface Chronicle {
  awaitedParents(job: string): readonly string[];
}

/** A cluster in which no Pod starts, stops or runs to an end. */
export interface Rest {
  readonly run: Run;
  readonly facts: Facts;
  readonly scene: Scene;
}

/** A judge that looks at the cluster now and then. No event or outage is later than `calmSinceMs`. */
export type Sampler = (read: () => Rest, calmSinceMs: number) => void;

// biome-ignore format: defaults
const PLAIN_JOB = {
  priority: 0, mayPreempt: false, labels: {}, ports: [], antiAffinity: [], affinity: [], tolerates: [],
  maxPerValue: [], status: {}, isAdhoc: false, finished: 0, runSecondsLeft: Infinity, retryMs: -Infinity,
  waitsSinceMs: 0, gang: undefined, places: [],
};

export const workloads = ({ api }: Facts) =>
  [SERVICE_JOBS, ADHOC_JOBS, POD_SETS]
    .flatMap((ref) => [...api.all(ref)] as (ServiceJobObject & AdhocJobObject)[])
    .concat(frameworkJobs(api));

export const objectOf = (facts: Facts, { name }: Pick<Job, 'name'>) =>
  workloads(facts).find((workload) => recordedJobOf(workload) === name);

/** Assumes: the Pod is real, and stands for no hold or planned task. */
export const recordOf = (facts: Facts, { name, uid = '' }: LivePod): PodRecord =>
  facts.recordOf({ metadata: { name, uid } }) as PodRecord;

/** Returns every Pod that a job, or an owner of guests, has had. */
export const historyOf = (facts: Facts, job: Job): readonly PodRecord[] =>
  job.isGuest
    ? facts.pods.filter(({ pod }) => jobNameOf(pod) === job.name)
    : facts.podsOf(objectOf(facts, job)?.metadata.uid ?? '');

export const neverStarts = ({ pod }: PodRecord): boolean =>
  pod.metadata.annotations?.[FAILS_TO_START] !== undefined;

/** Whether a Pod has failed, is lost, or was stopped by someone other than the operator. */
export const isHarmed = ({ pod, stopped }: PodRecord): boolean =>
  ANNOTATION.lost in (pod.metadata.annotations ?? {}) ||
  (stopped ? !isOperator(stopped.by) : pod.status?.phase === 'Failed');

/** Returns the windows that have not ended. In a story, each opens when it is created. */
export const openWindows = ({ api }: Facts) =>
  ([...api.all(MAINTENANCE_WINDOWS)] as MaintenanceWindowObject[])
    .map(({ spec }) => ({
      ...spec,
      leftMs: Date.parse(spec.start) + 1000 * spec.durationSeconds - api.clock.nowMs(),
    }))
    .filter(({ leftMs }) => leftMs > 0);

/** The CPUs of a revocable Pod are those that it borrows. */
const sizeOf = (record: PodRecord) => ({ ...record.amounts, cpus: tierCharge(record, 'cpus') });

/** The size of a guest is that of the newest Pod that waits, which matters in a rollout. */
function readGuest(facts: Facts, job: Job): Partial<SharedJob> {
  const history = historyOf(facts, job);
  const wanted = history.filter(({ pod, endedMs }) => isActive(pod) && endedMs === undefined);
  const waiting = wanted.filter(({ node }) => node === '');
  const next = waiting.at(-1) ?? wanted.at(-1);
  const size = next && writtenGangSize(next.pod);
  return {
    // A Pod without a controller is production, so it borrows no guarantee. It preempts only if it says so.
    ...(next?.tier === 'production' &&
      job.tier !== next.tier && { tier: next.tier, mayPreempt: false }),
    instances: wanted.length,
    finished: history.filter(hasFinished).length,
    amounts: next ? sizeOf(next) : job.amounts,
    waitingSizes: waiting.map(sizeOf),
    ...(job.tier === 'revocable' && { sizes: wanted.map(sizeOf) }),
    gang: size ? { minCount: Number(size) } : undefined,
  };
}

/** A status may say that a job or an instance has failed. That counts only if there was a cause. */
function readJob(facts: Facts, job: Job, chronicle: Chronicle): Partial<SharedJob> {
  const { spec, status } = objectOf(facts, job) ?? {};
  const history = historyOf(facts, job);
  const finished = job.isAdhoc ? countFinished(history) : 0;
  const mayFail =
    history.some(isHarmed) || spec?.maxRunSeconds !== undefined || job.name.startsWith('cron');
  const failed = status?.result ? Infinity : [...decodeIndexRanges(status?.failed ?? '')].length;
  // `withPerAgentJob` counts the nodes of a job with `perAgent` that has not failed.
  const wanted = spec?.perAgent ? facts.nodeNames.length : job.instances;
  const left = Math.max(0, wanted - finished - (mayFail ? failed : 0));
  return {
    instances: chronicle.awaitedParents(job.name).length > 0 ? 0 : left,
    finished,
    gang: spec?.gang,
  };
}

/**
 * Reads the cluster. A framework counts as a job, and a node in a window as cordoned.
 * Assumes: the status of a Quota says truly what is in effect. The reference of `untidy` checks that.
 */
export function readRest(run: Run, chronicle: Chronicle): Rest {
  const { facts, api } = run.stage;
  const { cluster } = run.observer;
  const roles = new Map<string, Role>([
    [ROOT, { weight: 1, policy: run.story.policy ?? DEFAULT_POLICY }],
  ]);
  for (const { spec } of facts.roles.latest ?? [])
    roles.set(spec.path, {
      weight: spec.weight ?? 1,
      policy: { ...DEFAULT_POLICY, ...spec.sharing } as Policy,
    });
  if (!roles.has('*') && cluster.jobs.some(({ role }) => role === '*'))
    roles.set('*', { weight: 1, policy: DEFAULT_POLICY });
  const jobs = cluster.jobs.map((job) => ({
    ...PLAIN_JOB,
    ...job,
    ...(job.isGuest ? readGuest(facts, job) : readJob(facts, job, chronicle)),
  }));
  const scene: Scene = {
    ...cluster,
    roles,
    nowMs: api.clock.nowMs(),
    createdMs: new Map(),
    jobs,
    agents: cluster.agents.map((agent) => ({ ...agent, isCordoned: !facts.isOpen(agent.name) })),
    // The Pod of a borrower requests nothing, but its memory is allocated.
    pods: cluster.pods.map((pod) => ({ ...pod, amounts: recordOf(facts, pod).amounts })),
    quotas: ([...api.all(QUOTAS)] as QuotaObject[]).map(({ spec, status }) => ({
      ...readQuota(spec.role, status?.inEffect ?? {}),
      isRefused: status?.inEffect?.generation === 0,
    })),
  };
  const withNodes = (before: Scene, job: SharedJob): Scene =>
    isPerAgent(run, job) ? withPerAgentJob(facts, before, job, readAgents(facts, job)) : before;
  return { run, facts, scene: scene.jobs.reduce(withNodes, scene) };
}

/** As in `readJob`, a failure on a node counts only if there was a cause. */
function readAgents(facts: Facts, job: Job) {
  const { metadata, status } = (objectOf(facts, job) ?? {}) as Partial<AdhocJobObject>;
  const harmedOn = historyOf(facts, job).flatMap((record) => (isHarmed(record) ? record.node : []));
  const failedOn = (status?.agents?.failed?.names ?? []).filter((name) => harmedOn.includes(name));
  return { uid: metadata?.uid, failedOn, finishedAt: status?.finishedAt };
}

const isPerAgent = ({ plans }: Run, { name }: Job): boolean =>
  'perAgent' in (plans.get(name)?.spec ?? {});

/** Returns the guarantees for the cluster and for pools. */
export const guaranteesIn = ({ quotas }: Scene) =>
  quotas
    .flatMap((quota) =>
      [quota, ...Object.values(quota.pools ?? {})].map(({ guarantees }) => ({
        role: quota.role,
        guarantees,
      })),
    )
    .filter(({ guarantees }) => namesIn(guarantees).length > 0);

const withCpus = <T extends Pick<Job, 'amounts'>>(item: T, cpus: number): T => ({
  ...item,
  amounts: { ...item.amounts, cpus },
});

/** Returns the scene in which the only CPUs are the lent ones. A node lends at most half of its own. */
export const forBorrowers = ({ facts }: Rest, scene: Scene): Scene => ({
  ...scene,
  agents: scene.agents.map(({ allocatable, ...agent }) => ({
    ...agent,
    allocatable: {
      ...allocatable,
      cpus: Math.min(facts.lentOn(agent.name).at(-1) ?? 0, (allocatable.cpus ?? 0) / 2),
    },
  })),
  pods: scene.pods.map((pod) => withCpus(pod, pod.uid ? borrowedBy(recordOf(facts, pod)) : 0)),
  pools: scene.pools.map((pool) => withCpus(pool, 0)),
  quotas: scene.quotas.map(({ role, tierLimits }) => ({
    role,
    tierLimits,
    guarantees: {},
    limits: {},
  })),
});
