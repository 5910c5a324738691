import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../common/model/labels.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { QUOTAS, SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { allowErrors } from '../support/failures/judgedLog.ts';
import { role } from '../support/trial.ts';
import { KEY, Shop } from './shop.ts';
import { Stage } from './stage.ts';

test.each([
  ['spares the victim if capacity has come free', '5', 4, ['Abandoned']],
  ['still frees capacity if none has', '4', 3, ['Abandoned', 'Completed']],
])('a leader that inherits an intended preemption %s', async (_, cpus, survivors, expected) => {
  const shop = new Shop();
  const { api } = shop;
  shop.quota('eng', { limits: { cpus: '4' } });
  await shop.untilRolledOut('good:1');
  const uids = new Set(shop.live.map(({ metadata }) => metadata.uid));
  const template = { image: 'good:2', resources: { cpus: '1', mem: '64Mi' } };
  shop.callMs = 10;
  shop.addService('vip', { tier: 'production', instances: 1, template });
  const vip = () => api.get(SERVICE_JOBS, { ...KEY, name: 'vip' }) as ServiceJobObject;
  const phases = () => vip().status?.preemptions?.map(({ phase }) => phase) ?? [];
  shop.refusal = (_what, identity) =>
    identity === 'one' && phases().length > 0 ? 'killed' : undefined;
  await shop.until('intended', () => phases().length > 0);
  shop.replaceOperator('two');
  shop.callMs = 0;
  api.patch(QUOTAS, { name: 'eng' }, 'merge', { spec: { limits: { cpus } } });
  await shop.clock.advance(60_000);
  expect(shop.live.filter(({ metadata }) => uids.has(metadata.uid))).toHaveLength(survivors);
  expect(shop.images).toContain('good:2');
  expect(phases()).toEqual(expected);
});

test.each([
  ['a ServiceJob', false],
  ['a Deployment', true],
])('a new leader continues the intended preemptions of the gang of %s', async (_, isGuest) => {
  const stage = new Stage({ seed: 'gang', hasGuests: true, keepsHistory: true });
  stage.apply([
    ...['n1', 'n2', 'n3'].map((name) => ({ kind: 'node', name, cpus: 2 }) as const),
    ...['batch', 'shop'].map((path) => role(path)),
    { kind: 'job', name: 'filler', role: 'batch', instances: 3, cpus: 2 },
  ]);
  await stage.clock.advance(5_000);
  stage.api.onCommit(({ change }) => {
    const { status } = change.object as ServiceJobObject;
    if (stage.killedMs < 0 && status?.preemptions?.length) stage.killOperator();
  });
  const gang = {
    instances: 3,
    cpus: 2,
    isGuest,
    spec: { gang: { minCount: 3, timeoutSeconds: 60 } },
  };
  stage.apply([{ kind: 'job', name: 'trio', role: 'shop', tier: 'production', ...gang }]);
  await stage.clock.advance(60_000);
  const { history } = stage.close([]);
  const counts = [/operator is killed/, /Pod trio-.* is placed/, /is Abandoned/].map(
    (pattern) => history.filter((line) => pattern.test(line)).length,
  );
  expect(counts).toEqual([1, 3, 0]);
});

test.each([
  ['spares the victim if capacity has come free', 2, 0],
  ['still evicts it if none has', 0.5, 1],
])('a leader that finds a kill reason without an eviction %s', async (_, cpus, evictions) => {
  const stage = new Stage({ seed: 'marked', keepsHistory: true });
  stage.apply([
    { kind: 'node', name: 'n1', cpus: 2 },
    role('batch'),
    { kind: 'job', name: 'filler', role: 'batch', instances: 1, cpus: 2, isAdhoc: true },
  ]);
  await stage.clock.advance(5_000);
  const isMarked = ({ metadata: { annotations = {}, deletionTimestamp } }: KubeObject) =>
    ANNOTATION.intent in annotations && deletionTimestamp === undefined;
  stage.api.onCommit(({ change }) => {
    if (stage.killedMs < 0 && isMarked(change.object)) stage.killOperator();
  });
  const vip = { name: 'vip', role: 'batch', tier: 'production', instances: 1, cpus: 2 } as const;
  stage.apply([{ kind: 'job', ...vip }]);
  await stage.clock.advance(4_000);
  stage.apply([{ kind: 'node', name: 'n2', cpus }]);
  await stage.clock.advance(60_000);
  const { history, violations } = stage.close([]);
  const counts = [/operator is killed/, /Pod vip-.* is placed/, /filler.* is terminating/].map(
    (pattern) => history.filter((line) => pattern.test(line)).length,
  );
  expect({ counts, violations }).toEqual({ counts: [1, 1, evictions], violations: [] });
  expect([...stage.api.all(PODS)].filter(isMarked)).toEqual([]);
});

test('the time in which no operator leads does not count against a preemption', async () => {
  const shop = new Shop();
  shop.quota('eng', { limits: { cpus: '4' } });
  await shop.untilRolledOut('good:1');
  const template = { image: 'good:2', resources: { cpus: '1', mem: '64Mi' } };
  shop.callMs = 10;
  shop.addService('vip', { tier: 'production', instances: 1, template });
  const vip = () => shop.api.get(SERVICE_JOBS, { ...KEY, name: 'vip' }) as ServiceJobObject;
  const phases = () => vip().status?.preemptions?.map(({ phase }) => phase) ?? [];
  allowErrors(shop.clock, 'leadership lost');
  shop.refusal = () => (phases().includes('Evicting') ? 'killed' : undefined);
  await shop.until('evicting', () => phases().includes('Evicting'));
  await shop.clock.advance(600_000);
  shop.refusal = () => undefined;
  shop.replaceOperator('two');
  await shop.clock.advance(60_000);
  expect(shop.images).toContain('good:2');
  expect(phases()).toEqual(['Completed']);
});
