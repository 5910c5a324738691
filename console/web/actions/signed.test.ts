import { afterEach, expect, test } from '@jest/globals';
import { session } from '../data/api.ts';
import { dated, signed } from './signed.ts';

afterEach(() => {
  session.value = undefined;
});

test('a write sets fieldManager to the user name, so that the journal shows who made it', () => {
  expect(signed('roles/eng')).toBe('roles/eng');
  session.value = {
    user: 'ana@example.com',
    groups: [],
    cluster: '',
    address: '',
    actions: true,
    prometheus: false,
  };
  expect(signed('roles/eng')).toBe('roles/eng?fieldManager=ana%40example.com');
  expect(signed('jobs/a?dryRun=All')).toBe('jobs/a?dryRun=All&fieldManager=ana%40example.com');
});

const CAUSE = 'kubernetes.io/change-cause';
const AT = 'mezzo.dev/change-cause-at';

test.each([
  ['fix #4411', '1970-01-01T00:00:05.000Z'],
  [null, null],
])('a patch with the change cause %j gets the timestamp %j', (cause, at) => {
  const patch = { spec: { weight: 2 }, metadata: { annotations: { [CAUSE]: cause } } };
  expect(dated(patch, 5_000)).toEqual({
    spec: { weight: 2 },
    metadata: { annotations: { [CAUSE]: cause, [AT]: at } },
  });
});

test('leaves a patch without a change cause unmodified', () => {
  const patch = { spec: { weight: 2 } };
  expect(dated(patch, 5_000)).toBe(patch);
  expect(dated(undefined, 5_000)).toBeUndefined();
});
