import { expect, test } from '@jest/globals';
import type { CronJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { parameterFault } from './parameterFault.ts';

type Spec = CronJobObject['spec'];

const cron = (spec: Partial<Spec>, fixed: readonly string[] = []): Spec => ({
  parameters: [{ name: 'DAY' }],
  jobTemplate: { spec: { role: 'eng', parameters: fixed.map((name) => ({ name, value: '' })) } },
  ...spec,
});
const follower = cron({ after: [{ job: 'fetch' }] });
const many = Array.from({ length: 64 }, (_, index) => `P${index}`);

test.each<[string, Spec, (Spec | undefined)[], string | undefined]>([
  [
    'a value in the template serves as a default',
    cron({ schedule: '@daily' }, ['DAY']),
    [],
    undefined,
  ],
  ['a follower may require a parameter of its parent', follower, [cron({})], undefined],
  [
    'a follower may not require another parameter',
    follower,
    [cron({ parameters: [] })],
    'MissingParameter',
  ],
  ['an unknown parent may still declare the parameter', follower, [undefined], undefined],
  [
    "Mezzo's own variables are refused",
    cron({ parameters: [{ name: 'MEZZO_JOB' }] }),
    [],
    'InvalidParameter',
  ],
  [
    'declared and fixed parameters share one limit',
    cron({ onDemand: true }, many),
    [],
    'InvalidParameter',
  ],
])('%s', (_name, spec, parents, reason) => {
  expect(parameterFault(spec, parents)?.reason).toBe(reason);
});
