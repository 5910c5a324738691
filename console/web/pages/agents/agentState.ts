import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { measuredOf, usedOf } from '../../../resources.ts';
import { agentShown } from '../../../words/states.ts';

export type AgentRow = FeedRows['agents'];

const RANKS = ['lost', 'pending', 'stopping', 'running'];
export const agentRank = (agent: Pick<AgentRow, 'closed'>): number =>
  RANKS.indexOf(agentShown(agent).mark);

/**
 * Metrics by which the map can be coloured. Each is shown as a fraction of the agent's capacity.
 */
export const COLOURS = {
  cpus: 'CPU requested',
  mem: 'Memory requested',
  unused: 'CPU allocated, not used',
  gpus: 'GPUs requested',
} as const;
export type Colour = keyof typeof COLOURS;

/**
 * Returns the agent's value for a map metric, from 0 to 1. Returns undefined if the agent lacks the
 * resource or its usage is not measured.
 */
export function heatOf(agent: AgentRow, colour: Colour): number | undefined {
  const resource = colour === 'unused' ? 'cpus' : colour;
  const total = agent.figures?.total[resource] ?? 0;
  const used = colour === 'unused' ? usedOf(agent, 'cpus') : 0;
  if (total === 0 || used === undefined) return undefined;
  const held =
    colour === 'unused' ? measuredOf(agent, resource) : (agent.figures?.requested[resource] ?? 0);
  const amount = Math.max(0, held - used);
  return Math.min(1, amount / total);
}
