import { join } from 'node:path';
import { findRelease, SHARED_VERSION } from '../../../cli/src/earlierReleases.ts';
import { buildMezzoImage, MEZZO_IMAGE } from '../../../images/build.ts';
import { type Release, releasedChart, writeReleasedPrograms } from '../../compat/release.ts';
import { type ChartCluster, RELEASE as NAME, NAMESPACE } from './cluster.ts';

export const WAITING = ['--namespace', NAMESPACE, '--wait', '--timeout=8m'];

/** The version in the image of a release. */
function reportedVersion(release: Release): string {
  const { version = SHARED_VERSION, sign } = findRelease(release) ?? {};
  return sign === undefined ? version : SHARED_VERSION;
}

/** Installs the chart and the image of an earlier release. The image's tag is the release's commit. */
export async function installRelease(
  cluster: ChartCluster,
  release: Release,
  ...flags: readonly string[]
): Promise<void> {
  const reference = `${MEZZO_IMAGE.repository}:${release}`;
  const image = await buildMezzoImage(join(cluster.scratch, 'release.tar'), reference, {
    version: reportedVersion(release),
    writePrograms: (folder) => writeReleasedPrograms(release, folder),
  });
  await cluster.realNodes?.importImage(image.path);
  const install = ['install', NAME, releasedChart(release), '--create-namespace', ...WAITING];
  await cluster.helm(
    'helm',
    ...install,
    ...cluster.values,
    ...flags,
    `--set-string=image.tag=${release}`,
  );
}
