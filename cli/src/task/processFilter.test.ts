import { Readable } from 'node:stream';
import { expect, jest, test } from '@jest/globals';
import { logLines } from './logLines.ts';
import { linesOfProcess } from './processFilter.ts';

const lineOf = (text: string) => ({ pod: 'site-0-0', text });

test.each([
  ['fetch', ['[fetch/0] two'], 0],
  ['fetch/1', [], 1],
  ['serve', [], 1],
])('%s has the last lines %j, and an empty log is reported', async (source, expected, calls) => {
  const onEmpty = jest.fn();
  const log = Readable.from(['[fetch/0] one', '[fetch/0] two'].map(lineOf));
  const lines = linesOfProcess(log, source, { tail: 1, onEmpty });
  expect(await Readable.from(lines).toArray()).toEqual(expected.map(lineOf));
  expect(onEmpty).toHaveBeenCalledTimes(calls);
});

test('text after a carriage return belongs to the process that began the line', async () => {
  const log = ['[fetch/0] 1%\r2%\rreset', '[serve/0] a\r[fetch/0] b'].map(
    (text) => `[pod/site-0-0/task] ${text}\n`,
  );
  const lines = linesOfProcess(logLines(log, false), 'fetch');
  expect(await Readable.from(lines).toArray()).toMatchObject(
    ['[fetch/0] 1%', '2%', 'reset'].map(lineOf),
  );
});
