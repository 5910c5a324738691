import type { WorkloadSource, Workloads } from './workload.ts';

/**
 * Presents several sources as one set of workloads. A workload's key begins with its kind, so `get`
 * asks only the source of that kind. `preempting` and `gathering` list the workloads in the order
 * of `sources`.
 */
export function combineWorkloads(sources: readonly WorkloadSource[]): Workloads {
  const byKind = new Map(sources.flatMap((source) => source.kinds.map((kind) => [kind, source])));
  const keepingRoom = () => sources.flatMap((source) => source.keepingRoom());
  return {
    get: (key) => byKind.get(key.slice(0, key.indexOf('/')))?.get(key),
    preempting: () => sources.flatMap((source) => source.preempting()),
    keepingRoom,
    gathering: () => keepingRoom().filter(({ records }) => records.gathering !== undefined),
    get version() {
      return sources.reduce((sum, source) => sum + source.version, 0);
    },
  };
}
