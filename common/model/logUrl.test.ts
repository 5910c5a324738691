import { expect, test } from '@jest/globals';
import { logUrlFault, logUrlOf } from './logUrl.ts';

const TASK = {
  namespace: 'apps',
  pod: 'web-0',
  job: "a&b/'{pod}",
  agent: 'n1',
  createdMs: 120_000,
  endedMs: 180_000,
};

test.each([
  ['{namespace}/{job}?on={agent}', 'apps/a%26b%2F%27%7Bpod%7D?on=n1'],
  ['?t={fromMs}-{toMs}&to={to}', '?t=60000-240000&to=1970-01-01T00%3A04%3A00Z'],
  ['?q={pod="{pod}"}', '?q={pod=%22web-0%22}'],
])('fills and encodes %s', (template, filled) => {
  expect(logUrlOf(`https://logs.test/${template}`, TASK)).toBe(`https://logs.test/${filled}`);
});

test.each([
  ['javascript:open("{pod}")', 'must begin with http'],
  ['https://{job}.logs.test/', 'no placeholder in its host'],
  ['https://me:secret@logs.test/{pod}', 'no user name or password'],
  ['https://logs.test:port/{pod}', 'invalid host or port logs.test:port'],
  ['https://logs.test/{pod_name}', 'unknown placeholder {pod_name}; use {namespace}'],
  ['https://logs.test/%7Bpod%7D', 'has no placeholder'],
])('refuses %s', (template, cause) => {
  expect(logUrlFault(template)).toContain(cause);
  expect(logUrlOf(template, TASK)).toBeUndefined();
});
