import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { writeBundles } from './bundler.mjs';

const SOURCES = {
  'counter.ts': 'let count = 0;\nexport const next = () => ++count;',
  'main.ts': `import { next } from './counter.ts';
const twice = () => next() + next();
console.log(twice());`,
};

test('a bundle keeps constants constant, and variables variable', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'mezzo-bundle-'));
  try {
    for (const [name, text] of Object.entries(SOURCES)) writeFileSync(join(dir, name), text);
    await writeBundles(dir, { main: join(dir, 'main.ts') });
    const program = join(dir, 'main.mjs');
    expect(readFileSync(program, 'utf8')).toMatch(/^const twice = /m);
    expect(execFileSync(process.execPath, [program], { encoding: 'utf8', env: {} })).toBe('3\n');
  } finally {
    rmSync(dir, { recursive: true });
  }
});
