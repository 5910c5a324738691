import type { RunEvents, RunRequest } from '../../../../wire.ts';
import { ask } from '../../../data/api.ts';
import { refusalText } from '../../../data/refusalText.ts';
import { EventText } from './eventText.ts';

type Output = RunEvents['output'];

/**
 * Runs a command with the user's permissions. Resolves when it has ended; throws `ApiError` if the
 * request is rejected.
 */
export async function runInTask(
  run: RunRequest,
  signal: AbortSignal,
  hear: (output: Output) => void,
): Promise<RunEvents['end']> {
  const response = await ask('api/exec', { method: 'POST', body: run, signal });
  const events = new EventText();
  const decoder = new TextDecoder();
  const reader = response.body?.getReader();
  for (let read = await reader?.read(); read?.done === false; read = await reader?.read())
    for (const { name, data } of events.push(decoder.decode(read.value, { stream: true }))) {
      if (name === 'output') hear(JSON.parse(data) as Output);
      if (name === 'end') return JSON.parse(data) as RunEvents['end'];
    }
  return { code: null, text: 'the connection to the console broke' };
}

/** Returns `Exit code 0`, or the reason why there is no exit code. */
export function endText({ code, text }: RunEvents['end']): string {
  return code === null ? refusalText(text ?? 'It was not run') : `Exit code ${code}`;
}

/** Appends an output chunk, merging adjacent chunks of the same stream. */
export function withOutput(shown: readonly Output[], next: Output): readonly Output[] {
  const last = shown.at(-1);
  return last?.of === next.of
    ? [...shown.slice(0, -1), { of: next.of, text: last.text + next.text }]
    : [...shown, next];
}
