import { expect, test } from '@jest/globals';
import { describeAnswer, type WhatIfAnswer } from '../../common/model/whatIfText.ts';
import type { KubeObject } from './objects.ts';
import type { Ask } from './operator/askOperator.ts';
import { type AskIn, answerManifest } from './whatIf.ts';
import { questionsOf } from './whatIfQuestions.ts';

const answer = (more: Partial<WhatIfAnswer>): WhatIfAnswer => ({
  running: 0,
  wanted: more.asked ?? 3,
  asked: 3,
  starts: [],
  ...more,
});
const starts = [
  { agent: 'node-1', instances: 2 },
  { agent: 'node-2', instances: 1 },
];

test.each<[string, WhatIfAnswer, readonly string[]]>([
  [
    'all of it starts',
    answer({ starts }),
    ['web: 3 of 3 instances would start now', 'on node-1 (2), node-2 (1)'],
  ],
  [
    'a part of it starts',
    answer({ running: 1, asked: 5, starts, why: 'role shop is at its limit' }),
    [
      'web: 3 of 5 instances would start now beside the 1 it has',
      'on node-1 (2), node-2 (1)',
      'the others wait: role shop is at its limit',
    ],
  ],
  [
    'it preempts',
    answer({
      why: 'the only node does not fit',
      preempts: {
        agent: 'node-1',
        afterSeconds: 60,
        victims: [{ pod: 'lab/batch-0-0', job: 'AdhocJob/lab/batch' }],
        offers: 0,
        inAll: { instances: 3, victims: 4 },
      },
    }),
    [
      'web: 0 of 3 instances would start now',
      'it waits: the only node does not fit',
      'to fit the next instance on node-1, once it has waited 60 s: these tasks would be stopped: lab/batch-0-0 of AdhocJob/lab/batch',
      'in all, 3 instances would get capacity by stopping 4 tasks',
    ],
  ],
  [
    'its victims are hidden from the account',
    answer({
      preempts: { agent: 'node-1', afterSeconds: 0, victims: [], hiddenVictims: 2, offers: 0 },
    }),
    [
      'web: 0 of 3 instances would start now',
      'to fit the next instance on node-1: these tasks would be stopped: 2 tasks that this service account may not list',
    ],
  ],
  [
    'it is large',
    answer({ wanted: 500, starts }),
    [
      'web: 3 of 3 instances would start now; 497 more were not evaluated',
      'on node-1 (2), node-2 (1)',
    ],
  ],
  [
    'it runs already',
    answer({ running: 3, asked: 0 }),
    ['web: already has all requested instances'],
  ],
])('%s', (_what, given, lines) => {
  expect(describeAnswer('web', given)).toBe(lines.join('\n  '));
});

test('sends one what-if request per job in a manifest, and treats a CronJob as a run that starts immediately', () => {
  const metadata = { name: 'nightly', namespace: 'shop' };
  const of = (kind: string, more: object = {}): KubeObject => ({
    apiVersion: 'mezzo.dev/v1alpha1',
    kind,
    metadata,
    ...more,
  });
  const spec = { role: 'shop' };
  const objects: readonly KubeObject[] = [
    of('ServiceJob'),
    of('CronJob', { spec: { jobTemplate: { spec } } }),
    of('CronJob', { apiVersion: 'batch/v1' }),
    { kind: 'Service', metadata },
  ];
  expect(questionsOf(objects, new Date(300_000))).toEqual([
    { name: 'nightly', job: objects[0] },
    {
      name: 'a run of nightly',
      job: expect.objectContaining({
        kind: 'AdhocJob',
        metadata: expect.objectContaining({ name: 'nightly-5', namespace: 'shop' }),
        spec,
      }),
    },
  ]);
});

const serviceIn = (namespace: string) => ({
  name: namespace,
  job: {
    apiVersion: 'mezzo.dev/v1alpha1',
    kind: 'ServiceJob',
    metadata: { name: 'web', namespace },
  },
});
const TWO = {
  questions: [serviceIn('shop'), serviceIn('lab')],
  objects: [],
  newNamespaces: new Set<string>(),
};
type Body = { readonly workloads: readonly KubeObject[] };
const operator =
  (reply: (path: string, body: Body, account?: string) => object): AskIn =>
  (account, work) =>
    work((async (path, body) => await Promise.resolve(reply(path, body as Body, account))) as Ask);

test.each([
  { who: 'an account that sees all', sees: () => true, doubts: 0 },
  { who: 'the account of each namespace', sees: Object.is, doubts: 2 },
])('$who answers for a manifest of two namespaces', async ({ sees, doubts }) => {
  const { data } = await answerManifest(
    TWO,
    operator((_path, { workloads }, account) => ({
      answers: workloads.map(({ metadata }) =>
        sees(metadata.namespace, account) ? answer({ starts }) : { refused: 'You may not' },
      ),
      notes: [],
    })),
  );
  expect(data.map(({ job }) => job)).toEqual(['shop', 'lab']);
  expect(data.filter(({ uncertain }) => uncertain?.includes('other namespaces'))).toHaveLength(
    doubts,
  );
});

test('fails if no account may ask about a workload', async () => {
  const refusing = operator((_path, { workloads }) => ({
    answers: workloads.map(() => ({ refused: 'You may not list' })),
    notes: [],
  }));
  await expect(answerManifest(TWO, refusing)).rejects.toThrow('You may not list');
});
