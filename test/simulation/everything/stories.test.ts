import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { runStory } from './runStory.ts';
import type { Story } from './story.ts';

interface StoredStory {
  readonly name: string;
  readonly seed: string;
  readonly story: Story;
}

const FOLDER = new URL('testdata/', import.meta.url);

/** Each story has shown a fault. They are stored, so that a change of the generator keeps them. */
const STORIES = readdirSync(FOLDER).map(
  (file) => load(readFileSync(new URL(file, FOLDER), 'utf8')) as StoredStory,
);

test.each(STORIES)('$name', async ({ story, seed }) => {
  expect((await runStory(story, { seed })).violations).toEqual([]);
});
