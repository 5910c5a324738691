import { expect, test } from '@jest/globals';
import { answersOver } from '../answers.ts';
import { answerLosses } from '../asking.ts';
import { RELEASES, releasedAnswers } from '../release.ts';

const PREFIXES = [
  { master: '', agent: '' },
  { master: '/master', agent: '/slave(1)' },
] as const;

test.each(RELEASES.flatMap((release) => PREFIXES.map((prefixes) => ({ release, ...prefixes }))))(
  'every route and command answers as $release did, under "$master" and "$agent"',
  async ({ release, ...prefixes }) => {
    const released = await releasedAnswers(release);
    const today = await answersOver(release, prefixes);
    const losses = Object.entries(released).flatMap(([who, answers]) =>
      answerLosses(answers, today[who] ?? {}).map((loss) => `${who}: ${loss}`),
    );
    expect(losses).toEqual([]);
  },
);
