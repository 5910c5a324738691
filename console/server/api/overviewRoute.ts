import { sumOf } from '../../../common/model/resources.ts';
import type { FeedRows, FeedTable } from '../../../common/schema/http/feed.ts';
import type { OperatorHealth } from '../../../common/schema/http/operatorHealth.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import type { History, Overview } from '../../wire.ts';
import { readJournalIfThere } from '../activity/readJournal.ts';
import { SharedReads } from '../activity/sharedReads.ts';
import type { TableMaps } from '../feed/feedRows.ts';
import { sendJson } from '../http/reply.ts';
import { decideHealthProblems } from '../overview/decideHealthProblems.ts';
import { decideProblems } from '../overview/decideProblems.ts';
import { decideCapacity, decideLending, decideShares } from '../overview/decideSums.ts';
import { isRoutine } from '../overview/isRoutine.ts';
import { type ObjectFindings, ObjectReads } from '../overview/objectReads.ts';
import type { Session } from '../session/sessions.ts';
import type { Visibility } from '../visibility/visibility.ts';
import type { ApiContext, Handler } from './context.ts';

const SHARED_MS = 1_000;
const MAX_SHARED = 32;
const MAX_SHARED_READS = 512;
const MAX_PROBLEMS = 50;
const MAX_ROLES = 12;
const MAX_EVENTS = 10;
/** Page size for journal reads. Pages are read until there are enough entries to show. */
const ENTRIES = '200';

/** The data of the overview page. */
export function overviewHandler(context: ApiContext): Handler {
  const { visibilities, clock, feed, health } = context;
  const shared = new ExpiringCache<Omit<Overview, 'events'>>(clock, MAX_SHARED);
  const reads = new SharedReads<Overview['events']>(clock, MAX_SHARED_READS);
  const objectReads = new ObjectReads(context);
  const eventsFor = async (
    session: Session,
    { isWhole }: Visibility,
  ): Promise<Overview['events']> => {
    // Users who see the same rows may still see different journal entries, because a namespace with
    // no objects can still have entries.
    const whose = isWhole ? 'all' : session.id;
    const ask = () => eventsOf(context, isWhole ? undefined : session);
    return (await reads.readSoon(whose, ask)) ?? null;
  };
  return async ({ session, request, response }) => {
    const visibility = await visibilities.of(session);
    const [events, operator, objects] = await Promise.all([
      eventsFor(session, visibility),
      feed.state.operator === 'live' ? health() : undefined,
      objectReads.of(session),
    ]);
    // Users who see the same rows may differ in their right to list other kinds.
    const key = JSON.stringify([visibility.key, objects.unread]);
    const known = shared.get(key);
    const overview = known ?? overviewOf(context, visibility, { operator, objects });
    if (known === undefined) shared.set(key, overview, SHARED_MS);
    await sendJson(request, response, { ...overview, events } satisfies Overview);
  };
}

/**
 * Returns the newest journal entries that are not routine. `session` is undefined for users who may
 * see everything.
 */
async function eventsOf(
  { operator, visibilities }: ApiContext,
  session: Session | undefined,
): Promise<Overview['events']> {
  const journal = await readJournalIfThere({
    operator,
    takes: (entry) =>
      !isRoutine(entry) && (session === undefined || visibilities.seesEntry(session, entry)),
    query: new URLSearchParams({ limit: ENTRIES }),
    enough: MAX_EVENTS,
  });
  return journal?.entries.slice(0, MAX_EVENTS) ?? null;
}

interface OverviewReads {
  readonly operator: OperatorHealth | undefined;
  readonly objects: ObjectFindings;
}

function overviewOf(
  { feed, clock, history }: ApiContext,
  visibility: Visibility,
  { operator, objects }: OverviewReads,
): Omit<Overview, 'events'> {
  const { tables, state } = feed;
  const jobs = seenOf(tables, 'jobs', visibility);
  const roles = seenOf(tables, 'roles', visibility);
  const agents = seenOf(tables, 'agents', visibility);
  const frameworks = seenOf(tables, 'frameworks', visibility);
  const nowMs = clock.nowMs();
  const problems = [
    ...(operator === undefined ? [] : decideHealthProblems(operator, nowMs)),
    ...decideProblems({ state, jobs, roles, agents, frameworks, objects: objects.problems, nowMs }),
  ];
  const total = sumOf([...tables.agents.values()].map((agent) => agent.capacity));
  const shares = decideShares({ roles, jobs, total });
  const live = seenOf(tables, 'tasks', visibility).filter(({ ended }) => ended === undefined);
  const lastHour =
    visibility.missing.agents === undefined ? history.read('cluster', '1h', nowMs) : undefined;
  const countOf = (table: FeedTable, { length }: readonly unknown[]): number | null =>
    length === 0 && visibility.missing[table] !== undefined ? null : length;
  return {
    state,
    problems: problems.slice(0, MAX_PROBLEMS),
    moreProblems: Math.max(0, problems.length - MAX_PROBLEMS),
    isWhole: visibility.isWhole,
    unread: objects.unread,
    hasJournal: operator?.journalBehindSeconds !== undefined,
    capacity: decideCapacity(agents).map((entry) => ({
      ...entry,
      lastHour: lastHour === undefined ? null : ofResource(lastHour, entry.resource),
    })),
    lending: decideLending(agents),
    roles: shares.slice(0, MAX_ROLES),
    moreRoles: Math.max(0, shares.length - MAX_ROLES),
    counts: {
      jobs: countOf('jobs', jobs),
      tasks: countOf('tasks', live),
      agents: countOf('agents', agents),
      frameworks: countOf('frameworks', frameworks),
      roles: countOf('roles', roles),
    },
  };
}

const seenOf = <Table extends FeedTable>(
  tables: TableMaps,
  table: Table,
  { sees }: Visibility,
): readonly FeedRows[Table][] => [...tables[table].values()].filter((row) => sees(table, row));

function ofResource({ series, ...history }: History, resource: string): History | null {
  const [used, allocated] = [series[`used.${resource}`], series[`allocated.${resource}`]];
  return used === undefined || allocated === undefined
    ? null
    : { ...history, series: { used, allocated, requested: series[`requested.${resource}`] ?? [] } };
}
