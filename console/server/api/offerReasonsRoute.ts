import { SharedReads } from '../activity/sharedReads.ts';
import { Refused, sendText } from '../http/reply.ts';
import type { ApiContext, Handler } from './context.ts';

const MAX_READ = 64;

/**
 * Serves the reasons why a framework gets no more offers. Replies are cached, because the operator
 * must check every agent to compute each reply.
 */
export function offerReasonsHandler({ visibilities, feed, clock, operator }: ApiContext): Handler {
  const reads = new SharedReads<string>(clock, MAX_READ);
  return async ({ session, query, request, response }) => {
    const visibility = await visibilities.of(session);
    const framework = query.get('framework') ?? '';
    const row = feed.tables.frameworks.get(framework);
    if (row === undefined || !visibility.sees('frameworks', row))
      throw new Refused(404, `there is no framework ${framework}, or you may not list it`);
    const path = `/api/why-no-offers?${new URLSearchParams({ framework }).toString()}`;
    await sendText(request, response, await reads.read(framework, () => operator.text(path)));
  };
}
