import { parseTime } from '../../../../../common/model/timestamps.ts';
import type { StageObject } from '../../../../../common/schema/mezzoKinds.ts';

export const MAX_BASES = 8;

export interface Lineage {
  /** The bases that exist, nearest first. */
  readonly bases: readonly StageObject[];
  /** Set if the chain does not end in a stage without a base. `name` is the next base. */
  readonly broken?: { readonly kind: 'missing' | 'cycle' | 'tooLong'; readonly name: string };
  /** Names of the stages with this base. A cycle counts only while a living stage depends on it. */
  readonly dependants: readonly string[];
}

export function lineageOf(stage: StageObject, all: readonly StageObject[], nowMs: number): Lineage {
  const byName = new Map(all.map((other) => [other.metadata.name, other]));
  const chain = new Map<string, StageObject>();
  let next = stage.spec.base;
  while (next !== undefined && next !== stage.metadata.name && !chain.has(next)) {
    const base = byName.get(next);
    if (base === undefined) break;
    chain.set(next, base);
    next = base.spec.base;
  }
  // The members of an expired cycle would otherwise keep each other for ever.
  const isExpiredCycle = next === stage.metadata.name && !isNeeded(stage, all, nowMs);
  const cycle = new Set(isExpiredCycle ? [next, ...chain.keys()] : []);
  const dependants = all
    .filter(({ spec, metadata }) => spec.base === stage.metadata.name && !cycle.has(metadata.name))
    .map(({ metadata }) => metadata.name)
    .toSorted();
  const found = { bases: [...chain.values()].slice(0, MAX_BASES), dependants };
  const beyond = [...chain.keys()][MAX_BASES];
  if (beyond !== undefined) return { ...found, broken: { kind: 'tooLong', name: beyond } };
  if (next === undefined) return found;
  return { ...found, broken: { kind: byName.has(next) ? 'cycle' : 'missing', name: next } };
}

/** True if the stage, or any stage that is based on it at any depth, has not expired. */
function isNeeded(stage: StageObject, all: readonly StageObject[], nowMs: number): boolean {
  const byBase = Map.groupBy(all, ({ spec }) => spec.base);
  const reached = new Set([stage]);
  for (const { metadata } of reached)
    for (const dependant of byBase.get(metadata.name) ?? []) reached.add(dependant);
  return [...reached].some((other) => expiryMs(other) > nowMs);
}

/** Returns the stage's own parameters over the parameters of its bases. */
export const mergedParameters = (
  stage: StageObject,
  bases: Lineage['bases'],
): Record<string, string> =>
  Object.fromEntries(
    [stage, ...bases].toReversed().flatMap(({ spec }) => Object.entries(spec.parameters ?? {})),
  );

/** Infinite if the stage does not expire. */
export const expiryMs = ({ spec }: StageObject): number =>
  spec.expiresAt === undefined ? Number.POSITIVE_INFINITY : parseTime(spec.expiresAt);
