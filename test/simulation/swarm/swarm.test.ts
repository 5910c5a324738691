import { expect, test } from '@jest/globals';
import { Cases } from '../model/cases.ts';
import { countPairs } from './coverage.ts';
import { REST, wait } from './draw/author.ts';
import { drawStory } from './draw/drawStory.ts';
import { LATE_FEATURES, PRESETS, referenceFor, SEPARATE_FEATURES } from './draw/features.ts';
import { shrink } from './shrink.ts';
import { type Action, formatStory, parseStory, type Story } from './story.ts';

const STORIES = Array.from({ length: 200 }, (_item, seed) =>
  drawStory(PRESETS.swarm, String(seed)),
);
const TEXTS = STORIES.map((story) => formatStory({ ...story, name: 'a: b', seed: '7' }));

test('a stored story is the story that was drawn', () => {
  expect(TEXTS.map(parseStory)).toEqual(
    STORIES.map((story) => ({ ...story, name: 'a: b', seed: '7' })),
  );
});

test.each(
  Object.entries({
    "the README's policy": /^policy: .*FairShare, afterSeconds: 30, minRunSeconds: 300/m,
    'the rollout of a Deployment with the default strategy':
      /name: (\w+),.*surges: true[^]*kind: restart, name: \1/,
    'a Deployment with one replica': /instances: 1,.*surges: true/,
    'Pods of very unequal size': /cpus: 0.125[^]*kind: job.*cpus: 3/,
    'a drain beside a budget': /of: budget[^]*kind: drain/,
    'an edit of a Pool': /kind: edit, of: pool/,
    'less lent CPU': /millis: 1000[^]*millis: 0/,
    'a tier limit': /tierLimits: \[/,
    'watch lag': /^lagMs/m,
    'a service with perAgent': /name: agents,(?!.*isAdhoc).*perAgent: true/,
    'a batch job with perAgent': /isAdhoc: true.*perAgent: true/,
    'a job in the default role': /kind: job.*role: '\*'/,
    'more than seven equal jobs': /name: sweep17/,
    'a wait of more than an hour': /kind: wait, seconds: 3900/,
    'a rollout that never becomes ready': /kind: brokenRollout/,
    'a shortage on a node with borrowers': /kind: shortage/,
    'a Job with a limit on its run time': /kind: limitedJob/,
    'a Pod of the chart': /kind: ownPod/,
  }),
)('the swarm draws %s', (_what, pattern) => {
  expect(TEXTS.some((text) => pattern.test(text))).toBe(true);
});

test('additions leave the rest of a story as it was', () => {
  const off = Object.fromEntries(
    Object.keys({ ...LATE_FEATURES, ...SEPARATE_FEATURES }).map((name) => [name, 0]),
  );
  const [plain, asking] = [off, { ...off, questions: 1 }].map(
    (chances) => drawStory({ ...PRESETS.swarm, ...chances }, '1').actions,
  );
  expect(asking).not.toEqual(plain);
  expect(asking?.filter(({ kind }) => kind !== 'ask')).toEqual(plain);
});

test('an exact reference runs only if it knows all features that are on', () => {
  expect(referenceFor(new Set(['reclaim', 'gangs']))).toBe('sharing');
  expect(referenceFor(new Set(['reclaim', 'gangs', 'revocable']))).toBeUndefined();
});

test('a story shrinks to what its failure needs, and keeps the Role of its job', async () => {
  const role = (path: string): Action => ({
    kind: 'create',
    of: 'role',
    name: path,
    spec: { path },
  });
  const job = {
    kind: 'job',
    name: 'web',
    role: 'a',
    instances: 1,
    cpus: 1,
    isGuest: true,
  } as const;
  const actions = [role('a'), role('b'), wait(3), { ...job, priority: 5 }, REST];
  const fails = (story: Story) =>
    Promise.resolve(story.moves === true && JSON.stringify(story).includes('isGuest'));
  expect(await shrink({ moves: true, lagMs: 20, actions }, fails)).toEqual({
    moves: true,
    actions: [role('a'), job],
  });
});

test('features meet only within one run', () => {
  const pairs = countPairs([['pools', 'cron'], ['pools'], ['moves']]);
  expect(pairs).toHaveLength(120);
  expect(pairs.filter(({ count }) => count > 0)).toEqual([{ pair: 'pools and cron', count: 1 }]);
});

test('the excuses of all runs are added up', () => {
  const cases = new Cases();
  cases.note('victims', 'a rule');
  cases.add({ victims: { judged: 8, 'a rule': 1 } });
  expect(cases.describe()).toEqual(['victims: 2 of 10 excused; a rule: 2']);
});
