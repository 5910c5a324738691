import { expect, test } from '@jest/globals';
import { Fields } from './fields.ts';

const pathsOf = (places: readonly { readonly path: string }[]) => places.map(({ path }) => path);

test('reports unread fields at every depth, except empty values', () => {
  const app = new Fields({
    id: 'a',
    cpus: 1,
    ports: [],
    strategy: { after: 0, next: null },
    container: { image: 'a:1', pull: { secret: 'x' }, mounts: [{ at: '/a', from: '/b' }] },
    env: { A: 1 },
    volumes: [{ at: '/c' }],
  });
  app.text('id');
  const container = app.at('container');
  for (const mount of container.objects('mounts')) mount.text('at');
  app.at('env').all();
  for (const volume of app.objects('volumes')) volume.skip();
  expect(pathsOf(app.unread())).toEqual([
    'cpus',
    'container.image',
    'container.pull',
    'container.mounts.from',
  ]);
  app.at('container').text('image');
  expect(pathsOf(app.unread())).not.toContain('container.image');
});

test('a field still counts as unread after peek(), or after a read with the wrong type', () => {
  const job = new Fields({ a: 'x', b: 'yes', c: 'word', d: { e: 1 } });
  expect([job.has('a'), job.peek('a'), job.isTrue('b'), job.list('c'), job.text('d')]).toEqual([
    true,
    'x',
    false,
    [],
    undefined,
  ]);
  expect(pathsOf(job.unread())).toEqual(['a', 'b', 'c', 'd']);
});

test('a string in a list of objects is reported as unread', () => {
  const job = new Fields({ variables: ['A=1', { name: 'B' }] });
  for (const variable of job.objects('variables')) variable.text('name');
  expect(job.unread()).toEqual([{ path: 'variables', value: ['A=1'] }]);
});

test('booleans may be written as text', () => {
  const job = new Fields({ on: 'true', off: 'False', none: null });
  expect(['on', 'off', 'none'].map((name) => job.flag(name))).toEqual([true, false, undefined]);
});

test('an invalid number is an error, and a missing number is not', () => {
  const job = new Fields({ mem: '1,024', cpus: null, checks: [{ every: '5s' }], ports: [1, 'x'] });
  expect([job.amount('mem', 'mebibytes'), job.number('cpus')]).toEqual([undefined, undefined]);
  expect(job.objects('checks').map((check) => check.number('every'))).toEqual([undefined]);
  expect(job.numbers('ports')).toEqual([1]);
  expect(job.faults()).toEqual([
    { path: 'mem', value: '1,024', write: '512 or 512MB' },
    { path: 'ports', value: 'x', write: 'a plain number' },
    { path: 'checks.every', value: '5s', write: 'a plain number' },
  ]);
});

test('an unbound template variable is not reported as an invalid number', () => {
  const fill = (text: string) => text.replace('{{a}}', '4GB');
  const job = new Fields({ a: '{{a}}', b: '{{b}}' }, fill);
  expect([job.amount('a', 'bytes'), job.amount('b', 'bytes')]).toEqual([4096, undefined]);
  expect(job.faults()).toEqual([]);
});
