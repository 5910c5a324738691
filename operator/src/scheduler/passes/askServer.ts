import { within } from '../../../../common/ports/clock.ts';
import { servesInstance } from '../../capacity/hold.ts';
import { refusalCause } from '../../placement/preemption/budgets.ts';
import { logIfBug } from '../../runtime/tryEach.ts';
import { MAX_WAIT_MS } from '../../tasks/dryRunTimes.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { dryRunEvictions } from '../evictions/evictVictims.ts';
import { onceCreated } from '../records/preemptionRecords.ts';
import type { PlannedTask } from './plan.ts';
import type { PlanTools } from './planTools.ts';

/**
 * Asks the API server, with dry runs, whether it would admit the new Pods and evict the victims.
 * Returns the plans up to the first that is refused, or has a victim whose Pod does not exist yet.
 * Later plans are dropped too, because they may count on the room that this plan would have made.
 */
export async function askServer(
  tools: PlanTools,
  key: string,
  planned: readonly PlannedTask[],
): Promise<{ readonly agreed: readonly PlannedTask[]; readonly refusal?: string | undefined }> {
  const workload = tools.workloads.get(key);
  if (workload === undefined) return { agreed: [] };
  // Instances that hold room but do not run yet (`unspent`) will use up the ResourceQuotas first.
  const holds = tools.allocation.unspent(tools.holds.requests().filter(servesInstance));
  const heldCount = holds.filter(({ jobKey }) => jobKey === key).length;
  const tasks = planned.map(({ task }) => task);
  const admittedCount = await tools.scheduler.admittedCount(workload, tasks, heldCount);
  const admitted = planned.slice(0, admittedCount);
  // The victims in `askedLater` can pass a dry run only once their replacements are ready.
  const victims = admitted.flatMap(({ plan, askedLater }) =>
    plan.victims.filter((victim) => !askedLater?.includes(victim)),
  );
  const refusals = victims.length === 0 ? undefined : await refusalsAmong(tools, victims);
  const refused = victims.find((victim) => refusals?.has(victim));
  if (refused === undefined) return { agreed: withCreatedVictims(tools, admitted) };
  const firstRefused = admitted.findIndex(({ plan }) => plan.victims.includes(refused));
  const agreed = withCreatedVictims(tools, admitted.slice(0, firstRefused));
  return { agreed, refusal: refusals?.get(refused) };
}

/**
 * A task may be chosen as a victim before its Pod exists, but a record names its victims by uid.
 * Looks up such Pods again, and ends the result before the first plan that still lacks one.
 */
function withCreatedVictims(
  { world }: PlanTools,
  planned: readonly PlannedTask[],
): readonly PlannedTask[] {
  const hasUid = ({ pod }: TaskView): boolean => pod.metadata.uid !== undefined;
  const current = planned.map((entry) => ({
    ...entry,
    plan: { ...entry.plan, victims: entry.plan.victims.map((each) => onceCreated(world, each)) },
  }));
  const count = current.findIndex(({ plan }) => !plan.victims.every(hasUid));
  return count < 0 ? current : current.slice(0, count);
}

/**
 * Returns the refusals that arrive within `MAX_WAIT_MS`. The other victims need no answer yet,
 * because they get their dry runs before the first victim is evicted.
 */
async function refusalsAmong(
  { kube, clock, log, refusedEvictions }: PlanTools,
  victims: readonly TaskView[],
): Promise<ReadonlyMap<TaskView, string>> {
  const refusals = new Map<TaskView, string>();
  let isLate = false;
  // This iterator is lazy, so no further dry run begins once the time is over.
  const toAsk = victims.values().filter((each) => !isLate && !refusedEvictions.isAllowed(each));
  const asking = dryRunEvictions(kube, toAsk, (victim, answer) => {
    if (answer === undefined) return refusedEvictions.allow(victim);
    refusedEvictions.add(victim, answer);
    refusals.set(victim, refusalCause(victim.pod, answer));
  });
  await within(clock, MAX_WAIT_MS, asking);
  isLate = true;
  asking.catch(logIfBug(log));
  return refusals;
}
