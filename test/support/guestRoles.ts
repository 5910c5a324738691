import { NAMESPACE_ROLE } from '../../common/model/guest.ts';
import { rolePath } from '../../common/model/ids.ts';
import type { RoleObject } from '../../common/schema/mezzoKinds.ts';
import { type Tenancy, tenancyOf } from '../../common/schema/roleAccess.ts';

const ROLES = [
  { path: 'web', namespaces: ['apps'] },
  { path: 'web/api' },
  { path: 'web/cheap', tiers: ['preemptible'] },
  { path: 'search' },
  { path: 'secret', namespaces: ['vault'] },
];

/** The namespace `apps` may use `web` and its children. `search` is closed to it, and `secret` excludes it. */
export const GUEST_TENANCY: Tenancy = tenancyOf(
  new Map(
    ROLES.map((spec) => [rolePath(spec.path), { metadata: { name: '' }, spec } as RoleObject]),
  ),
  [{ metadata: { name: 'search', annotations: { [NAMESPACE_ROLE]: 'search' } } }],
);
