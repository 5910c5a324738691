// kube-scheduler may bind a Pod to another node than the one that Mezzo chose. A *pin* is a list of
// requirements on node labels, which Mezzo adds to the Pod's node affinity to keep it in *safe* pools:
// those that its rules and quotas allow. No label names a node's pool, so the pin must be built from
// the selectors of the Pool objects.
//
// A node belongs to the first Pool object that selects it, or else to the default pool. An object
// with `byLabel` stands for one pool for each value of that label, named like `gpu/a100`.

import { equalJson } from '../../../common/model/hash.ts';
import { DEFAULT_POOL, type Pool } from '../../../common/model/pools.ts';
import { comparePaths } from '../../../common/model/rolePaths.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import {
  inPrecedence,
  poolForLabels,
  poolNamed,
  selects,
} from '../../../common/schema/poolTable.ts';
import type { Pin } from '../tasks/pin.ts';
import { matchesNode } from './podRules/nodeSelector.ts';

export interface PinInput {
  readonly objects: readonly PoolObject[];
  /** The labels of a node that the pin must allow. Its pool is safe. */
  readonly labels: Pool['selector'];
  readonly isSafe: (pool: string) => boolean;
  /** The pools that a Quota or a rule names. `isSafe` gives the same answer for all other pools. */
  readonly named: readonly string[];
}

/** A Quota may name a value that no label can have, and the API server would refuse it in a pin. */
const LABEL_VALUE = /^([A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?)?$/;

const hasValidValues = (selector: Pool['selector'] = {}): boolean =>
  Object.values(selector).every((value) => LABEL_VALUE.test(value));

/**
 * Returns requirements that the given node meets, and no present or future node of an unsafe pool.
 * A pin has no alternatives, so it may exclude safe pools too. The first form that works is taken:
 * 1. any node, except those of unsafe pools;
 * 2. the node's pool, and the safe pools that differ from it in the value of one label;
 * 3. the node's pool.
 */
export function decidePin(input: PinInput): Pin {
  const { objects, labels, isSafe } = input;
  const own = poolForLabels(objects, labels) ?? DEFAULT_POOL;
  const names = new Set([
    own.name,
    ...input.named,
    ...objects.map(({ metadata }) => metadata.name),
  ]);
  const mayHaveNodes = (pool: Pool): boolean =>
    hasValidValues(pool.selector) &&
    objects.every((object) => !isOf(pool, object) || selects(object, pool.selector));
  const known = [...names].flatMap((name) => poolNamed(objects, name) ?? []).filter(mayHaveNodes);
  const facts = { ...input, known };
  const safe = known.filter(({ name }) => isSafe(name));
  const outsideUnsafe = isSafe(DEFAULT_POOL.name) ? pinTo(facts, [DEFAULT_POOL]) : undefined;
  // Form 3 always works: the node's pool is safe, and no earlier Pool object selects the node.
  return outsideUnsafe ?? pinTo(facts, siblingsOf(own, safe)) ?? (pinTo(facts, [own]) as Pin);
}

interface Facts extends PinInput {
  /** The node's pool, the named pools, and the pools that have the name of a Pool object. */
  readonly known: readonly Pool[];
}

/** Returns the largest set of pools whose selectors differ from that of `own` only in one label's value. */
function siblingsOf(own: Pool, pools: readonly Pool[]): readonly Pool[] {
  return Object.entries(own.selector)
    .map(([key, value]) =>
      pools.filter(
        ({ selector }) => key in selector && equalJson({ ...selector, [key]: value }, own.selector),
      ),
    )
    .reduce((most, siblings) => (siblings.length > most.length ? siblings : most), [own]);
}

/** True if the object defines the pool, as the object `gpu` defines `gpu/a100`. */
const isOf = ({ name }: Pool, { metadata }: PoolObject): boolean =>
  name.split('/')[0] === metadata.name;

/**
 * Returns a pin that requires the labels of `pools`; the default pool has none. An earlier Pool
 * object could take a node with these labels into an unsafe pool, so the pin excludes such nodes.
 * Returns undefined if that would exclude the given node too.
 */
function pinTo(facts: Facts, pools: readonly Pool[]): Pin | undefined {
  const pin: Pin = Object.keys(pools[0]?.selector ?? {}).map((key) => ({
    key,
    operator: 'In',
    values: [...new Set(pools.flatMap(({ selector }) => selector[key] ?? []))].sort(comparePaths),
  }));
  const objects = inPrecedence(facts.objects).filter(({ spec }) => hasValidValues(spec.selector));
  const last = objects.findLastIndex((object) => pools.some((pool) => isOf(pool, object)));
  // The default pool has no object, and comes after all objects.
  const couldTakeNodes = last < 0 ? objects : objects.slice(0, last + 1);
  for (const object of couldTakeNodes) {
    if (isHarmless(facts, object, pin)) continue;
    const exclusion = exclusionsOf(facts, object).find((requirement) =>
      matchesNode([{ matchExpressions: [requirement] }], { name: '', labels: facts.labels }),
    );
    if (exclusion === undefined) return undefined;
    pin.push(exclusion);
  }
  return pin;
}

/** Returns a name that stands for all pools of an object with `byLabel` that nothing names. */
const unnamedPoolOf = ({ metadata }: PoolObject): string => `${metadata.name}/`;

/** True if the pin allows no node that the object would put into an unsafe pool. */
function isHarmless({ isSafe, known }: Facts, object: PoolObject, pin: Pin): boolean {
  const { name } = object.metadata;
  const { selector = {}, byLabel } = object.spec;
  const requiredValues = (label: string) =>
    pin.find(({ key, operator }) => key === label && operator === 'In')?.values;
  const isExcluded = Object.entries(selector).some(
    ([key, value]) => requiredValues(key)?.includes(value) === false,
  );
  if (isExcluded) return true;
  if (byLabel === undefined) return isSafe(name);
  if (byLabel in selector) return isSafe(`${name}/${selector[byLabel]}`);
  const values = requiredValues(byLabel);
  if (values !== undefined) return values.every((value) => isSafe(`${name}/${value}`));
  return (
    isSafe(unnamedPoolOf(object)) && known.every((pool) => !isOf(pool, object) || isSafe(pool.name))
  );
}

/** Lists alternative requirements. Each one alone excludes all nodes of the object's unsafe pools. */
function exclusionsOf({ isSafe, known }: Facts, object: PoolObject): Pin {
  const { selector = {}, byLabel: key } = object.spec;
  const bySelector: Pin = Object.entries(selector).map(([label, value]) => ({
    key: label,
    operator: 'NotIn',
    values: [value],
  }));
  if (key === undefined) return bySelector;
  const areUnnamedSafe = isSafe(unnamedPoolOf(object));
  const exceptions = known
    .filter((pool) => isOf(pool, object) && isSafe(pool.name) !== areUnnamedSafe)
    .flatMap((pool) => pool.selector[key] ?? []);
  if (areUnnamedSafe) return [{ key, operator: 'NotIn', values: exceptions }, ...bySelector];
  // Only the exceptions are safe. The node must be in one of them, or else the object must not take
  // it: by its selector, or because the node lacks the label or has it with an empty value.
  return [
    { key, operator: 'In', values: exceptions },
    ...bySelector,
    { key, operator: 'DoesNotExist' },
    { key, operator: 'In', values: [''] },
  ];
}
