import { expect, test } from '@jest/globals';
import { describeAnswer, type WhatIfAnswer } from '../../common/model/whatIfText.ts';
import type { Call } from './command.ts';
import type { KubeObject } from './objects.ts';
import type { Ask } from './operator/askOperator.ts';
import { type AskIn, answerManifest } from './whatIf.ts';
import { gatherManifest, questionsOf } from './whatIfQuestions.ts';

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
const preempts = {
  agent: 'node-1',
  afterSeconds: 0,
  rule: 'ReclaimGuarantee',
  victims: [{ pod: 'lab/batch-0-0', job: 'AdhocJob/lab/batch' }],
  offers: 0,
  inAll: { instances: 3, victims: 4 },
};
const EVICTS = 'Mezzo would evict lab/batch-0-0 of AdhocJob/batch (rule: ReclaimGuarantee)';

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
      'web: 3 of 5 instances would start now; it already has 1',
      'on node-1 (2), node-2 (1)',
      'the others wait: role shop is at its limit',
    ],
  ],
  [
    'it preempts',
    answer({
      why: 'the only node does not fit',
      preempts: { ...preempts, afterSeconds: 60 },
    }),
    [
      'web: 3 of 3 instances would start after evicting 4 Pods',
      `to fit the next instance on node-1, after a wait of 60 s, ${EVICTS}`,
    ],
  ],
  [
    'a part starts now, a part preempts, and the rest waits',
    answer({ asked: 8, starts, why: 'no node fits', preempts }),
    [
      'web: 6 of 8 instances would start, 3 now and 3 after evicting 4 Pods',
      'on node-1 (2), node-2 (1)',
      `to fit the next instance on node-1, ${EVICTS}`,
      'the others wait: no node fits',
    ],
  ],
  [
    'its gang has members in other workloads',
    answer({ asked: 1, why: 'no node fits', preempts }),
    [
      'web: 1 of 1 instance would start after evicting 4 Pods',
      `to fit the next instance on node-1, ${EVICTS}`,
    ],
  ],
  [
    'it needs only the capacity of an offer',
    answer({
      why: 'no node fits',
      preempts: { ...preempts, victims: [], offers: 1, inAll: { instances: 3, victims: 0 } },
    }),
    [
      'web: 3 of 3 instances would start later',
      'to fit the next instance on node-1, Mezzo would take capacity that is offered to a framework',
    ],
  ],
  [
    'it waits',
    answer({ why: 'no node fits' }),
    ['web: 0 of 3 instances would start now', 'it waits: no node fits'],
  ],
  [
    'its victims are hidden from the account',
    answer({
      preempts: { ...preempts, victims: [], hiddenVictims: 2 },
    }),
    [
      'web: 3 of 3 instances would start after evicting 4 Pods',
      'to fit the next instance on node-1, Mezzo would evict 2 Pods that this service account may not list (rule: ReclaimGuarantee)',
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

test('a text with a line break adds no line to the answer', async () => {
  const report = async (text: string) => {
    const job = { kind: 'Pod', metadata: { name: 'web', namespace: 'shop' } };
    const reply = { answers: [answer({ why: text, uncertain: text })], notes: [text] };
    const askIn: AskIn = (_namespace, work) => work((() => Promise.resolve(reply)) as Ask);
    const manifest = { questions: [{ name: text, job }], objects: [], newNamespaces: new Set('') };
    return (await answerManifest(manifest, askIn)).text;
  };
  expect(await report('a\nb')).toBe(await report('a b'));
});

const many = (count: number, kind: string, metadata: (at: number) => object = () => ({})) =>
  Array.from({ length: count }, (_item, at) => ({
    apiVersion: 'v1',
    kind,
    metadata: { name: `a-${at}`, ...metadata(at) },
    spec: { containers: [] },
  }));

// biome-ignore format: a table
test.each([
  ['501 workloads', many(501, 'Pod'), 'over 500 workloads'],
  ['51 namespaces', many(51, 'Pod', (at) => ({ namespace: `n-${at}` })), 'over 50 namespaces'],
  ['1,001 other objects', [...many(1, 'Pod'), ...many(1_001, 'Namespace')], 'over 1000 objects'],
  ['5 MB of workloads', many(5, 'Pod', () => ({ annotations: { a: 'x'.repeat(1e6) } })), 'over 4194304 bytes'],
  ['500 workloads, each written twice', [...many(500, 'Pod'), ...many(500, 'Pod')], 'dry run'],
  ['5 MB in 2,000 ConfigMaps', [...many(1, 'Pod'), ...many(2_000, 'ConfigMap', () => ({ annotations: { a: 'x'.repeat(2_500) } })).map(({ spec: _spec, ...map }) => map)], 'dry run'],
])('the bounds come before any dry run: %s', async (_what, written, error) => {
  const dryRun = () => Promise.reject(new Error('dry run'));
  const cluster = { in: () => cluster, namespace: () => Promise.resolve('shop'), find: dryRun, tryOut: dryRun };
  const call = { cluster, options: { filename: 'a.yaml' }, now: new Date(0) } as unknown as Call;
  await expect(gatherManifest(call, written)).rejects.toThrow(error);
});
