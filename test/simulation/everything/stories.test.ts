import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { runStory } from './runStory.ts';
import type { Story } from './story.ts';

/** Each story has shown a fault. They are stored, so that a change of the generator keeps them. */
const STORIES = JSON.parse(
  readFileSync(new URL('testdata/stories.json', import.meta.url), 'utf8'),
) as { readonly name: string; readonly seed: string; readonly story: Story }[];

test.each(STORIES)('$name', async ({ story, seed }) => {
  expect((await runStory(story, { seed })).violations).toEqual([]);
});
