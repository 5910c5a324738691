import { Fields } from '../fields.ts';
import { existing, type Input, isName, KUEUE_GROUP, ofKind, Source } from './input.ts';
import { type ResourceGroups, readResourceGroups } from './resourceGroups.ts';

/** A ClusterQueue or a Cohort, which becomes a role. */
export interface Member extends ResourceGroups {
  readonly source: Source;
  readonly isQueue: boolean;
  /** The name of its Role and its Quota. */
  readonly name: string;
  readonly path: string;
  readonly parent: Member | undefined;
  readonly children: Member[];
}

const MAX_DEPTH = 16;

/** Each API version has its own name for the field. */
const parentNameOf = ({ kind, spec }: Source): string | undefined =>
  (kind === 'Cohort'
    ? (spec.text('parentName') ?? spec.text('parent'))
    : (spec.text('cohortName') ?? spec.text('cohort'))) || undefined;

export const isStopped = ({ spec }: Source): boolean =>
  (spec.text('stopPolicy') ?? 'None') !== 'None';

const membersIn = (input: Input): Input => [
  ...ofKind(input, 'Cohort'),
  ...ofKind(input, 'ClusterQueue'),
];

/** A cohort exists as soon as a queue or another cohort names it. */
export function withImplicitCohorts(input: Input): Input {
  const names = new Set(membersIn(input).flatMap((source) => parentNameOf(source) ?? []));
  for (const { name } of ofKind(input, 'Cohort')) names.delete(name);
  const type = { apiVersion: `${KUEUE_GROUP}/v1beta2`, kind: 'Cohort' };
  const implicit = [...names]
    .filter(isName)
    .map((name) => new Fields({ ...type, metadata: { name } }));
  return [...input, ...implicit.map((object) => new Source(object))];
}

export const subtreeOf = (member: Member): readonly Member[] => [
  member,
  ...member.children.flatMap(subtreeOf),
];

/**
 * Returns the members that can be converted, parents first. The others get a problem. As in Kueue, a
 * stopped queue adds nothing to the quota of its cohort.
 */
export function readTree(input: Input): readonly Member[] {
  const sources = membersIn(input);
  const queueNames = new Set(ofKind(input, 'ClusterQueue').map(({ name }) => name));
  const names = new Set(sources.map(({ name }) => name));
  const unused = (name: string): string =>
    names.size < names.add(name).size ? name : unused(`${name}-cohort`);
  const check = checkIn(input);
  const unreached = new Set(sources);
  function childrenOf(parent: Member | undefined): readonly Member[] {
    const own = sources.filter((source) => parentNameOf(source) === parent?.source.name);
    return own.flatMap((source) => {
      unreached.delete(source);
      const isQueue = source.kind === 'ClusterQueue';
      const name = isQueue || !queueNames.has(source.name) ? source.name : unused(source.name);
      const path = parent ? `${parent.path}/${name}` : name;
      const member: Member = {
        ...readResourceGroups(source),
        source,
        isQueue,
        name,
        path,
        parent,
        children: [],
      };
      check(member);
      if (!source.isValid) return [];
      if (!isQueue) member.children.push(...childrenOf(member));
      return isQueue && isStopped(source) ? { ...member, quotas: [] } : member;
    });
  }
  const members = childrenOf(undefined).flatMap(subtreeOf);
  for (const source of unreached)
    source.problem(
      `its cohort ${parentNameOf(source)} is not written; correct that cohort, and check that its parents form no cycle`,
    );
  return members;
}

function checkIn(input: Input): (member: Member) => void {
  const flavors = new Map(ofKind(input, 'ResourceFlavor').map((flavor) => [flavor.name, flavor]));
  const stored = [...existing(input, 'Role'), ...existing(input, 'Quota')];
  return ({ source, groups, name, path }) => {
    for (const flavor of groups.flat())
      if (!flavors.has(flavor))
        source.problem(
          `ResourceFlavor ${flavor} is not in the input; add it, because its labels decide where the quota holds`,
        );
      else if (!flavors.get(flavor)?.isValid)
        source.problem(`ResourceFlavor ${flavor} is not written; correct it`);
    if (path.split('/').length > MAX_DEPTH || path.length > 253)
      source.problem(
        `its role would have more than ${MAX_DEPTH} levels or 253 characters; remove or rename a cohort above it`,
      );
    for (const other of stored)
      if (other.name === name || (other.spec.text('path') ?? other.spec.text('role')) === path)
        source.problem(
          `Mezzo's ${other.title} has the same name or role; delete it, or import from files with another name`,
        );
  };
}
