import { arePeers } from '../../placement/preemption/rules.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Preemption, Workloads } from '../workload.ts';

/** Returns the ground of a preemption between equal priorities, which its rule does not name. */
export function describeGround(
  workloads: Workloads,
  { rule, preemptor }: Pick<Preemption, 'rule' | 'preemptor'>,
  victims: readonly TaskView[],
): string | undefined {
  const taker = rule === 'PriorityWithinRole' ? workloads.get(preemptor) : undefined;
  if (!taker || !victims.some((task) => arePeers(taker, workloads.get(task.jobKey ?? '') ?? task)))
    return undefined;
  const isRollingOut = (taker.rolloutSize?.() ?? 0) > 0;
  return `a spare task gives way to ${isRollingOut ? 'a rollout' : 'an essential one'}`;
}

export const withGround = (message: string, ground: string | undefined): string =>
  ground === undefined ? message : `${message}: ${ground}`;
