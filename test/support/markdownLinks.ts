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

/** The anchors that GitHub gives to the headings of a file. */
const anchorsOf = (page: string): readonly string[] =>
  (proseOf(page).match(/(?<=^#+ ).*/gm) ?? []).map((heading) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-'),
  );

/** Returns a Markdown file's dead links: relative links that point to a missing file or heading. */
export function deadLinksIn(page: string): readonly string[] {
  return linksIn(page).filter((link) => {
    const [path = '', anchor] = link.split('#');
    const target = path === '' ? page : resolve(dirname(page), path);
    return !existsSync(target) || (anchor !== undefined && !anchorsOf(target).includes(anchor));
  });
}
