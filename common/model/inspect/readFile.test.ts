import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { describeOnLinux, localExec } from '../../../test/support/localExec.ts';
import { followFile, lastLines } from './readFile.ts';

describeOnLinux('following a file (needs Linux)', () => {
  test('waits while the file is missing, and ends when the container cannot be read', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'mezzo-follow-'));
    const log = join(dir, 'log');
    let exec = localExec();
    const steps = [
      () => rmSync(log),
      () => undefined,
      () => writeFileSync(log, 'new and longer\n'),
      () => {
        exec = () => Promise.resolve({ output: new Uint8Array(), failure: 'container not found' });
      },
    ];
    const seen: string[] = [];
    const follow = async (): Promise<void> => {
      writeFileSync(log, 'old\n');
      const parts = followFile((command) => exec(command), await lastLines(exec, log, 1), {
        pause: () => Promise.resolve().then(steps.shift()),
        notify: (text) => seen.push(text),
      });
      for await (const bytes of parts) seen.push(Buffer.from(bytes).toString());
    };
    await expect(follow().finally(() => rmSync(dir, { recursive: true }))).rejects.toThrow(
      'does not run',
    );
    expect(seen).toEqual([expect.stringContaining('has disappeared'), 'new and longer\n']);
  });
});
