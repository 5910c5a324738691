import { expect, test } from '@jest/globals';
import { importChronos } from './chronos.ts';

const now = new Date('2026-06-01T00:00:00Z');
const of = (job: object) =>
  importChronos(
    { name: 'a_job', command: 'run', container: { image: 'job:1' }, ...job },
    { role: '*' },
    now,
  );

test('a one-time job becomes an AdhocJob, and a repeating job a CronJob', () => {
  expect(of({ schedule: 'R1//PT1M' })).toMatchObject([
    { object: { kind: 'AdhocJob', metadata: { name: 'a-job' }, spec: { maxRetries: 2 } } },
  ]);
  expect(of({ schedule: 'R/2026-01-01T05:30:00Z/P1D', epsilon: 'PT5M' })).toMatchObject([
    {
      object: {
        kind: 'CronJob',
        spec: { schedule: '30 5 * * *', timeZone: 'Etc/UTC', startingDeadlineSeconds: 300 },
      },
    },
  ]);
});

test.each([
  ['2026-01-01T00:00:00+02:00', undefined, '0 22 * * *', 'Etc/UTC'],
  ['2026-01-01T20:30:00.000-0530', undefined, '0 2 * * *', 'Etc/UTC'],
  ['2026-01-01T00:00:00+02:00', 'PST', '0 0 * * *', 'America/Los_Angeles'],
])(
  'a start at %s in time zone %s becomes the schedule %s',
  (start, scheduleTimeZone, schedule, timeZone) => {
    expect(of({ schedule: `R/${start}/P1D`, scheduleTimeZone })).toMatchObject([
      { object: { spec: { schedule, timeZone } } },
    ]);
  },
);

test('a schedule that needs several lines of cron becomes several jobs', () => {
  const names = of({ schedule: 'R/2026-01-01T00:00:00Z/PT90M' }).map(
    ({ object }) => object?.metadata.name,
  );
  expect(names).toEqual(['a-job', 'a-job-2']);
});

test('a schedule that cron cannot express at all is not converted', () => {
  expect(of({ schedule: 'R/2026-01-01T00:00:00Z/PT7H' })).toMatchObject([
    { object: undefined, problems: [expect.stringContaining('cron cannot express')] },
  ]);
});

test('suspends a job if its start is in the future or it has no runs left', () => {
  for (const schedule of ['R/2026-09-01T00:00:00Z/P1D', 'R0/2026-01-01T00:00:00Z/P1D'])
    expect(of({ schedule })).toMatchObject([{ object: { spec: { suspend: true } } }]);
});

test('warns that a one-time job runs as soon as it is applied, even if it was scheduled for later', () => {
  const notes = (job: object) => of(job)[0]?.notes.join();
  expect(notes({ schedule: 'R1/2026-09-01T00:00:00Z/PT1M' })).toContain('due at 2026-09-01');
  expect(notes({ schedule: 'R1/2026-01-01T00:00:00Z/PT1M' })).toBe('');
});

test('converts constraints that list literal values', () => {
  const constraints = [
    ['rack', 'EQUALS', 'a'],
    ['hostname', 'UNLIKE', 'one|two'],
    ['rack', 'LIKE', 'a.*'],
  ];
  const [converted] = of({ schedule: 'R1//PT1M', constraints });
  expect(converted?.object?.spec['constraints']).toEqual([
    { attribute: 'rack', operator: 'In', values: ['a'] },
    { attribute: 'hostname', operator: 'NotIn', values: ['one', 'two'] },
  ]);
  expect(converted?.notes).toContainEqual(expect.stringContaining('rack LIKE a.* is left out'));
});

test('rejects a file that is not a Chronos job', () => {
  expect(of({ schedule: '0 * * * *' })[0]?.problems).toHaveLength(1);
});

test('adds notes for unsupported fields', () => {
  const job = { schedule: 'R1//PT1M', owner: 'ops@example.com', highPriority: true };
  expect(of(job)[0]?.notes).toEqual([
    expect.stringContaining('owner: '),
    'highPriority: set spec.priority',
  ]);
});

test.each([
  [{ schedule: 'R/2020-01-01T03:00:00Z/PT300S' }, { schedule: '*/5 * * * *' }],
  [{ schedule: 'R/2999-01-01T03:00:00Z/P1D' }, { onDemand: true }],
  [
    { schedule: 'R1//PT1M', disabled: true },
    { onDemand: true, suspend: true },
  ],
  [{ cpus: 0, mem: 0 }, { template: { resources: { cpus: '100m', mem: '128Mi' } } }],
])('%j becomes %j', (job, spec) => {
  expect(of(job)).toMatchObject([{ object: { spec } }]);
});

test('says that cron has no seconds', () => {
  expect(of({ schedule: 'R//PT30S' })[0]?.problems.join()).toContain('only at full minutes');
});
