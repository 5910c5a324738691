import { afterEach, expect, test } from '@jest/globals';
import type { RunEvents } from '../../../../wire.ts';
import { endText, runInTask, withOutput } from './runInTask.ts';

const realFetch = globalThis.fetch;
afterEach(() => {
  globalThis.fetch = realFetch;
});

const RUN = { pod: 'shop/web', command: 'ls' };
const { signal } = new AbortController();

test('streams output as it arrives and resolves with the exit code', async () => {
  let sent: unknown;
  globalThis.fetch = async (_input, init) => {
    sent = JSON.parse(init?.body as string);
    return new Response(
      'event: output\ndata: {"text":"a\\n","of":"output"}\n\nevent: end\ndata: {"code":2}\n\n',
    );
  };
  const heard: unknown[] = [];
  expect(await runInTask(RUN, signal, (output) => heard.push(output))).toEqual({ code: 2 });
  expect([sent, heard]).toEqual([RUN, [{ text: 'a\n', of: 'output' }]]);
});

test('throws if the request is rejected, and returns no exit code if the connection breaks', async () => {
  globalThis.fetch = async () => Response.json({ error: 'you may not' }, { status: 403 });
  await expect(runInTask(RUN, signal, () => undefined)).rejects.toThrow('you may not');
  globalThis.fetch = async () => new Response('');
  expect(await runInTask(RUN, signal, () => undefined)).toMatchObject({ code: null });
});

test.each<[RunEvents['end'], string]>([
  [{ code: 0 }, 'Exit code 0'],
  [{ code: null, text: 'no sh in $PATH' }, 'no sh in $PATH'],
  [
    { code: null, text: 'User "a" cannot get resource "pods/exec" in API group ""' },
    'You may not: get pods/exec',
  ],
])('displays the command result %j as %s', (end, text) => {
  expect(endText(end)).toBe(text);
});

test('merges adjacent output chunks but keeps stderr separate from stdout', () => {
  const pieces = ['a', 'b', 'X', 'c'].map((text) => ({
    text,
    of: text === 'X' ? ('errors' as const) : ('output' as const),
  }));
  expect(pieces.reduce(withOutput, [] as readonly RunEvents['output'][])).toEqual([
    { text: 'ab', of: 'output' },
    { text: 'X', of: 'errors' },
    { text: 'c', of: 'output' },
  ]);
});
