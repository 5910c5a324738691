import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { RELEASES, writeReleasedPrograms } from '../release.ts';

interface Manifest {
  readonly spec?: {
    readonly template?: { readonly spec?: { readonly containers?: readonly Container[] } };
  };
}

interface Container {
  readonly command?: readonly string[];
  readonly args?: readonly string[];
}

const PROGRAM = /^\/app\/([a-z]+)\.mjs$/;

/** The flags that each program of the image is given, as `operator http-port`. */
function flagsIn(manifests: readonly (Manifest | null)[]): readonly string[] {
  const containers = manifests.flatMap((one) => one?.spec?.template?.spec?.containers ?? []);
  return containers.flatMap(({ command = [], args = [] }) => {
    const program = command.flatMap((word) => PROGRAM.exec(word)?.[1] ?? [])[0];
    if (program === undefined) return [];
    return args.flatMap((word) => (/^--[a-z]/.test(word) ? `${program} ${word.slice(2)}` : []));
  });
}

test.each(RELEASES)(
  'an upgrade of the chart that keeps the image of %s gives it no flag that it refuses',
  async (release) => {
    const { helm } = await ensureAssets(['helm']);
    const chart = join(REPOSITORY, 'charts', 'mezzo');
    const template = ['template', 'mezzo', chart, '--kube-version=1.36.0', '--is-upgrade'];
    const flags = flagsIn(loadAll(await exec(helm, template)) as (Manifest | null)[]);
    expect(flags).toContain('operator stop-timeout-seconds');

    const folder = await mkdtemp(join(tmpdir(), 'released-'));
    const programs = await writeReleasedPrograms(release, folder);
    const texts = new Map<string, string>();
    for (const { program, path } of programs) texts.set(program, await readFile(path, 'utf8'));
    await rm(folder, { recursive: true });
    // The programs are minified: a flag is a key of the options that they parse, or a line of the
    // usage text from which the operator derives those.
    const isKnown = (flag: string): boolean => {
      const [program = '', name = ''] = flag.split(' ');
      return new RegExp(`[{,]"?${name}"?:\\{|^  --${name} `, 'm').test(texts.get(program) ?? '');
    };
    expect(flags.filter((flag) => !isKnown(flag))).toEqual([]);
  },
  20 * 60_000,
);
