import { errorMessage } from '../../common/model/errorMessage.ts';
import { mainResources } from '../../common/model/poolShare.ts';
import { isDevice } from '../../common/model/resources.ts';
import { roleBounds } from '../../common/model/roleBounds.ts';
import { parseResources } from '../../common/schema/quantity.ts';
import type { Call, CommandEntry } from './command.ts';
import { describeAmounts, gatherDefaultRole } from './defaultRole.ts';
import { type Listing, listing } from './listing.ts';
import type { QuotaObject, RoleObject } from './objects.ts';
import { OPERATOR_OPTIONS } from './operator/askOperator.ts';
import { inScope } from './scope.ts';
import { type Column, formatTable, type TableStyle } from './table.ts';
import { printNote } from './terminal.ts';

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

/** Returns the roles as if the pool were the cluster. */
const inPool = (roles: readonly RoleObject[], pool: string) =>
  roles.flatMap((role) =>
    (role.status?.pools ?? [])
      .filter(({ name }) => name === pool)
      .map((status) => ({ ...role, status })),
  );

/** Returns a table of the roles in each pool, or nothing without Pools. */
function rolePoolTable(
  roles: readonly RoleObject[],
  all: readonly RoleObject[],
  style?: TableStyle,
): readonly string[] {
  const pools = new Set(roles.flatMap(({ status }) => status?.pools ?? []).map(({ name }) => name));
  const rows = [...pools].sort().flatMap((pool) => {
    const limits = withFigures(inPool(all, pool));
    return inPool(roles, pool).flatMap((role) =>
      mainResources(role.status).map((resource) => ({
        ...role.status,
        path: role.spec.path,
        resource,
        limit: limitText(role, resource, limits),
      })),
    );
  });
  const columns: readonly Column<(typeof rows)[number]>[] = [
    ['POOL', ({ name }) => name],
    ['ROLE', ({ path }) => path],
    ['SHARE', ({ dominantShare }) => dominantShare, 'minor'],
    ['RESOURCE', ({ resource }) => resource],
    ['ALLOCATED', ({ allocated, resource }) => allocated[resource] ?? 0],
    ['ENTITLED', ({ entitlement, resource }) => entitlement && (entitlement[resource] ?? 0)],
    ['BORROWED', ({ borrowed, resource }) => borrowed && (borrowed[resource] ?? 0), 'minor'],
    ['GUARANTEE', ({ guaranteed, resource }) => guaranteed[resource]],
    ['LIMIT', ({ limit }) => limit],
  ];
  return rows.length === 0 ? [] : [formatTable(columns, rows, style)];
}

/** Returns a table of the roles' devices, unless the table of pools has them. */
function deviceTable(
  roles: readonly RoleObject[],
  all: readonly RoleObject[],
  style?: TableStyle,
): readonly string[] {
  if (roles.some(({ status }) => status?.pools?.length)) return [];
  const limits = withFigures(all);
  const rows = roles.flatMap((role) =>
    Object.keys({ ...role.status?.allocated, ...role.status?.entitlement })
      .filter(isDevice)
      .map((device) => ({ ...role, device })),
  );
  const columns: readonly Column<(typeof rows)[number]>[] = [
    ['ROLE', ({ spec }) => spec.path],
    ['DEVICE', ({ device }) => device],
    ['ALLOCATED', ({ status, device }) => status?.allocated?.[device] ?? 0],
    ['ENTITLED', ({ status, device }) => status?.entitlement && (status.entitlement[device] ?? 0)],
    ['LIMIT', (role) => limitText(role, role.device, limits)],
  ];
  return rows.length === 0 ? [] : [formatTable(columns, rows, style)];
}

/** Returns a table of usage history, or nothing if no level has a half-life. */
function usageHistoryTable(roles: readonly RoleObject[], style?: TableStyle): readonly string[] {
  const rows = roles
    .flatMap(({ spec, status }) => (status?.pastUse ?? []).map((row) => ({ ...spec, ...row })))
    .sort((left, right) => left.name.localeCompare(right.name));
  const columns: readonly Column<(typeof rows)[number]>[] = [
    ['POOL', ({ name }) => name],
    ['ROLE', ({ path }) => path],
    ['PAST USE', ({ used }) => used],
    ['DUE', ({ due }) => due],
    ['WEIGHT', ({ weight = 1 }) => weight],
    ['FACTOR', ({ factor }) => factor],
  ];
  return rows.length === 0 ? [] : [formatTable(columns, rows, style)];
}

const faultOf = ({ status }: QuotaObject) =>
  status?.conditions?.find((it) => it.type === 'Ready' && it.status === 'False');

/** After a refused edit, the former amounts stay in effect. A Quota that no role is under has none. */
function amountsOf(quota: QuotaObject) {
  const fault = faultOf(quota);
  if (fault === undefined) return quota.spec;
  const { inEffect, roles } = quota.status ?? {};
  return fault.reason === 'RoleNotFound' && roles === undefined ? undefined : inEffect;
}

function faultNote(quota: QuotaObject): readonly string[] {
  const fault = faultOf(quota);
  if (fault) return [`Quota ${quota.metadata.name} does not apply as written: ${fault.message}`];
  const empty = quota.status?.conditions?.find(({ reason }) => reason === 'PoolEmpty');
  return empty ? [`Quota ${quota.metadata.name}: ${empty.message}`] : [];
}

/** Returns a table of the quotas that are in effect in pools, or nothing if there is none. */
function quotaPoolTable(quotas: readonly QuotaObject[], style?: TableStyle): readonly string[] {
  const rows = quotas.filter(amountsOf).flatMap(({ spec: { role }, status }) =>
    (status?.pools ?? []).flatMap((pool) => {
      const { guarantees, limits } =
        status?.inEffect?.pools?.find(({ name }) => name === pool.name) ?? {};
      return Object.keys({ ...guarantees, ...limits }).map((resource) => ({
        ...pool,
        role,
        resource,
        guarantees,
        limits,
      }));
    }),
  );
  const columns: readonly Column<(typeof rows)[number]>[] = [
    ['ROLE', ({ role }) => role],
    ['POOL', ({ name }) => name],
    ['RESOURCE', ({ resource }) => resource],
    ['CONSUMED', ({ consumed, resource }) => consumed[resource]],
    ['LIMIT', ({ limits, resource }) => limits?.[resource]],
    ['GUARANTEE', ({ guarantees, resource }) => guarantees?.[resource]],
  ];
  return rows.length === 0 ? [] : [formatTable(columns, rows, style)];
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

/** Only the plain table gets a row for `*`, because the other forms list objects. */
async function unlistedRoles(call: Call, roles: readonly RoleObject[]) {
  const { selector, watch, output = 'wide' } = call.options;
  const isTable = !selector && !watch && output === 'wide' && call.style?.hasHeaders !== false;
  if (!isTable || roles.some(({ spec }) => spec.path === '*')) return [];
  return await gatherDefaultRole(call).catch((error: unknown) => {
    if (roles.length > 0) printNote(`role * is not shown: ${errorMessage(error)}`);
    return [];
  });
}

/** The table has no columns for devices. */
const unlimitedNote = ({ status }: RoleObject): string =>
  `Role * has no limit, and holds ${describeAmounts(status?.allocated).join(', ') || 'nothing'}.`;

export const ROLE_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'role tree',
    does: 'roles with their allocation, usage, limits and fair share, also in each pool',
    isDefault: true,
    ...listing(OPERATOR_OPTIONS, async (call) => {
      const { cluster, options, style } = call;
      const roles = await cluster.list<RoleObject>('roles.mezzo.dev', ...inScope(options));
      const isSelected = options['selector'] !== undefined;
      // A selector may leave out the ancestors, whose limits still apply.
      const all = isSelected ? await cluster.list<RoleObject>('roles.mezzo.dev') : roles;
      const unlisted = await unlistedRoles(call, roles);
      const tree = roleTree([...roles, ...unlisted], isSelected || options['watch'] === true, all);
      return {
        ...tree,
        details: () => [
          ...rolePoolTable(tree.objects, all, style),
          ...deviceTable(tree.objects, all, style),
          ...usageHistoryTable(tree.objects, style),
          ...unlisted.map(unlimitedNote),
        ],
      };
    }),
  },
  {
    usage: 'quota list',
    does: 'limits and guarantees of roles, and their current consumption',
    isDefault: true,
    ...listing([], async ({ cluster, options, style }) => {
      const quotas = await cluster.list<QuotaObject>('quotas.mezzo.dev', ...inScope(options));
      const sorted = quotas.toSorted((a, b) => byPath(a.spec.role, b.spec.role));
      return {
        objects: sorted,
        columns: () => QUOTA_COLUMNS,
        none: 'no quotas',
        details: () => [...quotaPoolTable(sorted, style), ...sorted.flatMap(faultNote)],
      };
    }),
  },
];
