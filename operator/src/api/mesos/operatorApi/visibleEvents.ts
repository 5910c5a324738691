import { taskIndexOf } from '../../../mesosAdmin/state/taskIndex.ts';
import type { ClusterView, ViewedTask } from '../../../mesosAdmin/state/types.ts';
import type { ClusterEvent } from './diffEvents.ts';
import { type Visibility, visibleFramework } from './visibility.ts';

export interface ViewEvents {
  readonly events: readonly ClusterEvent[];
  /** The tasks of the view before the events. */
  readonly formerTasks: readonly ViewedTask[];
}

/** Returns the events as a caller may see them. `visible` is its part of the view after the events. */
export function visibleEvents(
  { events, formerTasks }: ViewEvents,
  visibility: Visibility,
  visible: ClusterView,
): readonly ClusterEvent[] {
  const agents = new Map(visible.agents.map((agent) => [agent.id, agent]));
  const shown = events.flatMap((event): readonly ClusterEvent[] => {
    if ('task' in event) return visibility.task(event.task) ? [event] : [];
    if ('framework' in event) {
      if (!visibility.framework(event.framework)) return [];
      return [
        { ...event, framework: visibleFramework(event.framework, visibility, visible.tasks) },
      ];
    }
    if (event.kind === 'AGENT_REMOVED') return visibility.allAgents ? [event] : [];
    const agent = agents.get(event.agent.id);
    return agent === undefined ? [] : [{ ...event, agent }];
  });
  return [...introductions({ events: shown, formerTasks }, visibility, visible), ...shown];
}

/** Announces the agents, and the job scheduler, that new tasks have made visible to the caller. */
function introductions(
  { events, formerTasks }: ViewEvents,
  visibility: Visibility,
  visible: ClusterView,
): readonly ClusterEvent[] {
  const former = taskIndexOf(formerTasks);
  const used = new Set(
    events.flatMap((event) => (event.kind === 'TASK_ADDED' ? event.task.agent : [])),
  );
  if (used.size === 0) return [];
  const added = new Set<string>();
  for (const event of events)
    if (event.kind === 'AGENT_ADDED') used.delete(event.agent.id);
    else if (event.kind === 'FRAMEWORK_ADDED') added.add(event.framework.id);
  const sawAgent = (id: string) =>
    visibility.allAgents || former.on(id).some((task) => visibility.task(task));
  const sawJobs = former.scopes().some((scope) => visibility.task(scope));
  return [
    ...visible.agents
      .filter(({ id }) => used.has(id) && !sawAgent(id))
      .map((agent) => ({ kind: 'AGENT_ADDED', agent }) as const),
    ...visible.frameworks
      .filter(({ id, namespace }) => namespace === undefined && !sawJobs && !added.has(id))
      .map((framework) => ({ kind: 'FRAMEWORK_ADDED', framework }) as const),
  ];
}
