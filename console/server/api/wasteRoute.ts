import { markPartial } from '../../../common/http/markPartial.ts';
import type { UsageRow } from '../../../common/model/usageRows.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { decideWaste } from '../../decideWaste.ts';
import type { Waste, WasteRow } from '../../wire.ts';
import type { AnyRow } from '../feed/feedRows.ts';
import { Refused, sendJson } from '../http/reply.ts';
import type { Visibility } from '../visibility/visibility.ts';
import type { ApiContext, Handler } from './context.ts';
import { readUsageRows, seenRows, wasteIn } from './journalWaste.ts';

const RANGES = { 1: '24h', 7: '7d' } as const;
const RESOURCES = ['cpus', 'mem'] as const;
/** Summing thousands of jobs is expensive, so results are cached for this long. */
const SHARED_MS = 60_000;
const MAX_SHARED = 8;

/**
 * Serves the resources that jobs and roles were allocated but did not use, over the last day or
 * week. The figures are those of `mezzo usage`. Without a journal, the console sums its own.
 */
export function wasteHandler(context: ApiContext): Handler {
  const { visibilities, history, clock } = context;
  const reports = new ExpiringCache<Promise<readonly UsageRow[] | undefined>>(clock, MAX_SHARED);
  const reportOf = (days: 1 | 7) => {
    const known = reports.get(`${days}`);
    if (known !== undefined) return known;
    const reading = readUsageRows(context, days);
    reports.set(`${days}`, reading, SHARED_MS);
    return reading;
  };
  const shared = new ExpiringCache<readonly WasteRow[]>(clock, MAX_SHARED);
  const rowsOf = (
    kind: 'job' | 'role',
    days: 1 | 7,
    resource: (typeof RESOURCES)[number],
  ): readonly WasteRow[] => {
    const key = `${kind} ${days} ${resource}`;
    const known = shared.get(key);
    if (known !== undefined) return known;
    const nowMs = clock.nowMs();
    const rows = history.names(kind).map((name) => ({
      name,
      ...history.hours(`${kind}:${name}`, RANGES[days], resource, nowMs),
    }));
    shared.set(key, rows, SHARED_MS);
    return rows;
  };
  return async ({ session, query, request, response }) => {
    const visibility = await visibilities.of(session);
    const days = ([1, 7] as const).find((candidate) => String(candidate) === query.get('days'));
    const resource = RESOURCES.find((candidate) => candidate === (query.get('resource') ?? 'cpus'));
    if (days === undefined) throw new Refused(400, 'days must be one of 1, 7');
    if (resource === undefined)
      throw new Refused(400, `resource must be one of ${RESOURCES.join(', ')}`);
    const recorded = await reportOf(days);
    const waste =
      recorded === undefined
        ? ownWaste(visibility, (kind) => rowsOf(kind, days, resource))
        : wasteIn(await seenRows(context, session, recorded), resource);
    if ((visibility.missing.jobs ?? visibility.missing.roles) !== undefined) markPartial(response);
    await sendJson(request, response, waste);
  };
}

function ownWaste(
  visibility: Visibility,
  rowsOf: (kind: 'job' | 'role') => readonly WasteRow[],
): Waste {
  // Only the name of a deleted job or role is known, but the name is enough to check the
  // permission.
  const sees = (table: 'jobs' | 'roles', row: object): boolean =>
    visibility.sees(table, row as unknown as AnyRow);
  const jobs = rowsOf('job').filter(({ name }) => sees('jobs', { job: name }));
  const roles = rowsOf('role').filter(
    ({ name }) => !name.includes('/') && sees('roles', { role: name }),
  );
  return { source: 'console', jobs: decideWaste(jobs), roles: decideWaste(roles) };
}
