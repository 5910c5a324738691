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
  /** The pools that a Quota or a rule names. `isSafe` has one answer for all others. */
  readonly named: readonly string[];
}

/** A Quota may name a value that no label can have, and the API server would refuse it in a pin. */
const LABEL_VALUE = /^([A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?)?$/;

const canHaveNodes = (selector: Pool['selector'] = {}): boolean =>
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
  const known = [...names]
    .flatMap((name) => poolNamed(objects, name) ?? [])
    .filter(
      (pool) =>
        canHaveNodes(pool.selector) &&
        objects.every((object) => !isOf(pool, object) || selects(object, pool.selector)),
    );
  const facts = { ...input, known };
  const safe = known.filter(({ name }) => isSafe(name));
  return (
    (isSafe(DEFAULT_POOL.name) ? pinTo(facts, [DEFAULT_POOL]) : undefined) ??
    pinTo(facts, siblingsOf(own, safe)) ??
    (pinTo(facts, [own]) as Pin)
  );
}

interface Facts extends PinInput {
  readonly known: readonly Pool[];
}

/** Returns the most pools whose selectors differ from that of `own` in the value of one label. */
function siblingsOf(own: Pool, pools: readonly Pool[]): readonly Pool[] {
  return Object.entries(own.selector)
    .map(([key, value]) =>
      pools.filter(
        ({ selector }) => key in selector && equalJson({ ...selector, [key]: value }, own.selector),
      ),
    )
    .reduce((most, siblings) => (siblings.length > most.length ? siblings : most), [own]);
}

const isOf = ({ name }: Pool, { metadata }: PoolObject): boolean =>
  name.split('/')[0] === metadata.name;

/** Requires the labels of the pools, and excludes the unsafe pools that could take such a node first. */
function pinTo(facts: Facts, pools: readonly Pool[]): Pin | undefined {
  const pin: Pin = Object.keys(pools[0]?.selector ?? {}).map((key) => ({
    key,
    operator: 'In',
    values: [...new Set(pools.flatMap(({ selector }) => selector[key] ?? []))].sort(comparePaths),
  }));
  const objects = inPrecedence(facts.objects).filter(({ spec }) => canHaveNodes(spec.selector));
  const last = objects.findLastIndex((object) => pools.some((pool) => isOf(pool, object)));
  for (const object of last < 0 ? objects : objects.slice(0, last + 1)) {
    if (isHarmless(facts, object, pin)) continue;
    const exclusion = exclusionsOf(facts, object).find((requirement) =>
      matchesNode([{ matchExpressions: [requirement] }], { name: '', labels: facts.labels }),
    );
    if (exclusion === undefined) return undefined;
    pin.push(exclusion);
  }
  return pin;
}

/** True if the Pool has no unsafe node that the pin still allows. */
function isHarmless({ isSafe, known }: Facts, object: PoolObject, pin: Pin): boolean {
  const { name } = object.metadata;
  const { selector = {}, byLabel } = object.spec;
  const required = (label: string) =>
    pin.find(({ key, operator }) => key === label && operator === 'In')?.values;
  if (Object.entries(selector).some(([key, value]) => required(key)?.includes(value) === false))
    return true;
  if (byLabel === undefined) return isSafe(name);
  if (byLabel in selector) return isSafe(`${name}/${selector[byLabel]}`);
  return (
    required(byLabel)?.every((value) => isSafe(`${name}/${value}`)) ??
    (isSafe(`${name}/`) && known.every((pool) => !isOf(pool, object) || isSafe(pool.name)))
  );
}

/** Lists requirements each of which excludes all unsafe nodes of a Pool. */
function exclusionsOf({ isSafe, known }: Facts, object: PoolObject): Pin {
  const { selector = {}, byLabel: key } = object.spec;
  const bySelector: Pin = Object.entries(selector).map(([label, value]) => ({
    key: label,
    operator: 'NotIn',
    values: [value],
  }));
  if (key === undefined) return bySelector;
  const areUnnamedSafe = isSafe(`${object.metadata.name}/`);
  const values = known
    .filter((pool) => isOf(pool, object) && isSafe(pool.name) !== areUnnamedSafe)
    .flatMap((pool) => pool.selector[key] ?? []);
  if (areUnnamedSafe) return [{ key, operator: 'NotIn', values }, ...bySelector];
  return [
    { key, operator: 'In', values },
    ...bySelector,
    { key, operator: 'DoesNotExist' },
    { key, operator: 'In', values: [''] },
  ];
}
