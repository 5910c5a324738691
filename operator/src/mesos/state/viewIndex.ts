import { BUCKETS, type ClusterView, type ViewedOffer, type ViewedTask } from './types.ts';

/**
 * Indexes a view by agent and framework: scanning all tasks for each agent would take seconds in a
 * large cluster.
 */
export interface ViewIndex {
  readonly liveOn: (agent: string) => readonly ViewedTask[];
  readonly liveOf: (framework: string) => readonly ViewedTask[];
  readonly tasksOf: (framework: string) => readonly ViewedTask[];
  readonly offersOn: (agent: string) => readonly ViewedOffer[];
  /** Returns the host name of an agent, or its id if the agent is not in the view. */
  readonly hostnameOf: (agent: string) => string;
}

const indexes = new WeakMap<ClusterView, ViewIndex>();

/** The index of a view; views do not change, so each is indexed once. */
export function indexOf(view: ClusterView): ViewIndex {
  const known = indexes.get(view);
  if (known !== undefined) return known;
  const live = view.tasks.filter((task) => BUCKETS[task.state] === 'live');
  const hostnames = new Map(
    view.agents.map((viewedAgent) => [viewedAgent.id, viewedAgent.hostname]),
  );
  const made: ViewIndex = {
    liveOn: lookUp(live, (task) => task.agent),
    liveOf: lookUp(live, (task) => task.framework),
    tasksOf: lookUp(view.tasks, (task) => task.framework),
    offersOn: lookUp(
      view.frameworks.flatMap((framework) => framework.offers),
      (offer) => offer.agent,
    ),
    hostnameOf: (agent) => hostnames.get(agent) ?? agent,
  };
  indexes.set(view, made);
  return made;
}

function lookUp<T>(
  things: readonly T[],
  keyOf: (thing: T) => string,
): (key: string) => readonly T[] {
  const groups = Map.groupBy(things, keyOf);
  return (key) => groups.get(key) ?? [];
}
