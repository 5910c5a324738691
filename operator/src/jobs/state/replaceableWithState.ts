import type { TaskGroup } from '../../../../common/model/job.ts';
import { hasInstanceClaims } from '../../../../common/schema/instanceClaims.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Replaceable, ReplaceableInput } from '../../placement/decideReplaceable.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { withClaims } from '../../workloads/claims/decideClaims.ts';
import type { JobState } from './decideState.ts';

/**
 * Calls `find` with the needs of each instance, because a successor must fit where its own volumes
 * are. No task is stopped whose claim its successor could not use.
 */
export function replaceableWithState(
  {
    group,
    spec,
    state,
  }: {
    readonly group: TaskGroup;
    readonly spec: ServiceJobObject['spec'];
    readonly state: JobState | undefined;
  },
  wish: ReplaceableInput<TaskView>,
  find: (wish: ReplaceableInput<TaskView>) => Replaceable<TaskView>,
): Replaceable<TaskView> {
  if (!hasInstanceClaims(spec)) return find(wish);
  if (state === undefined) return { tasks: [], held: 'the claims of the instances cannot be read' };
  const faultOf = ({ instance }: TaskView) => state.instances[instance]?.fault;
  const found = find({
    ...wish,
    candidates: wish.candidates.filter((task) => faultOf(task) === undefined),
    groupOf: ({ instance }) => withClaims(group, state.instances[instance]),
  });
  const held = found.held ?? wish.candidates.map(faultOf).find((fault) => fault !== undefined);
  return found.tasks.length >= wish.count || held === undefined ? found : { ...found, held };
}

/**
 * Returns how many working instances an update may stop. A job with claims per instance never has
 * more than one batch down, however long its other instances have been missing.
 */
export function spareWithState(spec: ServiceJobObject['spec'], working: number): number {
  const { instances = 1, update } = spec;
  return hasInstanceClaims(spec)
    ? (update?.batchSize ?? 1) - (instances - working)
    : Number.POSITIVE_INFINITY;
}

export const WAITS_FOR_OTHERS =
  'no more instances are stopped until the others are ready, since they have state; to continue anyway, raise spec.update.batchSize';
