import { processNamesOf } from '../../../common/model/processes/runnerLayout.ts';
import { outputOf } from '../../../common/model/processes/runnerLog.ts';
import { UsageError } from '../command.ts';
import type { PodObject } from '../objects.ts';
import type { LogLine } from './logLines.ts';

/** Throws unless the value of `--process` names a process of these tasks, or one of its runs. */
export function checkProcess(source: string, pods: readonly PodObject[]): void {
  const names = [...new Set(pods.flatMap(processNamesOf))];
  if (pods.length === 0 || names.includes(source.replace(/\/\d+$/, ''))) return;
  throw new UsageError(
    names.length === 0
      ? 'the tasks of this job have no processes; leave out --process'
      : `--process ${source} is not a process of this job; choose one of ${names.join(', ')}`,
  );
}

/**
 * Keeps the lines of one process or run, and kubectl's own messages. With `tail`, keeps only that
 * many per task, and yields them at the end. Calls `onEmpty` if the process has no line.
 */
export async function* linesOfProcess(
  lines: AsyncIterable<LogLine>,
  source: string,
  { tail, onEmpty }: { readonly tail?: number | undefined; readonly onEmpty?: () => void } = {},
): AsyncIterable<LogLine> {
  const tails = new Map<string, LogLine[]>();
  let isEmpty = true;
  let isWanted = false;
  for await (const line of lines) {
    const { pod, text, isContinued } = line;
    if (!isContinued) isWanted = pod === undefined || outputOf(text, source) !== undefined;
    if (!isWanted) continue;
    if (pod !== undefined) isEmpty = false;
    if (pod === undefined || tail === undefined) yield line;
    else {
      const kept = tails.get(pod) ?? [];
      if (kept.push(line) > tail) kept.shift();
      tails.set(pod, kept);
    }
  }
  if (isEmpty) onEmpty?.();
  yield* [...tails.values()].flat();
}
