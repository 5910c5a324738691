import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

const proseOf = (page: string): string =>
  readFileSync(page, 'utf8').replaceAll(/^```[^]*?^```$/gm, '');

/** The targets of a Markdown file's relative links and images, as they are written. */
export function linksIn(page: string): readonly string[] {
  const text = proseOf(page).replaceAll(/`[^`\n]*`/g, '');
  const targets = text.match(/(?<=\]\()[^)\s]+/g) ?? [];
  return targets.filter((target) => !/^[a-z]+:/.test(target));
}

/** The anchor that GitHub gives to a heading. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');

/** The anchors of a file's headings. */
export const anchorsOf = (page: string): readonly string[] =>
  (proseOf(page).match(/(?<=^#+ ).*/gm) ?? []).map(anchorOf);

/**
 * Returns the text that a link leads to: a whole file, or for `file#anchor` the section up to the
 * next heading. Empty lines replace the text before a section, so that its lines keep their numbers.
 */
export function textAt(link: string): string {
  const [path = '', anchor] = link.split('#');
  const text = readFileSync(path, 'utf8');
  if (anchor === undefined) return text;
  // Blocks are matched too, so that a comment in a block does not count as a heading.
  const headings = [...text.matchAll(/^```[^]*?^```$|^#+ (.*)/gm)].flatMap(({ 1: title, index }) =>
    title === undefined ? [] : [{ title, index }],
  );
  const at = headings.findIndex(({ title }) => anchorOf(title) === anchor);
  const start = headings[at]?.index;
  if (start === undefined) throw new Error(`${path} has no heading for #${anchor}`);
  return text.slice(0, start).replaceAll(/[^\n]/g, '') + text.slice(start, headings[at + 1]?.index);
}

/** Returns a Markdown file's dead links: relative links that point to a missing file or heading. */
export function deadLinksIn(page: string): readonly string[] {
  return linksIn(page).filter((link) => {
    const [path = '', anchor] = link.split('#');
    const target = path === '' ? page : resolve(dirname(page), path);
    return !existsSync(target) || (anchor !== undefined && !anchorsOf(target).includes(anchor));
  });
}
