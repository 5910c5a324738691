import { expect, test } from '@jest/globals';
import { parseFlags } from './flags.ts';

const URL_FLAG = ['--report-url', 'http://operator:8080/agent/v1/report'];

test('uses defaults for all flags that the chart does not set', () => {
  expect(parseFlags([...URL_FLAG, '--sys', '/host/sys'], { MEZZO_NODE_NAME: 'n' })).toMatchObject({
    ok: true,
    value: {
      node: 'n',
      cgroupRoot: '/',
      paths: { proc: '/proc', sys: '/host/sys' },
      liftOnly: false,
      config: { owedMs: 30_000, longestMs: 600_000 },
    },
  });
});

test('accepts --lift-limits without an operator URL', () => {
  expect(parseFlags(['--node', 'n', '--lift-limits', 'true'], {})).toMatchObject({
    ok: true,
    value: { liftOnly: true, operator: undefined },
  });
});

test.each([
  [[...URL_FLAG], '--node is missing'],
  [['--node', 'n'], '--report-url is missing'],
  [['--node', 'n', ...URL_FLAG, '--evict-after-seconds', '0'], 'a whole number from 1 to 86400'],
  [['--node', 'n', ...URL_FLAG, '--lending-file', 'here'], 'must be an absolute path'],
])('rejects %j with a reason', (args, says) => {
  expect(parseFlags(args, {})).toEqual({ ok: false, refusal: expect.stringContaining(says) });
});
