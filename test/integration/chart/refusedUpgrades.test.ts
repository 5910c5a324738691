import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { LAST_CHART, LAST_VERSION } from '../../compat/release.ts';

/** Tests the upgrades that the chart refuses. */

const IMAGE = 'registry.example.com/mezzo';
const VERSION = '99.0.0';
const OLDER_VERSION = LAST_VERSION.replace(
  /\.(\d+)\./,
  (_all, minor: string) => `.${Number(minor) - 1}.`,
);
const digestOf = (digit: string): string => `sha256:${digit.repeat(64)}`;

let cluster: TestCluster;
let scratch: string;
/** Today's chart, as the release that follows the last one. */
let next: string;

async function chartAs(version: string): Promise<string> {
  const { helm } = await ensureAssets(['helm']);
  const flags = [`--version=${version}`, `--app-version=${version}`, `--destination=${scratch}`];
  await exec(helm, ['package', join(REPOSITORY, 'charts', 'mezzo'), ...flags]);
  return join(scratch, `mezzo-${version}.tgz`);
}

beforeAll(async () => {
  await ensureAssets(['helm', 'helm3']);
  scratch = await mkdtemp(join(tmpdir(), 'mezzo-charts-'));
  next = await chartAs(VERSION);
  cluster = await startTestCluster();
}, 20 * 60_000);
afterAll(() => Promise.all([cluster?.stop(), rm(scratch, { recursive: true })]));

describe.each(['helm', 'helm3'] as const)('an upgrade by %s', (program) => {
  const where = () => [`--kubeconfig=${cluster.kubeconfigPath}`, `--namespace=${program}`];
  const helm = async (...args: readonly string[]): Promise<string> =>
    exec((await ensureAssets([program]))[program], ['upgrade', 'mezzo', ...args, ...where()]);
  const install = (chart: string, ...flags: readonly string[]) =>
    helm(
      chart,
      '--install',
      '--create-namespace',
      `--set=image.repository=${IMAGE},crds.enabled=false,admissionPolicy.enabled=false,guests.gate=none`,
      ...flags,
    );
  const preview = (...flags: readonly string[]) =>
    helm(next, '--reset-then-reuse-values', '--dry-run=server', ...flags);

  test('is refused with the old tag, unless the user accepts it for this version', async () => {
    await install(LAST_CHART, '--set=image.tag=0.6.0,image.pullPolicy=Always');
    const refusal = `${IMAGE}:0.6.0. Push the new image, and name it in image.tag.`;
    await expect(helm(next, '--reset-then-reuse-values')).rejects.toThrow(refusal);
    const values = `--set=image.repository=${IMAGE},image.tag=0.6.0,image.acceptFor=${LAST_VERSION}`;
    await expect(helm(next, values)).rejects.toThrow(refusal);
    expect(await preview(`--set=image.acceptFor=${VERSION}`)).not.toContain('check-image');
    expect(await preview('--set=image.tag=')).toContain(`image: ${IMAGE}:${VERSION}`);
  });

  test('is refused with the old digest, which wins over a new tag', async () => {
    await install(LAST_CHART, `--set=image.digest=${digestOf('1')}`);
    await expect(preview(`--set=image.tag=${VERSION}`)).rejects.toThrow('name it in image.digest');
    expect(await preview(`--set=image.digest=${digestOf('2')}`)).not.toContain('still name');
  });

  test('only warns of a moving tag that is always pulled', async () => {
    await install(LAST_CHART, '--set=image.tag=latest');
    await expect(preview()).rejects.toThrow('still name');
    expect(await preview('--set=image.pullPolicy=Always')).toMatch(/^WARNING: .* still name/m);
  });

  test('from an older release is refused until the command in the message has stopped the operator', async () => {
    await install(await chartAs(OLDER_VERSION));
    const refusal = await preview().catch(String);
    const [, command = ''] = /older than Mezzo \S+ so stop it.*: kubectl (.*)/.exec(refusal) ?? [];
    await cluster.kubectl([...command.split(' '), '--cascade=background']);
    await helm(next, '--reset-then-reuse-values');
    expect(await preview()).not.toContain('still name');
  });

  test('with values that lack a section is refused, with the flag that adds it', async () => {
    await expect(preview('--reset-values', '--set=guests=null')).rejects.toThrow(
      /the value guests is missing.*--reset-then-reuse-values/,
    );
  });
});
