import { hash } from 'node:crypto';
import { mkdtemp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { BUSYBOX_IMAGE, PAUSE_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import { fetcherImage } from '../../../local-cluster/images/fetcherImage.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { runMezzo } from '../../support/mezzoCommand.ts';
import { until } from '../until.ts';
import type { WebConsole } from './webConsole.ts';

const MINUTE = 60_000;
const namespace = 'files';

const PREPARE = String.raw`mkdir cache; mkfifo control; seq 500 >app.log; ln -s app.log current
echo '<h1>odd</h1>' >"$(printf -- '-<b>$(id)\n\033[31m\377')"
dd if=/dev/urandom of=heap.bin bs=1000000 count=20; sha256sum <heap.bin >heap.sha256`;
const processes = [
  { name: 'prepare', shell: PREPARE },
  // In these two, a child uses the CPU or the memory.
  { name: 'compute', shell: '(while :; do :; done) & wait', after: ['prepare'] },
  { name: 'cache', shell: 'dd if=/dev/zero bs=30M count=1 | sleep 3600' },
];

const job = (kind: string, name: string, template: object): object => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind,
  metadata: { name, namespace },
  spec: { role: '*', template: { image: BUSYBOX_IMAGE, killGraceSeconds: 1, ...template } },
});
const containers = [
  { name: 'bare', image: PAUSE_IMAGE },
  { name: 'tools', image: BUSYBOX_IMAGE, command: ['sleep', '3600'] },
];
const OBJECTS = [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
  { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'pair', namespace } },
  job('ServiceJob', 'site', { processes, resources: { cpus: '300m', mem: '64Mi' } }),
  job('AdhocJob', 'done', { command: ['true'], resources: { cpus: '100m', mem: '16Mi' } }),
  {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'pair', namespace },
    spec: { containers, serviceAccountName: 'pair', terminationGracePeriodSeconds: 1 },
  },
];

let cluster: TestCluster;
/** The SHA-256 of heap.bin, computed in the container. */
let checksum: string;

const kubectl = (line: string) => cluster.kubectl(['-n', namespace, ...line.split(' ')]);
const task = (...args: readonly string[]) =>
  runMezzo(cluster.kubeconfigPath, ['-n', namespace, 'task', ...args]);
const ODD_NAME = String.raw`-<b>$(id)\x0a\x1b[31m\xff`;

function commandTests(): void {
  test('the command lists, tails and downloads, and overwrites nothing', async () => {
    expect(await task('files', 'site')).toContain(`  ${ODD_NAME}\n`);
    expect(await task('tail', 'site', 'current', '--lines=2')).toBe('499\n500\n');
    expect(await task('download', 'site', `./${ODD_NAME}`, '-')).toBe('<h1>odd</h1>\n');
    const folder = await mkdtemp(join(cluster.dir, 'saved-'));
    await task('download', 'site', 'heap.bin', folder);
    expect(hash('sha256', await readFile(join(folder, 'heap.bin')))).toBe(checksum);
    await expect(task('download', 'site', 'heap.bin', folder)).rejects.toThrow('exists already');
    await expect(task('download', 'site', 'control', folder)).rejects.toThrow('is a pipe');
    expect(await readdir(folder)).toEqual(['heap.bin']);
  });

  test('the command explains each container that it cannot read', async () => {
    await expect(task('files', 'pair')).rejects.toThrow(/another: tools.*image has no shell/s);
    expect(await task('files', 'pair', '-c', 'tools')).toMatch(/^directory .* etc$/m);
    await expect(task('files', 'pair', '-c', 'x')).rejects.toThrow('it has bare, tools');
    await expect(task('files', 'done')).rejects.toThrow('can be read only while it runs');
    await expect(task('files', 'site', '--as=viewer')).rejects.toThrow('may not: create pods/exec');
  });

  test('the table has the CPU and memory of each process with its children', async () => {
    const status = await task('status', 'site');
    expect(status).toMatch(/^compute .* [1-3]?\d\dm +\d\.\dMi/m);
    expect(status).toMatch(/^cache .* 0 +3\d\.\dMi/m);
    expect(await task('status', 'site', '--as=viewer')).toMatch(/compute .*not measured: you may/s);
  });
}

/** Reads the files and processes of real containers, through the command and the console. */
export function taskFilesSuite(started: () => TestCluster, web: WebConsole): void {
  describe("a task's files", () => {
    let pod: string;
    beforeAll(async () => {
      cluster = started();
      await cluster.realNodes?.importImage(await fetcherImage());
      await web.apply(...OBJECTS);
      await kubectl('create rolebinding viewer --clusterrole=view --user=viewer');
      const isPrepared = async () =>
        (await kubectl('logs -l mezzo.dev/job=site')).includes('compute/0 Running');
      await until('the files', isPrepared, 3 * MINUTE);
      await kubectl('wait --for=condition=Ready sj/site pod/pair --timeout=110s');
      pod = await kubectl('get pods -l mezzo.dev/job=site -o jsonpath={.items[0].metadata.name}');
      checksum = (await kubectl(`exec ${pod} -- cat /.mezzo/sandbox/heap.sha256`)).slice(0, 64);
    }, 10 * MINUTE);
    afterAll(() => kubectl('delete servicejobs,adhocjobs,pods --all --wait=false'), MINUTE);

    commandTests();

    test('the console measures the processes, shows a file as text, and downloads another', () =>
      web.visit(`tasks/${namespace}/${pod}`, async (page) => {
        await page.waitForSelector('tr:has-text("cache") td:text-matches("^3[0-9.]+ MiB$")');
        await page.click('.tabs a:text("Files")');
        await page.getByRole('link', { name: ODD_NAME }).click();
        await page.waitForSelector('.output:has-text("<h1>odd</h1>")');
        await page.goBack();
        await page.click('a:text-is("heap.bin")');
        const [saved] = await Promise.all([
          page.waitForEvent('download'),
          page.click('a:text-is("Download")'),
        ]);
        expect(saved.suggestedFilename()).toBe('heap.bin');
        expect(hash('sha256', await readFile(await saved.path()))).toBe(checksum);
        const refusal = `fetch('/console/api/files?pod=${namespace}/pair&container=bare').then((reply) => reply.text())`;
        expect(await page.evaluate(refusal)).toContain('image has no shell');
      }));
  });
}
