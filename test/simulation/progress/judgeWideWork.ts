import { isSilent } from '../frameworkJobs.ts';
import { jobNameOf } from '../guests/guestJobs.ts';
import { isWithin, sum } from '../model/facts/amounts.ts';
import { burstOf, passesBursts } from '../model/fit/bursts.ts';
import { canStart, type Demand, demandsOf } from '../model/fit/demands.ts';
import { guaranteesIn, historyOf, type Rest, type Sampler } from '../model/observed/restScene.ts';
import { dropping, leafOf } from '../model/observed/scene.ts';
import { levelsOf, useSince } from '../model/shares/siblings.ts';
import { ACCUMULATE_AFTER_MS } from '../safety/starts/judgeHolds.ts';
import { pronounce } from '../swarm/judges/judge.ts';
import type { Run } from '../swarm/run.ts';

// Under FairShare, short tasks do not starve the work of a role that has had next to nothing.
// That work either fits its entitlement or gets a burst, so this judge computes no entitlement.

/** Time for the passes, for Pods to start and end, and for a framework to answer. */
const SLACK_MS = 30_000;
/** This part of the siblings' usage history is less than 4/5 of it at any weights of a story. */
const LITTLE = 0.1;

/** Returns 0 unless the tasks of the job are preemptible and end by themselves, one by one. */
function runMsOf({ plans }: Run, job = ''): number {
  const { runSeconds = 0, tier = 'preemptible', spec = {} } = plans.get(job) ?? {};
  return tier === 'preemptible' && !('gang' in spec) ? 1000 * runSeconds : 0;
}

function isClearlyDue(rest: Rest, demand: Demand): boolean {
  const [{ run, facts, scene }, { job, tasks }] = [rest, demand];
  if (job.tier !== 'preemptible' || isSilent(job.framework)) return false;
  const unit = job.amounts.gpus ? 'gpus' : 'cpus';
  const size = sum(tasks, ({ amounts }) => amounts[unit]);
  const rivals = demandsOf(rest).filter((other) => other.job.role !== job.role);
  const levels = levelsOf(rest, job.role);
  const isBehind = ({ path, siblings, isFair }: (typeof levels)[number]): boolean =>
    isFair &&
    scene.pods.every(({ task }) => !task || !isWithin(leafOf(task.role), path)) &&
    rivals.every((rival) => !isWithin(leafOf(rival.job.role), path)) &&
    useSince(rest, path, unit) <
      LITTLE * sum(siblings, (other) => useSince(rest, other, unit, facts.leader?.sinceMs));
  return (
    levels.length > 0 &&
    levels.every(isBehind) &&
    scene.jobs.every((other) => other.role === job.role || !burstOf(other)) &&
    historyOf(facts, job).every(({ placed }) => !placed) &&
    rivals.every(
      (rival) => runMsOf(run, rival.name) > 0 && (rival.job.amounts[unit] ?? 0) < size,
    ) &&
    guaranteesIn(scene).every(({ role }) => isWithin(job.role, role)) &&
    canStart(
      rest,
      demand,
      dropping(scene, ({ task, state }) => runMsOf(run, task?.job) > 0 && state !== 'stuck'),
    )
  );
}

/** Returns the judge of wide work. `isPaused` says whether a role's branch may have to wait after an earlier burst. */
export function judgeWideWork(run: Run, isPaused: (role: string) => boolean): Sampler {
  const { facts } = run.stage;
  const dueSinceMs = new Map<string, number>();
  /** The work whose latest burst a role that was not ahead may end. It is then due after the pause. */
  const mayLoseBurst = new Map<string, boolean>();
  return (read, calmSinceMs) => {
    const hasShortTasks = facts.live.some(({ pod }) => runMsOf(run, jobNameOf(pod)) > 0);
    const due = hasShortTasks ? demandsOf(read()).filter((each) => isClearlyDue(read(), each)) : [];
    for (const [subject, sinceMs] of dueSinceMs) {
      if (facts.live.some(({ pod }) => jobNameOf(pod)?.startsWith(subject)))
        pronounce(run, 'wide work', 'due', { subject });
      if (calmSinceMs >= sinceMs || due.every(({ name }) => name !== subject))
        dueSinceMs.delete(subject);
    }
    const runMs = Math.max(
      ...[...run.plans.keys()].map((name) => (dueSinceMs.has(name) ? 0 : runMsOf(run, name))),
    );
    for (const { name, job } of due) {
      const passes = (rival: Demand): boolean => passesBursts(read().scene, rival.job, job);
      if (burstOf(job)) mayLoseBurst.set(name, demandsOf(read()).some(passes));
      if (isPaused(job.role) && mayLoseBurst.get(name)) dueSinceMs.delete(name);
      if (!dueSinceMs.has(name) && !isPaused(job.role)) dueSinceMs.set(name, facts.nowMs);
      // Accumulation begins when a task overtakes the work, and that task then runs to its end.
      const allowedMs = Math.max(ACCUMULATE_AFTER_MS, runMs) + runMs + SLACK_MS;
      if (facts.hasHad(allowedMs, dueSinceMs.get(name) ?? Infinity))
        pronounce(run, 'wide work', 'due', {
          subject: `${name} ("${job.status.pending?.summary}")`,
          fault: 'short tasks starve the wide work of a role that has had nothing',
        });
    }
  };
}
