import { expect, test } from '@jest/globals';
import { anyCause, roleLimit } from '../../../test/support/waits.ts';
import type { WaitCause } from '../../model/causes/waitCause.ts';
import { WaitCauses } from '../../schema/crd/waitCauses.ts';
import { storeCauses } from './storeCauses.ts';

const RETRY: WaitCause = { code: 'RetryAvoidsNodes', untilMs: 60_000, evictsNothing: true };
const STORED_RETRY = {
  code: 'RetryAvoidsNodes',
  until: '1970-01-01T00:01:00Z',
  evictsNothing: true,
};

test('stores the subjects of each cause, and its amounts as quantities', () => {
  const limit = { ...roleLimit('ml', { requested: 500 }), pool: 'gpu' };
  const refusal: WaitCause = {
    code: 'NodesRefuse',
    count: 2,
    veto: { code: 'Insufficient', detail: 'mem' },
    nearest: { node: 'a', lacks: { mem: 1 } },
  };
  const excesses = [{ resource: 'cpus', limit: '8', consumed: '8', requested: '500m' }];
  expect(storeCauses([limit, refusal, RETRY])).toStrictEqual([
    { code: 'RoleLimit', role: 'ml', pool: 'gpu', excesses },
    { code: 'NodesRefuse', detail: 'Insufficient:mem', count: 2 },
    STORED_RETRY,
  ]);
});

test.each([30, 31, 100])(
  'the main cause and that of a retry survive %i causes between them',
  (count) => {
    const between = Array.from({ length: count }, (_item, at) => anyCause(String(at)));
    const stored = storeCauses([roleLimit('ml'), ...between, RETRY]);
    expect(stored).toHaveLength(32);
    expect([stored[0]?.code, stored.at(-1)]).toEqual(['RoleLimit', STORED_RETRY]);
  },
);

test("the longest names and lists pass the CRD's schema", () => {
  const name = (length: number): string => 'x'.repeat(length);
  const many = <Item>(item: Item): Item[] => Array.from({ length: 100 }, () => item);
  const most = Number.MAX_SAFE_INTEGER;
  const excess = {
    resource: `${name(253)}/${name(63)}`,
    limit: most,
    consumed: most,
    requested: most,
  };
  const stored = storeCauses([
    {
      code: 'RoleLimit',
      role: name(253),
      pool: `${name(253)}/${name(63)}`,
      excesses: many(excess),
    },
    { code: 'MovingTasks', count: 150_000, nodes: many(name(253)) },
    { code: 'NodesRefuse', count: 5000, veto: { code: 'NodeTainted', detail: name(400) } },
    ...many(anyCause(name(3000))),
    RETRY,
  ]);
  expect(WaitCauses.parse(stored)).toEqual(stored);
});
