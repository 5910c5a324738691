import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { afterEach, expect, jest, test } from '@jest/globals';
import { createAuthority, issue } from '../../local-cluster/pki/certificate.ts';
import { until } from '../../test/support/apiHarness.ts';
import { ReplicatedOperator } from '../../test/support/replicatedOperator.ts';
import {
  jsonCodec,
  type Offer,
  protobufCodec,
  SchedulerClient,
  type SchedulerClientOptions,
  scalar,
  shellTask,
} from '../index.ts';
import { LeaderConnection } from './leaderConnection.ts';
import { Transport } from './transport.ts';

const FRAMEWORK = { user: 'nobody', name: 'probe', failover_timeout: 3_600 };
const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).toReversed()) await end();
});

async function start(
  options: Partial<SchedulerClientOptions> = {},
  server: Parameters<typeof ReplicatedOperator.start>[0] = {},
) {
  const mezzo = await ReplicatedOperator.start(server);
  const offers: Offer[] = [];
  const states: string[] = [];
  let subscriptions = 0;
  const client = new SchedulerClient({
    url: mezzo.url,
    framework: FRAMEWORK,
    handlers: {
      onSubscribed: () => (subscriptions += 1),
      onDisconnected: () => offers.splice(0),
      onOffers: (some) => offers.push(...some),
      onUpdate: ({ state }) => states.push(state),
    },
    ...options,
  });
  ends.push(
    () => mezzo.stop(),
    () => client.stop(),
  );
  void client.run();
  await until('the subscription', () => client.isSubscribed);
  const reconnect = async () => {
    const before = subscriptions;
    mezzo.cutConnections();
    await until('the next subscription', () => subscriptions > before);
    return mezzo.callsOf('SUBSCRIBE').at(-1);
  };
  return { mezzo, client, offers, states, reconnect };
}

test('prints the error of a handler and a lost connection if the program handles neither', async () => {
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  ends.push(() => write.mockRestore());
  const isPrinted = (text: string) =>
    write.mock.calls.some(([line]) => String(line).includes(text));
  const { mezzo } = await start({
    handlers: { onOffers: () => Promise.reject(new Error('a typing mistake')) },
  });
  await until('the error', () => isPrinted('a typing mistake'));
  mezzo.cutConnections();
  await until('the reason', () => isPrinted('the event stream broke'));
});

const SUBSCRIBED = '{"type":"SUBSCRIBED","subscribed":{"framework_id":{"value":"a"}}}';
const STREAM_HEADERS = { 'content-type': 'application/json', 'mesos-stream-id': '1' };

/** Starts a master that answers every call in the same way, and returns its URL. */
async function serve(answer: (response: ServerResponse) => void): Promise<string> {
  const server = createServer((_request, response) => answer(response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ends.push(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each(['write', 'end'] as const)(
  'returns after a handler has stopped it at the last %s of the stream',
  async (send) => {
    const record = `${SUBSCRIBED.length}\n${SUBSCRIBED}`;
    const client: SchedulerClient = new SchedulerClient({
      url: await serve((response) => response.writeHead(200, STREAM_HEADERS)[send](record, 'utf8')),
      framework: FRAMEWORK,
      handlers: { onSubscribed: () => client.stop(), onOffers: () => {} },
    });
    await expect(client.run()).resolves.toBeUndefined();
  },
  5_000,
);

test('a slow reader gets all of a stream that ends with its connection', async () => {
  // With `fetch`, the process died if the connection ended while 64 KiB were unread.
  const url = await serve((response) => {
    response.removeHeader('transfer-encoding');
    response.writeHead(200, { ...STREAM_HEADERS, connection: 'close' }).end(Buffer.alloc(65_536));
  });
  const transport = new Transport({ url, codec: jsonCodec });
  const { body } = await transport.subscribe({ type: 'SUBSCRIBE' }, AbortSignal.timeout(5_000));
  await sleep(100);
  expect(await buffer(body)).toHaveLength(65_536);
});

test('does not wait for the end of a reply that is no event stream', async () => {
  const url = await serve((response) => response.write('<html>'));
  const transport = new Transport({ url, codec: jsonCodec });
  await expect(
    transport.subscribe({ type: 'SUBSCRIBE' }, AbortSignal.timeout(5_000)),
  ).rejects.toThrow("Content-Type 'null' and no Mesos-Stream-Id");
});

test('verifies the configured host name after a redirect to the address of the leader', async () => {
  const authority = await createAuthority('test');
  const { key, certificate: cert } = await issue(authority, {
    commonName: 'mezzo',
    hosts: ['localhost'],
  });
  const trusted = getCACertificates();
  ends.push(() => setDefaultCACertificates(trusted));
  setDefaultCACertificates([authority.certificate]);
  const { mezzo, client, reconnect } = await start({}, { tls: { key, cert } });
  await reconnect();
  await client.revive();
  const post = { headers: {}, body: '', signal: new AbortController().signal };
  const address = new URL(mezzo.url.replace('localhost', '127.0.0.1'));
  await expect(
    new LeaderConnection(new URL('https://other.invalid')).post(address, post),
  ).rejects.toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
});

test('keeps revive, suppress and updateFramework over a reconnection', async () => {
  const { client, reconnect } = await start({ suppressedRoles: ['*'] });
  await client.revive();
  expect(await reconnect()).toContain('"suppressed_roles":[]');
  await client.updateFramework({ ...FRAMEWORK, failover_timeout: 77 });
  await client.suppress();
  expect(await reconnect()).toMatch(/"failover_timeout":77.*"suppressed_roles":\["\*"\]/);
});

test('gets no offer after suppress and a reconnection or a change of leader, until revive', async () => {
  const { mezzo, client, offers, reconnect } = await start();
  await client.suppress();
  expect(await reconnect()).toContain('"suppressed_roles":["*"]');
  await mezzo.killLeader();
  await reconnect();
  await sleep(100);
  expect(offers).toEqual([]);
  await client.revive();
  await until('an offer', () => offers.length > 0);
});

test.each([
  ['suppress', []],
  ['revive', ['*']],
] as const)(
  'sends a %s that came while SUBSCRIBE was on its way',
  async (call, suppressedRoles) => {
    const { mezzo, client, reconnect } = await start({ suppressedRoles });
    mezzo.fateOf = (sent) => {
      if (sent.includes('"SUBSCRIBE"')) client[call]().catch(() => undefined);
      return 'delivered';
    };
    await reconnect();
    expect(mezzo.callsOf(call.toUpperCase())).toEqual([expect.stringContaining('"roles":["*"]')]);
  },
);

test('reports the task of a failed ACCEPT as lost, and that call cannot start it later', async () => {
  const { mezzo, client, offers, states } = await start();
  await until('an offer', () => offers.length > 0);
  const offer = offers[0] as Offer;
  const task = shellTask({
    id: 't',
    offer,
    resources: [scalar('cpus', 1), scalar('mem', 32)],
    command: 'true',
  });
  mezzo.failNext('ACCEPT', 'delayed');
  await expect(client.launch([offer], [task])).rejects.toMatchObject({ code: 'unreachable' });
  await until('the answer', () => states.length > 0);
  await mezzo.deliverDelayed();
  await until('the refusal', () => states.length > 1);
  expect([new Set(states), mezzo.pods()]).toEqual([new Set(['TASK_LOST']), []]);
});

test.each([
  ['JSON', jsonCodec],
  ['protobuf', protobufCodec],
])('sends offer constraints and REQUEST in %s', async (_name, codec) => {
  const only = {
    selector: { pseudoattribute_type: 'HOSTNAME' },
    predicate: { text_equals: { value: 'node-2' } },
  } as const;
  const offerConstraints = {
    role_constraints: { '*': { groups: [{ attribute_constraints: [only] }] } },
  };
  const { mezzo, client, offers, reconnect } = await start({ codec, offerConstraints });
  await client.updateFramework(FRAMEWORK);
  await reconnect();
  await until('an offer', () => offers.length > 0);
  await client.request([
    { agent_id: { value: 'node-2' }, resources: [{ ...scalar('cpus', 1), revocable: {} }] },
  ]);
  expect(mezzo.calls.at(-1)).toMatch(/node-2.*cpus/s);
  await client.request([]);
  expect(offers.map((offer) => offer.hostname)).toEqual(['node-2']);
});
