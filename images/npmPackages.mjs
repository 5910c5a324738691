import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

// This file is JavaScript, because the Node version that installs Mezzo from a git URL may be too
// old to run TypeScript.

const PACKAGE = /^(.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+)[\\/]/;
const LICENCE_FILE = /^(un)?licen[cs]e|^copying|^notice/i;
const LICENCE_HEADING = /^#+ *licen[cs]e.*\n/im;

/**
 * Returns the npm packages that contain the given source files (absolute paths). Each package
 * version is listed once.
 */
export function packagesOf(sources) {
  const folders = new Set(sources.map((path) => PACKAGE.exec(path)?.[1]));
  folders.delete(undefined);
  const found = new Map();
  for (const folder of folders) {
    const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    const { name, version, license } = manifest;
    found.set(`${name}@${version}`, { name, version, license, folder });
  }
  return [...found]
    .toSorted(([key], [other]) => (key < other ? -1 : 1))
    .map(([, described]) => described);
}

/**
 * Returns the package.json paths of these packages and all their dependencies, as Node resolves
 * them from `folder`.
 */
export function manifestsOf(names, folder) {
  return names.flatMap((name) => {
    const file = manifestFrom(folder, name);
    const { dependencies = {} } = JSON.parse(readFileSync(file, 'utf8'));
    return [file, ...manifestsOf(Object.keys(dependencies), dirname(file))];
  });
}

function manifestFrom(folder, name) {
  const file = join(folder, 'node_modules', name, 'package.json');
  if (existsSync(file)) return file;
  if (dirname(folder) === folder) throw new Error(`there is no package ${name}; run npm install`);
  return manifestFrom(dirname(folder), name);
}

/** Writes the licence texts of each package into one file, `folder/NAME@VERSION.txt`. */
export function writeLicences(folder, packages) {
  for (const { name, version, license, folder: source } of packages) {
    const files = readdirSync(source).filter((file) => LICENCE_FILE.test(file));
    if (files.length === 0 && license === undefined)
      throw new Error(`${name} ${version} is bundled but declares no licence; replace it`);
    const texts = files.sort().map((file) => readFileSync(join(source, file), 'utf8').trim());
    const all = texts.length === 0 ? licenceInReadme(source) : texts;
    const target = join(folder, `${name}@${version}.txt`);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, `${[`${name} ${version}: ${license}`, ...all].join('\n\n')}\n`);
  }
}

/** Reads the licence section of the README; some packages have their licence only there. */
function licenceInReadme(folder) {
  const readme = readdirSync(folder).find((file) => /^readme/i.test(file));
  if (readme === undefined) return [];
  const [, section = ''] = readFileSync(join(folder, readme), 'utf8').split(LICENCE_HEADING);
  const text = section.split(/^#/m)[0].trim();
  return text === '' ? [] : [text];
}
