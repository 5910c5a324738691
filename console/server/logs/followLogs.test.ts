import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import type { EventStream } from '../http/eventStream.ts';
import type { Cluster } from '../kube/cluster.ts';
import { followLogs } from './followLogs.ts';
import { logsIn } from './logsIn.ts';

const PODS = new URLSearchParams('pod=shop/fast&pod=shop/late&pod=shop/quiet&tail=5');
const SECOND = 1_000;

/**
 * Follows logs like a browser whose last event id is `lastEventId`. Resolves with the requests made
 * and the stream's last id.
 */
async function followAfter(
  lastEventId: string | undefined,
  logs: { readonly [pod: string]: string },
): Promise<{ readonly asked: readonly string[]; readonly lastId: string }> {
  const asked: string[] = [];
  let lastId = '';
  const cluster: Cluster = {
    name: 'try',
    address: 'https://api',
    send: (_identity, { path }, reader) => {
      const { pathname, searchParams } = new URL(path, 'https://api');
      const pod = pathname.split('/').at(-2) ?? '';
      asked.push(`${pod} ${searchParams.get('tailLines') ?? searchParams.get('sinceTime')}`);
      reader.onHead(200, {});
      reader.onData(Buffer.from(logs[pod] ?? ''));
      return Promise.resolve();
    },
  };
  const stream = {
    isBehind: false,
    send: (_event: string, _data: string, id = lastId) => {
      lastId = id;
    },
  } as unknown as EventStream;
  await followLogs(logsIn(PODS, lastEventId), {
    cluster,
    identity: { kind: 'token', token: 'ana' },
    clock: new FakeClock(),
    stream,
    signal: new AbortController().signal,
  });
  return { asked, lastId };
}

test('after a disconnect each log resumes at its own last line, even if node clocks differ', async () => {
  const first = await followAfter(undefined, {
    fast: '1970-01-01T00:05:00Z ready\n',
    late: '1970-01-01T00:01:00Z ready\n',
  });
  expect(first.asked).toEqual(['fast 5', 'late 5', 'quiet 5']);
  expect(first.lastId).toBe(`${300 * SECOND},${60 * SECOND},`);
  const second = await followAfter(first.lastId, { late: '1970-01-01T00:01:01Z busy\n' });
  expect(second.asked).toEqual([
    'fast 1970-01-01T00:05:00Z',
    'late 1970-01-01T00:01:00Z',
    'quiet 5',
  ]);
  expect(second.lastId).toBe(`${300 * SECOND},${61 * SECOND},`);
});
