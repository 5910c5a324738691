import { SharedReads } from '../activity/sharedReads.ts';
import { Refused, sendText } from '../http/reply.ts';
import type { ApiContext, Handler } from './context.ts';

const MAX_READ = 64;

/** Serves a role's usage history from the operator's saved series. */
export function usageHistoryHandler({ visibilities, feed, clock, operator }: ApiContext): Handler {
  const reads = new SharedReads<string>(clock, MAX_READ);
  return async ({ session, query, request, response }) => {
    const visibility = await visibilities.of(session);
    const role = query.get('role') ?? '';
    const row = feed.tables.roles.get(role);
    if (row === undefined || !visibility.sees('roles', row))
      throw new Refused(404, `there is no role ${role}, or you may not list it`);
    const path = `/api/past-use?${new URLSearchParams({ role }).toString()}`;
    await sendText(request, response, await reads.read(role, () => operator.text(path)));
  };
}
