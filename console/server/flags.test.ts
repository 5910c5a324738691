import { expect, test } from '@jest/globals';
import { parseFlags } from './flags.ts';

const URL_FLAG = ['--operator-url', 'http://127.0.0.1:8080'];

test('only --operator-url is required', () => {
  expect(parseFlags(URL_FLAG, {})).toMatchObject({
    ok: true,
    value: { httpHost: '127.0.0.1', httpPort: 8090, readOnly: false, logLevel: 'info' },
  });
  const inPod = parseFlags(URL_FLAG, { KUBERNETES_SERVICE_HOST: '10.96.0.1' });
  expect(inPod).toMatchObject({ value: { httpHost: '0.0.0.0' } });
});

test.each<[string, readonly string[], RegExp]>([
  ['no operator', [], /^--operator-url is missing/],
  ['a path in it', ['--operator-url', 'http://a/b'], /^--operator-url must be/],
  ['a Prometheus', [...URL_FLAG, '--prometheus-url', 'prom:9090'], /^--prometheus-url must be an/],
  ['a port', [...URL_FLAG, '--http-port', '0'], /^--http-port must be .* not "0"/],
  ['a level', [...URL_FLAG, '--log-level', 'loud'], /^--log-level .* not "loud"/],
  ['an unknown flag', [...URL_FLAG, '--colour'], /--colour/],
  [
    'a login code for everybody',
    [...URL_FLAG, '--http-host', '0.0.0.0', '--login-code-file', '/tmp/x'],
    /use 127\.0\.0\.1/,
  ],
])('rejects %s and states the allowed values', (_what, argv, said) => {
  expect(parseFlags(argv, {})).toEqual({ ok: false, refusal: expect.stringMatching(said) });
});
