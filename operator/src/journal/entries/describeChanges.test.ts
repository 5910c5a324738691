import { expect, test } from '@jest/globals';
import { describeChanges } from './describeChanges.ts';

type Spec = { readonly [name: string]: unknown };

const containers = (image: string, password: string): Spec => ({
  podTemplate: {
    spec: { containers: [{ name: 'web', image, env: [{ name: 'PASSWORD', value: password }] }] },
  },
});

test.each<[string, Spec, Spec, string]>([
  ['nothing', { a: 1, b: { c: 2 } }, { b: { c: 2 }, a: 1 }, ''],
  ['an amount', { instances: 3 }, { instances: 9 }, 'instances from 3 to 9'],
  ['a pause', {}, { update: { paused: true } }, 'update.paused to true'],
  [
    'an abort',
    { update: { paused: true } },
    { update: { paused: true, abort: '2026-01-01T00:00:00Z' } },
    'update.abort to 2026-01-01T00:00:00Z',
  ],
  [
    'a removed field',
    { update: { paused: true } },
    { update: {} },
    'update.paused from true to none',
  ],
  [
    'a container change (by name, without env values)',
    containers('a:1', 'old'),
    containers('a:2', 'new'),
    'podTemplate.spec.containers.web.image from a:1 to a:2, podTemplate.spec.containers.web.env',
  ],
  [
    'a parameter change (without its value)',
    { parameters: [{ name: 'TOKEN', value: 'old' }] },
    { parameters: [{ name: 'TOKEN', value: 'new' }] },
    'parameters',
  ],
  [
    'a probe header change (without its value)',
    { httpGet: { httpHeaders: [{ name: 'Authorization', value: 'old' }] } },
    { httpGet: { httpHeaders: [{ name: 'Authorization', value: 'new' }] } },
    'httpGet.httpHeaders',
  ],
  ['a list without names', { command: ['a'] }, { command: ['b'] }, 'command'],
  ['a long text', { note: 'a' }, { note: 'b'.repeat(500) }, 'note'],
  ['a removed empty list', { args: [] }, {}, 'args'],
  [
    'a change of many fields',
    {},
    { a: 1, b: 2, c: 3, d: 4, e: 5, f: 6, g: 7 },
    'a to 1, b to 2, c to 3, d to 4, e to 5, 2 more',
  ],
])('%s is described', (_what, before, after, text) => {
  expect(describeChanges(before, after)).toBe(text);
});
