import type { Resources } from '../../../../../common/model/resources.ts';
import { hasMesosQuota } from '../../../mesosAdmin/calls/decideQuota.ts';
import type { ClusterView } from '../../../mesosAdmin/state/types.ts';
import { quantities } from './legacyResources.ts';

const scalarMap = (of: Resources): object =>
  Object.fromEntries(Object.entries(quantities(of)).map(([name, value]) => [name, { value }]));

const unlessEmpty = (of: Resources, fields: object): object =>
  Object.keys(of).length === 0 ? {} : fields;

/**
 * Renders Mesos's `QuotaStatus`. It has the list `configs` and the older list `infos`. `infos`
 * contains only guarantees.
 */
export function wireQuota(view: ClusterView): object {
  const bound = view.roles.filter(hasMesosQuota);
  if (bound.length === 0) return {};
  return {
    infos: bound.map(({ role, guarantees }) => ({
      role,
      ...unlessEmpty(guarantees, {
        guarantee: Object.entries(quantities(guarantees)).map(([name, value]) => ({
          name,
          type: 'SCALAR',
          scalar: { value },
        })),
      }),
    })),
    configs: bound.map(({ role, guarantees, limits }) => ({
      role,
      ...unlessEmpty(guarantees, { guarantees: scalarMap(guarantees) }),
      ...unlessEmpty(limits, { limits: scalarMap(limits) }),
    })),
  };
}

/** The configured weights; all other roles have weight 1. */
export function wireWeights(view: ClusterView): readonly object[] {
  return view.roles
    .filter((viewedRole) => viewedRole.roleObject !== undefined)
    .map((viewedRole) => ({ role: viewedRole.role, weight: viewedRole.weight }));
}
