import { expect, test } from '@jest/globals';
import { report } from '../report.ts';
import type { Converted } from '../types.ts';
import { separateByEnvironment } from './environments.ts';

const job = (name: string, environment?: string): Converted => ({
  source: name,
  problems: [],
  notes: [],
  object: {
    apiVersion: 'mezzo.dev/v1alpha1',
    kind: 'ServiceJob',
    metadata: { name, labels: environment === undefined ? undefined : { environment } },
    spec: {},
  },
});
const namespacesOf = (jobs: readonly Converted[]) =>
  separateByEnvironment(jobs).map(({ object }) => object?.metadata.namespace);

test('jobs with the same name in two environments go to separate namespaces', () => {
  const jobs = [job('web', 'prod'), job('web', 'test'), job('db', 'prod')];
  expect(namespacesOf(jobs)).toEqual(['prod', 'test', undefined]);
  const { objects, said, failed } = report(separateByEnvironment(jobs));
  expect([objects.length, failed]).toEqual([3, false]);
  expect(said).toContain('namespace test, which must exist');
});

test('two jobs with the same name are an error if they have the same environment or no environment', () => {
  expect(report(separateByEnvironment([job('web', 'prod'), job('web', 'prod')])).failed).toBe(true);
  expect(report(separateByEnvironment([job('web'), job('web')])).failed).toBe(true);
});
