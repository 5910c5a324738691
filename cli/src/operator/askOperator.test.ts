import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { asking } from './askOperator.ts';

let server: Server;
let answers: (readonly [status: number, body: object])[];
let seen: string[];

beforeEach(async () => {
  seen = [];
  server = createServer((request, response) => {
    seen.push(`${request.method} ${request.url} ${request.headers.authorization}`);
    const [status, body] = answers.shift() ?? [500, {}];
    response.writeHead(status).end(JSON.stringify(body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterEach(() => {
  server.close();
});

const PART = { tasks: [], partial: true };
const url = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
const ask = (path: string, body?: object): Promise<unknown> =>
  asking({ url: url(), token: 'secret', absent: 'it keeps none' })(path, body);

test('retries a request when the operator responds with 429', async () => {
  answers = [
    [429, {}],
    [200, { entries: [] }],
  ];
  expect(await ask('/api/journal?limit=1')).toEqual({ entries: [] });
  const question = 'GET /api/journal?limit=1 Bearer secret';
  expect(seen).toEqual([question, question]);
});

test('warns only once about partial responses', async () => {
  const said: string[] = [];
  const write = process.stderr.write.bind(process.stderr);
  process.stderr.write = (text: string | Uint8Array): boolean => said.push(String(text)) > 0;
  try {
    answers = [
      [200, {}],
      [200, PART],
      [200, PART],
    ];
    const askOften = asking({ url: url(), absent: '' });
    for (const path of ['/api/jobs', '/api/tasks', '/api/tasks']) await askOften(path);
  } finally {
    process.stderr.write = write;
  }
  expect(said).toEqual([expect.stringContaining('--service-account')]);
});

test.each([
  [404, 'it keeps none'],
  [
    401,
    'not you; to create a token for MEZZO_TOKEN: kubectl create token ACCOUNT --audience=AUDIENCE',
  ],
  [503, 'not you'],
])('explains HTTP status %i', async (status, said) => {
  answers = [[status, { error: { status, message: 'not you' } }]];
  await expect(ask('/api/what-if', { kind: 'ServiceJob' })).rejects.toThrow(new Error(said));
  expect(seen).toEqual(['POST /api/what-if Bearer secret']);
});
