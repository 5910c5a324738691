import { memoize } from '../../../../common/model/memo.ts';
import { type TaskIndex, taskIndexOf } from './taskIndex.ts';
import type { ClusterView, ViewedOffer } from './types.ts';

export interface ViewIndex {
  readonly tasks: TaskIndex;
  readonly offersOn: (agent: string) => readonly ViewedOffer[];
  /** Returns the host name of an agent, or its id if the agent is not in the view. */
  readonly hostnameOf: (agent: string) => string;
}

/** The index of a view; views do not change, so each is indexed once. */
export const indexOf = memoize((view: ClusterView): ViewIndex => {
  const hostnames = new Map(view.agents.map(({ id, hostname }) => [id, hostname]));
  const offers = Map.groupBy(
    view.frameworks.flatMap((framework) => framework.offers),
    (offer) => offer.agent,
  );
  return {
    tasks: taskIndexOf(view.tasks),
    offersOn: (agent) => offers.get(agent) ?? [],
    hostnameOf: (agent) => hostnames.get(agent) ?? agent,
  };
});
