import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RUNNER_FILES } from '../../common/model/processes/runnerLayout.ts';
import type { RunHandle } from './startRun.ts';

/** Returns a function that lists a run until it ends, in the file that `measureProcesses` reads. */
export function runLister(dir: string): (label: string, run: RunHandle) => void {
  const file = join(dir, RUNNER_FILES.runs);
  const lines = new Set<string>();
  const write = (): void => {
    try {
      writeFileSync(`${file}.new`, [...lines].join('\n'));
      renameSync(`${file}.new`, file);
    } catch {
      // A full disk must not stop the processes.
    }
  };
  return (label, { pid, ended }) => {
    if (pid === undefined) return;
    const line = `${pid} ${label}`;
    lines.add(line);
    write();
    void ended.finally(() => {
      lines.delete(line);
      write();
    });
  };
}
