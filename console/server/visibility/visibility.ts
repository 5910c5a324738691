import { guardOfJobs, JOB_KINDS } from '../../../common/access/entryKind.ts';
import { type PermissionCheck, reviewScopes } from '../../../common/access/visibility.ts';
import type { AccessScope } from '../../../common/ports/access.ts';
import { FEED_TABLES, type FeedRows, type FeedTable } from '../../../common/schema/http/feed.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { AGENTS, FRAMEWORKS, ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import type { AnyRow, RowChanges, TableMaps } from '../feed/feedRows.ts';

/** The rows visible to one user: rows of the objects that the user may list with kubectl. */
export interface Visibility {
  /** Users with the same key see the same rows. */
  readonly key: string;
  readonly sees: (table: FeedTable, row: AnyRow) => boolean;
  readonly isWhole: boolean;
  /** Missing permissions that hide rows, per table, such as `list roles.mezzo.dev`. */
  readonly missing: { readonly [Table in FeedTable]?: string };
}

/**
 * For each table, the kinds that a user must be allowed to list cluster-wide in order to see all of
 * its rows.
 */
const KINDS: { readonly [Table in FeedTable]: readonly AccessScope['ref'][] } = {
  roles: [ROLES],
  jobs: [...JOB_KINDS.values(), PODS],
  agents: [AGENTS],
  frameworks: [FRAMEWORKS],
  offers: [AGENTS],
  tasks: [PODS],
};

/**
 * Maximum number of namespaces checked. Rows in further namespaces stay hidden, even if the user
 * may list them.
 */
const MAX_NAMESPACES = 1_000;

/** Reviews which rows a user may see. Throws if `may` throws. */
export async function visibilityOf(tables: TableMaps, may: PermissionCheck): Promise<Visibility> {
  const kinds = Object.values(KINDS).flatMap((refs) => refs.map((ref) => ({ ref })));
  const { key, sees, isWhole } = await reviewScopes([...kinds, ...scopesIn(tables)], may, {
    maxNamespaces: MAX_NAMESPACES,
  });
  const missing = FEED_TABLES.flatMap((table) => {
    const permissions = KINDS[table]
      .filter((ref) => !sees({ ref }))
      .map(({ group, plural }) => `list ${plural}${group === '' ? '' : `.${group}`}`);
    return permissions.length === 0 ? [] : [[table, permissions.join(', ')] as const];
  });
  return {
    key,
    isWhole,
    sees: (table, row) => sees(scopeOf(table, row)),
    missing: Object.fromEntries(missing),
  };
}

/** The resource and namespace that a user must be allowed to list to see a row. */
function scopeOf(table: FeedTable, row: AnyRow): AccessScope {
  switch (table) {
    case 'roles':
      return { ref: ROLES };
    case 'agents':
    case 'offers':
      return { ref: AGENTS };
    case 'jobs': {
      const [kind = '', namespace] = (row as FeedRows['jobs']).job.split('/', 2);
      return { ref: guardOfJobs(kind) ?? SERVICE_JOBS, namespace };
    }
    case 'frameworks': {
      const { namespace } = row as FeedRows['frameworks'];
      // Mezzo's own job scheduler has no object.
      return namespace === undefined ? { ref: AGENTS } : { ref: FRAMEWORKS, namespace };
    }
    case 'tasks': {
      const { task } = row as FeedRows['tasks'];
      return { ref: PODS, namespace: task.slice(0, task.indexOf('/')) };
    }
  }
}

const NAMESPACED = ['jobs', 'frameworks', 'tasks'] as const;

/** All scopes of the rows, without duplicates. */
function scopesIn(tables: TableMaps): readonly AccessScope[] {
  const scopes = new Map<string, AccessScope>();
  for (const table of NAMESPACED)
    for (const row of tables[table].values()) {
      const scope = scopeOf(table, row);
      scopes.set(nameOf(scope), scope);
    }
  return [...scopes.values()];
}

const nameOf = ({ ref, namespace = '' }: AccessScope): string => `${ref.plural}/${namespace}`;

/**
 * Size above which the set of known namespaces is cleared. Clearing it costs only a few extra
 * permission checks.
 */
const MAX_KNOWN = 10_000;

/** Adds the scopes of changed rows to `known`. Returns true if any scope was new. */
export function newNamespaces(tables: TableMaps, changes: RowChanges, known: Set<string>): boolean {
  if (known.size > MAX_KNOWN) known.clear();
  const before = known.size;
  for (const table of NAMESPACED)
    for (const key of changes.get(table)?.keys() ?? []) {
      const row = tables[table].get(key);
      if (row !== undefined) known.add(nameOf(scopeOf(table, row)));
    }
  return known.size > before;
}
