import { expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { Inventory } from './inventory.ts';

/** Lists pages that are stored by their token. Returns the records, and what happened in which order. */
async function listed(pages: Readonly<Record<string, object>>) {
  const steps: string[] = [];
  const inventory = new Inventory({
    namespace: () => Promise.resolve('default'),
    getRaw(path) {
      const token = new URLSearchParams(path.split('?')[1]).get('continue') ?? 'first';
      steps.push(`read ${token}`);
      const expired = new Error('expired', { cause: { stderr: 'Error from server (Gone): old' } });
      return pages[token] ? Promise.resolve(JSON.stringify(pages[token])) : Promise.reject(expired);
    },
  });
  const list = await inventory.list(PODS, ({ name }: { readonly name: string }) => {
    steps.push(`keep ${name}`);
    return name;
  });
  return { ...list, steps };
}

test('asks for the next page before it parses one, wherever a page has its token', async () => {
  const { items, steps } = await listed({
    first: { metadata: { continue: 'second' }, items: [{ name: 'a]', args: ['['] }] },
    second: { items: [{ name: 'b', metadata: { continue: 'x' } }], metadata: { continue: 'last' } },
    last: { metadata: {}, items: null },
  });
  expect(items).toEqual(['a]', 'b']);
  expect(steps).toEqual(['read first', 'read second', 'keep a]', 'read last', 'keep b']);
});

test('keeps nothing of a list whose later page fails', async () => {
  const first = { metadata: { continue: 'lost' }, items: [{ name: 'a' }] };
  expect(await listed({ first })).toMatchObject({ items: [], unread: { reason: 'Expired' } });
});
