import type { CDPSession, Page } from 'playwright-core';
import { findMisfits } from './findMisfits.mjs';

export interface Screen {
  readonly name: string;
  readonly width: number;
  readonly height: number;
  /** The browser's setting for the font size, in pixels. */
  readonly fontPx: number;
}

export const DESKTOP: Screen = { name: '1440', width: 1_440, height: 900, fontPx: 16 };
export const PHONE: Screen = { name: '360', width: 360, height: 740, fontPx: 16 };
export const LARGE_TEXT: Screen = { name: 'large-text', width: 1_280, height: 900, fontPx: 32 };
/** A window of 1,280 pixels at a zoom of 200 %. */
export const ZOOMED: Screen = { name: 'zoomed', width: 640, height: 450, fontPx: 16 };

const sessions = new WeakMap<Page, CDPSession>();

/** Sets the font size as the browser's setting does, which media queries follow too. */
export async function setScreen(page: Page, { width, height, fontPx }: Screen): Promise<void> {
  const session = sessions.get(page) ?? (await page.context().newCDPSession(page));
  sessions.set(page, session);
  await session.send('Page.setFontSizes', { fontSizes: { standard: fontPx } });
  await page.setViewportSize({ width, height });
  // Charts measure their place in one frame, and are drawn in the next.
  for (let frames = 0; frames < 3; frames += 1)
    await page.evaluate('new Promise(requestAnimationFrame)');
}

/**
 * Returns the texts and controls that a user of the screen cannot read or reach: those that are
 * clipped, or stick out of their box and so overlap something else. The page itself must not scroll
 * sideways, but a part of it may.
 */
export async function misfitsOn(page: Page, screen: Screen): Promise<readonly string[]> {
  await setScreen(page, screen);
  return await page.evaluate(findMisfits, screen.fontPx);
}
