import { equal } from '../../../../common/model/resources.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { gatherRoleTable } from '../../capacity/roleTable.ts';
import { clusterFigures } from '../../placement/clusterFigures.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import { decideFirstVictims } from '../evictions/decideFirstVictims.ts';
import { saveEndedHolds } from '../holds/endedHolds.ts';
import { decideStep } from '../records/decideStep.ts';
import { isUntouched, recordKey } from '../records/inheritedRecords.ts';
import {
  agentOf,
  isOpen,
  liveVictims,
  replacedTaskOf,
  saveChanges,
} from '../records/preemptionRecords.ts';
import { taskShareOf } from '../shares/taskShare.ts';
import { type Preemption, roleOfInstance, successorIn, type Workload } from '../workload.ts';
import type { FrameworkParts } from './frameworks/frameworkPasses.ts';
import type { MoveOptions } from './moves/movePasses.ts';
import { stepMove } from './moves/stepMove.ts';
import type { PlanTools } from './planTools.ts';
import { StepRound } from './stepRound.ts';

type Tools = PlanTools & {
  readonly frameworks?: FrameworkParts;
  readonly moves?: MoveOptions | undefined;
};

const CHECK_MS = 1_000;

/**
 * Carries out the plans that a pass has stored in a workload's status. It decides the next step of
 * each unfinished preemption, evicts the victims that are due, and stores the records in one write.
 * Input: `inherited` has the `recordKey`s of a former leader's plans that may be dropped.
 */
export async function continuePreemptions(
  tools: Tools,
  key: string,
  inherited: ReadonlySet<string>,
): Promise<WorkResult> {
  const workload = tools.workloads.get(key);
  const open = workload?.records.preemptions.filter(isOpen) ?? [];
  if (workload === undefined || open.length === 0) return { kind: 'awaitChange' };
  const firstVictims = gatherFirstVictims(tools, workload, open);
  const round = new StepRound(tools, workload);
  const warned = open.filter((record) => tools.frameworks?.warnings.delays(record));
  const facts = { workload, round, inherited, firstVictims, warned };
  const decideAll = () => tryEach(open, (record) => addStep(tools, facts, record));
  const evict = () => round.stopVictims(warned);
  try {
    // If the step of one record fails, the victims of the others are still evicted.
    await tryEach([decideAll, evict], (stage) => stage());
  } finally {
    await saveChanges(tools, key, withShareAfter(tools, workload, round.steps));
    await saveEndedHolds(tools.workloads.get(key), tools.holds);
  }
  if (round.steps.some(({ phase }) => phase === 'Held')) tools.nudge(workload.role);
  return { kind: 'requeueAfter', delayMs: CHECK_MS };
}

interface RoundFacts {
  readonly workload: Workload;
  /** Collects the steps, and evicts for all of them together. */
  readonly round: StepRound;
  readonly inherited: ReadonlySet<string>;
  /** Victims whose loss takes a role below its guarantee. They end before others are evicted. */
  readonly firstVictims: ReadonlySet<string>;
  /** The preemptions that wait while a framework is warned of the loss of its tasks. */
  readonly warned: readonly Preemption[];
}

function gatherFirstVictims(
  { world, allocation }: PlanTools,
  workload: Workload,
  open: readonly Preemption[],
): ReadonlySet<string> {
  const first = decideFirstVictims(
    open.flatMap(({ victims }) => liveVictims(world, { victims })),
    {
      roles: gatherRoleTable(world).specs,
      preemptor: roleOfInstance(workload, open[0]?.instance ?? 0),
      consumedBy: (role) =>
        clusterFigures(allocation.snapshot().snapshot).consumption.consumed.get(role) ?? {},
    },
  );
  return new Set([...first].map((task) => task.key));
}

async function addStep(tools: Tools, facts: RoundFacts, record: Preemption): Promise<void> {
  const { world, workloads, clock } = tools;
  const { workload, round, inherited, firstVictims, warned } = facts;
  // Read the record again. A pass may have abandoned it while the steps of earlier records ran.
  const stored = workloads
    .get(workload.key)
    ?.records.preemptions.find(({ id }) => id === record.id);
  if (stored === undefined || !isOpen(stored)) return;
  // For a framework: what has become of the offer of the held room.
  const offer = workload.framework?.outcomeOf(record.instance);
  if (offer?.kind === 'launching') return;
  const placedOn = offer?.kind === 'placed' ? offer.agent : agentOf(world, workload, record);
  if (stored.moves) {
    const next = await stepMove(tools, workload, stored, placedOn);
    // To store an unchanged record could undo a step that a pass has taken meanwhile.
    if (next.phase !== stored.phase) round.note(next);
    return;
  }
  // A Pending Pod does not wait for the first victims: once it runs, its disruption budget could
  // forbid the eviction.
  const hasTurn = (task: TaskView): boolean =>
    firstVictims.size === 0 || firstVictims.has(task.key) || task.pod.status?.phase === 'Pending';
  const step = decideStep(record, {
    nowMs: clock.nowMs(),
    leadsSinceMs: tools.holds.inheritedAtMs,
    othersFreeAtMs: round.othersFreeAtMs(record),
    ...instanceFacts(tools, workload, record, placedOn),
    isDue: (task) => !round.dependsOn(record, warned) && hasTurn(task),
    isInherited: inherited.has(recordKey(workload, record)) && isUntouched(world, record),
    victims: liveVictims(world, record),
  });
  // Count the victims against the limit of reclaims per minute. The pass has not done so if it was a
  // former leader's, or if its write seemed to fail. No victim counts twice.
  if (record.rule === 'ReclaimFairShare' && record.phase === 'Intended' && isOpen(step.next))
    tools.pace.note(record.victims, clock.nowMs() - parseTime(record.startedAt));
  round.add(step);
}

/**
 * Returns what has become of the instance for which a record makes room. In an update, the instance
 * still has its old task, and the preemption lasts only as long as the update asks for it.
 */
function instanceFacts(
  { world, holds }: PlanTools,
  workload: Workload,
  record: Preemption,
  placedOn?: string,
) {
  const old = replacedTaskOf(world, workload, record);
  const isNeeded = workload.needs(record.instance);
  const hasHoldEnded = holds.hasEnded(recordKey(workload, record));
  const isUnused = workload.framework?.outcomeOf(record.instance)?.kind === 'unused';
  const whyHoldEnded = holds.whyEnded(recordKey(workload, record));
  if (old === undefined) return { placedOn, isNeeded, hasHoldEnded, whyHoldEnded, isUnused };
  const isOldStopping = isLeaving(old);
  // Until a new leader has computed the pending tasks, the update counts as still asking.
  const isAsked = workload.isPendingKnown === false || successorIn(workload, record) !== undefined;
  const isWithdrawn = !isOldStopping && !isAsked;
  if (isWithdrawn && fillsHeldRoom(old, record)) return { placedOn: old.agent, isNeeded };
  return { placedOn: undefined, isNeeded, hasHoldEnded, isWithdrawn, isOldStopping };
}

/**
 * True if the task runs where the record has made room, and has that size. A successor can get the
 * name of the old task, and then looks like it if this leader's clock is ahead of the API server's.
 */
const fillsHeldRoom = (task: TaskView, { phase, agent, resources }: Preemption): boolean =>
  phase === 'Held' && task.agent === agent && equal(task.resources, parseResources(resources));

/** Adds to each completed record the share of the cluster that the role has now, for users to read. */
function withShareAfter(
  { shares, index }: PlanTools,
  workload: Workload,
  steps: readonly Preemption[],
) {
  if (steps.every(({ phase }) => phase !== 'Completed')) return steps;
  const { agents } = shares.refresh();
  const held = index.kinds().map(({ rank, resources }) => ({ role: rank.role, resources }));
  const shareAfter = taskShareOf(roleOfInstance(workload, steps[0]?.instance ?? 0), held, agents);
  return steps.map((step) => (step.phase === 'Completed' ? { ...step, shareAfter } : step));
}
