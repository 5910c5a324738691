import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { startProcess } from '../../local-cluster/support/managedProcess.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import { JOURNAL_AWAY } from './drill.ts';
import { OperatorLogs } from './operatorLogs.ts';

const PROGRAM = `
import { KubeApiError } from '${REPOSITORY}/common/ports/kubeApi.ts';
import { createLogger } from '${REPOSITORY}/common/system/logger.ts';
const log = createLogger('info');
log.warn('pass failed', { error: new KubeApiError('unavailable', 'injected') });
log.error('expected');
log.warn('expected', { error: new TypeError('caught') });
log.error('surprise');
log.warn('the journal cannot be read', { error: new Error('http://journal does not answer: refused') });
log.warn('the journal cannot be read', { error: new Error('http://journal answered 500: corrupt') });
setTimeout(() => { throw new RangeError('uncaught'); }, 100);
`;

function judgeAfterDeletion(dir: string): ReturnType<OperatorLogs['close']> {
  const logs = new OperatorLogs();
  logs.watch(dir);
  rmSync(dir, { recursive: true });
  return logs.close(['expected', JOURNAL_AWAY]);
}

test('finds the errors of an operator process after its folder is deleted, and ignores other programs', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'mezzo-logs-'));
  for (const [name, file] of Object.entries({ leader: 'operator.mjs', agent: 'agent.mjs' })) {
    writeFileSync(join(dir, file), PROGRAM);
    const args = [join(dir, file)];
    const child = await startProcess({
      name,
      command: process.execPath,
      args,
      dir,
      lifetime: 'parent',
    });
    await waitFor('its end', () => Promise.resolve(child.ended()), {
      timeoutMs: 60_000,
      pollMs: 50,
    });
  }
  const { count, errors } = judgeAfterDeletion(dir);
  expect(count).toBe(1);
  expect(errors.toSorted()).toEqual([
    'RangeError: uncaught',
    'error "surprise" {}',
    expect.stringContaining('TypeError: caught'),
    expect.stringContaining('answered 500'),
  ]);
});

test('finds the errors of an operator in a Pod', () => {
  const dir = mkdtempSync(join(tmpdir(), 'mezzo-logs-'));
  const container = join(dir, 'node-1/var-log/pods/mezzo-system_mezzo-operator-1_uid/operator');
  mkdirSync(container, { recursive: true });
  const line = '2026-01-01T00:00:00.1Z stdout F {"level":"error","msg":"surprise"}\n';
  writeFileSync(join(container, '0.log'), line);
  expect(judgeAfterDeletion(dir)).toEqual({ count: 1, errors: ['error "surprise" {}'] });
});
