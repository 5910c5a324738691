import { expect, test } from '@jest/globals';
import { parseFlags, shownFlags } from '../../operator/src/flags.ts';
import { configFor } from './copiedOperator.ts';

const args = [
  '--reclaim',
  'FairShare',
  '--reclaim-min-run-seconds=7',
  '--move',
  '--gangs-of=JobSet',
  '--priority-classes=production=high',
];

test("an operator's /flags give the same settings as its command line", () => {
  const flags = parseFlags(args);
  const config = configFor({ shown: flags.ok ? shownFlags(flags.value) : {} });
  expect(config).toMatchObject({ sharing: { reclaim: 'FairShare', minRunMs: 7_000 }, move: true });
  expect(config).toEqual(configFor({ args }));
});

test('the flags of a journal whose address is in a Secret do no harm', () => {
  const journal = ['--journal-password-file', '/etc/password', '--journal-days=3'];
  expect(configFor({ args: [...journal, ...args] })).toEqual(configFor({ args }));
});

test('the flag of a later release is an error', () => {
  expect(() => configFor({ args: ['--later'] })).toThrow(
    "use the command of the operator's version",
  );
});
