import {
  QUOTAS,
  type QuotaObject,
  ROLES,
  type RoleObject,
} from '../../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../../support/fakeApiServer.ts';
import { isWithin } from './amounts.ts';

// A deleted Role lasts as long as the Quota that was nearest to it and had a limit. No status is read.
// Source: docs/concepts/roles-and-quotas.md, "When a Role is deleted".

type Spec = RoleObject['spec'];

const deletions = new WeakMap<
  FakeApiServer,
  Map<string, { spec: Spec; quota?: QuotaObject | undefined }>
>();

export function noteDeletedRole(api: FakeApiServer, { spec }: RoleObject): void {
  const [quota] = ([...api.all(QUOTAS)] as QuotaObject[])
    .filter((each) => isWithin(spec.path, each.spec.role) && isLimiting(each.spec))
    .toSorted((left, right) => right.spec.role.length - left.spec.role.length);
  deletions.set(api, new Map(deletions.get(api)).set(spec.path, { spec, quota }));
}

const isLimiting = ({ limits, tierLimits, pools }: QuotaObject['spec']): boolean =>
  (limits ?? tierLimits ?? pools?.find((pool) => pool.limits)) !== undefined;

const storedRoles = (api: FakeApiServer): readonly Spec[] =>
  ([...api.all(ROLES)] as RoleObject[]).map(({ spec }) => spec);

/** Returns the deleted Roles whose Quota still exists. */
export const lastingRoles = (api: FakeApiServer): readonly Spec[] =>
  [...(deletions.get(api)?.values() ?? [])]
    .filter(
      ({ quota }) => quota && api.peek(QUOTAS, quota.metadata)?.metadata.uid === quota.metadata.uid,
    )
    .map(({ spec }) => spec)
    .filter(({ path }) => !storedRoles(api).some((stored) => stored.path === path));

/** Returns the roles that list a namespace, by path. Deleted Roles count only if no other does. */
export function rolesListing(api: FakeApiServer, namespace: string): readonly string[] {
  const among = (specs: readonly Spec[]) =>
    specs
      .flatMap(({ path, namespaces }) => (namespaces?.includes(namespace) ? path : []))
      .toSorted();
  const stored = among(storedRoles(api));
  return stored.length > 0 ? stored : among(lastingRoles(api));
}
