// The judge reads what the users wrote and what the owners report. It uses no status and no code of
// Mezzo.

import { type Chapter, gainOfOutsiders, type Statuses, statusOf } from './chapter.ts';
import {
  fairShares,
  owedShares,
  protectedUnits,
  roundingOf,
  steadyUnits,
  workloadsOf,
} from './owedShares.ts';
import {
  capacityOf,
  crashesOf,
  isService,
  NODE_COUNT,
  type Workload,
  workloadsAfter,
} from './story.ts';

/** One promise that applies to a step. */
export interface Verdict {
  readonly promise: keyof typeof PROMISES;
  /** Says how the promise is broken at present. */
  readonly fault: string | undefined;
}

/** For each promise that applies: its fault, or undefined if it is kept. */
type Faults = readonly (string | undefined)[];

/** A fault that `isFinal` cannot heal. The others count only if they last. */
export const PROMISES = {
  start: { text: 'work starts in free room', isFinal: false, judge: judgeStart },
  failure: { text: 'no batch work fails', isFinal: true, judge: judgeFailures },
  service: { text: 'a rollout keeps its service', isFinal: true, judge: judgeService },
  rollout: { text: 'a rollout that has its room ends', isFinal: false, judge: judgeRollout },
  replacement: { text: 'a lost Pod is replaced', isFinal: false, judge: judgeReplacement },
  essential: {
    text: 'a service gets the room of spare work',
    isFinal: false,
    judge: judgeEssential,
  },
  last: { text: 'a fair share takes no last Pod', isFinal: true, judge: judgeLastPods },
  share: { text: 'every team gets its share', isFinal: false, judge: judgeShares },
  completion: { text: 'all work completes in the end', isFinal: false, judge: judgeCompletion },
} as const;

export const judgeChapter = (chapter: Chapter): readonly Verdict[] =>
  (Object.keys(PROMISES) as Verdict['promise'][]).flatMap((promise) =>
    PROMISES[promise].judge(chapter).map((fault) => ({ promise, fault })),
  );

const unless = (isKept: boolean, fault: string): string | undefined => (isKept ? undefined : fault);

const usedUnits = (workloads: readonly Workload[], statuses: Statuses): number =>
  workloads.reduce((sum, { name, size }) => sum + statusOf(statuses, name).ready * size, 0);

const readiness = ({ kind, name, replicas }: Workload, { now }: Chapter): string =>
  `${kind} ${name} has ${statusOf(now, name).ready} of ${replicas} Pods ready`;

function judgeStart(chapter: Chapter): Faults {
  const { story, step, now } = chapter;
  const team = step.kind === 'create' ? step.workloads[0]?.team : undefined;
  if (team !== 'home' && team !== 'backlog') return [];
  const home = workloadsOf(chapter, 'home');
  const unlent = capacityOf(story) - story.guarantee;
  const ofHome = protectedUnits(home) > unlent ? unlent - roundingOf(home) : steadyUnits(home);
  // Each node may keep a free unit that is too small for a large Pod.
  const fragments = home.some(({ size }) => size > 1) ? NODE_COUNT : 0;
  const owed = team === 'home' ? ofHome - fragments : capacityOf(story) - steadyUnits(home);
  const used = usedUnits(workloadsOf(chapter, team), now);
  return [unless(used >= owed, `${team} has ${used} units, although ${owed} were free for it`)];
}

function judgeFailures(chapter: Chapter): Faults {
  const batch = workloadsOf(chapter, 'home').filter((workload) => !isService(workload));
  return batch.map(({ kind, name }) => {
    const { failures, result } = statusOf(chapter.now, name);
    const crashes = crashesOf([...chapter.earlier, chapter.step], name);
    const counts = `counts ${failures} failed Pods, and the story crashed ${crashes}`;
    if (result === 'Failed') return `${kind} ${name} has failed: it ${counts}`;
    return unless(failures <= crashes, `${kind} ${name} ${counts}`);
  });
}

/**
 * Returns the workload of the step as it was and as it is, if it was whole and no other team had a
 * claim to its room.
 */
function entitledSubject(chapter: Chapter): { was: Workload; is: Workload } | undefined {
  const { story, earlier, step, before } = chapter;
  if (!('name' in step) || !statusOf(before, step.name).isWhole) return undefined;
  const former = workloadsAfter(earlier);
  const home = former.filter(({ team }) => team === 'home');
  const isClaimed =
    story.reclaim === 'FairShare'
      ? usedUnits(home, before) > fairShares(chapter).home + gainOfOutsiders(chapter)
      : former.some(({ team }) => team === 'claimant') &&
        statusOf(before, 'claimant').ready < story.guarantee;
  const [was, is] = [home, workloadsOf(chapter, 'home')].map((workloads) =>
    workloads.find(({ name }) => name === step.name),
  );
  return was && is && !isClaimed ? { was, is } : undefined;
}

function judgeService(chapter: Chapter): Faults {
  const { is } = entitledSubject(chapter) ?? {};
  if (is?.kind !== 'Deployment' || chapter.step.kind === 'crash') return [];
  return [unless(!chapter.emptied.has(is.name), `Deployment ${is.name} had no ready Pod`)];
}

function judgeRollout(chapter: Chapter): Faults {
  const { step, now, takenInOutage } = chapter;
  const subject = entitledSubject(chapter);
  // While no operator runs, kube-scheduler gives free room away as it would without Mezzo.
  if (subject === undefined || step.kind === 'crash' || takenInOutage > 0) return [];
  const { was, is } = subject;
  const { ready, isWhole } = statusOf(now, is.name);
  // The default strategy stops a quarter of the replicas, rounded down, before it has new ones.
  const mayStop = is.kind === 'Deployment' ? Math.floor(is.replicas / 4) : 1;
  const change = step.kind === 'roll' ? step.change : undefined;
  if (change === 'moreUnits')
    return [unless(ready >= is.replicas - mayStop, readiness(is, chapter))];
  const needsExtraPod =
    mayStop === 0 && change !== undefined && (is.replicas === 1 || change === 'moreCpu');
  if (is.replicas > was.replicas || needsExtraPod) {
    const had = Math.min(was.replicas, is.replicas);
    return [unless(ready >= had, `${readiness(is, chapter)}, and had ${was.replicas}`)];
  }
  return [unless(isWhole, `the rollout has not ended: ${readiness(is, chapter)}`)];
}

/** Other batch work may lose the room of a failed Pod, because it goes on with fewer Pods. */
function judgeReplacement(chapter: Chapter): Faults {
  const { is } = entitledSubject(chapter) ?? {};
  if (is === undefined || chapter.step.kind !== 'crash') return [];
  // A failed Pod frees its room without notice, so outsiders take it as they would without Mezzo.
  const isOwed = isService(is)
    ? chapter.takenInOutage === 0
    : is.kind === 'Job' && is.traits.includes('gang') && gainOfOutsiders(chapter) === 0;
  return isOwed ? [unless(statusOf(chapter.now, is.name).isWhole, readiness(is, chapter))] : [];
}

/** A service needs one Pod. It needs all its Pods under a budget, and a single replica needs a second one to roll out. */
function judgeEssential(chapter: Chapter): Faults {
  const { story, now, spareUnits } = chapter;
  return workloadsOf(chapter, 'home')
    .filter(isService)
    .flatMap((service) => {
      const { ready, isWhole } = statusOf(now, service.name);
      const hasBudget = service.traits.includes('budget');
      // A guarantee is not lent against a budget, and a share may cover a small Pod but no large one.
      if (hasBudget && story.guarantee > 0) return [];
      if (story.reclaim === 'FairShare' && service.size > 1) return [];
      const lacks = service.replicas === 1 ? !isWhole : ready < (hasBudget ? service.replicas : 1);
      return [
        unless(!lacks || spareUnits < service.size, `${readiness(service, chapter)} beside a Job`),
      ];
    });
}

function judgeLastPods({ story, earlier, step, before, emptied }: Chapter): Faults {
  if (story.reclaim !== 'FairShare' || step.kind !== 'create') return [];
  return workloadsAfter(earlier)
    .filter((workload) => isService(workload) && statusOf(before, workload.name).ready > 0)
    .map(({ kind, name }) => unless(!emptied.has(name), `${kind} ${name} had no ready Pod`));
}

function judgeShares(chapter: Chapter): Faults {
  if (['relief', 'drain'].includes(chapter.step.kind)) return [];
  const owed = owedShares(chapter);
  return (['home', 'backlog', 'claimant'] as const)
    .filter((team) => owed[team] > 0)
    .map((team) => {
      const used = usedUnits(workloadsOf(chapter, team), chapter.now);
      return unless(used >= owed[team], `${team} has ${used} units, and is owed ${owed[team]}`);
    });
}

function judgeCompletion(chapter: Chapter): Faults {
  if (chapter.step.kind !== 'relief') return [];
  return workloadsOf(chapter, 'home').map((workload) => {
    const { isWhole, result } = statusOf(chapter.now, workload.name);
    const isDone = isService(workload) ? isWhole : result === 'Complete';
    return unless(isDone, `the work is not done: ${readiness(workload, chapter)}`);
  });
}
