import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { programVersion } from '../../../common/system/programVersion.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';
import { releasedChart } from '../../compat/release.ts';

/** Tests upgrades whose values still name the image of the earlier release. */

const CHART = join(REPOSITORY, 'charts', 'mezzo');
const IMAGE = 'registry.example.com/mezzo';
const VERSION = programVersion();
const digestOf = (digit: string): string => `sha256:${digit.repeat(64)}`;

/** Reads the operators' `rollingUpdate` from what `helm upgrade --dry-run` prints. */
function operatorRollout(output: string): unknown {
  const manifest = output.split(/^---$/m).find((part) => part.includes('operator/deployment.yaml'));
  const { spec } = load(manifest ?? '') as { spec: { strategy: { rollingUpdate: unknown } } };
  return spec.strategy.rollingUpdate;
}

let cluster: TestCluster;

beforeAll(async () => {
  await ensureAssets(['helm', 'helm3']);
  cluster = await startTestCluster();
}, 20 * 60_000);
afterAll(() => cluster?.stop());

describe.each(['helm', 'helm3'] as const)('an upgrade from 0.4.0 by %s', (program) => {
  const where = () => [`--kubeconfig=${cluster.kubeconfigPath}`, `--namespace=${program}`];
  const helm = async (...args: readonly string[]): Promise<string> =>
    exec((await ensureAssets([program]))[program], ['upgrade', 'mezzo', ...args, ...where()]);
  const installOld = (...flags: readonly string[]) =>
    helm(
      releasedChart('12068233'),
      '--install',
      '--create-namespace',
      `--set=image.repository=${IMAGE},crds.enabled=false,admissionPolicy.enabled=false,guests.gate=none`,
      ...flags,
    );
  const preview = (...flags: readonly string[]) =>
    helm(CHART, '--reuse-values', '--dry-run=server', ...flags);

  test('is refused with the old tag, unless the user accepts it for this version', async () => {
    await installOld('--set=image.tag=0.1.0,image.pullPolicy=Always');
    const refusal = `${IMAGE}:0.1.0. Push the new image, and name it in image.tag.`;
    await expect(helm(CHART, '--reuse-values')).rejects.toThrow(refusal);
    const values = `--set=image.repository=${IMAGE},image.tag=0.1.0,image.acceptFor=0.4.0`;
    await expect(helm(CHART, values)).rejects.toThrow(refusal);
    expect(await preview(`--set=image.acceptFor=${VERSION}`)).not.toContain('check-image');
    expect(await preview('--set=image.tag=')).toContain(`image: ${IMAGE}:${VERSION}`);
  });

  test('is refused with the old digest, which wins over a new tag', async () => {
    await installOld(`--set=image.digest=${digestOf('1')}`);
    await expect(preview(`--set=image.tag=${VERSION}`)).rejects.toThrow('name it in image.digest');
    expect(await preview(`--set=image.digest=${digestOf('2')}`)).not.toContain('still name');
  });

  test('only warns of a moving tag that is always pulled', async () => {
    await installOld('--set=image.tag=latest');
    await expect(preview()).rejects.toThrow('still name');
    expect(await preview('--set=image.pullPolicy=Always')).toMatch(/^WARNING: .* still name/m);
  });

  test('stops no operator before a new one is ready; later upgrades do, and may keep the image', async () => {
    await installOld('--set=image.tag=ours-1,operator.replicas=2');
    expect(operatorRollout(await preview('--set=image.tag=ours-2'))).toEqual({
      maxSurge: 1,
      maxUnavailable: 0,
    });
    await helm(CHART, '--reuse-values', '--set=image.tag=ours-2');
    const later = await preview();
    expect(operatorRollout(later)).toEqual({ maxSurge: 0, maxUnavailable: 1 });
    expect(later).not.toContain('still name');
  });
});
