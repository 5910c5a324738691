import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Cluster } from '../../../cli/src/cluster.ts';
import { readManifests } from '../../../cli/src/manifests.ts';
import { yamlOf } from '../../../common/manifests/scalars.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { kubeconfigOf } from '../../../sandbox/kubeReads.ts';
import { ACCEPTED, NOT_YAML_1_2, REFUSED, withSpec } from './manifestSamples.ts';

let kubectl: string;
let scratch: string;
let kubeconfig: string;
/** Serves one manifest. The kubeconfig names it too, although kubectl needs no API server here. */
let server: Server;
let url: string;

beforeAll(async () => {
  ({ kubectl } = await ensureAssets(['kubectl']));
  process.env['PATH'] = `${dirname(kubectl)}${delimiter}${process.env['PATH']}`;
  scratch = mkdtempSync(join(tmpdir(), 'mezzo-manifests-'));
  server = createServer((_request, response) => response.end(withSpec('a: 0400')));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  kubeconfig = write('kubeconfig', kubeconfigOf(url));
}, 20 * 60_000);

afterAll(() => {
  server?.close();
  if (scratch !== undefined) rmSync(scratch, { recursive: true });
});

function write(name: string, content: string | Uint8Array): string {
  const path = join(scratch, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

/** An empty patch makes kubectl print what it has read. */
async function byKubectl(filename: readonly string[], recursive = false): Promise<unknown[]> {
  const printed = await exec(kubectl, [
    'patch',
    '--local',
    '--type=json',
    '--patch=[]',
    '--output=json',
    `--kubeconfig=${kubeconfig}`,
    `--recursive=${recursive}`,
    ...filename.map((path) => `--filename=${path}`),
  ]);
  return printed.split(/^(?=\{)/m).map((object) => JSON.parse(object) as unknown);
}

async function byMezzo(filename: readonly string[], recursive = false): Promise<unknown> {
  const call = { cluster: new Cluster({ kubeconfig }), args: [], now: new Date(0) };
  return JSON.parse(
    JSON.stringify(await readManifests({ ...call, options: { filename, recursive } })),
  );
}

test.each(Object.entries(ACCEPTED))('both read the same from %s', async (_, content) => {
  const files = [write('sample', content)];
  expect(await byMezzo(files)).toEqual(await byKubectl(files));
});

test.each(Object.entries(REFUSED))('both refuse %s', async (_, content) => {
  const files = [write('sample', content)];
  await expect(byKubectl(files)).rejects.toThrow('sample');
  await expect(byMezzo(files)).rejects.toThrow(/sample:\d+/);
});

test.each(Object.entries(NOT_YAML_1_2))('only kubectl reads %s', async (_, content) => {
  const files = [write('sample', content)];
  expect(await byKubectl(files)).toHaveLength(1);
  await expect(byMezzo(files)).rejects.toThrow(/sample:\d+/);
});

test.each([
  { paths: ['tree/b.yaml', 'tree/a.json'], count: 2 },
  { paths: ['tree/b.yaml,tree/notes.txt'], count: 2 },
  { paths: ['tree'], count: 4 },
  { paths: ['tree'], recursive: true, count: 5 },
  { paths: ['tree/*.y*ml', 'tr?e/[b-c]/*'], count: 4 },
])('both find the same files in $paths', async ({ paths, recursive, count }) => {
  for (const name of ['b.yaml', 'a.json', 'C.yml', '.d.yaml', 'e.YAML', 'notes.txt', 'b/f.yaml'])
    write(`tree/${name}`, withSpec(`file: ${name}`));
  write('tree/empty.yaml', '');
  const given = paths.map((path) => path.replace(/^|(?<=,)/g, `${scratch}/`));
  const expected = await byKubectl(given, recursive);
  expect(expected).toHaveLength(count);
  expect(await byMezzo(given, recursive)).toEqual(expected);
});

test('a pattern that begins above the current folder finds the files in it too', async () => {
  for (const name of ['api', 'web']) write(`apps/${name}/job.yaml`, withSpec(`file: ${name}`));
  const former = process.cwd();
  process.chdir(join(scratch, 'apps/web'));
  try {
    expect(await byMezzo(['../*/job.yaml'])).toEqual(await byKubectl(['../*/job.yaml']));
  } finally {
    process.chdir(former);
  }
});

test('both read a URL beside a file', async () => {
  const paths = [`${url}/a.yaml`, write('sample', withSpec('a: 1'))];
  expect(await byMezzo(paths)).toEqual(await byKubectl(paths));
});

const PIECES = '0 0 1 7 8 9 _ . - + e E x X o b B f 0x 0b 00 : y n No on ~ 9007199254 18446744073';
const SCALARS = fc
  .sample(fc.array(fc.constantFrom(...PIECES.split(' ')), { minLength: 1, maxLength: 5 }), {
    seed: Number(process.env['MEZZO_SEED'] ?? 1),
    numRuns: 10_000,
  })
  .map((pieces) => pieces.join(''))
  .filter((text) => !/:$|^[-~]$/.test(text));

test.each([
  ['values', (text: string) => `- a: ${text}`],
  ['keys', (text: string) => `- ${text}: a`],
])('both read the same from generated scalars as %s', async (_, lineOf) => {
  // kubectl refuses a key that needs all 64 bits.
  const scalars = SCALARS.filter((text) => lineOf('').endsWith(' ') || text.length < 16);
  const lines = scalars.map((text) => `${lineOf(text)}\n  written: "${text}"`);
  const files = [write('sample', withSpec(lines.join('\n')))];
  expect(await byMezzo(files)).toEqual(await byKubectl(files));
});

test('kubectl reads the strings that Mezzo writes as strings', async () => {
  const files = [write('sample', withSpec(yamlOf(SCALARS)))];
  expect(await byKubectl(files)).toEqual([expect.objectContaining({ spec: SCALARS })]);
});
