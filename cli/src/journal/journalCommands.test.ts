import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { type ExecResult, tryExec } from '../../../local-cluster/support/exec.ts';
import { findJournalHost, type JournalPod } from './copyThere.ts';

const MEZZO = join(import.meta.dirname, '../../mezzo.mjs');

const pod = (name: string, container: string, env: readonly string[]): JournalPod => ({
  kind: 'Pod',
  metadata: { name },
  spec: {
    containers: [
      { name: 'proxy' },
      { name: container, env: env.map((variable) => ({ name: variable })) },
    ],
  },
  status: { phase: 'Running' },
});
const STORE = pod('mezzo-journal-0', 'journal', ['LOG_LEVEL', 'MEZZO_JOURNAL']);

test.each<[string, readonly JournalPod[], string | undefined]>([
  ['the Pod that keeps it', [pod('mezzo-operator-1', 'operator', ['POD_IP']), STORE], 'journal'],
  [
    'an operator with a database',
    [pod('mezzo-operator-1', 'operator', ['MEZZO_JOURNAL'])],
    'operator',
  ],
  ['nowhere while that Pod starts', [{ ...STORE, status: { phase: 'Pending' } }], undefined],
  ['nowhere without a journal', [pod('mezzo-operator-1', 'operator', ['POD_IP'])], undefined],
])('finds the container with the journal in %s', (_where, pods, container) => {
  expect(findJournalHost(pods)?.container).toBe(container);
});

describe('with a fake kubectl', () => {
  let folder: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'kubectl-'));
    const script = `#!/bin/sh
case "$*" in
  'get pods '*) cat '${folder}/pods.json' ;;
  'exec mezzo-journal-0 --container=journal --namespace=mezzo-system -- node /app/operator.mjs journal copy MEZZO_JOURNAL -')
    cat '${folder}/kept'; echo '2 entries copied' >&2 ;;
  'exec mezzo-journal-0 --container=journal --stdin --namespace=mezzo-system -- node /app/operator.mjs journal copy - MEZZO_JOURNAL')
    cat > '${folder}/taken'; echo '2 entries copied' >&2 ;;
  *) echo "not expected: $*" >&2; exit 1 ;;
esac
`;
    await writeFile(at('kubectl'), script, { mode: 0o755 });
    await writeFile(at('pods.json'), JSON.stringify({ items: [STORE] }));
    await writeFile(at('kept'), gzipSync('{"id":"b"}\n{"id":"a"}\n'));
  });
  afterEach(() => rm(folder, { recursive: true }));
  const at = (name: string): string => join(folder, name);
  const journal = (...args: readonly string[]): Promise<ExecResult> =>
    tryExec(process.execPath, [MEZZO, 'journal', ...args], {
      env: { ...process.env, PATH: `${folder}${delimiter}${process.env['PATH']}` },
    });

  test('backup saves the journal to a file and restore loads it back', async () => {
    const file = at('saved.jsonl.gz');
    expect(await journal('backup', file)).toEqual({
      code: 0,
      stdout: `2 entries saved in ${file}\n`,
      stderr: '',
    });
    expect(gunzipSync(await readFile(file)).toString()).toBe('{"id":"b"}\n{"id":"a"}\n');
    expect(await journal('restore', file)).toMatchObject({ code: 0, stdout: '2 entries copied\n' });
    expect(await readFile(at('taken'))).toEqual(await readFile(file));
  });

  test('backup fails and leaves no file when the download is truncated', async () => {
    await writeFile(at('kept'), gzipSync('{"id":"a"}\n').subarray(0, -9));
    const { code, stderr } = await journal('backup', at('saved.jsonl.gz'));
    expect({ code, stderr }).toEqual({
      code: 1,
      stderr: 'mezzo: the journal download is incomplete; try again\n',
    });
    expect((await readdir(folder)).filter((name) => name.startsWith('saved'))).toEqual([]);
  });

  test('shows the error message from the Pod', async () => {
    const said = await journal('backup', at('saved.jsonl.gz'), '--operator-namespace=other');
    expect(said).toMatchObject({ code: 1, stderr: expect.stringContaining('not expected: exec') });
  });

  test('shows the exit code if the program in the Pod is killed', async () => {
    const killed = `#!/bin/sh
case "$1" in
  get) cat '${folder}/pods.json' ;;
  *) echo 'command terminated with exit code 137' >&2; exit 137 ;;
esac
`;
    await writeFile(at('kubectl'), killed);
    expect(await journal('backup', at('saved.jsonl.gz'))).toMatchObject({
      code: 1,
      stderr: 'mezzo: command terminated with exit code 137\n',
    });
  });

  test.each([
    [['backup', 'saved.db'], 2, 'saved.db: the name must end with .jsonl.gz'],
    [['restore', 'missing.jsonl.gz'], 2, 'there is no file missing.jsonl.gz'],
    [['copy', '-n', 'web', 'a', 'b'], 2, 'mezzo journal copy takes no --namespace'],
  ])('%j exits with code %i and explains the error', async (args, code, said) => {
    const result = await journal(...args);
    expect(result.stderr).toContain(said);
    expect(result.code).toBe(code);
  });

  test('explains how to enable a shared journal when there is none', async () => {
    await writeFile(at('pods.json'), '{"items":[]}');
    const { code, stderr } = await journal('backup', at('saved.jsonl.gz'));
    expect(code).toBe(1);
    expect(stderr).toContain('set the chart value journal.store.enabled or journal.secret');
  });
});
