import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { brokenConstraint } from '../../placement/constraints.ts';
import { decideStarts } from '../../placement/decideStarts.ts';
import { copiesIn } from '../../placement/roomWhenEmpty.ts';
import type { Simulation } from '../../placement/simulation.ts';
import { largestDomains, withDomain } from '../gang/gangDomain.ts';
import type { WhatIf } from './types.ts';

/** Each trial reads every agent, so only the domains with the most free resources are tried. */
const MAX_TRIED_DOMAINS = 8;

/** Confines a group to the topology domain in which most of `pending` would start. */
export function inBestDomain(
  simulation: Simulation,
  group: TaskGroup,
  pending: readonly PendingTask[],
): TaskGroup {
  const attribute = group.gang?.topologyKey;
  if (attribute === undefined) return group;
  const room = new Map<string, number>();
  for (const { agent, resources } of simulation.hosts) {
    const value = agent.attributes[attribute];
    if (
      value !== undefined &&
      brokenConstraint(group.constraints, agent.attributes, () => 0) === undefined
    )
      room.set(value, (room.get(value) ?? 0) + copiesIn(resources, group.resources));
  }
  let best = { group, starts: -1 };
  for (const domain of largestDomains(attribute, room).slice(0, MAX_TRIED_DOMAINS)) {
    const tried = withDomain(group, domain);
    const starts = decideStarts(
      simulation,
      pending.map((task) => ({ ...task, group: tried })),
    ).length;
    for (let step = 0; step < starts; step++) simulation.undo();
    if (starts > best.starts) best = { group: tried, starts };
    if (starts === pending.length) break;
  }
  return best.group;
}

/** Corrects the answer for a gang without tasks: it starts and preempts for all, or for none. */
export function allOrNone(answer: WhatIf, minCount: number): WhatIf {
  const { preempts, ...others } = answer;
  const room = answer.starts.reduce((sum, { instances }) => sum + instances, 0);
  if (room >= minCount) return answer;
  if (room === answer.asked) {
    const rest = `whether all ${minCount} instances of the gang have room; none starts otherwise`;
    return {
      ...answer,
      unjudged: answer.unjudged === undefined ? rest : `${answer.unjudged}; ${rest}`,
    };
  }
  const isWhole = preempts !== undefined && room + preempts.inAll.instances >= minCount;
  return {
    ...(isWhole ? answer : others),
    starts: [],
    why: `the gang starts ${minCount} instances or none, and there is room for ${room}; for the next one: ${answer.why}`,
  };
}
