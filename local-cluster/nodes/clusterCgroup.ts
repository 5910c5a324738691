import { createHash } from 'node:crypto';

/**
 * Returns the cgroup names for the cluster whose state is in `dir`. All node processes run in the
 * cgroup `nodes` or its descendants.
 */
export function clusterCgroup(dir: string): { nodes: string; daemons: string } {
  const id = createHash('sha256').update(dir).digest('hex').slice(0, 8);
  return { nodes: `/mezzo-${id}`, daemons: `/mezzo-${id}/daemons` };
}
