import { groupBy } from '../../../common/model/groupBy.ts';
import { NAMESPACE_ADMIT } from '../../../common/model/guest.ts';
import { add, amountOf, type Resources, sumOf, times } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { STAGE_LABEL } from '../../../common/model/stages/names.ts';
import { findRole } from '../../../common/schema/givenRoles.ts';
import type { QuotaObject } from '../../../common/schema/mezzoKinds.ts';
import { formatResources, parseLimits, parseResources } from '../../../common/schema/quantity.ts';
import { roleOfNamespace, tenancyOf } from '../../../common/schema/roleAccess.ts';
import { type Case, patchCommand } from './check.ts';
import type { Basics, Facts, Metadata } from './facts.ts';
import { isAdmitted, isSystemNamespace, rolesByPath } from './tenants.ts';

type GateFacts = Pick<Basics, 'release'> &
  Pick<Facts, 'namespaces' | 'roles' | 'quotas' | 'templates'>;

/** True for the namespace of a Stage that the upgrade labels. */
export const becomesManaged = ({ labels = {} }: Metadata): boolean =>
  labels[STAGE_LABEL] !== undefined && labels[NAMESPACE_ADMIT] === undefined;

/** Returns the limits that a Quota needs for these resources, where its present limits are lower. */
function raisedLimits(
  { spec, status }: QuotaObject,
  asked: Resources,
  missing: Resources,
): Resources {
  const needed = add(parseResources(status?.consumed), missing);
  return Object.fromEntries(
    Object.entries(parseLimits(spec.limits))
      .filter(([name, limit]) => amountOf(asked, name) > 0 && amountOf(needed, name) > limit)
      .map(([name]) => [name, amountOf(needed, name)]),
  );
}

/**
 * Returns the workloads whose new Pods will be gated. Their running Pods already count in their role,
 * so a replacement has room unless the role is above a limit.
 */
export function decideNewlyGated({
  namespaces,
  roles,
  quotas,
  templates,
  release,
}: GateFacts): readonly Case[] {
  const tenancy = tenancyOf(
    rolesByPath(roles),
    namespaces.map((metadata) => ({ metadata })),
  );
  const managed = new Set(
    namespaces.flatMap((metadata) =>
      isAdmitted(metadata) || becomesManaged(metadata) ? metadata.name : [],
    ),
  );
  const gated = templates.flatMap(({ title, namespace, role: named = '', newlyGated }) => {
    if (!newlyGated || !managed.has(namespace) || isSystemNamespace(namespace, release)) return [];
    const own = roleOfNamespace(tenancy.roles, namespace, tenancy.named.get(namespace));
    return { ...newlyGated, title, role: findRole(tenancy.roles, named) ?? own };
  });
  const quotasOf = groupBy(quotas, ({ spec }) => spec.role);
  const within = groupBy(
    gated.flatMap((each) => pathAndAncestors(each.role).map((path) => ({ ...each, path }))),
    ({ path }) => path,
  );
  const missingIn = (path: string): Resources =>
    sumOf(
      (within.get(path) ?? []).map(({ requests, missingPods }) => times(requests, missingPods)),
    );
  return gated.map(({ title: where, role, requests }) => {
    const short = pathAndAncestors(role)
      .flatMap((path) => quotasOf.get(path) ?? [])
      .map((quota) => ({
        quota,
        limits: formatResources(raisedLimits(quota, requests, missingIn(quota.spec.role))),
      }))
      .filter(({ limits }) => Object.keys(limits).length > 0);
    if (short.length === 0)
      return { where, detail: `the limits of role ${role} are high enough for its Pods` };
    return {
      where,
      detail: `the limit of role ${short.map(({ quota }) => quota.spec.role).join(' and ')} is too low for its Pods, so new ones will wait`,
      command: short
        .map(({ quota, limits }) => patchCommand('mquota', quota.metadata.name, { limits }))
        .join(' && '),
    };
  });
}
