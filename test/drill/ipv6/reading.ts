import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { ChartCluster } from '../../e2e/chart/cluster.ts';
import { equal, type Finding, wrongInTheEnd } from '../drill.ts';

const WITHIN_MS = 90_000;
const CALL_MS = 10_000;

/** Reads until the value is right or the time is up. An error counts as a wrong value. */
export async function becomes(
  what: string,
  right: string | number,
  read: () => Promise<unknown>,
): Promise<Finding> {
  const [seen = String(right)] = await wrongInTheEnd(WITHIN_MS, async () => {
    const text = (await read().then(String, String)).trim();
    return text === String(right) ? [] : [text.slice(0, 300)];
  });
  return equal(what, seen, String(right));
}

/** Like `fetch`, with a timeout. Throws unless the call succeeds. */
export async function call(url: string, init: RequestInit = {}): Promise<Response> {
  const reply = await fetch(url, { ...init, signal: AbortSignal.timeout(CALL_MS) });
  if (!reply.ok) throw new Error(`${url} answered ${reply.status}: ${await reply.text()}`);
  return reply;
}

export const podsOf = async (
  cluster: ChartCluster,
  ...args: readonly string[]
): Promise<readonly Pod[]> => (await cluster.get<{ items: readonly Pod[] }>('pods', ...args)).items;

export const tokenOf = async (
  cluster: ChartCluster,
  ...flags: readonly string[]
): Promise<string> => (await cluster.kubectl(['create', 'token', 'drill', ...flags])).trim();
