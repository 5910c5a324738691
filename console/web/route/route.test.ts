import { expect, test } from '@jest/globals';
import { hrefOf, routeOf, withQuery } from './route.ts';

test.each([
  ['/console/', 'overview', {}],
  ['/console/jobs', 'jobs', {}],
  [
    '/console/jobs/ServiceJob/shop/checkout',
    'job',
    { kind: 'ServiceJob', namespace: 'shop', name: 'checkout' },
  ],
  ['/console/roles', 'roles', {}],
  ['/console/roles/eng/web', 'role', { role: 'eng/web' }],
  ['/console/agents/node-7/', 'agent', { agent: 'node-7' }],
  ['/console/jobs/ServiceJob', 'unknown', {}],
  ['/console/tasks/shop/%E0%A4', 'task', { namespace: 'shop', pod: '%E0%A4' }],
])('the path %s routes to the page %s', (path, page, params) => {
  expect(routeOf(path)).toEqual({ page, params });
});

test('a generated URL parses back to the same route parameters', () => {
  const href = hrefOf('roles/eng/web & co', { tab: 'jobs' });
  expect(href).toBe('/console/roles/eng/web%20%26%20co?tab=jobs');
  expect(routeOf(href.split('?')[0] ?? '').params).toEqual({ role: 'eng/web & co' });
});

test('updating a query preserves unchanged parameters and drops empty ones', () => {
  expect(withQuery('?q=role:eng/web+a%26b&sort=age', { sort: '' })).toBe('?q=role:eng/web+a%26b');
  expect(withQuery('?q=x', { q: undefined })).toBe('');
});
