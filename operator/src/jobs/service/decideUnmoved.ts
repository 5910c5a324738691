import { ConstraintTally } from '../../placement/constraints.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import { mayAdvance } from './currentUpdate.ts';
import type { ServiceJobFacts } from './types.ts';
import { isWorking } from './updateAttempts.ts';

/**
 * Returns the working tasks that join the target revision without a restart: only the constraints
 * have changed, and their agents meet the new ones. Under MaxPerValue the lowest numbers stay,
 * unless `decidePerAgent` has chosen the agents.
 */
export function decideUnmoved(facts: ServiceJobFacts): ReadonlySet<TaskView> {
  const { samePodHashes, templateHash, attributesOf } = facts;
  const unmoved = new Set<TaskView>();
  if (!samePodHashes?.size || !mayAdvance(facts)) return unmoved;
  const { constraints = [] } = facts.spec;
  const tally = new ConstraintTally(constraints);
  const live = facts.tasks.filter((task) => !task.terminal && !isLeaving(task));
  for (const task of live)
    if (task.templateHash === templateHash) tally.add(attributesOf(task.agent) ?? {});
  const candidates = live.filter((task) => samePodHashes.has(task.templateHash) && isWorking(task));
  for (const task of candidates.toSorted((left, right) => left.instance - right.instance)) {
    if (facts.perAgent?.targetAgents.has(task.agent) === false) continue;
    const attributes = attributesOf(task.agent);
    if (attributes === undefined || !tally.allows(constraints, attributes)) continue;
    unmoved.add(task);
    tally.add(attributes);
  }
  return unmoved;
}
