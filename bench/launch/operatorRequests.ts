import { setTimeout as sleep } from 'node:timers/promises';
import { round } from '../statistics.ts';

/** Time within which the watch events and status writes for earlier Pods are finished. */
export const REST_MS = 3_000;

/**
 * Counts of the operator's API server requests, by verb and resource. For failed requests, the key
 * includes the error code.
 */
export type Requests = ReadonlyMap<string, number>;

const LINE = /^mezzo_kube_requests_total\{verb="(.+?)",resource="(.+?)",code="(.+?)"\} (\d+)$/gm;

export async function readMetrics(metricsUrl: string): Promise<string> {
  const response = await fetch(`${metricsUrl}/metrics`, { signal: AbortSignal.timeout(30_000) });
  return await response.text();
}

/** Reads the request counts from the operator's metrics. */
export async function readRequests(metricsUrl: string): Promise<Requests> {
  const requests = new Map<string, number>();
  for (const [, verb, resource, code, count] of (await readMetrics(metricsUrl)).matchAll(LINE))
    requests.set(`${verb} ${resource}${code === 'ok' ? '' : ` ${code}`}`, Number(count));
  return requests;
}

/** Returns the requests sent between two readings, per task. */
export function requestsPerTask(
  before: Requests,
  after: Requests,
  tasks: number,
): Readonly<Record<string, number>> {
  const perTask: Record<string, number> = {};
  for (const [name, count] of after) {
    const sent = count - (before.get(name) ?? 0);
    if (sent > 0) perTask[name] = round(sent / tasks, 3);
  }
  return perTask;
}

/** Counts write requests, excluding lease renewals, which never stop. */
export function writesIn(requests: Requests): number {
  let writes = 0;
  for (const [name, count] of requests)
    if (/^(?:create|update|patch|delete) (?!leases)/.test(name)) writes += count;
  return writes;
}

/**
 * Waits until the operator stops writing, for at most `maxWaits` pauses. Returns its request
 * counts.
 */
export async function requestsWhenIdle(
  metricsUrl: string,
  maxWaits: number,
  countWrites = writesIn,
): Promise<Requests> {
  let before = await readRequests(metricsUrl);
  for (let rests = 0; rests < maxWaits; rests += 1) {
    await sleep(REST_MS);
    const after = await readRequests(metricsUrl);
    if (countWrites(after) === countWrites(before)) return after;
    before = after;
  }
  return before;
}
