import { expect, test } from '@jest/globals';
import { formatLine, type LogStyle, logLines } from './logLines.ts';

async function printed(text: string, style: Partial<LogStyle> = {}): Promise<string> {
  const lines: string[] = [];
  for await (const line of logLines(text.split(''), true))
    lines.push(formatLine(line, { job: 'web', ...style }));
  return lines.join('\n');
}

test.each<[string, Partial<LogStyle>, string]>([
  ['[pod/web-1a2b3c-12-3/task] hello', {}, 'web/12 hello'],
  ['[pod/web-x-0-0/proxy] GET /\n', {}, 'web/0 proxy GET /'],
  ['[pod/web-x-0-0/task] \nno prefix', {}, 'web/0 \nno prefix'],
  ['[pod/web-x-0-0/task] 1%\r2%\r\n', {}, 'web/0 1%\nweb/0 2%'],
  ['[pod/web-x-0-0/task] \x1b[2J', { isTerminal: true }, 'web/0 ^[[2J'],
  ['[pod/web-x-0-0/task] \x1b[2J', {}, 'web/0 \x1b[2J'],
  [
    '[pod/web-x-0-0/task] 2026-01-01T00:00:00Z a',
    { output: 'json' },
    '{"pod":"web-x-0-0","instance":0,"container":"task","timestamp":"2026-01-01T00:00:00Z","text":"a"}',
  ],
])('prints %j with %j', async (text, style, expected) => {
  expect(await printed(text, style)).toBe(expected);
});

test('gives each instance a different colour', () => {
  const of = (instance: number) =>
    formatLine({ instance, text: '' }, { job: 'web', isColoured: true }).replace(/web\/\d/, '');
  expect(of(0)).not.toBe(of(1));
});
