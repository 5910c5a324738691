import { describe, expect, test } from '@jest/globals';
import { importMarathon } from './marathon.ts';
import type { Converted } from './types.ts';

const choices = { role: '*' };
const docker = (more: object = {}) => ({
  container: { type: 'DOCKER', docker: { image: 'web:1', ...more } },
});

function only(app: object): Converted {
  const [converted, ...others] = importMarathon({ id: '/shop/web', ...app }, choices);
  expect(others).toEqual([]);
  if (converted === undefined) throw new Error('nothing was converted');
  return converted;
}
const specOf = (app: object): unknown => only({ ...docker(), ...app }).object?.spec;
const templateOf = (app: object): unknown => (specOf(app) as { template: unknown }).template;

test("a minimal app gets Marathon's defaults", () => {
  expect(only(docker())).toEqual({
    source: '/shop/web',
    problems: [],
    notes: [],
    object: {
      apiVersion: 'mezzo.dev/v1alpha1',
      kind: 'ServiceJob',
      metadata: { name: 'shop-web' },
      spec: {
        role: '*',
        instances: 1,
        template: {
          image: 'web:1',
          env: ['PORT', 'PORT0'].map((name) => ({ name, value: '8080' })),
          ports: [{ name: 'port-8080', containerPort: 8080 }],
          resources: { cpus: '1', mem: '128Mi' },
        },
        update: { maxSurge: 1 },
      },
    },
  });
});

describe('finding the apps in a file', () => {
  const sources = (file: unknown) => importMarathon(file, choices).map(({ source }) => source);

  test("resolves relative IDs against the group's ID", () => {
    const groups = [{ id: 'cache', apps: [{ id: 'redis' }, { id: '/own' }] }];
    expect(sources({ id: '/shop', apps: [{ id: 'web' }], groups })).toEqual([
      '/shop/web',
      '/shop/cache/redis',
      '/own',
    ]);
  });

  test('accepts lists and Marathon API responses', () => {
    expect(sources([{ id: 'a' }, { id: 'b' }])).toEqual(['/a', '/b']);
    expect(sources({ apps: [{ id: '/a' }] })).toEqual(['/a']);
    expect(sources({ app: { id: '/a' } })).toEqual(['/a']);
  });

  test('rejects any other content', () => {
    expect(() => sources({ name: 'web' })).toThrow('it has no id');
    expect(() => sources('web')).toThrow('not a Marathon app');
  });
});

describe('conversion fails for', () => {
  test('an app without an image, unless --image is given', () => {
    expect(only({ cmd: 'sleep 60' })).toMatchObject({
      object: undefined,
      problems: [expect.stringContaining('--image')],
    });
    const [chosen] = importMarathon({ id: 'a', cmd: 'sleep' }, { ...choices, image: 'busybox:1' });
    expect(chosen?.object?.spec).toMatchObject({ template: { image: 'busybox:1' } });
  });

  test('an invalid image name', () => {
    expect(only(docker({ image: 'web:prod/latest' })).problems).toHaveLength(1);
    expect(only(docker({ image: 'localhost:5000/web:1' })).problems).toEqual([]);
  });

  test('a Marathon pod', () => {
    expect(only({ containers: [{}, {}] }).problems).toEqual([
      expect.stringContaining('podTemplate'),
    ]);
  });
});

test.each([
  [{ cmd: 'run $A' }, { command: ['/bin/sh', '-c', 'run $A'] }],
  [{ args: ['run', 5] }, { args: ['run', '5'] }],
  [{ cpus: '0.1', mem: 16.5, disk: 0 }, { resources: { cpus: '100m', mem: '17Mi' } }],
  [
    { env: { A: 1, B: 'x' } },
    {
      env: [
        { name: 'A', value: '1' },
        { name: 'B', value: 'x' },
      ],
    },
  ],
  [
    docker({ parameters: [{ key: 'env', value: 'A=b=c' }] }),
    { env: [{ name: 'A', value: 'b=c' }] },
  ],
  [
    { ports: [0] },
    {
      ports: [{ name: 'port-8080', containerPort: 8080 }],
      env: [
        { name: 'PORT', value: '8080' },
        { name: 'PORT0', value: '8080' },
      ],
    },
  ],
  [{ labels: { team: 'a', note: 'two words', HAPROXY_GROUP: 'x' } }, { labels: { team: 'a' } }],
])('%j', (app, expected) => {
  expect(templateOf({ ports: [], ...app })).toMatchObject(expected);
});

describe('health checks', () => {
  const check = (fields: object) =>
    templateOf({ ports: [9000], healthChecks: [{ protocol: 'HTTP', ...fields }] });

  test('tolerate maxConsecutiveFailures minus one failures, because Marathon kills the task at exactly that count', () => {
    expect(check({ maxConsecutiveFailures: 3, path: '/up' })).toMatchObject({
      health: {
        http: { path: '/up', port: 'port-9000' },
        initialDelaySeconds: 0,
        startupSeconds: 300,
        intervalSeconds: 60,
        timeoutSeconds: 20,
        maxConsecutiveFailures: 2,
      },
    });
  });

  test('tolerate the maximum number of failures if the check would never make Marathon kill the task', () => {
    expect(check({ maxConsecutiveFailures: 0 })).toMatchObject({
      health: { maxConsecutiveFailures: 100 },
    });
    expect(check({ protocol: 'MESOS_HTTP', maxConsecutiveFailures: 0 })).toMatchObject({
      health: { maxConsecutiveFailures: 0 },
    });
  });

  test('are dropped with a note if the app does not define the port to check', () => {
    const app = { ...docker(), healthChecks: [{ protocol: 'TCP', portIndex: 3 }] };
    expect(only(app).notes).toEqual([expect.stringContaining('health check is left out')]);
  });
});

test.each([
  [['hostname', 'UNIQUE'], { attribute: 'hostname', operator: 'MaxPerValue', limit: 1 }],
  [
    ['@zone', 'GROUP_BY', '2'],
    { attribute: 'topology.kubernetes.io/zone', operator: 'MaxPerValue', limit: 3 },
  ],
  [['rack', 'CLUSTER', 'r1'], { attribute: 'rack', operator: 'In', values: ['r1'] }],
  [['rack', 'UNLIKE', 'r1|r2'], { attribute: 'rack', operator: 'NotIn', values: ['r1', 'r2'] }],
])('converts the constraint %j', (constraint, expected) => {
  expect(specOf({ instances: 5, constraints: [constraint] })).toMatchObject({
    constraints: [expected],
  });
});

test.each([[['hostname', 'LIKE', 'web.*']], [['rack', 'CLUSTER']]])(
  'drops the unsupported constraint %j with a note',
  (constraint) => {
    const { notes, object } = only({ ...docker(), constraints: [constraint] });
    expect(notes).toEqual([expect.stringContaining('is left out')]);
    expect(object?.spec).not.toHaveProperty('constraints');
  },
);

test('lists all unknown fields in one note', () => {
  const { container } = docker({ pullPolicy: 'x' });
  const app = { container, instnces: 3, backoffSeconds: 1, upgradeStrategy: { after: 2 } };
  expect(only(app).notes).toEqual([
    'container.docker.pullPolicy, instnces, upgradeStrategy.after: unknown, so without effect',
  ]);
});

test('an API export of an app with default values produces no notes', () => {
  const portMappings = [{ containerPort: 80, hostPort: 0, labels: {}, protocol: 'tcp' }];
  const exported = {
    ...docker({ portMappings, forcePullImage: false, privileged: false, parameters: [] }),
    executor: '',
    networks: [{ mode: 'container/bridge' }],
    ports: [10000],
    unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 },
    upgradeStrategy: { maximumOverCapacity: 1, minimumHealthCapacity: 1 },
    killSelection: 'YOUNGEST_FIRST',
    version: '2020-01-01T00:00:00.000Z',
    tasksRunning: 1,
  };
  expect(only(exported).notes).toEqual([]);
});

test("adds a group's notes to each app in the group, and reports the group's Marathon pods", () => {
  const apps = [{ id: 'web', ...docker() }];
  const pods = [{ id: 'two', containers: [{}, {}] }];
  const [web, two] = importMarathon({ id: '/shop', dependencies: ['/db'], apps, pods }, choices);
  expect(web?.notes).toContainEqual(
    expect.stringContaining('dependency /db is not in these files'),
  );
  expect(two).toMatchObject({
    source: '/shop/two',
    problems: [expect.stringContaining('a pod of 2 containers')],
  });
});

test('parses amounts with units, and never replaces an invalid amount with a default', () => {
  expect(templateOf({ cpus: '0,5', mem: '512MB', disk: '1 GB' })).toMatchObject({
    resources: { cpus: '500m', mem: '512Mi', disk: '1024Mi' },
  });
  const healthChecks = [{ protocol: 'TCP', intervalSeconds: '30s' }];
  const app = { ...docker(), ports: [80], mem: '1,024', healthChecks };
  expect(only(app)).toMatchObject({
    object: undefined,
    problems: [
      'mem: "1,024" cannot be read; write 512 or 512MB',
      'healthChecks.intervalSeconds: "30s" cannot be read; write a plain number',
    ],
  });
});

test.each([
  [3, 0.5, { batchSize: 1 }],
  [10, 0.7, { batchSize: 3 }],
  [4, 0, { batchSize: 4 }],
  [3, 0.9, { maxSurge: 1 }],
])(
  'with %d instances, converts a minimumHealthCapacity of %d to update settings',
  (instances, minimumHealthCapacity, update) => {
    const app = { instances, upgradeStrategy: { minimumHealthCapacity } };
    expect((specOf(app) as { update: unknown }).update).toEqual(update);
  },
);

test.each([
  [{ residency: { taskLostBehavior: 'RELAUNCH_AFTER_TIMEOUT' } }, 'residency: an instance waits'],
  [{ backoffSeconds: 10, backoffFactor: 2 }, 'backoffSeconds, backoffFactor: ignored: Mezzo uses'],
  [{ killSelection: 'OLDEST_FIRST' }, 'killSelection: '],
  [
    { unreachableStrategy: { inactiveAfterSeconds: 60 } },
    'unreachableStrategy: ignored: tasks on a lost node',
  ],
  [docker({ pullConfig: { secret: 'x' } }), 'container.docker.pullConfig: make a pull secret'],
  [
    { portDefinitions: [{ port: 80, labels: { VIP_0: '/web:80' } }] },
    'portDefinitions.labels: callers find the job by its name',
  ],
  [{ cmd: 'run', args: ['a'] }, 'args: ignored, because the app also has a cmd'],
  [{ ...docker(), ports: [0, 0] }, 'now fixed: 8080, 8081'],
  [{ user: 'root' }, 'it ran as root: '],
  [{ user: 'web' }, 'it ran as user web: set template.runAsUser'],
])('adds a note for %j', (app, said) => {
  expect(only({ ...docker(), ...app }).notes).toEqual([expect.stringContaining(said)]);
});

test('adds a note when an invalid image is replaced by the --image value', () => {
  const app = { id: 'a', ...docker({ image: 'web:prod/latest' }) };
  expect(importMarathon(app, { role: '*', image: 'web:1' })[0]?.notes).toEqual([
    'web:prod/latest is not a valid image: web:1 is used instead',
  ]);
});

test('sets a PORT variable even if only the health check uses it', () => {
  const command = { value: 'curl localhost:$PORT0' };
  const healthChecks = [{ protocol: 'COMMAND', command }];
  expect(templateOf({ ports: [9000], healthChecks })).toMatchObject({
    env: expect.arrayContaining([{ name: 'PORT0', value: '9000' }]),
  });
});

test('sets the variables of a named port', () => {
  const app = { ...docker(), cmd: 'run $PORTS', portDefinitions: [{ port: 0, name: 'http' }] };
  const env = ['PORT', 'PORT0', 'PORT_HTTP', 'PORTS'].map((name) => ({ name, value: '8080' }));
  expect(only(app).object?.spec['template']).toMatchObject({ env });
});

test('one port number for TCP and UDP gets two names', () => {
  const portDefinitions = ['tcp', 'udp'].map((protocol) => ({ port: 53, protocol }));
  expect(only({ ...docker(), portDefinitions }).object?.spec['template']).toMatchObject({
    ports: [{ name: 'port-53' }, { name: 'port-53-1' }],
  });
});
