import { shortHash } from '../../../../common/model/hash.ts';
import { selects } from '../../../../common/model/labelSelector.ts';
import { DEFAULT_POOL, MAX_POOLS } from '../../../../common/model/pools.ts';
import { isLabel } from '../values.ts';
import { existing, type Input, type Labels, labelsIn, ofKind, type Source } from './input.ts';
import { isDevice } from './resourceGroups.ts';
import type { Member } from './tree.ts';

export interface Flavor {
  readonly source: Source;
  readonly labels: Labels;
  /** The pool of its nodes. Without one, its quota holds in every pool that may have such nodes. */
  readonly pool?: string | undefined;
}

/** The flavors in use, by name. */
export type Flavors = ReadonlyMap<string, Flavor>;

interface Facts {
  readonly members: readonly Member[];
  readonly nodes: Input;
}

export const hasLabels = (all: Labels, matchLabels: Labels): boolean =>
  selects({ matchLabels }, all);

/** False if the two selectors need different values of one label. */
export const mayOverlap = (left: Labels, right: Labels): boolean =>
  hasLabels({ ...left, ...right }, left);

const flavorOf = (source: Source): Flavor => ({
  source,
  labels: labelsIn(source.spec.at('nodeLabels')),
});

const labelCount = ({ labels }: Flavor): number => Object.keys(labels).length;

const poolNameOf = ({ name }: Source): string =>
  name === DEFAULT_POOL.name || name.length > 63
    ? `${name.slice(0, 56).replace(/[-.]+$/, '')}-${shortHash(name, 6)}`
    : name;

/** Records the problems of flavors, on which their queues depend. */
export function checkFlavors(input: Input): void {
  const nodes = ofKind(input, 'Node', '');
  for (const flavor of ofKind(input, 'ResourceFlavor').map(flavorOf)) {
    const { source, labels } = flavor;
    if (labelCount(flavor) === 0) {
      if (source.spec.has('nodeLabels'))
        source.problem('nodeLabels is no map; write it as LABEL: VALUE');
      continue;
    }
    for (const [key, value] of Object.entries(labels))
      if (!isLabel(key, value) || typeof source.spec.at('nodeLabels').peek(key) !== 'string')
        source.problem(
          `nodeLabels: ${JSON.stringify(`${key}=${value}`)} is not a valid label; fill in placeholders, and quote numbers and booleans`,
        );
    for (const { name, spec } of existing(input, 'Pool')) {
      const selector = labelsIn(spec.at('selector'));
      if (name === poolNameOf(source))
        source.problem(`Mezzo already has a Pool ${name}; delete it, which stops no task`);
      else if (!shareNodes(labels, selector, nodes)) continue;
      else if (spec.has('byLabel'))
        source.note(`its nodes leave the existing Pool ${name}, if they are in it`);
      else
        source.problem(
          `the existing Pool ${name} would keep its nodes; delete that Pool, which stops no task`,
        );
    }
  }
}

const shareNodes = (left: Labels, right: Labels, nodes: Input): boolean =>
  [left, right, ...nodes.map(({ labels }) => labels)].some(
    (labels) => hasLabels(labels, left) && hasLabels(labels, right),
  );

/** Kueue gives a Pod one flavor of each resource group, so its node has the labels of both. */
const areCombined = (left: Flavor, right: Flavor, members: readonly Member[]): boolean =>
  members.some(({ groups }) => {
    const indexes = [left, right].map(({ source }) =>
      groups.findIndex((group) => group.includes(source.name)),
    );
    return !indexes.includes(-1) && indexes[0] !== indexes[1];
  });

/**
 * Decides which flavors become Pools. A node can have several flavors, but is in one pool. Of flavors
 * that share nodes, the one with devices gets the Pool, or else the one with more labels.
 */
export function decideFlavors(input: Input, members: readonly Member[]): Flavors {
  const listed = new Set(members.flatMap(({ groups }) => groups.flat()));
  const withDevices = new Set(
    members.flatMap(({ quotas }) =>
      quotas.flatMap(({ flavor, resource }) => (isDevice(resource) ? flavor : [])),
    ),
  );
  const rank = ({ source }: Flavor): number => Number(withDevices.has(source.name));
  const candidates = ofKind(input, 'ResourceFlavor')
    .filter(({ isValid }) => isValid)
    .map(flavorOf)
    .sort((left, right) => rank(right) - rank(left) || labelCount(right) - labelCount(left));
  const facts = { members, nodes: ofKind(input, 'Node', '') };
  const flavors = new Map<string, Flavor>();
  for (const flavor of candidates) {
    const { source } = flavor;
    if (members.length > 0 && !listed.has(source.name)) {
      source.outcome = 'no Pool, because no imported queue lists it';
      continue;
    }
    const pool = decidePool(flavor, [...poolsOf(flavors).values()], facts);
    source.outcome =
      pool === undefined ? 'no Pool; its quotas hold for the whole cluster' : `Pool ${pool}`;
    flavors.set(source.name, { ...flavor, pool });
  }
  return flavors;
}

/** Returns one flavor of each Pool, by the name of the Pool. */
export const poolsOf = (flavors: Flavors): Flavors =>
  new Map(
    [...flavors.values()].flatMap((flavor) =>
      flavor.pool === undefined ? [] : [[flavor.pool, flavor] as const],
    ),
  );

function decidePool(
  flavor: Flavor,
  pools: readonly Flavor[],
  { members, nodes }: Facts,
): string | undefined {
  const { source, labels } = flavor;
  if (labelCount(flavor) === 0) return undefined;
  const near = pools.filter((other) => mayOverlap(labels, other.labels));
  const twin = near.find(
    (other) => hasLabels(labels, other.labels) && hasLabels(other.labels, labels),
  );
  if (twin !== undefined) {
    source.note(
      `it has the same labels as flavor ${twin.source.name}, so their quotas are added up`,
    );
    return twin.pool;
  }
  const rival = near.find(
    (other) => shareNodes(labels, other.labels, nodes) || areCombined(flavor, other, members),
  );
  // A Quota also needs an entry for the default pool.
  if (rival !== undefined || pools.length >= MAX_POOLS - 1) {
    const why = rival
      ? `it shares nodes with Pool ${rival.pool}, and a node is in one pool only`
      : `a Quota cannot list more than ${pools.length} Pools`;
    source.note(
      `${why}; to keep Pods on its nodes, give them the nodeSelector ${JSON.stringify(labels)}`,
    );
    return undefined;
  }
  if (near.length > 0 && nodes.length === 0)
    source.note(
      `check that none of its nodes also has the labels of ${near.map(({ pool }) => pool).join(' or ')}, because a node is in one pool only`,
    );
  return poolNameOf(source);
}
