import { expect, test } from '@jest/globals';
import { closedVeto, type VetoCode, vetoText } from '../model/causes/veto.ts';
import { describeRefusal, describeRefusingNodes, VETO_SENTENCES } from './vetoes.ts';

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

test.each(Object.entries(VETO_SENTENCES))(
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
  expect([vetoText(veto), describeRefusingNodes({ veto, count: agents }, 'job')]).toEqual([
    code,
    text,
  ]);
});

test('no veto speaks to a framework of a job, and names stay as they are', () => {
  const sentences = (Object.keys(VETO_SENTENCES) as VetoCode[]).flatMap((code) =>
    [1, 2].map((nodes) =>
      describeRefusal({ veto: { code, detail: 'x' }, maxVictims: 9 }, 'framework', nodes),
    ),
  );
  expect(sentences.filter((sentence) => /job|instance/.test(sentence))).toEqual([]);
  const veto = { code: 'ReservedForRole', detail: 'the job' } as const;
  expect(describeRefusal({ veto }, 'framework')).toBe(
    'has capacity that is reserved for role the job',
  );
});
