import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { RelayedCall } from '../../../common/schema/http/executorRelay.ts';
import { type Authority, createAuthority, issue } from '../../../local-cluster/pki/certificate.ts';
import { AGENT_ACCOUNT, ApiHarness, until as within } from '../../../test/support/apiHarness.ts';
import { HttpOperatorLink } from './httpOperatorLink.ts';

/**
 * Tests the link against the operator's real app over TLS, set up as the chart installs it.
 * `localhost` represents the operator's Service, and is the name in the certificate. 127.0.0.1
 * represents the Pod that a standby redirects to.
 */

const authority = await createAuthority('operators');
const HELLO = { node: 'node-1', endpoint: '192.0.2.1:5061', executors: [] };
const CALL: RelayedCall = {
  node: 'node-1',
  peer: '10.1.0.5',
  call: {
    type: 'MESSAGE',
    message: { data: 'aGk=' },
    framework_id: { value: 'unheard-of' },
    executor_id: { value: 'Exec_1' },
  },
};

/** A generous timeout that only catches hung tests: two TLS servers are slow on a busy machine. */
const PATIENCE_MS = 30_000;
const until = (what: string, condition: () => boolean): Promise<void> =>
  within(what, condition, PATIENCE_MS);

let dir: string;
let tokenFile: string;
let caFile: string;
let first: ApiHarness;
let second: ApiHarness;
let links: HttpOperatorLink[];
let faults: string[];
let stop: AbortController;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mezzo-link-'));
  tokenFile = join(dir, 'token');
  caFile = join(dir, 'ca.crt');
  await writeFile(tokenFile, `${AGENT_ACCOUNT}@node-1\n`);
  await writeFile(caFile, authority.certificate);
  first = await startOperator('first', authority);
  second = await startOperator('second', authority);
  follows(second, first);
  links = [];
  faults = [];
  stop = new AbortController();
});

afterEach(async () => {
  stop.abort();
  for (const link of links) link.close();
  await Promise.all([first.stop(), second.stop()]);
  await rm(dir, { recursive: true });
});

async function startOperator(name: string, signer: Authority): Promise<ApiHarness> {
  const tlsDir = join(dir, name);
  await mkdir(tlsDir, { recursive: true });
  const pair = await issue(signer, { commonName: 'operator', hosts: ['localhost'] });
  await writeFile(join(tlsDir, 'tls.crt'), pair.certificate);
  await writeFile(join(tlsDir, 'tls.key'), pair.key);
  return await ApiHarness.start({ tlsDir });
}

function follows(standby: ApiHarness, leader: ApiHarness): void {
  standby.leadership = { kind: 'other', address: `127.0.0.1:${leader.server.port}` };
}

const serviceOf = ({ server }: ApiHarness): string => `https://localhost:${server.port}`;

function linkTo(service: string, silenceMs?: number): HttpOperatorLink {
  const link = new HttpOperatorLink({
    operatorUrl: `${service}/agent/v1/report`,
    tokenFile,
    caFile,
    ...(silenceMs === undefined ? {} : { silenceMs }),
    onFault: (error) => faults.push(errorMessage(error)),
  });
  links.push(link);
  return link;
}

/** Opens a stream on the link. `opened` becomes true after the operator's first message. */
function open(link: HttpOperatorLink, hello = HELLO): { opened: boolean; ended?: string } {
  const seen: { opened: boolean; ended?: string } = { opened: false };
  const onCommand = (): void => {
    seen.opened = true;
  };
  const follow = async (): Promise<void> => {
    seen.ended = await link.follow(hello, onCommand, stop.signal);
  };
  void follow();
  return seen;
}

const isServed = async (link: HttpOperatorLink): Promise<boolean> =>
  (await link.call(CALL))?.message === 'Framework cannot be found';

describe('the link from the agent to the operator', () => {
  test("follows a standby's redirect and sends the stream and calls to the leader", async () => {
    const link = linkTo(serviceOf(second));
    const stream = open(link);
    await until('the stream', () => stream.opened);
    expect(await isServed(link)).toBe(true);
    expect(faults).toEqual([]);
    expect(stream.ended).toBeUndefined();
  });

  test('is rejected when the agent acts for a different node', async () => {
    const link = linkTo(serviceOf(second));
    const stream = open(link, { ...HELLO, node: 'node-2' });
    await until('the refusal', () => stream.ended !== undefined);
    expect(stream).toEqual({
      opened: false,
      ended: expect.stringMatching(/403: .*does not belong to the node agent on node 'node-2'/),
    });
    expect(await link.call({ ...CALL, node: 'node-2' })).toBeUndefined();
    expect(faults).toEqual([expect.stringMatching(/403: .*on node 'node-2'/)]);
  });

  test('uses a renewed token for the next call without closing the stream', async () => {
    const link = linkTo(serviceOf(first));
    const stream = open(link);
    await until('the stream', () => stream.opened);
    await writeFile(tokenFile, 'bad');
    expect(await link.call(CALL)).toBeUndefined();
    expect(faults).toEqual([expect.stringContaining('401')]);
    await writeFile(tokenFile, `${AGENT_ACCOUNT}@node-1`);
    expect(await isServed(link)).toBe(true);
    expect(stream.ended).toBeUndefined();
  });

  test('finds the new leader after the old leader dies', async () => {
    const link = linkTo(serviceOf(second));
    const stream = open(link);
    await until('the stream', () => stream.opened);
    await first.stop();
    await until('its end', () => stream.ended !== undefined);
    // The lease has not expired: the standby still redirects to the dead leader.
    expect(await link.call(CALL)).toBeUndefined();
    second.leadership = undefined;
    const next = open(link);
    await until('the next stream', () => next.opened);
    expect(await isServed(link)).toBe(true);
  });

  test('closes the stream when the leader goes silent, as after a node failure', async () => {
    const silent = createServer((_request, response) => response.writeHead(200).write('{}\n'));
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
    const { port } = silent.address() as AddressInfo;
    const link = linkTo(`http://127.0.0.1:${port}`, 500);
    const stream = open(link);
    await until('the stream', () => stream.opened);
    await until('its end', () => stream.ended !== undefined);
    silent.closeAllConnections();
    silent.close();
  });

  test('trusts a certificate from a new CA once that CA is added to the CA file', async () => {
    const link = linkTo(serviceOf(first));
    const stream = open(link);
    await until('the stream', () => stream.opened);
    const renewed = await createAuthority('renewed');
    await second.stop();
    second = await startOperator('second', renewed);
    follows(first, second);
    expect(await link.call(CALL)).toBeUndefined();
    expect(faults).toEqual([expect.stringContaining('certificate')]);
    await writeFile(caFile, authority.certificate + renewed.certificate);
    expect(await isServed(link)).toBe(true);
    expect(stream.ended).toBeUndefined();
  });
});
