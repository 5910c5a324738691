import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { isMap } from '../../sandbox/fakeApi/json.ts';
import { startTestSandbox, type TestSandbox } from '../support/testSandbox.ts';

let sandbox: TestSandbox;

beforeAll(async () => {
  sandbox = await startTestSandbox({ nodes: 1 });
});
afterAll(() => sandbox.stop());

const ROLES = '/apis/mezzo.dev/v1alpha1/roles';
const read = async (path: string): Promise<unknown> =>
  await (await fetch(`${sandbox.url}/kubernetes${path}`)).json();
const roleOf = (name: string, metadata = '', spec = ''): string =>
  `{apiVersion: mezzo.dev/v1alpha1, kind: Role, metadata: {name: ${name}, ${metadata}}, spec: {path: ${name}, ${spec}}}`;

test('fields without a value are unset, and scalars mean what they mean for kubectl', async () => {
  await sandbox.call(
    'POST apply',
    roleOf('a', 'annotations: ', 'weight: 010, preemption: {enabled: no}, sharing: '),
  );
  expect(await read(`${ROLES}/a`)).toMatchObject({
    spec: { weight: 8, preemption: { enabled: false } },
  });
});

test('an amount may be a fraction without quotes', async () => {
  const spec =
    '{role: a, limits: {cpus: 0.5}, tierLimits: [{tier: production, limits: {cpus: 0.25}}]}';
  await sandbox.call(
    'POST apply',
    `{apiVersion: mezzo.dev/v1alpha1, kind: Quota, metadata: {name: half}, spec: ${spec}}`,
  );
  expect(await read('/apis/mezzo.dev/v1alpha1/quotas/half')).toMatchObject({
    spec: { limits: { cpus: '0.5' }, tierLimits: [{ limits: { cpus: '0.25' } }] },
  });
});

test('an exported object creates a new one, and changes an existing one', async () => {
  const exported = 'uid: u, resourceVersion: "7", generation: 4, managedFields: [{manager: m}]';
  for (const weight of [2, 3]) {
    await sandbox.call('POST apply', roleOf('b', exported, `weight: ${weight}`));
    expect(await read(`${ROLES}/b`)).toMatchObject({ spec: { weight } });
  }
});

test('a body may be UTF-16, and a repeated key is reported', async () => {
  const body = Buffer.from(`\uFEFF${roleOf('c', '', 'weight: 1, weight: 2')}`, 'utf16le');
  expect(await sandbox.call('POST apply', body)).toEqual({
    applied: ['Role/c'],
    skipped: [],
    warnings: [expect.stringContaining('body:1: the key "weight" is repeated')],
  });
});

test('a body in Latin-1 is refused', async () => {
  const body = Buffer.from(`# Köln\n${roleOf('e')}`, 'latin1');
  await expect(sandbox.call('POST apply', body)).rejects.toThrow(
    '400 body:1: this line is not valid UTF-8',
  );
});

test.each([
  ['16GB', '422 body:3: Node/big: status.capacity.memory: "16GB" is no quantity'],
  ['16Ei', '422 body:3: Node/big: status.capacity: an amount is larger than Mezzo can count'],
])('a Node with %s of memory is refused, and nothing is applied', async (memory, said) => {
  const node = `{apiVersion: v1, kind: Node, metadata: {name: big}, status: {capacity: {memory: ${memory}}}}`;
  await expect(sandbox.call('POST apply', `${roleOf('d')}\n---\n${node}`)).rejects.toThrow(said);
  expect(await read(`${ROLES}/d`)).toMatchObject({ reason: 'NotFound' });
});

const RESOURCES = { requests: { cpu: '1' } };
const VALID = [
  {
    kind: 'Node',
    spec: { taints: [{ key: 'a', effect: 'NoSchedule' }] },
    status: { capacity: { cpu: '1' }, conditions: [{ type: 'Ready', status: 'True' }] },
  },
  {
    kind: 'Pod',
    spec: {
      nodeName: 'node-1',
      containers: [
        { name: 'c', command: ['sleep'], resources: RESOURCES, ports: [{ hostPort: 1 }] },
      ],
    },
  },
  { kind: 'PersistentVolumeClaim', spec: { volumeName: 'v', resources: RESOURCES } },
  { kind: 'ConfigMap', data: { a: 'b' } },
  { kind: 'Role', apiVersion: 'mezzo.dev/v1alpha1', spec: { path: 'a' }, status: {} },
  {
    kind: 'AdhocJob',
    apiVersion: 'mezzo.dev/v1alpha1',
    spec: {
      role: '*',
      template: { image: 'busybox', args: ['a'], resources: { cpus: 1, mem: '64Mi' } },
    },
  },
];
const METADATA = { name: 'NAME', namespace: 'n', labels: { a: 'b' }, finalizers: ['a.dev/b'] };

/** Returns each value that has one part of another type. */
function mistypingsOf(value: unknown): readonly unknown[] {
  const wrong = [null, 7, 'x', [null], { a: null, b: [] }];
  if (Array.isArray(value)) return [...wrong, ...mistypingsOf(value[0]).map((item) => [item])];
  const inside = Object.entries(isMap(value) ? value : {}).flatMap(([name, field]) =>
    mistypingsOf(field).map((other) => ({ ...(value as object), [name]: other })),
  );
  return [...wrong, ...inside];
}

test.each(VALID)('no mistyped field of a $kind causes an internal error', async (valid) => {
  const object = { apiVersion: 'v1', metadata: METADATA, ...valid };
  const bodyOf = (value: unknown, name: string) => JSON.stringify(value).replace('NAME', name);
  await sandbox.call('POST apply', bodyOf(object, 'existing'));
  const failures: string[] = [];
  for (const [index, mistyped] of mistypingsOf(object).entries())
    for (const body of [bodyOf(mistyped, `new-${index}`), bodyOf(mistyped, 'existing')])
      await sandbox.call('POST apply', body).catch((error: Error) => {
        if (!error.message.startsWith('4')) failures.push(`${body}: ${error.message}`);
      });
  expect(failures).toEqual([]);
});
