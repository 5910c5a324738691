import { Refused } from '../http/reply.ts';
import { OBJECT_NAME as NAME } from '../kube/cluster.ts';
import type { LogsRequest } from './followLogs.ts';

const MAX_PODS = 20;
const DEFAULT_LINES = 1_000;
const MAX_LINES = 50_000;

const POD = new RegExp(`^${NAME}/${NAME}(?:/${NAME})?$`);

/** Parses a log request. `lastEventId` is set when the browser reconnects. Throws `Refused`. */
export function logsIn(query: URLSearchParams, lastEventId = ''): LogsRequest {
  const pods = [...new Set(query.getAll('pod'))];
  if (pods.length === 0 || pods.length > MAX_PODS)
    throw new Refused(400, `choose 1 to ${MAX_PODS} Pods, not ${pods.length}`);
  const wrong = pods.find((pod) => !POD.test(pod));
  if (wrong !== undefined)
    throw new Refused(400, `pod=${wrong} must be NAMESPACE/NAME or NAMESPACE/NAME/CONTAINER`);
  // The event id holds one timestamp per Pod. A timestamp is empty if the browser has no lines from
  // that Pod yet.
  const reached = lastEventId.split(',').map(numberIn);
  const sinceMs = numberIn(query.get('since'));
  const tail = Math.min(numberIn(query.get('tail')) ?? DEFAULT_LINES, MAX_LINES);
  return {
    pods: pods.map((pod, index) =>
      reached[index] === undefined ? { pod, sinceMs, tail } : { pod, sinceMs: reached[index] },
    ),
    follow: query.get('follow') !== 'false',
  };
}

const numberIn = (text: string | null): number | undefined =>
  /^\d{1,15}$/.test(text ?? '') ? Number(text) : undefined;
