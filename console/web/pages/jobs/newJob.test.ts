import { expect, test } from '@jest/globals';
import { newJob, newJobFields } from './newJob.ts';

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
