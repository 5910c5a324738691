import { markPartial } from '../../../common/http/markPartial.ts';
import type { PodUsage } from '../../wire.ts';
import { SharedReads } from '../activity/sharedReads.ts';
import { Refused, sendJson } from '../http/reply.ts';
import type { ApiContext, Handler } from './context.ts';

const MAX_READ = 512;

type NamespacedPodUsage = PodUsage & { readonly namespace?: string };

/**
 * Serves a Pod's usage to users who may list Pods in its namespace. Knowing the uid does not prove
 * that permission, because a job's status contains the uids of the tasks it preempted.
 */
export function usageHandler({ clock, operator, visibilities }: ApiContext): Handler {
  const reads = new SharedReads<string>(clock, MAX_READ);
  return async ({ session, query, request, response }) => {
    const pod = query.get('pod') ?? '';
    if (!/^[0-9a-f-]{8,64}$/.test(pod)) throw new Refused(400, 'pod must be the uid of a Pod');
    const ask = (): Promise<string> => operator.text(`/api/usage?pod=${pod}`);
    const { namespace = '', ...usage } = JSON.parse(
      await reads.read(pod, ask),
    ) as NamespacedPodUsage;
    const maySee = await visibilities.seesEntry(session, { kind: 'task', namespace, job: '' });
    if (!maySee) markPartial(response);
    await sendJson(request, response, maySee ? usage : {});
  };
}
