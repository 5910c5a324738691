import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { programVersion } from '../../common/system/programVersion.ts';
import type { GeneratedFile } from './files.ts';

const IMAGE_TAG = /(?<=registry\.example\.com\/mezzo:)\S+/g;

/** The files that cannot read the version from package.json, and where each repeats it. */
const PLACES: Readonly<Record<string, RegExp>> = {
  'charts/mezzo/Chart.yaml': /(?<=^(?:version|appVersion): ).+/gm,
  Dockerfile: /(?<=^ARG VERSION=).+/gm,
  'charts/mezzo/README.md': IMAGE_TAG,
  'README.md': IMAGE_TAG,
  'docs/guide/first-hour.md': IMAGE_TAG,
  'docs/guide/install.md': IMAGE_TAG,
};

/** Returns these files with the version of package.json in place. */
export const versionCopies = (root: string): readonly GeneratedFile[] =>
  Object.entries(PLACES).map(([path, place]) => ({
    path,
    text: readFileSync(join(root, path), 'utf8').replaceAll(place, programVersion()),
  }));
