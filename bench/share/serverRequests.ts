import { apiCall } from '../../local-cluster/apiProbe.ts';
import type { ApiConnection } from '../launch/benchPods.ts';
import type { Requests } from '../launch/operatorRequests.ts';

const COUNTER = /^apiserver_request_total\{(.+)\} (\S+)$/gm;
const LABEL = /(\w+)="(.*?)"/g;

type IsCounted = (resource: string, verb: string) => boolean;

/**
 * Reads from the API server how many requests all clients have made. For failed requests, the key
 * includes the status code.
 */
export async function readServerRequests(
  { access, agent }: ApiConnection,
  isCounted: IsCounted,
): Promise<Requests> {
  const { status, body } = await apiCall(access, { path: '/metrics', agent });
  if (status !== 200) throw new Error(`GET /metrics answered ${status}`);
  return serverRequestsIn(body, isCounted);
}

export function serverRequestsIn(metrics: string, isCounted: IsCounted): Requests {
  const requests = new Map<string, number>();
  for (const [, text = '', count] of metrics.matchAll(COUNTER)) {
    const labels = new Map(
      Array.from(text.matchAll(LABEL), ([, name, value]) => [name, value] as const),
    );
    const label = (name: string): string => labels.get(name) ?? '';
    if (!isCounted(label('resource'), label('verb'))) continue;
    const part = label('subresource') === '' ? '' : `/${label('subresource')}`;
    const refusal = label('code').startsWith('2') ? '' : ` ${label('code')}`;
    const name = `${label('verb').toLowerCase()} ${label('resource')}${part}${refusal}`;
    requests.set(name, (requests.get(name) ?? 0) + Number(count));
  }
  return requests;
}
