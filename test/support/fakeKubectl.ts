import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { type ExecResult, tryExec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';

interface Call {
  readonly args: readonly string[];
  /** Standard input for the command. */
  readonly input?: string;
}

/**
 * Runs `mezzo` with a shell script in place of kubectl. The script starts in its own temporary
 * folder.
 */
export async function mezzoWith(kubectl: string, { args, input = '' }: Call): Promise<ExecResult> {
  const folder = await mkdtemp(join(tmpdir(), 'kubectl-'));
  try {
    const script = `#!/bin/sh\ncd '${folder}'\n${kubectl}\n`;
    await writeFile(join(folder, 'kubectl'), script, { mode: 0o755 });
    const PATH = `${folder}${delimiter}${process.env['PATH']}`;
    return await tryExec(process.execPath, [join(REPOSITORY, 'cli/mezzo.mjs'), ...args], {
      env: { ...process.env, PATH },
      input,
    });
  } finally {
    await rm(folder, { recursive: true });
  }
}
