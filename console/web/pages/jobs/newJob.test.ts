import { expect, test } from '@jest/globals';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { copyOf, newJob, newJobFields } from './newJob.ts';

const known = { jobs: ['ServiceJob/default/my-job'], roles: ['shop'] };

test('the example has an unused name and an existing role', () => {
  expect(newJob(newJobFields({}, known))).toMatchObject({
    metadata: { name: 'my-job-2' },
    spec: { role: 'shop' },
  });
});

test('a CronJob with its own image gets neither the example command nor a port', () => {
  const job = newJob(newJobFields({ kind: 'CronJob', image: 'report:1', port: '80' }, known));
  expect(job).toHaveProperty('spec.jobTemplate.spec.template', {
    image: 'report:1',
    resources: { cpus: '100m', mem: '32Mi' },
  });
});

test('the copy of a run has an unused name of a valid length, and belongs to no CronJob', () => {
  const name = 'n'.repeat(40);
  const labels = { 'mezzo.dev/cron-job': 'nightly' };
  const metadata = { name, namespace: 'data', labels, ownerReferences: [{ name: 'nightly' }] };
  const run = { metadata, spec: { role: 'eng' }, status: {} } as unknown as AdhocJobObject;
  const stem = name.slice(0, 36);
  expect(copyOf(run, [`AdhocJob/data/${stem}-2`])).toEqual({
    apiVersion: 'mezzo.dev/v1alpha1',
    kind: 'AdhocJob',
    metadata: { name: `${stem}-3`, namespace: 'data' },
    spec: { role: 'eng' },
  });
});
