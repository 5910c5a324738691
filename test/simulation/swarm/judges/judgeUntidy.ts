import type { Change } from '../../model/changes.ts';
import type { Finding } from '../../model/finding.ts';
import { judgeAccumulation } from '../../model/fit/accumulated.ts';
import { isWithinShare } from '../../model/fit/demands.ts';
import { type Cluster, isOpen, type Job, type LivePod } from '../../model/observed/cluster.ts';
import { readRest } from '../../model/observed/restScene.ts';
import { dueByRank } from '../../progress/due/judgeDue.ts';
import { PreemptionLog } from '../../safety/evictions/preemptionLog.ts';
import { judgeReasons } from '../../safety/reports/judgeReasons.ts';
import { judgeReservations } from '../../safety/starts/judgeReservations.ts';
import { PlacementLog } from '../../safety/starts/placementLog.ts';
import { Run } from '../run.ts';
import type { Judge } from './judge.ts';

/**
 * A finding counts if it lasts this long. A Pod counts as stuck 15 s after its grace period, and the
 * operator refreshes a pending report every 10 s.
 */
const PATIENCE_MS = 30_000;
/** A new leader may wait this long for the writes of a killed leader. */
const LONG_PATIENCE_MS = 100_000;

/** Compares each step with the reference. A *step* is the changes between two rests. */
export function judgeUntidy(run: Run): Judge {
  const { stage, observer, findings } = run;
  const preemptions = new PreemptionLog(observer);
  const placements = new PlacementLog(observer);
  const begin = () => ({
    before: observer.cluster,
    changes: [] as Change[],
    atMs: stage.facts.nowMs,
  });
  let step = begin();
  const endStep = (): void => {
    const ofPreemptions = preemptions.close(step.before, step.changes, observer.cluster);
    findings.push(...ofPreemptions, ...placements.findings);
    step = begin();
  };
  let lastHeld = '';
  preemptions.onRecord = ({ agent }) => void (lastHeld = agent);
  return {
    onEvent(event, isAimed) {
      if (event.kind === 'killOperator') preemptions.hasLostLeader = true;
      else if (isAimed) preemptions.disturb(lastHeld);
      else if (event.kind === 'restart') step.changes.push(event);
    },
    isAtRest(quietMs) {
      const ofQuotas = observer.judgeQuotas();
      const { cluster, isQuotaDue } = observer;
      if (isInMotion(cluster) || isQuotaDue) return false;
      const ofWaiting = dueByRank(cluster, isWithinShareIn(run));
      const found = [...ofQuotas, ...ofWaiting, ...JUDGES.flatMap((judge) => judge(cluster))];
      if (found.length === 0) return true;
      // A job neither searches for victims nor reports what blocks them until its pause has ended.
      const lastedMs = Math.min(quietMs, stage.facts.nowMs - observer.pauses.endMs);
      if (lastedMs < (stage.killedMs >= step.atMs ? LONG_PATIENCE_MS : PATIENCE_MS)) return false;
      endStep();
      findings.push(...found);
      return false;
    },
    onRest: endStep,
  };
}

/** Asks the reference of the shares. It reads the cluster itself, so the victims are matched by uid. */
const isWithinShareIn =
  (run: Run) =>
  (job: Job, victims: readonly LivePod[]): boolean => {
    const rest = readRest(run, { awaitedParents: () => [] });
    const pods = rest.scene.pods.filter(({ uid }) => victims.some((pod) => pod.uid === uid));
    return isWithinShare(rest, job, pods);
  };

/** Whether a Pod is about to start, to end or to be declared lost. */
const isInMotion = ({ agents, pods }: Cluster): boolean =>
  pods.some(({ node, state, task }) =>
    agents.some(({ name, isReady }) => name === node && isReady)
      ? state === 'starting' || state === 'terminating'
      : task !== undefined && state !== 'lost',
  );

const unclosed = ({ jobs }: Cluster): readonly Finding[] =>
  jobs.flatMap(({ name, status }) =>
    (status.preemptions ?? []).filter(isOpen).map(({ phase, agent }) => ({
      oracle: 'preemption',
      kind: `a record stays ${phase}`,
      message: `the preemption of ${name} on ${agent} stays ${phase} although nothing changes`,
    })),
  );

const JUDGES = [judgeReasons, judgeReservations, judgeAccumulation, unclosed];
