import { expect, test } from '@jest/globals';
import { pageOf, preemptionNotes } from './preemptionNotes.ts';

const NOW = Date.parse('2026-12-24T03:10:00Z');
const CHECKOUT = 'ServiceJob/shop/checkout';
const lost = (at: string, by = CHECKOUT) => ({ id: `p ${at}`, by, rule: 'production first', at });

test('groups tasks that the same job preempted, and omits preemptions older than an hour', () => {
  const preempted = [
    lost('2026-12-24T03:04:40Z'),
    lost('2026-12-24T03:04:39Z'),
    lost('2026-12-24T03:00:00Z', 'Agent/node-7'),
    lost('2026-12-24T01:00:00Z'),
  ];
  const notes = preemptionNotes({ preempted }, NOW);
  expect(notes.map(({ before, who }) => `${before} ${who}`)).toEqual([
    `2 tasks preempted by ${CHECKOUT}`,
    '1 task preempted by Agent/node-7',
  ]);
  // The page uses these ids to read the shares from the preempting job.
  expect(notes[0]?.ids).toEqual(['p 2026-12-24T03:04:40Z', 'p 2026-12-24T03:04:39Z']);
});

test('shows the share of the preempting role before and after', () => {
  const gain = (second: number, shareBefore: string, shareAfter: string) => ({
    id: String(second),
    startedAt: `2026-12-24T03:04:${second}Z`,
    rule: 'ReclaimFairShare',
    victims: [{ job: 'AdhocJob/data/nightly' }, { job: 'AdhocJob/data/nightly' }],
    shareBefore,
    shareAfter,
  });
  const preemptions = [gain(40, '12.5%', '13.0%'), gain(30, '12.1%', '12.5%')];
  expect(preemptionNotes({ preemptions }, NOW)).toEqual([
    {
      atMs: Date.parse('2026-12-24T03:04:40Z'),
      before: '2 instances preempted 4 tasks of',
      who: 'AdhocJob/data/nightly',
      after: ': a role takes back its fair share; share of its role: 12.1%, then 13.0%',
    },
  ]);
});

test('counts each victim of a preemption for its own job', () => {
  const victims = ['a', 'b', 'b'].map((job) => ({ job }));
  const record = { id: '1', startedAt: '2026-12-24T03:04:40Z', rule: 'ReclaimFairShare', victims };
  const notes = preemptionNotes({ preemptions: [record] }, NOW);
  expect(notes.map(({ before, who }) => `${before} ${who}`)).toEqual([
    '1 instance preempted 1 task of a',
    '1 instance preempted 2 tasks of b',
  ]);
});

test('jobs have a page, and a PodSet has that of its owner', () => {
  const jobs = [{ job: 'Deployment/shop/web', guests: { isAdmitted: true, sets: ['web-1'] } }];
  const parties = [
    CHECKOUT,
    'PodSet/shop/web-1',
    'PodSet/data/web-1',
    'Pod/shop/db-0',
    'Agent/node-7',
  ];
  expect(parties.flatMap((who) => pageOf(who, jobs) ?? [])).toEqual([
    CHECKOUT,
    'Deployment/shop/web',
  ]);
});
