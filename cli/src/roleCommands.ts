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

const ROLE_COLUMNS: readonly Column<RoleObject>[] = [
  ['WEIGHT', ({ spec }) => spec.weight ?? 1],
  ['SHARE', ({ status }) => status?.dominantShare],
  ['TASKS', ({ status }) => status?.tasks],
  ['CPU', ({ status }) => status?.allocated?.['cpus']],
  ['CPU USED', (role) => usedText(role, 'cpus')],
  ['CPU LIMIT', ({ status }) => status?.limit?.['cpus']],
  ['MEM', ({ status }) => status?.allocated?.['mem']],
  ['MEM USED', (role) => usedText(role, 'mem')],
  ['MEM LIMIT', ({ status }) => status?.limit?.['mem']],
  ['CPU ENTITLED', ({ status }) => status?.entitlement?.['cpus']],
  ['CPU BORROWED', ({ status }) => status?.borrowed?.['cpus']],
  ['MEM ENTITLED', ({ status }) => status?.entitlement?.['mem']],
  ['MEM BORROWED', ({ status }) => status?.borrowed?.['mem']],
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
export const roleTree = (roles: readonly RoleObject[], isPartial = false): Listing<RoleObject> => ({
  objects: roles.toSorted((a, b) => byPath(a.spec.path, b.spec.path)),
  columns: () => [
    ['ROLE', ({ spec }) => (isPartial ? spec.path : indented(spec.path))],
    ...ROLE_COLUMNS,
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
      return roleTree(roles, options['selector'] !== undefined || options['watch'] === true);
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
