import { HISTORY_RANGES } from '../../wire.ts';
import { historyReader } from '../history/wholeHistory.ts';
import { Refused, sendJson } from '../http/reply.ts';
import type { Visibility } from '../visibility/visibility.ts';
import type { ApiContext, Handler } from './context.ts';

/** Serves usage and allocation over time, for the charts. */
export function historyHandler(context: ApiContext): Handler {
  const { visibilities, feed } = context;
  const readHistory = historyReader(context);
  return async ({ session, query, request, response }) => {
    const of = query.get('of') ?? '';
    const range = HISTORY_RANGES.find((candidate) => candidate === (query.get('range') ?? '1h'));
    if (range === undefined)
      throw new Refused(400, `range must be one of ${HISTORY_RANGES.join(', ')}`);
    refuseUnseen(of, await visibilities.of(session), feed.tables);
    const read = await readHistory(of, range);
    if (read === undefined)
      throw new Refused(404, `no measurements of ${of} since the console started`);
    await sendJson(request, response, read);
  };
}

const OF_TABLES = new Map<string, 'roles' | 'jobs' | 'agents'>([
  ['role', 'roles'],
  ['job', 'jobs'],
  ['agent', 'agents'],
]);

function refuseUnseen(
  of: string,
  visibility: Visibility,
  tables: ApiContext['feed']['tables'],
): void {
  const [kind = ''] = of.split(':', 1);
  const table = OF_TABLES.get(kind);
  if (table === undefined && of !== 'cluster')
    throw new Refused(
      400,
      'the parameter "of" must be cluster, role:<name>, job:<name> or agent:<name>',
    );
  if (table === undefined) {
    const right = visibility.missing.agents;
    if (right !== undefined) throw new Refused(403, `the history of the cluster needs ${right}`);
    return;
  }
  const row = tables[table].get(of.slice(kind.length + 1));
  if (row === undefined || !visibility.sees(table, row))
    throw new Refused(
      404,
      `there is no ${of}, or you lack the right to ${visibility.missing[table] ?? 'see it'}`,
    );
}
