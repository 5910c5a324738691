import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { findRelease } from '../../../cli/src/earlierReleases.ts';
import { MEZZO_IMAGE } from '../../../images/build.ts';
import { isRelease, RELEASES, type Release } from '../../compat/release.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { CHART, type ChartCluster, RELEASE as NAME, NAMESPACE } from './cluster.ts';
import { installRelease, WAITING } from './installRelease.ts';
import { LastingJobs } from './lastingJobs.ts';

const STEP_MS = 400_000;

/** Returns the release named in MEZZO_UPGRADE_FROM, or the oldest release by default. */
function chosenRelease(): Release {
  const name = process.env['MEZZO_UPGRADE_FROM'] ?? RELEASES[0];
  const commit = findRelease(name)?.commit;
  if (isRelease(commit)) return commit;
  throw new Error(`MEZZO_UPGRADE_FROM is "${name}"; use one of ${RELEASES.join(', ')}`);
}

/**
 * Installs an earlier release, upgrades to the current chart and image, rolls back and upgrades
 * again, while tasks run. Needs a cluster without Mezzo.
 */
export function upgradeSuite(cluster: () => ChartCluster): void {
  const release = chosenRelease();
  const jobs = new LastingJobs(cluster);

  const name = `from ${release} to today's and back`;
  const canInstall = hasKubernetes(34);
  const suite = canInstall ? describe : describe.skip;

  suite(canInstall ? name : `${name} (its CRDs do not install before Kubernetes 1.34)`, () => {
    beforeAll(async () => {
      await installRelease(cluster(), release);
      await jobs.start();
    }, STEP_MS);

    // Permissions change while two versions overlap. The operator must not mistake that for a
    // restored backup, because it stops no tasks after a restore.
    afterAll(async () => {
      const lease = ['lease', 'mezzo-operator', '-n', NAMESPACE];
      expect(await cluster().kubectl(['get', ...lease, '-o', 'yaml'])).not.toContain('quarantine');
    });

    async function upgrade(): Promise<void> {
      const before = await jobs.runs();
      const command = ['upgrade', NAME, CHART, '--reuse-values', ...WAITING];
      await cluster().helm('helm', ...command, '--set', `image.tag=${MEZZO_IMAGE.tag}`);
      await jobs.expectOneMore(before);
    }

    test('helm upgrade restarts no task', upgrade, STEP_MS);

    test(
      'helm rollback restarts no task',
      async () => {
        const before = await jobs.runs();
        await cluster().helm('helm', 'rollback', NAME, '1', ...WAITING);
        await jobs.expectOneMore(before);
      },
      STEP_MS,
    );

    test('helm upgrade after the rollback restarts no task', upgrade, STEP_MS);
  });
}
