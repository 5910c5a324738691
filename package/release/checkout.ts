import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Release } from '../../images/release/releaseImage.ts';
import { exec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { type Changes, newestChanges } from './changes.ts';
import type { Checkout } from './refuse.ts';

const git = (...args: readonly string[]): Promise<string> =>
  exec('git', args, { cwd: REPOSITORY }).then((output) => output.trimEnd());

const lines = (text: string): readonly string[] => text.split('\n').filter((line) => line !== '');

const read = (file: string): Promise<string> => readFile(join(REPOSITORY, file), 'utf8');

export const readChanges = async (): Promise<Changes> => newestChanges(await read('CHANGELOG.md'));

export async function readCheckout(): Promise<Checkout> {
  const chart = await read('charts/mezzo/Chart.yaml');
  const inChart = (field: string) => new RegExp(`^${field}: (.*)$`, 'm').exec(chart)?.[1] ?? 'none';
  const inDockerfile = /^ARG VERSION=(.*)$/m.exec(await read('Dockerfile'))?.[1] ?? 'none';
  const manifest = JSON.parse(await read('package.json')) as { version: string };
  return {
    changed: lines(await git('status', '--porcelain')),
    tags: lines(await git('tag', '--list')),
    versions: {
      'package.json': manifest.version,
      'version of Chart.yaml': inChart('version'),
      'appVersion of Chart.yaml': inChart('appVersion'),
      'VERSION of the Dockerfile': inDockerfile,
      'the newest heading of CHANGELOG.md': (await readChanges()).heading,
    },
  };
}

export async function readRelease(version: string): Promise<Release> {
  const [revision = '', seconds] = (await git('log', '-1', '--format=%H %ct')).split(' ');
  return { version, revision, created: new Date(Number(seconds) * 1000) };
}
