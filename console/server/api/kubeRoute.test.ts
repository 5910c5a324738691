import { expect, test } from '@jest/globals';
import type { Cluster } from '../kube/cluster.ts';
import type { Session } from '../session/sessions.ts';
import type { ApiContext, UserRequest } from './context.ts';
import { kubeHandler } from './kubeRoute.ts';

const JOB = '/console/api/kube/apis/mezzo.dev/v1alpha1/namespaces/shop/servicejobs/web';

/**
 * Sends a request as a user with full permissions. Resolves with the requests that reached the API
 * server.
 */
async function callReadOnly(method: string, path: string): Promise<readonly string[]> {
  const asked: string[] = [];
  const cluster: Cluster = {
    name: 'try',
    address: 'https://api',
    send: (_identity, call, reader) => {
      asked.push(`${call.method} ${call.path}`);
      reader.onHead(200, {});
      return Promise.resolve();
    },
  };
  const context = { cluster, allowsActions: false, sessions: {} } as unknown as ApiContext;
  await kubeHandler(context)({
    session: { identity: { kind: 'token', token: 'admin' } } as Session,
    query: new URLSearchParams(),
    request: { method, originalUrl: path, headers: {} },
    response: { destroyed: true },
  } as unknown as UserRequest);
  return asked;
}

test('a read-only console rejects writes even from a user with full permissions', async () => {
  const said = /started with --read-only; use kubectl/;
  for (const method of ['PUT', 'PATCH', 'DELETE'])
    await expect(callReadOnly(method, JOB)).rejects.toThrow(said);
  await expect(callReadOnly('PATCH', `${JOB}/scale`)).rejects.toThrow(said);
  const objects = JOB.replace('/web', '');
  await expect(callReadOnly('POST', objects)).rejects.toThrow(said);
  expect(await callReadOnly('GET', JOB)).toEqual([
    'GET /apis/mezzo.dev/v1alpha1/namespaces/shop/servicejobs/web',
  ]);
});
