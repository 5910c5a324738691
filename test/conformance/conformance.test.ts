import { spawn } from 'node:child_process';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { ALL_RULES } from './allRules.ts';
import { startRightServer } from './rightServer.ts';
import type { Rule } from './rule.ts';
import { type Outcome, runSuite } from './runSuite.ts';
import { decode, encode, misfitOf } from './wire/protobuf.ts';

// Tests of the conformance suite itself. It must fail on faulty servers and pass on the real
// operator.

const ends: (() => Promise<unknown> | void)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

async function listen(server: Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  ends.push(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const run = (
  url: string,
  rules: readonly Rule[],
  authorization?: string,
): Promise<readonly Outcome[]> =>
  runSuite({
    target: { url: new URL(url), authorization },
    roles: ['*', 'conformance/a', 'conformance/b'],
    rules,
    agentsPretend: true,
    cleansUp: false,
  });

const quick = ALL_RULES.filter((rule) => rule.offers === undefined);

describe('the conformance suite fails on a faulty server', () => {
  test('when the server answers every request with 200', async () => {
    const server = createServer((incoming, outgoing) => {
      incoming.resume();
      outgoing.writeHead(200, { 'content-type': 'text/plain' }).end('fine');
    });
    const outcomes = await run(await listen(server), quick, 'Bearer x');
    const wrong = outcomes.filter((outcome) => outcome.kind === 'failed');
    const others = outcomes.filter((outcome) => outcome.kind !== 'failed');
    // The health rule requires only a 200. A server is also allowed to serve anonymous callers
    // instead of rejecting them.
    expect(others.map((outcome) => `${outcome.kind} ${outcome.rule}`)).toEqual([
      'passed 1.1/health',
      'skipped 1.3/no-credentials',
      'skipped 1.3/no-credentials',
    ]);
    expect(wrong.length).toBeGreaterThan(200);
    for (const outcome of wrong) {
      expect(outcome.expected).not.toBe('');
      expect(outcome.got).not.toBe('');
    }
  }, 180_000);

  test('and its command prints one line per failure, then the count, and exits with code 1', async () => {
    const server = createServer((incoming, outgoing) => {
      incoming.resume();
      outgoing.writeHead(500).end();
    });
    const url = await listen(server);
    const child = spawn(process.execPath, [
      '--no-warnings',
      join(import.meta.dirname, 'cli.ts'),
      '--url',
      url,
      '--only',
      '1.3',
    ]);
    let output = '';
    child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
    const code = await new Promise((resolve) => child.once('close', resolve));
    expect(code).toBe(1);
    const lines = output.trim().split('\n');
    expect(lines.at(-1)).toMatch(/^0 passed, \d\d failed$/);
    expect(lines).toContainEqual(
      expect.stringMatching(/^FAILED 1\.3\/garbage \[protobuf\] §1\.3 .*expected 400; got 500/),
    );
  });
});

test('the full operator on an in-memory API server passes every rule', async () => {
  const right = await startRightServer();
  ends.push(() => right.stop());
  const outcomes = await runSuite({ ...right.suite, rules: ALL_RULES });
  const others = outcomes
    .filter((outcome) => outcome.kind !== 'passed')
    .map(
      (outcome) =>
        `${outcome.rule} [${outcome.wire}] ${outcome.reason ?? `expected ${outcome.expected}; got ${outcome.got}`}`,
    );
  expect(others).toEqual([
    expect.stringContaining('the endpoint does not serve it: SET_LOGGING_LEVEL'),
  ]);
}, 400_000);

describe("the suite's own codec", () => {
  test('round-trips a call', () => {
    const call = {
      framework_id: { value: 'f' },
      type: 'ACCEPT',
      accept: {
        offer_ids: [{ value: 'a' }, { value: 'b' }],
        operations: [
          {
            type: 'LAUNCH',
            launch: {
              task_infos: [
                {
                  name: 't',
                  task_id: { value: 't' },
                  agent_id: { value: 'n' },
                  resources: [{ name: 'cpus', type: 'SCALAR', scalar: { value: 0.1 } }],
                  max_completion_time: { nanoseconds: -1 },
                  limits: { mem: { value: 64 } },
                  data: 'aGVsbG8=',
                },
              ],
            },
          },
        ],
        filters: { refuse_seconds: 1.5 },
      },
    };
    expect(decode('scheduler.Call', encode('scheduler.Call', call))).toEqual(call);
  });

  test.each([
    [{ type: 'HEARTBEAT' }, undefined],
    [{ type: 'NOISE' }, 'scheduler.Event.type is "NOISE", which is no scheduler.Event.Type'],
    [{ type: 'RESCIND', rescind: {} }, 'scheduler.Event.rescind lacks the required offer_id'],
    [
      { type: 'OFFERS', offers: { offers: [] } },
      'scheduler.Event.offers.offers is an empty list, which is to be left out',
    ],
    [
      { type: 'ERROR', error: { message: 3 } },
      'scheduler.Event.error.message is 3, which is no string',
    ],
  ])('validates the event %j against its protobuf definition', (event, misfit) => {
    expect(misfitOf('scheduler.Event', event)).toBe(misfit);
  });
});
