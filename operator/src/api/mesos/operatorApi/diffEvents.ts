import { equalJson } from '../../../../../common/model/hash.ts';
import {
  BUCKETS,
  type ClusterView,
  type ViewedAgent,
  type ViewedFramework,
  type ViewedTask,
} from '../../../mesos/state/types.ts';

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
 * Order: agents and frameworks are added before their tasks and removed after them. `departed`: tasks that left between
 * the two views, in their final state.
 */
export function diffEvents(
  before: ClusterView,
  after: ClusterView,
  departed: readonly ViewedTask[] = [],
): readonly ClusterEvent[] {
  const agents = compare(before.agents, after.agents, (one) => one.id);
  const registered = (view: ClusterView): readonly ViewedFramework[] =>
    view.frameworks.filter((one) => !one.completed);
  const frameworks = compare(registered(before), registered(after), (one) => one.id);
  const tasks = compare(before.tasks, after.tasks, keyOfTask);
  return [
    ...agents.added.map((agent) => ({ kind: 'AGENT_ADDED', agent }) as const),
    ...frameworks.added.map((framework) => ({ kind: 'FRAMEWORK_ADDED', framework }) as const),
    ...frameworks.kept
      .filter(([was, is]) => !equalJson(registrationOf(was), registrationOf(is)))
      .map(([, framework]) => ({ kind: 'FRAMEWORK_UPDATED', framework }) as const),
    ...tasks.added.map((task) => ({ kind: 'TASK_ADDED', task }) as const),
    ...tasks.kept
      .filter(([was, is]) => was.state !== is.state)
      .map(([, task]) => ({ kind: 'TASK_UPDATED', task }) as const),
    ...departures(tasks, departed),
    ...frameworks.removed.map((framework) => ({ kind: 'FRAMEWORK_REMOVED', framework }) as const),
    ...agents.removed.map((agent) => ({ kind: 'AGENT_REMOVED', agent }) as const),
  ];
}

const keyOfTask = (one: ViewedTask): string => `${one.podUid} ${one.id}`;

/** Final states that were not reported yet; a task that started and ended between the two views gets both events. */
function departures(
  { added, kept, removed }: Compared<ViewedTask>,
  departed: readonly ViewedTask[],
): readonly ClusterEvent[] {
  if (departed.length === 0) return [];
  const known = new Map(removed.map((task) => [keyOfTask(task), task]));
  const present = new Set([...added, ...kept.map(([, task]) => task)].map(keyOfTask));
  return departed.flatMap((task): readonly ClusterEvent[] => {
    const was = known.get(keyOfTask(task));
    if (present.has(keyOfTask(task)) || (was && BUCKETS[was.state] === 'completed')) return [];
    const ended = { kind: 'TASK_UPDATED', task } as const;
    const launched = { ...task, state: 'TASK_STAGING', statuses: [] } as const;
    return was === undefined ? [{ kind: 'TASK_ADDED', task: launched }, ended] : [ended];
  });
}

/** The fields whose change is an update: not the resources, which change all the time. */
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

interface Compared<T> {
  readonly added: readonly T[];
  readonly kept: readonly (readonly [T, T])[];
  readonly removed: readonly T[];
}

function compare<T>(
  before: readonly T[],
  after: readonly T[],
  keyOf: (one: T) => string,
): Compared<T> {
  const known = new Map(before.map((one) => [keyOf(one), one]));
  const added: T[] = [];
  const kept: (readonly [T, T])[] = [];
  for (const one of after) {
    const key = keyOf(one);
    const was = known.get(key);
    if (was === undefined) added.push(one);
    else kept.push([was, one]);
    known.delete(key);
  }
  return { added, kept, removed: [...known.values()] };
}
