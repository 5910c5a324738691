import type { AccessQuestion } from '../../../common/access/accessReview.ts';
import { JOB_KINDS } from '../../../common/access/entryKind.ts';
import { namespacesOf } from '../../../common/access/namespaces.ts';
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

const KINDS = [ROLES, AGENTS, ...JOB_KINDS.values(), FRAMEWORKS, PODS];
interface Scope {
  readonly plural: string;
  readonly namespace?: string | undefined;
}

const NEEDED: { readonly [Table in FeedTable]: readonly string[] } = {
  roles: [ROLES.plural],
  jobs: [...JOB_KINDS.values()].map(({ plural }) => plural),
  agents: [AGENTS.plural],
  frameworks: [FRAMEWORKS.plural],
  offers: [AGENTS.plural],
  tasks: [PODS.plural],
};

/**
 * Maximum number of namespaces checked. Rows in further namespaces stay hidden, even if the user
 * may list them.
 */
const MAX_NAMESPACES = 1_000;

/**
 * Computes a user's visibility by the same rules as the operator's feed and views. Throws if
 * `mayDo` throws.
 */
export async function visibilityOf(
  tables: TableMaps,
  mayDo: (question: AccessQuestion) => Promise<boolean>,
): Promise<Visibility> {
  const scopes = scopesIn(tables);
  const reviewed = await Promise.all(
    KINDS.map(async ({ group, plural }) => {
      const things = scopes.filter((scope) => scope.plural === plural);
      const { sees, seen } = await namespacesOf(
        group,
        plural,
        things.map(({ namespace }) => ({ namespace })),
        mayDo,
        MAX_NAMESPACES,
      );
      return { plural, sees, seen, right: `list ${plural}${group === '' ? '' : `.${group}`}` };
    }),
  );
  const byPlural = new Map(reviewed.map((review) => [review.plural, review]));
  const seesScope = ({ plural, namespace = '' }: Scope): boolean =>
    byPlural.get(plural)?.sees(namespace) === true;
  return {
    key: JSON.stringify(reviewed.map(({ seen }) => seen)),
    isWhole: reviewed.every(({ seen }) => seen === '*'),
    sees: (table, row) => seesScope(scopeOf(table, row)),
    missing: Object.fromEntries(
      FEED_TABLES.flatMap((table) => {
        const missing = reviewed.filter(
          ({ plural, seen }) => NEEDED[table].includes(plural) && seen !== '*',
        );
        return missing.length === 0 ? [] : [[table, missing.map(({ right }) => right).join(', ')]];
      }),
    ),
  };
}

/** The resource and namespace that a user must be allowed to list to see a row. */
function scopeOf(table: FeedTable, row: AnyRow): Scope {
  switch (table) {
    case 'roles':
      return { plural: ROLES.plural };
    case 'agents':
      return { plural: AGENTS.plural };
    case 'jobs': {
      const [kind = '', namespace] = (row as FeedRows['jobs']).job.split('/', 2);
      return { plural: (JOB_KINDS.get(kind) ?? SERVICE_JOBS).plural, namespace };
    }
    case 'frameworks': {
      const { namespace } = row as FeedRows['frameworks'];
      // Mezzo's own job scheduler has no object.
      return namespace === undefined
        ? { plural: AGENTS.plural }
        : { plural: FRAMEWORKS.plural, namespace };
    }
    case 'offers':
      return { plural: AGENTS.plural };
    case 'tasks': {
      const { task } = row as FeedRows['tasks'];
      return { plural: PODS.plural, namespace: task.slice(0, task.indexOf('/')) };
    }
  }
}

const NAMESPACED = ['jobs', 'frameworks', 'tasks'] as const;

/** All scopes of the rows, without duplicates. */
function scopesIn(tables: TableMaps): readonly Scope[] {
  const scopes = new Map<string, Scope>();
  for (const table of NAMESPACED)
    for (const row of tables[table].values()) {
      const scope = scopeOf(table, row);
      scopes.set(nameOf(scope), scope);
    }
  return [...scopes.values()];
}

const nameOf = ({ plural, namespace = '' }: Scope): string => `${plural}/${namespace}`;

/**
 * The set of known namespaces is cleared above this size, which costs a few extra permission
 * checks.
 */
const MAX_KNOWN = 10_000;

/** Adds the scopes of changed rows to `known`; true if one was new. */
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
