import { expect, test } from '@jest/globals';
import { runStory } from './runStory.ts';

const EFFECTS = [
  /runs orders\S+ by hand[^]*Pod publish\S+ is placed/,
  /asks to stop[^]*Pod tidy\S+ is placed/,
  /asks to delete[^]*Pod tidy\S+ is placed/,
  /asks to retry[^]*tidy.*the job runs again[^]*Pod tidy\S+ is placed/,
  /was suspended/,
  /expects the scheduled run/,
  /the operator is killed/,
  /write is unanswered/,
];

/** Seeds of rare situations: a parent's run still waits when a newer one has succeeded. */
const RARE = [94001974];

test('stories of pipelines pass all checks, and include each kind of event', async () => {
  const stories: string[] = [];
  for (const seed of [...Array(20).keys(), ...RARE]) {
    const { violations, history } = await runStory({ seed: String(seed), keepsHistory: true });
    expect({ seed, violations }).toEqual({ seed, violations: [] });
    stories.push(history.join('\n'));
  }
  expect(EFFECTS.filter((effect) => !stories.some((story) => effect.test(story)))).toEqual([]);
});
