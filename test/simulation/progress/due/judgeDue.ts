import type { Cases } from '../../model/cases.ts';
import type { Finding } from '../../model/finding.ts';
import { canStart, type Demand, demandsOf } from '../../model/fit/demands.ts';
import { gradeOfNext, SPARE } from '../../model/fit/essential.ts';
import type { Cluster } from '../../model/observed/cluster.ts';
import type { Rest } from '../../model/observed/restScene.ts';
import type { SharedJob } from '../../model/observed/scene.ts';
import { entitlements } from '../../model/shares/entitlements.ts';
import { hasPlainShares } from '../../model/shares/plainShares.ts';
import { withExtremeFactors } from '../../model/shares/usageHistory.ts';
import type { Verdict } from '../../swarm/judges/judge.ts';
import type { Suspicion } from '../../swarm/judges/oracle.ts';
import { judgeRollout, replaceable } from '../judgeServices.ts';
import {
  AT_REST,
  BY_RANK,
  BY_SHARES,
  ESSENTIAL_AT_REST,
  FAIR_SHARE,
  IN_POOLS,
  type Rule,
} from './rules.ts';
import {
  type SharedMoment,
  type Waiting,
  type WaitingByRank,
  waitingAtRest,
  waitingByRank,
  waitingForShare,
  waitingInPools,
} from './waiting.ts';

// Should this work have started? `waiting.ts` has the work, `rules.ts` the room that it is owed, and
// `grace.ts` the time that the operator may take.

/** Room that a rule gives to waiting work. It is a fault if the work still waits after `seconds`. */
interface Owed<Work extends Waiting> extends Suspicion {
  readonly rule: Rule<Work>;
  readonly detail: string;
  readonly excuse: Verdict['excuse'];
}

/** Asks the rules in order. The first that gives room is the answer, unless it is one of several. */
function* owedTo<Work extends Waiting>(
  work: Work,
  rules: readonly Rule<Work>[],
): Generator<Owed<Work>, undefined> {
  for (const rule of rules) {
    const victims = rule.victims(work);
    if (victims === undefined) continue;
    const where = work.pool === undefined ? '' : ` in pool ${work.pool}`;
    const names = victims.map(({ name }) => name).join(', ');
    yield {
      rule,
      job: work.job,
      kind: rule.fault(work, victims),
      seconds: rule.seconds?.(work, victims) ?? 0,
      excuse: rule.excuse?.(work),
      detail: `${work.name} waits ("${work.summary ?? ''}"), but it fits${where} ${names ? `without ${names}` : 'in free room'}`,
    };
    if (!rule.isOneOfSeveral) return;
  }
}

/** Work that is owed nothing is a case too, so that a run counts how often the judge has looked. */
function verdictOn<Work extends Waiting>(work: Work, rules: readonly Rule<Work>[]): Verdict {
  const [owed] = owedTo(work, rules);
  return { subject: owed?.detail ?? work.name, fault: owed?.kind, excuse: owed?.excuse };
}

/** The extra Pod of a rollout takes nothing from others if it fits in the room of an old one. */
function awaitsOldPod(rest: Rest, demand: Demand): boolean {
  const { name, job } = demand;
  const mayShrink = job.isGuest === true && !rest.run.plans.get(name)?.staysWhole;
  return mayShrink && replaceable(rest, job).length > 0 && !canStart(rest, demand);
}

/** Work starts if it has free room, plain victims, a guarantee or one simple move. */
export const dueAtRest = (rest: Rest): readonly Verdict[] =>
  demandsOf(rest).map((demand) =>
    awaitsOldPod(rest, demand)
      ? judgeRollout(rest, demand.job)
      : verdictOn(waitingAtRest(rest, demand), AT_REST),
  );

const singleTakers = (rest: Rest): readonly Demand[] =>
  demandsOf(rest).filter(({ job, gang }) => !gang && job.mayPreempt);

/** A waiting essential task gets the room of a spare task of its role and priority. */
export const essentialDueAtRest = (rest: Rest): readonly Verdict[] =>
  singleTakers(rest)
    .filter(({ job }) => gradeOfNext(rest.scene, job) > SPARE)
    .map((demand) => verdictOn(waitingAtRest(rest, demand), ESSENTIAL_AT_REST));

/** Returns the room that the reference `sharing` finds for a waiting job. */
export const dueByShares = (moment: SharedMoment, job: SharedJob) =>
  waitingForShare(moment, job).flatMap((work) => [...owedTo(work, BY_SHARES)]);

/** A fair share comes back from spare tasks, and from essential ones whose tier is named. */
export function sharesDueAtRest(rest: Rest): readonly Verdict[] {
  const { pods, jobs } = rest.scene;
  const isSettled =
    pods.every(({ state }) => state === 'running') && jobs.every(({ status }) => !status.gathering);
  if (!isSettled || !hasPlainShares(rest)) return [];
  const [moment, ...others] = withExtremeFactors(rest).map((scene) => ({
    scene,
    entitled: entitlements(scene),
    past: { evictions: [] },
  }));
  return singleTakers(rest).map(({ job }) => {
    const [owed] = moment ? dueByShares(moment, job) : [];
    if (owed?.rule !== FAIR_SHARE) return { subject: job.name };
    const isOpen = others.some((other) => dueByShares(other, job).length === 0);
    const excuse = isOpen && 'past use may have changed the shares';
    return { subject: owed.detail, fault: owed.kind, excuse };
  });
}

/** Returns the room that the reference `pools` finds for a waiting job, in each of its pools. */
export const dueInPools = (moment: SharedMoment, job: SharedJob, cases: Cases) =>
  waitingInPools(moment, job, cases).flatMap((work) => [...owedTo(work, IN_POOLS)]);

/** Finds the jobs for which the reference `untidy` has free room or a legal preemption. */
export const dueByRank = (
  cluster: Cluster,
  isWithinShare: WaitingByRank['isWithinShare'],
): readonly Finding[] =>
  waitingByRank(cluster, isWithinShare)
    .flatMap((work) => [...owedTo(work, BY_RANK)])
    .map(({ kind, detail }) => ({ oracle: 'waiting', kind, message: detail }));
