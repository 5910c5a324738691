import { markPartial } from '../../../common/http/markPartial.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { decideWaste } from '../../decideWaste.ts';
import type { Waste, WasteRow } from '../../wire.ts';
import type { AnyRow } from '../feed/feedRows.ts';
import { Refused, sendJson } from '../http/reply.ts';
import type { ApiContext, Handler } from './context.ts';

const RANGES = { 1: '24h', 7: '7d' } as const;
const RESOURCES = ['cpus', 'mem'] as const;
/** Summing thousands of jobs is expensive, so results are cached for this long. */
const SHARED_MS = 60_000;
const MAX_SHARED = 8;

/**
 * Serves the resources that jobs and roles were allocated but did not use, over the last day or
 * week.
 */
export function wasteHandler({ visibilities, history, clock }: ApiContext): Handler {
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
    // Only the name of a deleted job or role is known, but the name is enough to check the
    // permission.
    const sees = (table: 'jobs' | 'roles', row: object): boolean =>
      visibility.sees(table, row as unknown as AnyRow);
    const jobs = rowsOf('job', days, resource).filter(({ name }) => sees('jobs', { job: name }));
    const roles = rowsOf('role', days, resource).filter(
      ({ name }) => !name.includes('/') && sees('roles', { role: name }),
    );
    const waste: Waste = { jobs: decideWaste(jobs), roles: decideWaste(roles) };
    if ((visibility.missing.jobs ?? visibility.missing.roles) !== undefined) markPartial(response);
    await sendJson(request, response, waste);
  };
}
