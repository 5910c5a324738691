import { equalJson } from '../../../../../common/model/hash.ts';
import {
  BUCKETS,
  type ClusterView,
  type ViewedAgent,
  type ViewedFramework,
  type ViewedTask,
} from '../../../mesosAdmin/state/types.ts';
import { filterInSteps, forEachInSteps } from '../../../runtime/inSlices.ts';

/** A change between two views of the cluster, as a Mesos event. */
export type ClusterEvent =
  | { readonly kind: 'TASK_ADDED' | 'TASK_UPDATED'; readonly task: ViewedTask }
  | { readonly kind: 'AGENT_ADDED'; readonly agent: ViewedAgent }
  | { readonly kind: 'AGENT_REMOVED'; readonly agent: ViewedAgent }
  | {
      readonly kind: 'FRAMEWORK_ADDED' | 'FRAMEWORK_UPDATED' | 'FRAMEWORK_REMOVED';
      readonly framework: ViewedFramework;
    };

/**
 * Returns the events between two views. Events that add agents and frameworks come before the task
 * events, and events that remove them come after. Ends come before starts, because a successor may
 * have the id of the task that it replaces. `departed` lists the tasks that disappeared
 * between the views, in their final state.
 */
export function* diffEvents(
  before: ClusterView,
  after: ClusterView,
  departed: readonly ViewedTask[] = [],
): Generator<void, readonly ClusterEvent[]> {
  const agents = compare(before.agents, after.agents, (agent) => agent.id);
  const registered = (view: ClusterView): readonly ViewedFramework[] =>
    view.frameworks.filter((framework) => !framework.completed);
  const frameworks = compare(registered(before), registered(after), (framework) => framework.id);
  const tasks = yield* compareTasks(before.tasks, after.tasks, departed);
  return [
    ...agents.added.map((agent) => ({ kind: 'AGENT_ADDED', agent }) as const),
    ...frameworks.added.map((framework) => ({ kind: 'FRAMEWORK_ADDED', framework }) as const),
    ...frameworks.kept
      .filter(([was, is]) => !equalJson(registrationOf(was), registrationOf(is)))
      .map(([, framework]) => ({ kind: 'FRAMEWORK_UPDATED', framework }) as const),
    ...tasks.kept
      .filter(([was, is]) => was.state !== is.state && !(hasEnded(was) && hasEnded(is)))
      .map(([, task]) => ({ kind: 'TASK_UPDATED', task }) as const),
    ...departures(tasks, departed),
    ...tasks.added
      .toSorted((a, b) => Number(hasEnded(b)) - Number(hasEnded(a)))
      .map((task) => ({ kind: 'TASK_ADDED', task }) as const),
    ...frameworks.removed.map((framework) => ({ kind: 'FRAMEWORK_REMOVED', framework }) as const),
    ...agents.removed.map((agent) => ({ kind: 'AGENT_REMOVED', agent }) as const),
  ];
}

/** Skips tasks that are the same object in both views, unless a task of their Pod has departed. */
function* compareTasks(
  before: readonly ViewedTask[],
  after: readonly ViewedTask[],
  departed: readonly ViewedTask[],
): Generator<void, Comparison<ViewedTask>> {
  const pods = new Set(departed.map(({ podUid }) => podUid));
  const former = new Set<ViewedTask>();
  yield* forEachInSteps(before, (task) => former.add(task));
  const changed = yield* filterInSteps(
    after,
    (task) => pods.has(task.podUid) || !former.delete(task),
  );
  return compare([...former], changed, keyOfTask);
}

const hasEnded = ({ state }: ViewedTask): boolean => BUCKETS[state] === 'completed';
const keyOfTask = (task: ViewedTask): string => `${task.podUid} ${task.id}`;

/**
 * Returns events for the final task states that have not been reported yet. A task that started and
 * ended between the two views gets both TASK_ADDED and TASK_UPDATED.
 */
function departures(
  { added, kept, removed }: Comparison<ViewedTask>,
  departed: readonly ViewedTask[],
): readonly ClusterEvent[] {
  if (departed.length === 0) return [];
  const known = new Map(removed.map((task) => [keyOfTask(task), task]));
  const present = new Set([...added, ...kept.map(([, task]) => task)].map(keyOfTask));
  return departed.flatMap((task): readonly ClusterEvent[] => {
    const was = known.get(keyOfTask(task));
    if (present.has(keyOfTask(task)) || (was && hasEnded(was))) return [];
    const ended = { kind: 'TASK_UPDATED', task } as const;
    const launched = { ...task, state: 'TASK_STAGING', statuses: [] } as const;
    return was === undefined ? [{ kind: 'TASK_ADDED', task: launched }, ended] : [ended];
  });
}

/**
 * Returns the fields whose change triggers FRAMEWORK_UPDATED. Resources are excluded, because they
 * change constantly.
 */
function registrationOf(framework: ViewedFramework): object {
  const {
    allocated: _allocated,
    offered: _offered,
    offers: _offers,
    counts: _counts,
    ...rest
  } = framework;
  return rest;
}

interface Comparison<T> {
  readonly added: readonly T[];
  readonly kept: readonly (readonly [T, T])[];
  readonly removed: readonly T[];
}

function compare<T>(
  before: readonly T[],
  after: readonly T[],
  keyOf: (item: T) => string,
): Comparison<T> {
  const known = new Map(before.map((item) => [keyOf(item), item]));
  const added: T[] = [];
  const kept: (readonly [T, T])[] = [];
  for (const item of after) {
    const key = keyOf(item);
    const was = known.get(key);
    if (was === undefined) added.push(item);
    else kept.push([was, item]);
    known.delete(key);
  }
  return { added, kept, removed: [...known.values()] };
}
