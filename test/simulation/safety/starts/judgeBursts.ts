import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { asJobCommit } from '../../frameworkJobs.ts';
import { jobNameOf, recordedJobOf } from '../../guests/guestJobs.ts';
import { isWithin, RESOURCES, type Resource, sum } from '../../model/facts/amounts.ts';
import { DEFAULT_POOL } from '../../model/facts/nodePools.ts';
import { isActive, type PodRecord } from '../../model/facts/podRecord.ts';
import {
  type Burst,
  branchesAgainst,
  burstOf,
  holdsAgainst,
  passesBursts,
} from '../../model/fit/bursts.ts';
import { type Demand, demandsOf, isFor } from '../../model/fit/demands.ts';
import { chargedScene } from '../../model/observed/chargedScene.ts';
import { isOpen, onlyPool, waitingCount } from '../../model/observed/cluster.ts';
import { type Rest, workloads } from '../../model/observed/restScene.ts';
import { leafOf, lineage, type Scene, weightOf } from '../../model/observed/scene.ts';
import { entitlements, used } from '../../model/shares/entitlements.ts';
import { hasPools, type Reading, readingsOf } from '../../model/shares/readings.ts';
import { levelsOf, useSince } from '../../model/shares/siblings.ts';
import { coversInForce } from '../../model/shares/standings.ts';
import { pronounce, type Verdict } from '../../swarm/judges/judge.ts';
import type { Run } from '../../swarm/run.ts';

// Judges the bursts that statuses claim, and that no fair share of a role that was ahead ends one.
// Source: operator/src/scheduler/passes/accumulation/README.md.

const HOUR_MS = 3_600_000;
/** A status may show a decision that is this old. */
const DECISION_MS = 3000;
/** A branch accumulates for bursts at most a quarter of the time. */
const PAUSE_FACTOR = 3;

const AHEAD = 'a role that has had more than its siblings gets a burst';

/** Judges a grant by one reading of its pool. */
function faultByShares(
  whole: Rest,
  reading: Reading,
  { job, tasks }: Demand,
  burst: Burst,
): Verdict['fault'] {
  const [{ facts }, { scene }] = [whole, reading];
  const rest = { ...whole, scene };
  const { ofBranch } = entitlements(scene, reading.demand);
  const shareOf = (path: string, name: Resource): number => ofBranch('entitled', path)[name] ?? 0;
  const names = RESOURCES.filter((name) => tasks.some(({ amounts }) => amounts[name]));
  const exceeds = (path: string): boolean =>
    names.some(
      (name) =>
        used(scene, leafOf(job.role))[name] + sum(tasks, ({ amounts }) => amounts[name]) >
        shareOf(path, name),
    );
  if (!lineage(job.role).some(exceeds)) return 'work that fits its share gets a burst';
  const isLeftOut = levelsOf(rest, job.role).some(({ path, siblings }) =>
    siblings.some(
      (other) =>
        !branchesAgainst(burst)?.includes(other) &&
        names.every(
          (name) =>
            used(scene, other)[name] / weightOf(scene, other) >
            shareOf(path, name) / weightOf(scene, path),
        ),
    ),
  );
  if (isLeftOut) return 'a burst does not hold against a role that has more than its part';
  // The lives of Pods tell the usage history of neither a pool nor a Reservation.
  if (hasPools(whole.scene) || scene.reservations.length > 0) return undefined;
  const relativeUse = (paths: readonly string[], name: Resource, sinceMs?: number): number =>
    sum(paths, (path) => useSince(rest, path, name, sinceMs)) /
    sum(paths, (path) => shareOf(path, name));
  const isAhead = levelsOf(rest, job.role)
    .filter(({ path, isFair }) => isFair && exceeds(path))
    .some(({ path, siblings }) =>
      [0, facts.leader?.sinceMs].every((sinceMs) =>
        names.every(
          (name) => relativeUse([path], name, sinceMs) > relativeUse(siblings, name, sinceMs),
        ),
      ),
    );
  return isAhead && AHEAD;
}

/**
 * Returns the scene without the idle GPUs of nodes that may be in quarantine, if there are any.
 * They count in no share. Source: docs/guide/batch.md.
 */
function withPausedDevices({ facts }: Rest, scene: Scene): readonly Scene[] {
  const isPaused = (name: string) => facts.rejections.mayBePaused(name, facts.nowMs - facts.lagMs);
  const busyOn = (name: string) =>
    sum(scene.pods, ({ node, amounts }) => (node === name ? amounts.gpus : 0));
  const agents = scene.agents.map((agent) =>
    isPaused(agent.name)
      ? { ...agent, allocatable: { ...agent.allocatable, gpus: busyOn(agent.name) } }
      : agent,
  );
  return agents.some(({ name }) => isPaused(name)) ? [{ ...scene, agents }] : [];
}

function faultOfGrant(rest: Rest, demand: Demand, burst: Burst): Verdict['fault'] {
  const [{ scene }, { job, tasks }] = [rest, demand];
  if (job.tier !== 'preemptible') return `${job.tier} work gets a burst`;
  if (!coversInForce(scene, job.role).includes('entitled')) return 'a burst without FairShare';
  const hasHadTasks = (path: string): boolean =>
    rest.facts.pods.some(({ role }) => role && isWithin(leafOf(role), path));
  if (!branchesAgainst(burst)?.every(hasHadTasks))
    return 'a burst holds against a role that has had nothing';
  // The role of a follower still holds the burst before it.
  if (burst.follows !== undefined) return undefined;
  const held = used(burst.pool ? onlyPool(scene, burst.pool) : scene, leafOf(job.role));
  if (RESOURCES.every((name) => held[name] >= sum(tasks, ({ amounts }) => amounts[name])))
    return 'a role that holds as much as its work needs gets a burst';
  const charged = chargedScene(rest);
  const faults = [charged, ...withPausedDevices(rest, charged)].flatMap((each) =>
    readingsOf(each, burst.pool ?? DEFAULT_POOL.name).map((reading) =>
      faultByShares({ ...rest, scene: each }, reading, demand, burst),
    ),
  );
  const isKnown =
    (faults.every(Boolean) || !faults.some(Boolean)) &&
    [...scene.roles.values()].every(({ policy }) => !policy.halfLifeSeconds);
  rest.facts.cases.note('shares of bursts', isKnown ? undefined : 'no reference for the shares');
  return isKnown && faults[0];
}

function judgeGrant(rest: Rest, workload: ServiceJobObject, burst: Burst, hasRest: boolean): void {
  const { run, facts, scene } = rest;
  const demand = demandsOf(rest).find((each) => isFor(workload, each));
  const ageMs = Math.max(0, facts.api.clock.nowMs() - Date.parse(burst.since));
  const sinceMs = facts.nowMs - ageMs - facts.lagMs - DECISION_MS;
  // The end of a task changes no share while its job has a long backlog.
  const backlogs = scene.jobs.filter((job) => waitingCount(scene, job) > scene.pods.length);
  const hasChanged =
    run.editedMs >= sinceMs ||
    facts.pods.some(
      ({ pod, endedMs = -Infinity }) =>
        endedMs >= sinceMs && backlogs.every(({ name }) => name !== jobNameOf(pod)),
    );
  const fault = demand && faultOfGrant(rest, demand, burst);
  pronounce(run, 'grants of bursts', 'bursts', {
    subject: workload.metadata.name,
    fault,
    excuse:
      (hasChanged && 'the demand has just changed') ||
      (hasRest && fault === AHEAD && 'the role uses the rest of an earlier burst'),
  });
}

function judgeStart(run: Run, subject: string, { since, until, pool }: Burst): void {
  const hours = (Date.parse(until) - Date.parse(since)) / HOUR_MS;
  const pools = tasksOf(run, subject).flatMap(({ node }) => run.stage.facts.poolsOf(node, 0));
  const faults = [
    !(hours >= 1 && hours <= 24) && 'a burst lasts less than an hour or more than a day',
    pool && pools.length > 0 && !pools.includes(pool) && 'a burst runs without a task in its pool',
  ];
  pronounce(run, 'starts of bursts', 'bursts', { subject, fault: faults.find(Boolean) });
}

/** A burst belongs to work that waits or runs, and its role has no other in the pool but a follower. */
export function judgeBurstsAtRest(rest: Rest): readonly Verdict[] {
  const claims = workloads(rest.facts).flatMap((workload) => {
    const burst = burstOf(workload);
    return burst
      ? {
          workload,
          burst,
          key: `${burst.role} ${burst.pool} ${burst.follows === undefined}`,
        }
      : [];
  });
  return claims.map(({ workload, burst, key }) => {
    const subject = recordedJobOf(workload) ?? '';
    const waits = demandsOf(rest).some((demand) => isFor(workload, demand));
    const runs = burst.phase === 'Running' && tasksOf(rest.run, subject).length > 0;
    const faults = [
      !waits && !runs && `a burst stays ${burst.phase} without its work`,
      claims.filter((other) => other.key === key).length > 1 && 'a role has two bursts in a pool',
    ];
    return { subject, fault: faults.find(Boolean) };
  });
}

const tasksOf = ({ stage }: Run, job: string): readonly PodRecord[] =>
  stage.facts.live.filter((record) => isActive(record) && jobNameOf(record.pod)?.startsWith(job));

/** The minimum that has started in a burst. It is safe for an hour, whatever its status says later. */
interface Started {
  readonly members: readonly PodRecord[];
  readonly atMs: number;
  readonly burst: Burst;
}

/** Follows the bursts of a story. */
export class BurstWatch {
  readonly #run: Run;
  readonly #read: () => Rest;
  /** The present claims, and the bursts that have started, by job. */
  readonly #claims = new Map<string, Burst>();
  readonly #started = new Map<string, Started>();
  /** The end of each role's latest running burst, on the wall clock. */
  readonly #endsMs = new Map<string, number>();
  /** When each top-level role may accumulate for a burst again, at the latest. */
  readonly #pausedUntilMs = new Map<string | undefined, number>();
  /** The length of its latest pause, which begins again if a role that was not ahead ends the burst. */
  readonly #pausesMs = new Map<string | undefined, number>();

  constructor(run: Run, read: () => Rest) {
    this.#run = run;
    this.#read = read;
    run.stage.api.onCommit((commit) => {
      const { type, object, previous } = asJobCommit(commit).change;
      const [workload, former] = [object, previous] as (ServiceJobObject | undefined)[];
      const job = recordedJobOf(object);
      if (job !== undefined && workload) {
        if (type === 'deleted') this.#noteClaim(job, undefined, workload);
        else this.#noteClaim(job, workload, former);
        this.#judgeReclaim(workload, former);
      }
      this.#noteStarts();
    });
  }

  isPaused(role: string): boolean {
    return this.#run.stage.facts.nowMs < (this.#pausedUntilMs.get(lineage(role)[0]) ?? 0);
  }

  #noteClaim(job: string, workload?: ServiceJobObject, former?: ServiceJobObject): void {
    const { facts, clock } = this.#run.stage;
    const [burst, before] = [burstOf(workload), burstOf(former)];
    if (burst) this.#claims.set(job, burst);
    else if (before) this.#claims.delete(job);
    if (burst?.phase === before?.phase) return;
    if (before?.phase === 'Gathering') {
      const pauseMs = PAUSE_FACTOR * (clock.nowMs() - Date.parse(before.since));
      this.#pausesMs.set(lineage(before.role)[0], pauseMs);
      this.#pausedUntilMs.set(lineage(before.role)[0], facts.nowMs + pauseMs);
    }
    if (!workload || !burst) return;
    if (burst.phase === 'Running') {
      this.#endsMs.set(burst.role, Date.parse(burst.until));
      return judgeStart(this.#run, job, burst);
    }
    this.#started.delete(job);
    judgeGrant(this.#read(), workload, burst, clock.nowMs() < (this.#endsMs.get(burst.role) ?? 0));
  }

  #noteStarts(): void {
    const { facts } = this.#run.stage;
    for (const [job, burst] of this.#claims) {
      const members = tasksOf(this.#run, job)
        .filter(({ node }) => !burst.pool || facts.certainPoolOf(node) === burst.pool)
        .slice(0, burst.tasks);
      if (members.length < burst.tasks || this.#started.has(job)) continue;
      this.#started.set(job, { members, atMs: facts.nowMs, burst });
      pronounce(this.#run, 'running bursts', 'bursts', { subject: job });
    }
  }

  #judgeReclaim(taker: ServiceJobObject, former?: ServiceJobObject): void {
    const { facts } = this.#run.stage;
    const victims = (taker.status?.preemptions ?? [])
      .filter((record) => isOpen(record) && record.rule === 'ReclaimFairShare')
      .filter(({ id }) => !former?.status?.preemptions?.some((old) => old.id === id))
      .flatMap((record) => record.victims.map(({ uid }) => uid));
    for (const [job, { members, atMs, burst }] of victims.length > 0 ? this.#started : []) {
      const isIntact = members.every(({ pod }) => isActive(facts.recordOf(pod) as PodRecord));
      const left = tasksOf(this.#run, job).filter(
        ({ pod }) => !victims.includes(pod.metadata.uid ?? ''),
      );
      if (!isIntact || left.length >= members.length || facts.nowMs - atMs >= HOUR_MS) continue;
      const { scene } = this.#read();
      const owner = scene.jobs.find(({ name }) => name === recordedJobOf(taker));
      const paused = lineage(burst.role)[0];
      if (owner && !holdsAgainst(burst, owner.role))
        this.#pausedUntilMs.set(
          paused,
          facts.nowMs + DECISION_MS + (this.#pausesMs.get(paused) ?? 0),
        );
      if (owner && passesBursts(scene, owner, scene.jobs.find(({ name }) => name === job) ?? owner))
        continue;
      pronounce(this.#run, 'running bursts', 'bursts', {
        subject: `${job}, for ${taker.metadata.name}`,
        fault: 'a fair share reclaims the minimum of a burst',
        excuse:
          members.some(({ node }) => !facts.certainPoolOf(node, atMs)) && 'its pool has changed',
      });
    }
  }
}
