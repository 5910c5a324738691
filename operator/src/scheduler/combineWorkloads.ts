import type { WorkloadSource, Workloads } from './workload.ts';

/**
 * Presents several sources as one set of workloads. A key begins with a kind, and `get` asks the
 * source of that kind. The lists keep the order of `sources`.
 */
export function combineWorkloads(sources: readonly WorkloadSource[]): Workloads {
  const byKind = new Map(sources.flatMap((source) => source.kinds.map((kind) => [kind, source])));
  return {
    get: (key) => byKind.get(key.slice(0, key.indexOf('/')))?.get(key),
    preempting: () => sources.flatMap((source) => source.preempting()),
    gathering: () => sources.flatMap((source) => source.gathering()),
    get version() {
      return sources.reduce((sum, source) => sum + source.version, 0);
    },
  };
}
