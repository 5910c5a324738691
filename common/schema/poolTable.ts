import { memoize } from '../model/memo.ts';
import { DEFAULT_POOL, MAX_POOLS, type Pool } from '../model/pools.ts';
import { comparePaths } from '../model/rolePaths.ts';
import type { PoolObject } from './mezzoKinds.ts';

type Labels = Readonly<Record<string, string>>;

/** Sorts Pools by their claim on a node: those without `byLabel` first, then the older, then by name. */
export const inPrecedence = memoize((objects: readonly PoolObject[]): readonly PoolObject[] =>
  objects
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .sort(
      (left, right) =>
        Number(left.spec.byLabel !== undefined) - Number(right.spec.byLabel !== undefined) ||
        comparePaths(
          left.metadata.creationTimestamp ?? '',
          right.metadata.creationTimestamp ?? '',
        ) ||
        comparePaths(left.metadata.name, right.metadata.name),
    ),
);

/** Returns the pool of a node with these labels, or undefined for the default pool. */
export function poolForLabels(
  objects: readonly PoolObject[],
  labels: Labels = {},
): Pool | undefined {
  const object = inPrecedence(objects).find((candidate) => selects(candidate, labels));
  return object && poolIn(object, labels[object.spec.byLabel ?? '']);
}

export const selects = (
  { spec: { selector = {}, byLabel } }: PoolObject,
  labels: Labels,
): boolean =>
  Object.entries(selector).every(([key, value]) => labels[key] === value) &&
  (byLabel === undefined || (Object.hasOwn(labels, byLabel) && labels[byLabel] !== ''));

/** Returns the pool that a name stands for, whether or not it has nodes. */
export function poolNamed(objects: readonly PoolObject[], name: string): Pool | undefined {
  if (name === DEFAULT_POOL.name) return DEFAULT_POOL;
  const [objectName, value] = name.split('/');
  const object = inPrecedence(objects).find(({ metadata }) => metadata.name === objectName);
  const hasSameForm = (object?.spec.byLabel === undefined) === (value === undefined);
  return object && hasSameForm ? poolIn(object, value) : undefined;
}

/** Returns the first `MAX_POOLS` of the pools that select nodes, by precedence and then by name. */
export function poolsWithinLimit(
  objects: readonly PoolObject[],
  names: Iterable<string>,
): string[] {
  const byObject = Map.groupBy(names, (name) => name.split('/')[0]);
  return inPrecedence(objects)
    .flatMap(({ metadata }) => byObject.get(metadata.name)?.sort(comparePaths) ?? [])
    .slice(0, MAX_POOLS);
}

function poolIn({ metadata: { name }, spec }: PoolObject, value = ''): Pool {
  const { selector = {}, byLabel, order = 0, orderByValue = {}, fallbackSeconds = 0 } = spec;
  const ofValue = Object.hasOwn(orderByValue, value) ? orderByValue[value] : undefined;
  const terms = { order: ofValue ?? order, fallbackMs: fallbackSeconds * 1000 };
  return byLabel === undefined
    ? { ...terms, name, selector }
    : { ...terms, name: `${name}/${value}`, selector: { ...selector, [byLabel]: value } };
}
