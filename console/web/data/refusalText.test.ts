import { expect, test } from '@jest/globals';
import { rightText } from '../actions/rightText.ts';
import { refusalText } from './refusalText.ts';

test("rewrites a Forbidden message in the console's format for missing permissions", () => {
  const said =
    'pods "web-0-0" is forbidden: User "ana" cannot get resource "pods/log" in API group "" in the namespace "shop"';
  const right = { verb: 'get', group: '', resource: 'pods', subresource: 'log', namespace: 'shop' };
  expect(refusalText(said)).toBe(`You may not: ${rightText({ ...right, verb: 'get' })}`);
});

test('omits the namespace for a cluster-scoped request', () => {
  const said =
    'maintenancewindows.mezzo.dev is forbidden: User "ana" cannot list resource "maintenancewindows" in API group "mezzo.dev" at the cluster scope';
  expect(refusalText(said)).toBe('You may not: list maintenancewindows.mezzo.dev');
});

test('explains an invalid name without its regular expression, and keeps other faults', () => {
  const said = `ServiceJob.mezzo.dev "My Job" is invalid: [metadata.name: Invalid value: "My Job": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?'), spec.template.resources: Invalid value: "object": cpus must be a quantity]`;
  expect(refusalText(said)).toBe(
    `ServiceJob.mezzo.dev "My Job" is invalid: [metadata.name: Invalid value: "My Job": use lower-case letters and digits, with "-" between them, spec.template.resources: cpus must be a quantity]`,
  );
});

test('leaves other messages unchanged', () => {
  expect(refusalText('spec.instances: must be a number')).toBe('spec.instances: must be a number');
});
