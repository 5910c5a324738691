import { brokenConstraint } from '../../placement/constraints.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import { isStopped, ownUpdate } from './currentUpdate.ts';
import type { ServiceJobFacts } from './types.ts';
import { isWorking } from './updateAttempts.ts';

/**
 * Returns the working tasks that join the target revision without a restart: only the constraints
 * have changed, and their agents meet the new ones. Under MaxPerValue the lowest numbers stay.
 */
export function decideUnmoved(facts: ServiceJobFacts): ReadonlySet<TaskView> {
  const { samePodHashes, templateHash, attributesOf } = facts;
  const unmoved = new Set<TaskView>();
  if (!samePodHashes?.size || !mayAdvance(facts)) return unmoved;
  const { constraints = [] } = facts.spec;
  const limited = new Set(constraints.map(({ attribute }) => attribute));
  const counts = new Map<string, number>();
  const countOf = (attribute: string, value?: string): number =>
    counts.get(`${attribute}=${value}`) ?? 0;
  const add = ({ agent }: TaskView): void => {
    const values = attributesOf(agent) ?? {};
    for (const name of limited)
      counts.set(`${name}=${values[name]}`, countOf(name, values[name]) + 1);
  };
  const live = facts.tasks.filter((task) => !task.terminal && !isLeaving(task));
  for (const task of live) if (task.templateHash === templateHash) add(task);
  const candidates = live.filter((task) => samePodHashes.has(task.templateHash) && isWorking(task));
  for (const task of candidates.toSorted((left, right) => left.instance - right.instance)) {
    const attributes = attributesOf(task.agent);
    if (attributes === undefined || brokenConstraint(constraints, attributes, countOf)) continue;
    unmoved.add(task);
    add(task);
  }
  return unmoved;
}

const mayAdvance = (facts: ServiceJobFacts): boolean =>
  !facts.stopping &&
  (facts.fault ?? facts.refusal) === undefined &&
  !isStopped(facts) &&
  ownUpdate(facts)?.state !== 'FAILED';
