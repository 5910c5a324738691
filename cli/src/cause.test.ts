import { expect, test } from '@jest/globals';
import { madeWithCause, withCause } from './cause.ts';

const CAUSE = 'kubernetes.io/change-cause';
const AT = 'mezzo.dev/change-cause-at';
const TIME = '2026-01-01T00:00:00.000Z';
const now = new Date(TIME);
const patch = { spec: { instances: 5 } };
type Annotations = { readonly [name: string]: string };
const web = (annotations: Annotations) => ({
  kind: 'ServiceJob',
  metadata: { name: 'web', annotations },
});

const NONE = { [CAUSE]: null, [AT]: null };

test.each<[string, Annotations, string | undefined, object | undefined]>([
  [
    'with a message records the cause',
    {},
    ' more for the sale ',
    { [CAUSE]: 'more for the sale', [AT]: TIME },
  ],
  [
    'without a message or a previous cause adds no annotations',
    { team: 'shop' },
    undefined,
    undefined,
  ],
  ['without a message removes the previous cause', { [CAUSE]: 'for the sale' }, undefined, NONE],
  ['with an empty message removes the previous cause', { [CAUSE]: 'for the sale' }, ' ', NONE],
])('a change %s', (_what, before, message, annotations) => {
  expect(withCause(patch, web(before), { options: { message }, now })).toEqual({
    ...patch,
    ...(annotations === undefined ? {} : { metadata: { annotations } }),
  });
});

test("adds the change cause to a new object and preserves the object's name", () => {
  const run = { kind: 'AdhocJob', metadata: { name: 'tick-1' } };
  expect(madeWithCause(run, { options: { message: 'by hand' }, now })).toEqual({
    kind: 'AdhocJob',
    metadata: { name: 'tick-1', annotations: { [CAUSE]: 'by hand', [AT]: TIME } },
  });
  expect(madeWithCause(run, { options: {}, now })).toEqual(run);
});
