import { attributesOf } from '../capacity/agents.ts';
import type { World } from '../runtime/world.ts';

/** The host name in the agent's attributes, as constraints use it. */
export function hostnameOf(world: Pick<World, 'nodes' | 'agents'>, name: string): string {
  const node = world.nodes.get({ name });
  const agent = world.agents.get({ name });
  return node === undefined ? name : (attributesOf(node, agent)['hostname'] ?? name);
}
