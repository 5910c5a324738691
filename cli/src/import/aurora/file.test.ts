import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Converted } from '../types.ts';
import { importAurora } from './file.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'mezzo-aurora-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const choices = { role: '*', image: 'base:1' };

function read(text: string, bind: { readonly [name: string]: string } = {}): readonly Converted[] {
  const file = join(folder, 'job.aurora');
  writeFileSync(file, text);
  return importAurora(file, { ...choices, bind });
}
const specOf = (text: string): unknown => read(text)[0]?.object?.spec;

const HELLO = `
hello = Process(name = 'hello', cmdline = """
    while true; do
      echo hi  # no comment
    done
""")
task = Task(processes = [hello], resources = Resources(cpu = 0.5, ram = 64*MB, disk = 1*GB))
`;

test('converts a Service to a ServiceJob', () => {
  const [converted] = read(
    `${HELLO}jobs = [Service(cluster = 'c', role = 'www', environment = 'prod', name = 'hello_web', task = task, instances = 3, tier = 'preferred')]`,
  );
  expect(converted?.object).toMatchObject({
    kind: 'ServiceJob',
    metadata: { name: 'hello-web', labels: { environment: 'prod' } },
    spec: {
      role: 'www',
      instances: 3,
      tier: 'production',
      template: {
        command: ['/bin/sh', '-c', 'while true; do\n  echo hi  # no comment\ndone'],
        resources: { cpus: '500m', mem: '64Mi', disk: '1024Mi' },
      },
      update: { watchSeconds: 45 },
    },
  });
});

test('converts examples/jobs/pool.aurora to a job with all its processes', () => {
  const [converted] = importAurora('examples/jobs/pool.aurora', { ...choices, bind: {} });
  const processes = ['fetch', 'start', 'watch', 'logdir', 'rotate', 'tidy'].map((name) => ({
    name,
  }));
  expect(converted?.object).toMatchObject({
    kind: 'ServiceJob',
    spec: { template: { processes } },
  });
});

test.each([
  ['batch_size = 3', { batchSize: 3 }],
  ['batch_size = 3, wait_for_batch_completion = True', { batchSize: 3, waitForBatch: true }],
  ['update_strategy = QueueUpdateStrategy(batch_size = 3)', { batchSize: 3 }],
  [
    'update_strategy = BatchUpdateStrategy(batch_size = 4, autopause_after_batch = True)',
    {
      batchSize: 4,
      waitForBatch: true,
      steps: [
        { instances: 4, approval: true },
        { instances: 8, approval: true },
      ],
    },
  ],
  [
    'update_strategy = VariableBatchUpdateStrategy(batch_sizes = [1, 4])',
    {
      batchSize: 4,
      waitForBatch: true,
      steps: [{ instances: 1 }, { instances: 5 }, { instances: 9 }],
    },
  ],
])('preserves the update batches of %s', (config, update) => {
  const [converted] = read(
    `${HELLO}jobs = [Service(name = 'a', task = task, instances = 10, update_config = UpdateConfig(${config}))]`,
  );
  const rest = {
    watchSeconds: 45,
    maxPerInstanceFailures: 0,
    maxFailedInstances: 0,
    rollbackOnFailure: true,
  };
  const spec = converted?.object?.spec as { readonly update: object } | undefined;
  expect(spec?.update).toEqual({ ...rest, ...update });
  expect(converted?.notes).toEqual([]);
});

test('adds a note if a job has no port for the calls of its lifecycle', () => {
  const lifecycle = 'lifecycle = LifecycleConfig(http = HttpLifecycleConfig())';
  const [converted] = read(`${HELLO}jobs = [Service(name = 'a', task = task, ${lifecycle})]`);
  expect(converted?.notes).toContainEqual(expect.stringContaining('SIGTERM'));
});

test('a cron job kills its previous run by default, as in Aurora', () => {
  const cron = (more: string) =>
    specOf(`${HELLO}jobs = [Job(name = 'a', task = task, cron_schedule = '0 5 * * *'${more})]`);
  expect(cron('')).toMatchObject({ collisionPolicy: 'KillExisting', catchUp: 'Skip' });
  expect(cron(", cron_collision_policy = 'CANCEL_NEW'")).toMatchObject({
    collisionPolicy: 'CancelNew',
  });
});

describe('Python in Aurora files', () => {
  test('evaluates strings, lists, arithmetic and re-invoked templates', () => {
    const spec = specOf(`
base = '%s' % 'run'
command = ' '.join([base, '--port={{thermos.ports[http]}}', '--as={}'.format('me')]) + \\
  ' --shard={{mesos.instance}}'
template = Service(name = 'a', task = SimpleTask('a', command))
jobs = [template(instances = 1 + 2 * 2),]
`);
    expect(spec).toMatchObject({
      instances: 5,
      template: {
        command: ['/bin/sh', '-c', 'run --port=8080 --as=me --shard=$MEZZO_INSTANCE'],
        ports: [{ name: 'http', containerPort: 8080 }],
      },
    });
  });

  test.each([
    ['def f():\n  return 1', ':2: `def` is not supported'],
    ['x = [n for n in range(3)]', ':2: '],
    ["x = open('/etc/passwd').read()", ':2: '],
    ["x = 'a'.upper()", ':2: .upper is not supported'],
    ["x = Job(\n  name = 'a'\n  role = 'b')", ':3: a comma or ) is missing after a'],
    ["x = 'a", ':2: the string that begins here'],
    ["x = '%(a)s' % {'b': 1}", ':2: this string cannot be formatted'],
  ])('rejects code that would have to be executed: %s', (text, said) => {
    expect(() => read(`\n${text}\njobs = []`)).toThrow(said);
  });

  test('include() reads only files in the same folder', () => {
    writeFileSync(join(folder, 'base.aurora'), "owner = 'ops'\n");
    const including = (file: string) =>
      read(
        `include('${file}')\njobs = [Service(role = owner, name = 'a', task = SimpleTask('a', 'b'))]`,
      );
    expect(including('base.aurora')[0]?.object?.spec).toMatchObject({ role: 'ops' });
    for (const file of ['../base.aurora', '/etc/passwd', 'a/b.aurora'])
      expect(() => including(file)).toThrow('only files in the same folder');
    expect(() => including('job.aurora')).toThrow('too many files');
  });
});

test('lists unbound names, and takes their values from --bind', () => {
  const text =
    "jobs = [Service(name = 'a', role = '{{who}}', task = SimpleTask('a', 'run {{what}}'))]";
  expect(read(text)[0]?.problems).toEqual([
    expect.stringContaining('--bind NAME=VALUE: who, what'),
  ]);
  expect(read(text, { who: 'ops', what: 'it' })[0]?.object?.spec).toMatchObject({ role: 'ops' });
});

test('parses amounts from --bind with units and decimal commas', () => {
  const text = `
resources = Resources(cpu = '{{cpus}}', ram = '{{ram}}', disk = 1*GB)
task = Task(processes = [Process(name = 'a', cmdline = 'run')], resources = resources)
jobs = [Service(name = 'a', task = task)]`;
  expect(read(text, { cpus: '0,5', ram: '4GB' })[0]?.object?.spec).toMatchObject({
    template: { resources: { cpus: '500m', mem: '4096Mi', disk: '1024Mi' } },
  });
  expect(read(text, { cpus: '1', ram: 'much' })[0]?.problems).toEqual([
    'task.resources.ram: "much" cannot be read; write 512MB',
  ]);
});

test('assigns a number to a port that appears only in a --bind value', () => {
  const service = "jobs = [Service(name = 'a', task = SimpleTask('a', 'run {{more}}'))]";
  const [converted] = read(service, { more: '--port={{thermos.ports[http]}}' });
  expect(converted?.object?.spec).toMatchObject({
    template: { command: ['/bin/sh', '-c', 'run --port=8080'] },
  });
});

describe('notes about Aurora features that Mezzo lacks', () => {
  const of = (more: string, resources = '') =>
    read(
      `task = Task(processes = [Process(name = 'a', cmdline = 'run {{more}}')],
  resources = Resources(cpu = 1, ram = 64*MB${resources}))
jobs = [Service(name = 'a', task = task, ${more})]`,
      { more: '--port={{thermos.ports[http]}}' },
    )[0];

  test.each([
    [
      "container = Docker(image = 'a:1', parameters = [Parameter(name = 'cap', value = 'x')])",
      'unsupported Docker parameters: cap=x',
    ],
    [
      "container = Mesos(volumes = [Volume(container_path = '/a', host_path = '/b', mode = 'RO')])",
      'volume /a: host directories are not mounted',
    ],
    ['update_config = UpdateConfig(pulse_interval_secs = 60)', 'pulses: give spec.update.pulse'],
    [
      "health_check_config = HealthCheckConfig(min_consecutive_successes = 3), announce = Announcer(portmap = {'health': 'http'})",
      'health_check_config.min_consecutive_successes: one successful check marks a task healthy',
    ],
    ["contact = 'ops@example.com'", 'contact: Mezzo sends no email'],
    ['update_config = UpdateConfig(wait = True)', 'update_config.wait: unknown'],
  ])('%s', (more, said) => {
    expect(of(more)?.notes).toContainEqual(expect.stringContaining(said));
  });

  test('notes that a dynamically assigned port becomes a fixed port', () => {
    const service = "jobs = [Service(name = 'a', task = SimpleTask('a', '{{thermos.ports[x]}}'))]";
    expect(read(service)[0]?.notes).toEqual([expect.stringContaining('now fixed: 8080')]);
  });

  test('notes that an image tag is not resolved to a digest', () => {
    const docker = "container = Docker(image = '{{docker.image[library/python][3.9]}}')";
    expect(of(docker)?.notes).toContainEqual(
      expect.stringContaining('pin the image as library/python@sha256:'),
    );
  });

  test('drops disk and GPUs from a revocable job, with a note', () => {
    const lent = of("tier = 'revocable'", ', disk = 1*GB, gpu = 1');
    expect(lent?.object?.spec).toMatchObject({
      tier: 'revocable',
      template: { resources: { cpus: '1', mem: '64Mi' } },
    });
    expect(lent?.object?.spec).not.toHaveProperty('template.resources.disk');
    expect(lent?.object?.spec).not.toHaveProperty('template.resources.gpus');
    expect(lent?.notes).toContainEqual(expect.stringContaining('disk and gpus are left out'));
    expect(of("tier = 'preemptible'", ', disk = 1*GB')?.object?.spec).toHaveProperty(
      'template.resources.disk',
    );
  });
});

test.each([
  ['CountSlaPolicy(count = 2)', false],
  ['CountSlaPolicy(count = 3)', true],
  ['PercentageSlaPolicy(percentage = 95)', true],
])(
  'converts %s for 3 instances to minAvailable 2 (adds a note about lowering it: %s)',
  (policy, isLowered) => {
    const [converted] = read(
      `${HELLO}jobs = [Service(name = 'web', task = task, instances = 3, sla_policy = ${policy})]`,
    );
    expect(converted?.object?.spec).toMatchObject({ sla: { minAvailable: 2 } });
    expect(converted?.notes.some((note) => note.includes('lowered from 3 to 2'))).toBe(isLowered);
  },
);
