import { expect, test } from '@jest/globals';
import { closedVeto, vetoText } from '../../../common/model/causes/veto.ts';
import { largerThanAll, moreThanEverLent } from './tooLarge.ts';
import { countedSentence, SENTENCES, type Sentence, sentenceOf } from './vetoes.ts';

/** The verbs that have no plural of their own are missing. */
const PLURALS: Readonly<Record<string, string>> = {
  is: 'are',
  has: 'have',
  does: 'do',
  breaks: 'break',
  offers: 'offer',
  'already has': 'already have',
};
const verbOf = (text: string) => /^(already )?\w+/.exec(text)?.[0] ?? '';

test.each(Object.entries<Sentence>(SENTENCES))(
  '%s reads well for one agent and for several',
  (_code, [singular, plural = singular]) => {
    expect(singular).toMatch(/^[a-z]+ \S/);
    expect(verbOf(plural)).toBe(PLURALS[verbOf(singular)] ?? verbOf(singular));
    expect(plural.split('%')).toHaveLength(singular.split('%').length);
  },
);

test.each([
  ['NodeCordoned', 1, 'NodeCordoned', '1 node is cordoned'],
  ['NodeCordoned', 3, 'NodeCordoned', '3 nodes are cordoned'],
  ['Unknown$&', 1, 'Unknown$&', '1 node is excluded by Unknown$&'],
])('the reason %s of %d closed agents is shown as %s, and "%s"', (reason, agents, code, text) => {
  const veto = closedVeto(reason);
  expect([vetoText(veto), countedSentence(veto, sentenceOf(veto), agents)]).toEqual([code, text]);
});

const [WIDE, DEEP] = [
  { cpus: 4000, gpus: 1000 },
  { cpus: 1000, gpus: 4000 },
];

test.each([
  [[], WIDE, undefined],
  [[WIDE, DEEP], WIDE, undefined],
  [
    [WIDE, DEEP],
    { cpus: 4000, gpus: 5000 },
    'no node has 5 gpus even when empty; the largest has 4;',
  ],
  [[WIDE, DEEP], { cpus: 4000, gpus: 4000 }, 'no node has all of 4 cpus, 4 gpus even'],
])('among the agents %j, a task of %j is too large: %s', (capacities, size, text) => {
  expect(largerThanAll(capacities, size)).toEqual(text && expect.stringContaining(text));
});

test.each([
  [[], undefined],
  [[0, undefined], undefined],
  [[0, 2000], undefined],
  [[0, 0], 'oversubscription is turned off on every node'],
  [[1500, 500], 'the most is 1500m'],
])('if agents lend at most %j, a borrower of 2 CPUs is too large: %s', (most, text) => {
  const agents = most.map((mostLentCpu) => (mostLentCpu === undefined ? {} : { mostLentCpu }));
  expect(moreThanEverLent(agents, { cpus: 2000 })).toEqual(text && expect.stringContaining(text));
});
