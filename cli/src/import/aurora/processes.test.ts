import { execFileSync } from 'node:child_process';
import { describe, expect, test } from '@jest/globals';
import type { ProcessTemplate } from '../../../../common/model/processes/plan.ts';
import { importAurora } from './file.ts';

const PRELUDE = `
p = Process(cmdline = 'run {{name}}')
a = p(name = 'a'); b = p(name = 'b'); c = p(name = 'c'); d = p(name = 'd')
web = Process(name = 'web', cmdline = 'serve {{thermos.ports[health]}}')
small = Task(resources = Resources(cpu = 1, ram = 64*MB))
large = Task(resources = Resources(cpu = 2, ram = 32*MB))
`;

function convert(task: string, more = '') {
  const text = `${PRELUDE}jobs = [Service(name = 'job', task = ${task}, ${more})]`;
  const [job] = importAurora('job.aurora', { role: '*', image: 'base:1' }, () => text);
  const template = job?.object?.spec['template'] as ProcessTemplate & { command: string[] };
  return { template, notes: job?.notes.join('\n'), problems: job?.problems };
}

test.each([
  ['Task(processes = [a, b])', 'a b'],
  ['SequentialTask(processes = [a, b, c])', 'a b<a c<b'],
  ['SequentialTask(processes = [a, b(daemon = True)], max_concurrency = 1)', 'a b<a'],
  ['Tasks.sequential(Task(processes = [b, a]))', 'b a<b'],
  ["Task(processes = [a, b], constraints = [Constraint(order = ['b', a.name()])])", 'b a<b'],
  [
    'Task(processes = [d, c, b, a], constraints = order(a, b, d) + order(a, c, d))',
    'a b<a c<a d<b<c',
  ],
  ['Task(processes = [a, b], constraints = order(*[a, b]) + order(c, d))', 'a b<a'],
  [
    'Tasks.concat(Task(processes = [a, b]), Task(processes = [c]), small(processes = [d]))',
    'a b c<a<b d<c',
  ],
  ['combine_tasks(SequentialTask(processes = [a, b]), small(processes = [a, c]))', 'a b<a c'],
  ["SequentialTask(processes = [p(name = 'set up'), a])", 'set_up a<set_up'],
])('%s has the order %s', (task, expected) => {
  const { processes = [] } = convert(task).template;
  expect(processes.map(({ name, after = [] }) => [name, ...after].join('<')).join(' ')).toBe(
    expected,
  );
});

test.each([
  ['concat', { resources: { cpus: '2', mem: '64Mi' }, killGraceSeconds: 60 }],
  ['combine', { resources: { cpus: '3', mem: '96Mi' }, killGraceSeconds: 30 }],
])('Tasks.%s merges resources and waits as Aurora does', (how, expected) => {
  expect(
    convert(`Tasks.${how}(small(processes = [a]), large(processes = [b]))`).template,
  ).toMatchObject(expected);
});

test.each([
  ['[a, b, c], constraints = order(a, b, c) + order(b, a)', 'cycle (a after b after a)'],
  ['[a], constraints = order(a, a)', 'cycle (a after a)'],
  ['[a(daemon = True), b], constraints = order(a, b)', 'process b follows a daemon'],
  ['[a, b(final = True)], constraints = order(a, b)', 'process b mixes final and ordinary'],
  ['[a(daemon = True), b], max_concurrency = 1', 'above the number of daemons'],
  ['[a, b, a]', 'process a is listed twice'],
  ['[a, b], constraints = order(a, c)', 'an order names c,'],
  ['[a, b], constraints = [order(a, b)]', 'constraints of its task cannot be read'],
  ['[a(ephemeral = True)]', 'neither ephemeral nor final'],
  ["[Process(name = 'a')]", 'process a needs both a name and a cmdline'],
  ['[a(max_failures = -1)]', 'processes[0].maxFailures -1: must be from 0'],
])('refuses the processes %s', (fields, problem) => {
  expect(convert(`Task(processes = ${fields})`).problems).toEqual([
    expect.stringContaining(problem),
  ]);
});

test('keeps all flags and limits, including 0 for no limit', () => {
  const { template } =
    convert(`Task(max_failures = 0, max_concurrency = 2, finalization_wait = 900, processes = [
    a(max_failures = 0, min_duration = 0), b(daemon = True, ephemeral = True), c(final = True), d])`);
  expect(template).toMatchObject({
    processes: [
      { name: 'a', shell: 'run a', maxFailures: 0, minDurationSeconds: 0 },
      { name: 'b', daemon: true, ephemeral: true },
      { name: 'c', final: true },
      { name: 'd' },
    ],
    runner: { maxFailures: 0, maxConcurrency: 2, finalizationSeconds: 900 },
    killGraceSeconds: 30,
  });
});

test.each([
  ['[a(max_failures = 1, min_duration = 9)], max_concurrency = 1', false],
  ['[a(daemon = True)]', true],
  ['[a(max_failures = 3)]', true],
  ['[a], max_failures = 2', true],
])('the single process %s needs a runner: %s', (fields, needsRunner) => {
  const { template } = convert(`Task(processes = ${fields})`);
  expect(['processes' in template, 'command' in template]).toEqual([needsRunner, !needsRunner]);
});

describe('a port named health', () => {
  const task = 'Task(processes = [web])';

  test('turns on the health check and the calls before a kill', () => {
    expect(convert(task).template).toMatchObject({
      health: {
        http: { path: '/health', port: 'health' },
        initialDelaySeconds: 0,
        startupSeconds: 15,
      },
      runner: { shutdown: { port: 'health' } },
    });
  });

  test('may be an alias of a port with a fixed number', () => {
    const announce = "announce = Announcer(portmap = {'health': 'http', 'http': 9000})";
    expect(convert(task, announce).template).toMatchObject({
      processes: [{ shell: 'serve 9000' }],
      ports: [{ name: 'http', containerPort: 9000 }],
      runner: { shutdown: { port: 'http' } },
    });
  });

  test('gets the calls that the lifecycle names, or none', () => {
    const http =
      "HttpLifecycleConfig(shutdown_endpoint = '/die', graceful_shutdown_wait_secs = 40)";
    expect(convert(task, `lifecycle = LifecycleConfig(http = ${http})`).template.runner).toEqual({
      shutdown: { port: 'health', abortPath: '/die', quitSeconds: 40 },
    });
    expect(convert(task, 'lifecycle = DisableLifecycle').template.runner).toBeUndefined();
  });
});

describe('command lines', () => {
  const simple = (line: string) => convert(`SimpleTask('a', ${JSON.stringify(line)})`);
  const run = ([program = '', ...args]: readonly string[], PATH = process.env['PATH']): string =>
    execFileSync(program, args, {
      env: { PATH, MEZZO_INSTANCE: '7' },
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    });

  test.each([
    `echo @_a 'b@' "it's @" \\'@ "$(echo '@')" $((@ + 1))`,
    "# it's a comment\necho @",
    "cat <<END\n  it's @\nEND\necho '@'",
    "  echo 'a\n  b'",
    '[[ @ == 7 ]] && echo {a,b}',
    "echo 'a\\nb'",
    'cd / && source /dev/null',
  ])('%j prints what bash printed with the instance number for @', (line) => {
    const { command } = simple(line.replaceAll('@', '{{mesos.instance}}')).template;
    expect(run(command)).toBe(run(['bash', '-c', line.replaceAll('@', '7')]));
  });

  test('fall back to sh in an image without bash', () => {
    const { template, notes } = simple('echo a == b');
    expect(notes).toContain('process a seems to need bash');
    expect(run(template.command, '/nowhere')).toBe('a == b\n');
  });

  test('are refused if the instance number is in a quoted here-document', () => {
    expect(simple("cat <<'END'\n{{mesos.instance}}\nEND").problems).toHaveLength(1);
  });

  test('read .thermos_profile if a process writes it', () => {
    const { template } = convert(
      "SequentialTask(processes = [a(cmdline = 'env > .thermos_profile'), b])",
    );
    expect(template.processes?.[1]?.shell).toMatch(/\. \.\/\.thermos_profile\nrun b$/);
  });
});
