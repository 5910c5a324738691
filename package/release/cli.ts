import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, rm, stat, writeFile } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { buildReleaseImage, type Release } from '../../images/release/releaseImage.ts';
import { exec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { stage } from '../stage.mjs';
import { readChanges, readCheckout, readRelease } from './checkout.ts';
import { refuseRelease, tagOf } from './refuse.ts';
import { billOfMaterials } from './sbom.ts';

const USAGE = `usage: npm run release -- VERSION [--out DIR]

Writes the release artifacts to DIR (default dist/release/VERSION) and prints how to publish them. Publishes nothing.
`;

/**
 * Exit codes: 0 if the release was written, 1 if it was refused or failed, 2 for wrong arguments.
 */
async function main(argv: readonly string[]): Promise<number> {
  const options = { out: { type: 'string' }, help: { type: 'boolean' } } as const;
  const { values, positionals } = parseArgs({ args: [...argv], options, allowPositionals: true });
  const [version, ...more] = positionals;
  if (values.help === true || version === undefined || more.length > 0) {
    (values.help === true ? process.stdout : process.stderr).write(USAGE);
    return values.help === true ? 0 : 2;
  }
  const refusal = refuseRelease(version, await readCheckout());
  if (refusal !== undefined) {
    process.stderr.write(`${refusal}\n`);
    return 1;
  }
  const folder = resolve(values.out ?? join(REPOSITORY, 'dist', 'release', version));
  const release = await readRelease(version);
  await writeRelease(release, folder);
  process.stdout.write(howToPublish(release, values.out ?? `./${relative(REPOSITORY, folder)}`));
  return 0;
}

const STAGED = './dist/npm';

const filesOf = (version: string) => ({
  package: `mezzo-${version}.tgz`,
  chart: `mezzo-chart-${version}.tgz`,
  image: `mezzo-image-${version}.tar`,
  parts: `mezzo-${version}.spdx.json`,
});

async function writeRelease(release: Release, folder: string): Promise<void> {
  const files = filesOf(release.version);
  await mkdir(folder, { recursive: true });
  for (const file of [...Object.values(files), 'CHANGES.md', 'SHA256SUMS'])
    await rm(join(folder, file), { force: true });

  // Stage inside the checkout, because source maps refer to their sources by relative path.
  const inPackage = await stage(STAGED);
  await exec('npm', ['pack', STAGED, '--pack-destination', folder, '--silent']);
  await packChart(release, join(folder, files.chart));
  const inImage = await buildReleaseImage(release, join(folder, files.image));

  const npm = new Map(
    [...inPackage, ...inImage.npm].map((part) => [`${part.name}@${part.version}`, part]),
  );
  const parts = billOfMaterials(release, { ...inImage, npm: [...npm.values()] });
  await writeFile(join(folder, files.parts), `${JSON.stringify(parts, null, 2)}\n`);
  await writeFile(join(folder, 'CHANGES.md'), (await readChanges()).notes);
  await writeSums(folder, [...Object.values(files), 'CHANGES.md']);
}

/**
 * Archives the chart from the commit, with the commit's timestamp. `helm package` would embed the
 * current time.
 */
async function packChart({ revision }: Release, target: string): Promise<void> {
  const without = [':!mezzo/tests', ':!mezzo/tests-prometheus'];
  const git = ['archive', '--format=tgz', '-o', target, revision, 'mezzo', ...without];
  await exec('git', git, { cwd: join(REPOSITORY, 'charts') });
}

async function writeSums(folder: string, files: readonly string[]): Promise<void> {
  const lines: string[] = [];
  for (const file of files) {
    const hash = createHash('sha256');
    await pipeline(createReadStream(join(folder, file)), hash);
    lines.push(`${hash.digest('hex')}  ${file}\n`);
    const { size } = await stat(join(folder, file));
    process.stdout.write(`${(size / 1e6).toFixed(1).padStart(7)} MB  ${file}\n`);
  }
  await writeFile(join(folder, 'SHA256SUMS'), lines.join(''));
}

function howToPublish({ version, revision }: Release, folder: string): string {
  const files = filesOf(version);
  const tag = tagOf(version);
  return `
To publish it, with your registry for images and charts:
  REGISTRY=registry.example.com
  skopeo copy --all oci-archive:${folder}/${files.image}:${version} docker://$REGISTRY/mezzo:${version}
  helm push ${folder}/${files.chart} oci://$REGISTRY/charts
  npm publish ${folder}/${files.package}
  git tag -a ${tag} -m 'Mezzo ${version}' ${revision} && git push origin ${tag}
`;
}

process.exitCode = await main(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`${errorMessage(error)}\n`);
  return 1;
});
