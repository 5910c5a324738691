import { expect, test } from '@jest/globals';
import { Fields } from './fields.ts';
import { importSingularity } from './singularity.ts';
import { scheduleOf } from './singularitySchedule.ts';
import { Findings } from './types.ts';

const deploy = {
  deploy: {
    requestId: 'Nightly',
    command: 'run',
    containerInfo: { docker: { image: 'job:1' } },
    resources: { cpus: 0.5, memoryMb: 100 },
  },
};
const request = { id: 'Nightly', quartzSchedule: '0 30 2 ? * 2-6', numRetriesOnFailure: 3 };

test('combines a Singularity request and its deploy into one job, whichever comes first', () => {
  for (const files of [
    [request, deploy],
    [deploy, request],
  ])
    expect(importSingularity(files, { role: '*' })).toMatchObject([
      {
        problems: [],
        object: {
          kind: 'CronJob',
          metadata: { name: 'nightly' },
          spec: { schedule: '30 2 * * 1-5', jobTemplate: { spec: { maxRetries: 3 } } },
        },
      },
    ]);
});

test.each(['deploy', 'activeDeploy'])(
  'accepts one file that contains both a request and its %s field',
  (name) => {
    const both = { request, [name]: deploy.deploy, state: 'ACTIVE' };
    expect(importSingularity([both], { role: '*' })).toMatchObject([
      { problems: [], object: { kind: 'CronJob', metadata: { name: 'nightly' } } },
    ]);
  },
);

test('rejects a request without a deploy', () => {
  expect(importSingularity([request], { role: '*' })).toMatchObject([
    { object: undefined, problems: [expect.stringContaining('deploy')] },
  ]);
});

test.each([
  ['0 */3 * * * ?', '*/3 * * * *'],
  ['*/5 * * * *', '*/5 * * * *'],
  ['0 0 12 ? * MON-FRI', '0 12 * * MON-FRI'],
  ['0 0 12 L * ?', '0 12 L * *'],
])('%s → %s', (quartz, cron) => {
  expect(scheduleOf(new Fields({ schedule: quartz }), new Findings())).toBe(cron);
});

test.each([
  { schedule: '0 0 12 ? * 6#3' },
  { schedule: 'DTSTART=20260101T000000Z RRULE:FREQ=DAILY;INTERVAL=3' },
  { schedule: 'RRULE:X', scheduleType: 'RFC5545' },
])('reports an error for a schedule that cron cannot express: %j', (timed) => {
  const findings = new Findings();
  scheduleOf(new Fields(timed), findings);
  expect(findings.problems).toHaveLength(1);
});

const notesOf = (more: object) =>
  importSingularity([request, { deploy: { ...deploy.deploy, ...more } }], { role: '*' })[0]?.notes;

test('uses the startup delay as the initial delay, and the startup timeout as the startup time', () => {
  const resources = { numPorts: 1 };
  const healthcheck = { uri: '/', startupDelaySeconds: 40, startupTimeoutSeconds: 600 };
  const service = { deploy: { ...deploy.deploy, resources, healthcheck } };
  const [converted] = importSingularity([service], { role: '*' });
  expect(converted?.object?.spec).toMatchObject({
    template: { health: { initialDelaySeconds: 40, startupSeconds: 600 } },
  });
});

test('adds a note about host ports', () => {
  const portMappings = [{ containerPort: 8080, hostPortType: 'FROM_OFFER', hostPort: 0 }];
  const containerInfo = { docker: { image: 'job:1', portMappings } };
  expect(notesOf({ containerInfo })).toEqual([expect.stringContaining('host ports')]);
});

test.each([
  [{ containerInfo: { docker: { image: 'job:1', privileged: true } } }, 'privileged: '],
  [
    { containerInfo: { docker: { image: 'job:1', parameters: { cap: 'x', net: 'y' } } } },
    'unsupported Docker parameters: cap=x, net=y',
  ],
  [
    { loadBalancerDomains: ['a'], loadBalancerGroups: ['b'] },
    'loadBalancerDomains, loadBalancerGroups: use spec.discovery',
  ],
  [{ healthcheckMaxRetry: 3 }, 'healthcheckMaxRetry: unknown, so without effect'],
])('adds a note for %j', (more, said) => {
  expect(notesOf(more)).toEqual([expect.stringContaining(said)]);
});

const templateOf = (more: object): unknown => {
  const service = { deploy: { ...deploy.deploy, resources: { numPorts: 1 }, ...more } };
  return importSingularity([service], { role: '*' })[0]?.object?.spec['template'];
};

test('keeps labels and Docker environment variables', () => {
  const dockerParameters = [{ key: 'env', value: 'A=1' }];
  const containerInfo = { docker: { image: 'job:1', dockerParameters } };
  expect(templateOf({ containerInfo, labels: { team: 'a' } })).toMatchObject({
    labels: { team: 'a' },
    env: expect.arrayContaining([{ name: 'A', value: '1' }]),
  });
});

test('drops an HTTPS health check, because no task would pass it', () => {
  const healthcheck = { uri: '/', protocol: 'HTTPS', intervalSeconds: 3 };
  expect(templateOf({ healthcheck })).not.toHaveProperty('health');
  expect(notesOf({ resources: { numPorts: 1 }, healthcheck })).toContainEqual(
    expect.stringContaining('HTTPS checks need a podTemplate'),
  );
});

test('reads the top-level health check fields of older deploys', () => {
  const old = { healthcheckUri: '/up', healthcheckIntervalSeconds: 7, healthcheck: null };
  expect(templateOf(old)).toMatchObject({
    health: { http: { path: '/up' }, intervalSeconds: 7, timeoutSeconds: 5 },
  });
});

test.each([
  [{ schedule: '0 0 9 * * 1' }, '0 9 * * 1'],
  [{ schedule: '0 0 9 ? * 1', scheduleType: 'QUARTZ' }, '0 9 * * 0'],
  [{ schedule: '0 9 15 * 1' }, '0 9 * * 1'],
])('the days of %j become %s', (timed, cron) => {
  expect(scheduleOf(new Fields(timed), new Findings())).toBe(cron);
});

const jobOf = (fields: object, state?: string, command = 'run') => {
  const file = {
    request: { id: 'Nightly', ...fields },
    state,
    activeDeploy: { ...deploy.deploy, command },
  };
  return importSingularity([file], { role: '*' })[0];
};

test.each([
  ['report -v', 'report -v $ARGS', 1],
  ['sh -c', 'sh -c "$ARGS"', 1],
  ['a; b', 'a; b', 0],
])(
  'an ON_DEMAND request for `%s` is stored, and each run is one task of `%s`',
  (command, line, parameters) => {
    const job = jobOf({ requestType: 'ON_DEMAND', instances: 5 }, undefined, command);
    expect(job?.object).toMatchObject({
      kind: 'CronJob',
      spec: {
        onDemand: true,
        collisionPolicy: 'Allow',
        jobTemplate: { spec: { template: { command: ['/bin/sh', '-c', line] } } },
      },
    });
    expect(job?.object?.spec['parameters'] ?? []).toHaveLength(parameters);
    expect(job?.object).not.toHaveProperty('spec.jobTemplate.spec.instances');
    expect(job?.notes.join()).toContain('no longer limited to 5');
  },
);

test.each([
  [{ schedule: '0 3 * * *' }, { suspend: true }],
  [{ requestType: 'WORKER', instances: 3 }, { instances: 0 }],
  [{ requestType: 'RUN_ONCE' }, { onDemand: true, suspend: true }],
])('the paused request %j does not start', (fields, spec) => {
  expect(jobOf(fields, 'PAUSED')?.object?.spec).toMatchObject(spec);
  expect(jobOf(fields, 'PAUSED')?.notes.join()).toContain('it was PAUSED');
});

test('names the settings that would have changed how a task runs', () => {
  const notes = jobOf({ requestType: 'WORKER', bounceAfterScale: true })?.notes;
  expect(notes).toContainEqual(expect.stringContaining('bounceAfterScale: scaling restarts no'));
});
