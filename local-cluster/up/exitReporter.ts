import { calling } from './calling.ts';
import { findProcesses } from './processes.ts';
import type { ClusterState } from './state.ts';

/**
 * Returns a function that describes each exited process of a cluster once. An exit is reported by
 * the second call that finds it, because `down` removes a pid file only after its process has ended.
 */
export function exitReporter({
  dir,
  name,
}: Pick<ClusterState, 'dir' | 'name'>): () => Promise<string> {
  let sightings = new Map<number, number>();
  return async () => {
    // A pid file may be written or removed at this moment.
    const ended = (await findProcesses(dir).catch(() => [])).filter(({ alive }) => !alive);
    sightings = new Map(ended.map(({ pid }) => [pid, (sightings.get(pid) ?? 0) + 1]));
    const remedy = `; ${calling('up', { name })} in another terminal restarts it`;
    return ended
      .filter(({ pid }) => sightings.get(pid) === 2)
      .map((child) => `${child.name} has exited (logs are in ${dir})${child.again ? remedy : ''}\n`)
      .join('');
  };
}
