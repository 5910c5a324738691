import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { runOne } from '../runOne.ts';
import { readStory } from './readStory.ts';

const FOLDER = new URL('stories/', import.meta.url);

/** Each story has shown a fault. `npm run sim -- --story FILE` prints its history. */
const STORIES = readdirSync(FOLDER).map((file) => readStory(new URL(file, FOLDER)));

test.each(STORIES)('$name', async (story) => {
  const [violation] = (await runOne({ story, seed: Number(story.seed) })).violations;
  expect(violation).toBeUndefined();
});
