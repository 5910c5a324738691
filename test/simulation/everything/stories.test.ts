import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { runStory } from './runStory.ts';
import type { Story } from './story.ts';

/**
 * In each of these stories an update predicted a reclaim that no pass made, and stopped its instance
 * again and again. They are stored, so that a change of the generator does not change them.
 */
const STORIES = JSON.parse(
  readFileSync(new URL('testdata/stories.json', import.meta.url), 'utf8'),
) as { readonly name: string; readonly seed: string; readonly story: Story }[];

test.each(STORIES)('$name', async ({ story, seed }) => {
  expect((await runStory(story, { seed })).violations).toEqual([]);
});
