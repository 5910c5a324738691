import { expect, test } from '@jest/globals';
import { keptOnEach } from './keptOnEach.ts';

test('uses the amounts from the status if it has any, and otherwise the amounts from the spec', () => {
  const spec = { role: 'eng', resources: { cpus: '64' } };
  expect(keptOnEach({ spec, status: { resources: { cpus: '4' } } })).toEqual({ cpus: 4_000 });
  expect(keptOnEach({ spec })).toEqual({ cpus: 64_000 });
});
