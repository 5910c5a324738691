import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { kubectlHint } from './kubectlHint.ts';

test("suggests adding the cluster's kubectl to PATH only when PATH has no kubectl", () => {
  const folder = mkdtempSync(join(tmpdir(), 'mezzo-path-'));
  const path = ['/nowhere', folder].join(delimiter);
  expect(kubectlHint('/cache/kubectl-1/kubectl', path)).toBe('export PATH=$PATH:/cache/kubectl-1');
  writeFileSync(join(folder, 'kubectl'), '');
  expect(kubectlHint('/cache/kubectl-1/kubectl', path)).toBeUndefined();
  rmSync(folder, { recursive: true });
});
