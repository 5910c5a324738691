import { expect, test } from '@jest/globals';
import type { JobObject } from '../objects.ts';
import { effectOf } from './effect.ts';

const job = (spec: object = {}, kind = 'ServiceJob', status: object = {}): JobObject => ({
  kind,
  metadata: { name: 'web' },
  spec: { role: 'shop', instances: 3, ...spec },
  status: { numbers: '0-2', ...status },
});
const template = { image: 'web:2' };

test.each<[string, JobObject | undefined, JobObject, string]>([
  ['a new job', undefined, job(), 'is new: 3 instances will start'],
  ['nothing', job(), job(), 'no instance restarts'],
  ['a new image', job(), job({ template }), 'instances 0-2 will restart, 1 at a time'],
  [
    'a new image in large steps',
    job(),
    job({ template, update: { batchSize: 2 } }),
    'instances 0-2 will restart, 2 at a time',
  ],
  [
    'a restart',
    job(),
    job({ update: { restart: 'x' } }),
    'instances 0-2 will restart, 1 at a time',
  ],
  [
    'a new image while updates are paused',
    job(),
    job({ template, update: { paused: true } }),
    'instances 0-2 will restart once spec.update.paused is cleared',
  ],
  [
    'a new image of a job that was sent back',
    job({ update: { revision: 4 } }),
    job({ template, update: { revision: 4 } }),
    "no instance restarts: the manifest's spec.update.revision keeps the job at revision 4",
  ],
  [
    'a new image while some instances have another one',
    job({}, 'ServiceJob', { update: { state: 'ROLL_FORWARD_PAUSED', updatedInstances: 1 } }),
    job({ template }),
    'instances with another template will restart, 1 at a time',
  ],
  [
    'an earlier revision',
    job(),
    job({ update: { revision: 4 } }),
    'instances 0-2 will restart, 1 at a time',
  ],
  [
    'new constraints',
    job(),
    job({ constraints: [{ attribute: 'rack', operator: 'Exists' }] }),
    'only instances that break the new constraints or are not ready will restart, 1 at a time',
  ],
  ['more', job(), job({ instances: 5 }), 'no instance restarts; 2 instances more will start'],
  ['less', job(), job({ instances: 2 }), 'no instance restarts; 1 instance will stop'],
  ['an AdhocJob', job({}, 'AdhocJob'), job({}, 'AdhocJob'), 'its tasks continue unchanged'],
])('%s', (_what, before, after, effect) => {
  expect(effectOf(before, after)).toBe(effect);
});
