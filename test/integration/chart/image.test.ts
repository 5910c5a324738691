import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { Worker } from 'node:worker_threads';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { extract } from 'tar-stream';
import { buildMezzoImage, LABELS } from '../../../images/build.ts';
import { bundle, PROGRAMS } from '../../../images/bundle.ts';
import { sharedLibraries } from '../../../local-cluster/images/nodeRootfs.ts';
import { exec, tryExec } from '../../../local-cluster/support/exec.ts';

let scratch: string;

beforeAll(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'mezzo-image-'));
});

afterAll(async () => {
  if (scratch !== undefined) await rm(scratch, { recursive: true, force: true });
});

async function digest(path: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path), hash);
  return hash.digest('hex');
}

/** Returns the files in a tar archive by name, with contents for small files only. */
async function entries(path: string): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  const reader = extract();
  const reading = pipeline(createReadStream(path), reader);
  for await (const entry of reader) {
    const chunks: Buffer[] = [];
    const isSmall = (entry.header.size ?? 0) < 100_000;
    for await (const chunk of entry) if (isSmall) chunks.push(chunk as Buffer);
    found.set(entry.header.name, Buffer.concat(chunks).toString('utf8'));
  }
  await reading;
  return found;
}

describe('bundles', () => {
  test('run outside the source tree, with no other files', async () => {
    const bundles = await bundle(join(scratch, 'bundles'));
    const programs = [
      'operator',
      'agent',
      'actuator',
      'fetcher',
      'runner',
      'console',
      'ungate',
      'journal',
    ];
    expect(bundles.map(({ program }) => program)).toEqual(programs);
    const sources = bundles.flatMap((output) => output.sources);
    expect(sources.find((path) => path.includes('client-node/dist/gen/'))).toBeUndefined();
    for (const { path } of bundles.filter(({ program }) => program !== 'journal')) {
      const { stdout, stderr } = await tryExec(process.execPath, [path, '--help'], { cwd: '/' });
      expect(`${stdout}${stderr}`).toMatch(/^usage: /);
    }
    await writeFile(join(scratch, 'package.json'), '{"version": "1.2.3"}');
    for (const { path } of bundles.filter(({ program }) => program !== 'journal'))
      expect(await exec(process.execPath, [path, '--version'])).toBe('1.2.3\n');
  }, 120_000);

  test.each([
    { program: 'agent', maxBytes: 900_000 },
    { program: 'actuator', maxBytes: 120_000 },
  ] as const)(
    'the $program is small, and starts without the large modules of Node',
    async ({ program, maxBytes }) => {
      const [output] = await bundle(join(scratch, 'small'), { [program]: PROGRAMS[program] });
      const list =
        "data:text/javascript,process.on('exit', () => console.log(process.moduleLoadList.join()))";
      const loaded = await exec(process.execPath, [
        '--import',
        list,
        output?.path ?? '',
        '--version',
      ]);
      expect(loaded).toMatch(/NativeModule http\b/);
      expect(loaded.match(/undici|NativeModule (tls|cluster|zlib)\b/g)).toBeNull();
      expect(output?.sizeBytes).toBeLessThan(maxBytes);
    },
  );

  test('the journal bundle runs as a worker thread', async () => {
    const [journal] = await bundle(join(scratch, 'thread'), { journal: PROGRAMS.journal });
    const worker = new Worker(journal?.path ?? '', {
      workerData: { kind: 'file', path: ':memory:' },
    });
    const answer = once(worker, 'message');
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, no window
    worker.postMessage({ id: 1, method: 'read', values: [{ limit: 1 }] });
    expect(await answer).toEqual([{ id: 1, value: { entries: [] } }]);
    await worker.terminate();
  });
});

describe('image', () => {
  test('builds reproducibly and runs as a non-root user', async () => {
    const first = await buildMezzoImage(join(scratch, 'first.tar'), 'mezzo.local/mezzo:test');
    const second = await buildMezzoImage(join(scratch, 'second.tar'), 'mezzo.local/mezzo:test');
    expect(await digest(second.path)).toBe(await digest(first.path));
    const files = await entries(first.path);
    const [manifest] = JSON.parse(files.get('manifest.json') ?? '[]') as [
      { Config: string; RepoTags: string[]; Layers: string[] },
    ];
    expect(manifest.RepoTags).toEqual(['mezzo.local/mezzo:test']);
    expect(manifest.Layers).toHaveLength(1);
    expect(JSON.parse(files.get(manifest.Config) ?? '{}')).toMatchObject({
      config: { User: '65532:65532', Entrypoint: ['node'], WorkingDir: '/app', Labels: LABELS },
    });
    await rm(second.path);
  }, 240_000);

  test("contains Node.js, its libraries, certificates and Mezzo's programs", async () => {
    const layer = join(scratch, 'layer.tar');
    const name = await layerOf(join(scratch, 'first.tar'));
    await exec('sh', ['-c', 'tar -xOf "$0" "$1" > "$2"', join(scratch, 'first.tar'), name, layer]);
    const files = [...(await entries(layer)).keys()];
    expect(files).toEqual(
      expect.arrayContaining([
        'app/operator.mjs',
        'app/agent.mjs',
        'app/actuator.mjs',
        'app/fetcher.mjs',
        'app/runner.mjs',
        'app/journal.mjs',
        'app/console.mjs',
        'app/console-pages/index.html',
        'usr/local/bin/node',
        'etc/ssl/certs/ca-certificates.crt',
        'etc/passwd',
        'licenses/LICENSE',
        'licenses/npm/express@5.3.0.txt',
      ]),
    );
    const libraries = await sharedLibraries(process.execPath);
    expect(libraries.some((path) => path.includes('libstdc++'))).toBe(true);
    expect(files).toEqual(expect.arrayContaining(libraries.map((path) => path.slice(1))));
    expect(files.filter((file) => /(^|\/)(sh|bash|apt|dpkg)$/.test(file))).toEqual([]);
  }, 120_000);
});

async function layerOf(image: string): Promise<string> {
  const [manifest] = JSON.parse((await entries(image)).get('manifest.json') ?? '[]') as [
    { Layers: [string] },
  ];
  return manifest.Layers[0];
}
