import { groupBy } from '../../../common/model/groupBy.ts';
import { NAMESPACE_ADMIT, NAMESPACE_PROTECT_STATEFUL } from '../../../common/model/guest.ts';
import { objectNameFor } from '../../../common/model/objectName.ts';
import { allowsNamespace } from '../../../common/model/stages/names.ts';
import { API_VERSION } from '../../../common/schema/apiGroup.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import type { Unread } from '../inventory/unread.ts';
import { decideLimits } from './decideLimits.ts';
import { decidePools } from './decidePools.ts';
import { hasMezzo, isReadIn, type PlanFacts, type SurveyedPod } from './facts.ts';
import { decideTeams, type Member, podsOf, type Team } from './teams.ts';

interface PlannedObject {
  readonly apiVersion: string;
  readonly kind: 'Role' | 'Quota' | 'Pool';
  readonly metadata: { readonly name: string };
  readonly spec: object;
}

interface PlannedRole {
  readonly path: string;
  readonly namespaces: readonly string[];
}

/** Objects, and the comment that stands above them. */
export interface Section {
  readonly objects: readonly PlannedObject[];
  readonly notes: readonly string[];
}

interface PlannedTeam extends Section {
  readonly roles: readonly PlannedRole[];
}

export interface Plan {
  readonly pools: readonly Section[];
  readonly teams: readonly PlannedTeam[];
  readonly leftOut: readonly { readonly namespace: string; readonly why: string }[];
  readonly hasMezzo: boolean;
  readonly unread: readonly Unread[];
}

/** The bound of a Role's `spec.namespaces`. */
const MAX_NAMESPACES = 256;
/** Databases and Pods without a controller are production by default, so a role needs both. */
const TIERS = ['production', 'preemptible'];

/** The reasons to leave a team's namespace as it is. The first that applies is reported. */
const EXCLUSIONS: readonly (readonly [
  why: string,
  applies: (member: Member, facts: PlanFacts) => boolean,
])[] = [
  ['being deleted', ({ isDeleted }) => isDeleted === true],
  [
    'has a role already',
    ({ name, role }, { roles }) =>
      role !== undefined ||
      roles.items.some(({ namespaces }) => namespaces && allowsNamespace(namespaces, name)),
  ],
  [
    'labelled for Mezzo already',
    ({ labels }) =>
      NAMESPACE_ADMIT in labels || (labels[NAMESPACE_PROTECT_STATEFUL] ?? 'true') !== 'true',
  ],
  [
    'could not be read',
    ({ name }, { pods, jobs }) => ![pods, ...jobs].every((list) => isReadIn(list, name)),
  ],
  // A Role that lists the namespace would close the role `*` for this work.
  [
    'has work that chooses its own role or tier',
    ({ name, pods }, { jobs }) =>
      pods.some((pod) => pod.usesMezzo) || jobs.some(({ items }) => items.includes(name)),
  ],
];

/** Returns a function that hands out paths which no role, and no name of an object, has yet. */
function pathsBeside({ roles, quotas }: PlanFacts): (wanted: string) => string {
  const existing = [...roles.items, ...quotas.items];
  // In a label, `*` is written `default`, and `eng/web` is written `eng.web`.
  const taken = new Set([
    'default',
    ...existing.flatMap(({ name, path }) => [name, path.split('/')[0], path.replaceAll('/', '.')]),
  ]);
  return (wanted) => {
    let path = wanted;
    for (let number = 2; taken.has(path) || taken.has(objectNameFor(path)); number += 1)
      path = `${wanted.slice(0, 58)}-${number}`;
    taken.add(path).add(objectNameFor(path));
    return path;
  };
}

const objectOf = (kind: PlannedObject['kind'], path: string, spec: object): PlannedObject => ({
  apiVersion: API_VERSION,
  kind,
  metadata: { name: objectNameFor(path) },
  spec,
});

/** Namespaces that one Role cannot list go to sub-roles, which count in its share and limits. */
const rolesOf = (top: string, all: readonly string[]): readonly PlannedRole[] =>
  Array.from({ length: Math.ceil(all.length / MAX_NAMESPACES) }, (_, index) => {
    const path = index === 0 ? top : `${top}/${index + 1}`;
    const namespaces = all.slice(index * MAX_NAMESPACES, (index + 1) * MAX_NAMESPACES);
    return { path, namespaces };
  });

/** Names every protected workload, so that a reviewer notices a database that is missing. */
function describeProtection(pods: readonly SurveyedPod[]): readonly string[] {
  const titleOf = ({ owner, namespace, name }: SurveyedPod): string =>
    `${owner.kind} ${namespace}/${owner.kind === 'Pod' ? name : owner.name}`;
  const stateful = pods.filter(({ stateSign, isSystem }) => stateSign !== undefined && !isSystem);
  const notes = [...groupBy(stateful, titleOf)].map(([title, [pod]]) => {
    if (!pod.isProtectable) return `NOT protected: ${title}, which names the tier preemptible.`;
    return `Protected: ${title}${pod.owner.kind === 'StatefulSet' ? '' : `, which ${pod.stateSign}`}.`;
  });
  const others = pods.filter(
    ({ stateSign, isSystem, owner }) =>
      stateSign === undefined && !isSystem && owner.kind !== 'Pod',
  );
  return others.length === 0
    ? notes
    : [...notes, `May lose Pods to other teams: ${[...new Set(others.map(titleOf))].join(', ')}.`];
}

function planTeam({ name, members }: Team, path: string, facts: PlanFacts): PlannedTeam {
  const roles = rolesOf(
    path,
    members.map((member) => member.name),
  );
  const { limits, isExceeded, notes } = decideLimits(members, facts.resourceQuotas);
  const quota = { role: path, limits: formatResources(limits), ...(isExceeded && { force: true }) };
  return {
    roles,
    objects: [
      ...roles.map((role) => objectOf('Role', role.path, { ...role, tiers: TIERS })),
      ...(Object.keys(limits).length === 0 ? [] : [objectOf('Quota', path, quota)]),
    ],
    notes: [
      ...(path === name ? [] : [`The name ${name} is taken.`]),
      ...describeProtection(podsOf(members)),
      ...notes,
    ],
  };
}

/**
 * Plans a Role for each team, a Quota where ResourceQuotas bound it, and Pools where nodes differ.
 * Guarantees: every object is new, so deleting them all takes nothing away that existed before.
 * Assumes: the namespaces, Roles and Quotas were read.
 */
export function decidePlan(facts: PlanFacts): Plan {
  const { teams, system } = decideTeams(facts);
  const leftOut = system.map(({ name }) => ({ namespace: name, why: 'system' }));
  const planned: PlannedTeam[] = [];
  const freePath = pathsBeside(facts);
  for (const team of teams) {
    const members: Member[] = [];
    for (const member of team.members) {
      const [why] = EXCLUSIONS.find(([, applies]) => applies(member, facts)) ?? [];
      if (why === undefined) members.push(member);
      else leftOut.push({ namespace: member.name, why });
    }
    if (podsOf(members).length > 0)
      planned.push(planTeam({ ...team, members }, freePath(team.name), facts));
    else leftOut.push(...members.map(({ name }) => ({ namespace: name, why: 'no Pods' })));
  }
  const unread = [
    facts.pods,
    facts.nodes,
    facts.pools,
    facts.resourceQuotas,
    ...facts.jobs,
  ].flatMap((list) => list.unread ?? []);
  return {
    pools: decidePools(facts).map(({ name, byLabel, why }) => ({
      objects: [objectOf('Pool', name, { byLabel })],
      notes: [`${why} With this Pool, each kind is shared on its own.`],
    })),
    teams: planned,
    leftOut,
    hasMezzo: hasMezzo(facts),
    unread: unread.filter(({ reason }) => reason !== 'NoSuchApi'),
  };
}
