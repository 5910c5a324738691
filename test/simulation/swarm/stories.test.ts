import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { runOne } from '../runOne.ts';
import { kindOf } from '../runResult.ts';
import { readStory } from './readStory.ts';

const FOLDER = new URL('stories/', import.meta.url);

/** Each story has shown a fault. `npm run sim -- --story FILE` prints its history. */
const STORIES = readdirSync(FOLDER).map((file) => readStory(new URL(file, FOLDER)));

test.each(STORIES)('$name', async (story) => {
  const [violation] = (await runOne({ story, seed: Number(story.seed) })).violations;
  // Once the product is mended, this fails until the story's `failsWith` is removed.
  expect(story.failsWith ? violation && kindOf(violation) : violation).toBe(story.failsWith);
});
