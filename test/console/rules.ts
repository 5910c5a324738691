import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { openView, type View } from './views.ts';

/**
 * The themes differ only in colours, so the dark theme is checked only against the colour rules.
 */
const THEMES: readonly (readonly ['light' | 'dark', axe.RunOptions])[] = [
  ['light', {}],
  ['dark', { runOnly: ['color-contrast', 'link-in-text-block'] }],
];

/** Returns each violated axe rule, with the offending elements. */
const brokenOn = (page: Page, rules: axe.RunOptions): Promise<readonly string[]> =>
  page.evaluate(async (options) => {
    const judge = (globalThis as unknown as { readonly axe: typeof axe }).axe;
    const { violations } = await judge.run({ ...options, resultTypes: ['violations'] });
    return violations.map(
      ({ id, help, nodes }) =>
        `${id}, ${help}: ${nodes.map(({ target }) => target.join(' ')).join('; ')}`,
    );
  }, rules);

/** Creates one page for many views, because opening a page costs more than checking a view. */
export const pageForViews = (browser: Browser): Promise<Page> =>
  browser.newPage({ viewport: { width: 1_440, height: 900 }, reducedMotion: 'reduce' });

/** Kinds of objects, and units. Any other word in CamelCase is taken for a code of the operator. */
const NAMES = /(Job|Set|Window|Budget|Claim|Role|Map)s?$|^.iB$/;

/** Returns the codes that a page shows as text. YAML, logs and commands may contain codes. */
export async function rawCodesOn(page: Page): Promise<readonly string[]> {
  const texts = await page.locator('h2, p, td, dd, .notes li, .problems li').allInnerTexts();
  const words = new Set(texts.join(' ').match(/\b[A-Z][a-z]+[A-Z]\w*/g));
  return [...words].filter((word) => !NAMES.test(word));
}

/** Returns the axe-core violations of a view in each theme. */
export async function judgeView(
  page: Page,
  url: string,
  view: View,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const broken = new Map<string, readonly string[]>();
  await openView(page, url, view);
  await page.evaluate(axe.source);
  for (const [colorScheme, rules] of THEMES) {
    await page.emulateMedia({ colorScheme });
    broken.set(colorScheme, await brokenOn(page, rules));
  }
  return broken;
}
