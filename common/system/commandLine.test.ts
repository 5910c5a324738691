import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { ok } from '../model/result.ts';
import { parserOf, runCommand, usageOf } from './commandLine.ts';
import { HTTP_URL, NAME, PATH, PORT, SWITCH } from './flagTypes.ts';

const COMMAND = {
  name: 'serve',
  synopsis: ['--name NAME [flags]'],
  description: 'Serves files.',
  flags: {
    name: { type: NAME, required: true, help: 'Name of the server.' },
    'http-port': {
      type: PORT,
      default: 80,
      variable: 'PORT',
      help: 'Port on which the server listens for the requests of its clients.',
    },
    'tls-dir': { type: PATH, fallback: 'no TLS', help: 'Certificates.' },
    peer: { type: HTTP_URL, help: 'Another server.' },
    quiet: { type: SWITCH, help: 'Log nothing.' },
  },
} as const;

const USAGE = `usage: serve --name NAME [flags]

Serves files.

  --name NAME                   Name of the server. (required)
  --http-port N                 Port on which the server listens for the requests of its clients. (1
                                to 65535; default: 80; $PORT)
  --tls-dir PATH                Certificates. (default: no TLS)
  --peer URL                    Another server.
  --quiet                       Log nothing.
`;

const parse = parserOf(COMMAND, ok);
const NAMED = ['--name', 'a'];

test('a flag takes precedence over its environment variable, which takes precedence over the default', () => {
  const given = parse([...NAMED, '--http-port', '1', '--quiet'], { PORT: '2' });
  expect(given).toEqual(ok({ name: 'a', httpPort: 1, quiet: true }));
  expect(parse(NAMED, { PORT: '2' })).toEqual(ok({ name: 'a', httpPort: 2, quiet: false }));
  expect(parse(NAMED)).toMatchObject(ok({ httpPort: 80 }));
});

test('an empty value unsets a flag only if the command sets emptyIsUnset', () => {
  const args = [...NAMED, '--tls-dir='];
  expect(parse(args)).toMatchObject(ok({ tlsDir: '' }));
  const parseLeniently = parserOf({ ...COMMAND, emptyIsUnset: true }, ok);
  expect(parseLeniently(args)).toMatchObject(ok({ tlsDir: undefined }));
});

test.each([
  [[], '--name is missing'],
  [['--name='], '--name is missing'],
  [['--name'], 'argument missing'],
  [[...NAMED, '--colour'], "Unknown option '--colour'"],
  [[...NAMED, '--quiet=yes'], 'does not take an argument'],
  [[...NAMED, 'postgres://user:hidden@db'], "Unexpected argument 'postgres://user@db'"],
  [[...NAMED, '--peer', 'ftp://user:hidden@host'], 'address, not "ftp://user@host"'],
])('rejects %j', (args, message) => {
  expect(parse(args)).toEqual({ ok: false, refusal: expect.stringContaining(message) });
});

test("the usage text lists each flag's bounds, default and environment variable, and fits in 100 columns", () => {
  expect(usageOf(COMMAND)).toBe(USAGE);
});

describe('runCommand', () => {
  afterEach(() => void jest.restoreAllMocks());
  const steps = { parse, run: () => Promise.resolve(7), environment: {} };

  test.each([
    { args: ['--help'], code: 0, stream: 'stdout', text: USAGE },
    {
      args: [],
      code: 2,
      stream: 'stderr',
      text: 'serve: --name is missing\n--help lists the flags.\n',
    },
  ] as const)(
    'given $args, writes to $stream and exits with code $code',
    async ({ args, code, stream, text }) => {
      const write = jest.spyOn(process[stream], 'write').mockReturnValue(true);
      expect(await runCommand(COMMAND, args, steps)).toBe(code);
      expect(write.mock.calls).toEqual([[text]]);
    },
  );

  test("returns the command's exit code", async () => {
    expect(await runCommand(COMMAND, NAMED, steps)).toBe(7);
  });
});
