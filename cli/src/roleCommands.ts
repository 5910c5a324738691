import { roleBounds } from '../../common/model/roleBounds.ts';
import { parseResources } from '../../common/schema/quantity.ts';
import type { CommandEntry } from './command.ts';
import { type Listing, listing } from './listing.ts';
import type { QuotaObject, RoleObject } from './objects.ts';
import { inScope } from './scope.ts';
import type { Column } from './table.ts';

const byPath = (left: string, right: string): number => {
  const [a, b] = [left.split('/'), right.split('/')];
  const at = a.findIndex((part, index) => part !== b[index]);
  if (at < 0) return a.length - b.length;
  return (a[at] ?? '') < (b[at] ?? '') ? -1 : 1;
};

/** The last part of the path, indented by the depth of the role. */
const indented = (path: string): string =>
  `${'  '.repeat(path.split('/').length - 1)}${path.slice(path.lastIndexOf('/') + 1)}`;

/** If some tasks are not measured, the usage of the others is only a lower bound. */
function usedText({ status }: RoleObject, resource: string): string | undefined {
  const used = status?.used?.[resource];
  return used !== undefined && status?.unmeasured?.[resource] !== undefined ? `>=${used}` : used;
}

type RolesByPath = ReadonlyMap<string, RoleObject>;

/** The limit in effect. An inherited limit names its role, without a space that would split the cell. */
function limitText({ spec }: RoleObject, resource: string, roles: RolesByPath): string | undefined {
  const quotaOf = (path: string) => {
    const quantity = roles.get(path)?.status?.limit?.[resource];
    // Parsing drops an amount of 0, which as a limit forbids the resource.
    const limit =
      quantity === undefined ? {} : { [resource]: 0, ...parseResources({ [resource]: quantity }) };
    return { limit, consumed: {} };
  };
  const source = roleBounds(spec.path, quotaOf)[resource]?.limit.role;
  if (source === undefined) return undefined;
  return `${roles.get(source)?.status?.limit?.[resource]}${source === spec.path ? '' : `(${source})`}`;
}

/** A Role that another one shadows has the same path, and no figures. */
const withFigures = (roles: readonly RoleObject[]): RolesByPath =>
  new Map(roles.filter(({ status }) => status?.limit).map((role) => [role.spec.path, role]));

const roleColumns = (roles: RolesByPath): readonly Column<RoleObject>[] => [
  ['WEIGHT', ({ spec }) => spec.weight ?? 1],
  ['SHARE', ({ status }) => status?.dominantShare],
  ['TASKS', ({ status }) => status?.tasks],
  ['CPU', ({ status }) => status?.allocated?.['cpus']],
  ['CPU USED', (role) => usedText(role, 'cpus')],
  ['CPU LIMIT', (role) => limitText(role, 'cpus', roles)],
  ['MEM', ({ status }) => status?.allocated?.['mem']],
  ['MEM USED', (role) => usedText(role, 'mem')],
  ['MEM LIMIT', (role) => limitText(role, 'mem', roles)],
  ['CPU ENTITLED', ({ status }) => status?.entitlement?.['cpus']],
  ['CPU BORROWED', ({ status }) => status?.borrowed?.['cpus']],
  ['MEM ENTITLED', ({ status }) => status?.entitlement?.['mem']],
  ['MEM BORROWED', ({ status }) => status?.borrowed?.['mem']],
  ['CPU REVOCABLE', ({ status }) => status?.revocable?.['cpus']],
  ['MEM REVOCABLE', ({ status }) => status?.revocable?.['mem']],
];

const faultOf = ({ status }: QuotaObject) =>
  status?.conditions?.find((it) => it.type === 'Ready' && it.status === 'False');

/** After a refused edit, the former amounts stay in effect. A Quota without its Role has none. */
function amountsOf(quota: QuotaObject) {
  const fault = faultOf(quota);
  if (fault === undefined) return quota.spec;
  return fault.reason === 'RoleNotFound' ? undefined : quota.status?.inEffect;
}

function faultNote(quota: QuotaObject): readonly string[] {
  const fault = faultOf(quota);
  return fault ? [`Quota ${quota.metadata.name} does not apply as written: ${fault.message}`] : [];
}

const QUOTA_COLUMNS: readonly Column<QuotaObject>[] = [
  ['ROLE', ({ spec }) => spec.role],
  ['CPU', ({ status }) => status?.consumed?.['cpus']],
  ['CPU LIMIT', (quota) => amountsOf(quota)?.limits?.['cpus']],
  ['CPU GUARANTEE', (quota) => amountsOf(quota)?.guarantees?.['cpus']],
  ['MEM', ({ status }) => status?.consumed?.['mem']],
  ['MEM LIMIT', (quota) => amountsOf(quota)?.limits?.['mem']],
  ['MEM GUARANTEE', (quota) => amountsOf(quota)?.guarantees?.['mem']],
];

/** A row that may be printed without its parent needs its whole path. */
export const roleTree = (
  roles: readonly RoleObject[],
  isPartial = false,
  all = roles,
): Listing<RoleObject> => ({
  objects: roles.toSorted((a, b) => byPath(a.spec.path, b.spec.path)),
  columns: () => [
    ['ROLE', ({ spec }) => (isPartial ? spec.path : indented(spec.path))],
    ...roleColumns(withFigures(all)),
  ],
  none: isPartial ? 'no roles' : 'no roles but *',
});

export const ROLE_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'role tree',
    does: 'roles with their allocation, usage, limits and entitlement',
    isDefault: true,
    ...listing([], async ({ cluster, options }) => {
      const roles = await cluster.list<RoleObject>('roles.mezzo.dev', ...inScope(options));
      const isSelected = options['selector'] !== undefined;
      // A selector may leave out the ancestors, whose limits still apply.
      const all = isSelected ? await cluster.list<RoleObject>('roles.mezzo.dev') : roles;
      return roleTree(roles, isSelected || options['watch'] === true, all);
    }),
  },
  {
    usage: 'quota list',
    does: 'limits and guarantees of roles, and their current consumption',
    isDefault: true,
    ...listing([], async ({ cluster, options }) => {
      const quotas = await cluster.list<QuotaObject>('quotas.mezzo.dev', ...inScope(options));
      const sorted = quotas.toSorted((a, b) => byPath(a.spec.role, b.spec.role));
      return {
        objects: sorted,
        columns: () => QUOTA_COLUMNS,
        none: 'no quotas',
        details: () => sorted.flatMap(faultNote),
      };
    }),
  },
];
