/**
 * Finds the Roles that namespaces use although they are closed to them, and how to list those
 * namespaces there without changing any charge. A list has three side effects:
 *
 * - The Role stops paying for every namespace that is not listed. So the list has all that use it.
 * - It may become the role of a listed namespace. So that namespace first names its present role.
 * - It closes the roles above and below. So those that are in use get a list too.
 */
import { groupBy } from '../../../common/model/groupBy.ts';
import { NAMESPACE_ROLE } from '../../../common/model/guest.ts';
import type { RolePath } from '../../../common/model/ids.ts';
import { memoize } from '../../../common/model/memo.ts';
import { NAMESPACE_QUEUES, parseQueues } from '../../../common/model/queues.ts';
import {
  findRole,
  givenRoles,
  isDeletedRole,
  namedRoleOf,
  type Roles,
  withDeletedRoles,
} from '../../../common/schema/givenRoles.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { decideAccess, roleOfNamespace, tenancyOf } from '../../../common/schema/roleAccess.ts';
import type { Facts, Metadata } from './facts.ts';
import { isAdmitted, rolesByPath } from './tenants.ts';

/** The bound of a Role's `spec.namespaces`. */
const MAX_LISTED = 256;

export type ListingFacts = Pick<Facts, 'namespaces' | 'roles' | 'pods' | 'work' | 'templates'> &
  Partial<Pick<Facts, 'quotas'>>;

/** Something in a namespace that depends on a role. */
export interface Use {
  readonly namespace: string;
  readonly role: RolePath;
  /** What asks for the role. Unset for a Pod that the role only still pays for. */
  readonly title?: string | undefined;
}

export interface Listing {
  readonly role: RoleObject;
  /** The uses to which the role is closed, or would be after the earlier listings. */
  readonly closed: readonly Use[];
  readonly remedy:
    | {
        readonly kind: 'list';
        readonly namespaces: readonly string[];
        /** The role that each namespace must name first. */
        readonly pins: ReadonlyMap<string, string>;
      }
    | { readonly kind: 'manual'; readonly why: string };
}

/** True if roles pay for the namespace's Pods of other controllers. */
const isCharged = (metadata: Metadata): boolean =>
  isAdmitted(metadata) || namedRoleOf({ metadata }) !== undefined;

/** Returns the Pods and templates of other controllers. */
const othersIn = memoize(({ pods, templates }: ListingFacts) => [
  ...pods.filter(({ isTask }) => !isTask),
  ...templates,
]);

/**
 * Any tenant can write another team's role on a workload. If the operator has refused it, no command
 * may offer that role. So after the upgrade, a closed role counts only where it pays for a Pod.
 */
function refusalsIn(facts: ListingFacts, roles: Roles): (use: Use) => boolean {
  if (!facts.roles.some(({ status }) => status?.guarded)) return () => false;
  const tenancy = tenancyOf(
    roles,
    facts.namespaces.map((metadata) => ({ metadata })),
  );
  const paid = new Set(
    facts.pods.map(({ namespace, recordedRole }) => `${namespace} ${recordedRole}`),
  );
  return ({ namespace, role }) =>
    !paid.has(`${namespace} ${role}`) && decideAccess(tenancy, namespace, role) !== 'open';
}

function usesOf(facts: ListingFacts, roles: Roles): readonly Use[] {
  const { namespaces, pods, work } = facts;
  const charged = new Set(namespaces.filter(isCharged).map(({ name }) => name));
  const use = (namespace: string, name: string | undefined, title?: string): readonly Use[] => {
    const role = name === undefined ? undefined : findRole(roles, name);
    return role === undefined || role === '*' ? [] : [{ namespace, role, title }];
  };
  const asked = [
    ...work.flatMap(({ kind, namespace, roles: names, title, hasEnded }) =>
      kind === 'PodSet' || hasEnded ? [] : names.flatMap((name) => use(namespace, name, title)),
    ),
    ...othersIn(facts).flatMap(({ namespace, role, title }) =>
      charged.has(namespace) ? use(namespace, role, title) : [],
    ),
  ];
  const isRefused = refusalsIn(facts, roles);
  return [
    ...asked.filter((each) => !isRefused(each)),
    ...pods.flatMap(({ namespace, recordedRole }) => use(namespace, recordedRole)),
    ...namespaces.flatMap((metadata) => {
      const queues = [...parseQueues(metadata.annotations?.[NAMESPACE_QUEUES] ?? '')];
      return [
        ...use(metadata.name, namedRoleOf({ metadata })),
        ...queues.flatMap(([queue, name]) =>
          use(metadata.name, name, `queue ${metadata.name}/${queue}`),
        ),
      ];
    }),
  ];
}

const withList = (roles: Roles, role: RoleObject, namespaces: readonly string[]): Roles =>
  new Map(roles).set(role.spec.path as RolePath, {
    ...role,
    spec: { ...role.spec, namespaces: [...namespaces] },
  });

/** Returns what the namespace's work gets if it names no role: a job, and any other Pod. */
const defaultsOf = (roles: Roles, name: string, named: string | undefined): string =>
  `${roleOfNamespace(roles, name, named)} ${givenRoles(roles, name, named)[0] ?? '*'}`;

function decideRemedy(
  role: RoleObject,
  users: readonly string[],
  roles: Roles,
  facts: ListingFacts,
): Listing['remedy'] {
  const manual = (why: string) => ({ kind: 'manual', why }) as const;
  if (isDeletedRole(role)) return manual('its Role is deleted');
  if (users.length > MAX_LISTED) return manual(`a Role lists at most ${MAX_LISTED} namespaces`);
  const listed = withList(roles, role, users);
  const pins = new Map<string, string>();
  for (const metadata of facts.namespaces.filter(({ name }) => users.includes(name))) {
    const [{ name }, named] = [metadata, namedRoleOf({ metadata })];
    const present = defaultsOf(roles, name, named);
    if (defaultsOf(listed, name, named) === present) continue;
    const pin = roleOfNamespace(roles, name, named);
    const change = `listing ${name} would change the role of that namespace`;
    if (named !== undefined) return manual(`${change}; correct its ${NAMESPACE_ROLE} first`);
    if (defaultsOf(listed, name, pin) !== present) return manual(change);
    if (!isAdmitted(metadata) && othersIn(facts).some(({ namespace }) => namespace === name))
      return manual(
        `${change}; first set its ${NAMESPACE_ROLE} to \`${pin}\`, which makes its other Pods count in that role`,
      );
    pins.set(name, pin);
  }
  return { kind: 'list', namespaces: users, pins };
}

export function decideListings(facts: ListingFacts): readonly Listing[] {
  const roles = withDeletedRoles(rolesByPath(facts.roles), facts.quotas ?? []);
  const open = new Map(groupBy(usesOf(facts, roles), ({ role }) => role));
  const listings: Listing[] = [];
  let [planned, namespaces] = [roles, facts.namespaces];
  for (let count = -1; count < listings.length; ) {
    count = listings.length;
    const tenancy = tenancyOf(
      planned,
      namespaces.map((metadata) => ({ metadata })),
    );
    for (const [path, uses] of open) {
      const closed = uses.filter(
        ({ namespace, title }) => title && decideAccess(tenancy, namespace, path) === 'closed',
      );
      if (closed.length === 0) continue;
      open.delete(path);
      const role = roles.get(path) as RoleObject;
      const users = [...new Set(uses.map(({ namespace }) => namespace))].toSorted();
      const remedy = decideRemedy(role, users, roles, facts);
      listings.push({ role, closed, remedy });
      if (remedy.kind === 'manual') continue;
      planned = withList(planned, role, users);
      namespaces = namespaces.map((metadata) => withPin(metadata, remedy.pins.get(metadata.name)));
    }
  }
  return listings;
}

const withPin = (metadata: Metadata, pin: string | undefined): Metadata =>
  pin === undefined
    ? metadata
    : { ...metadata, annotations: { ...metadata.annotations, [NAMESPACE_ROLE]: pin } };
