import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { runStep } from '../gates/runStep.ts';
import { STEPS, type Step } from '../gates/steps.ts';

const REPOSITORY = join(import.meta.dirname, '../..');
const bin = (name: string): string => join(REPOSITORY, 'node_modules/.bin', name);

/** Files of a tree in which every rule is broken once. */
type Tree = { readonly [path: string]: string };

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'mezzo-gates-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function plant(name: string, tree: Tree): string {
  const root = join(folder, name);
  for (const [path, text] of Object.entries(tree)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

interface Ran {
  readonly code: number | null;
  readonly output: string;
}

function run(cwd: string, program: string, ...args: readonly string[]): Ran {
  const { status, stdout, stderr } = spawnSync(bin(program), args, { cwd, encoding: 'utf8' });
  return { code: status, output: `${stdout}${stderr}` };
}

describe('the import rules between layers', () => {
  /** For each rule, a source file and a file that it must not import. */
  const BREACHES: readonly { rule: string; from: string; to: string }[] = [
    {
      rule: 'kinds-of-work-stand-side-by-side',
      from: 'operator/src/guests/side.ts',
      to: 'operator/src/jobs/side.ts',
    },
    {
      rule: 'shared-job-code-imports-no-kind',
      from: 'operator/src/jobs/shared/a.ts',
      to: 'operator/src/jobs/service/x.ts',
    },
    { rule: 'module-model', from: 'common/model/a.ts', to: 'common/ports/x.ts' },
    { rule: 'module-access', from: 'common/access/a.ts', to: 'operator/src/runtime/x.ts' },
    { rule: 'module-runtime', from: 'operator/src/runtime/a.ts', to: 'operator/src/tasks/x.ts' },
    { rule: 'module-placement', from: 'operator/src/placement/a.ts', to: 'operator/src/jobs/x.ts' },
    { rule: 'module-scheduler', from: 'operator/src/scheduler/a.ts', to: 'operator/src/jobs/x.ts' },
    ...[
      ['top', '', 'records/'],
      ['records', 'records/', 'holds/'],
      ['holds', 'holds/', 'queue/'],
      ['queue', 'queue/', 'passes/'],
      ['shares', 'shares/', 'evictions/'],
      ['evictions', 'evictions/', 'passes/'],
      ['passes', 'passes/', 'ownPods/'],
      ['ownPods', 'ownPods/', 'revocation/'],
      ['revocation', 'revocation/', 'answers/'],
      ['answers', 'answers/', 'placeholders/'],
      ['placeholders', 'placeholders/', 'unlisted/'],
    ].map(([name, from, to]) => ({
      rule: `scheduler-${name}`,
      from: `operator/src/scheduler/${from}b.ts`,
      to: `operator/src/scheduler/${to}x.ts`,
    })),
    { rule: 'module-jobs', from: 'operator/src/jobs/a.ts', to: 'operator/src/manager/x.ts' },
    { rule: 'module-api', from: 'operator/src/api/c.ts', to: 'operator/src/inNoRoom.ts' },
    { rule: 'folders-are-modules', from: 'operator/src/unlisted/a.ts', to: 'common/ports/x.ts' },
    {
      rule: 'programs-do-not-import-each-other',
      from: 'console/server/a.ts',
      to: 'operator/src/api/x.ts',
    },
    {
      rule: 'programs-do-not-import-each-other',
      from: 'agent-daemonset/src/a.ts',
      to: 'console/server/x.ts',
    },
    {
      rule: 'programs-do-not-import-each-other',
      from: 'operator/src/main.ts',
      to: 'client/src/x.ts',
    },
    {
      rule: 'product-imports-no-tests-or-tools',
      from: 'operator/src/api/a.ts',
      to: 'test/support/x.ts',
    },
    {
      rule: 'programs-declare-their-dependencies',
      from: 'local-cluster/b.ts',
      to: 'node_modules/undeclared/x.ts',
    },
    {
      rule: 'decisions-do-no-io',
      from: 'operator/src/jobs/decideA.ts',
      to: 'operator/src/runtime/x.ts',
    },
    { rule: 'decisions-do-no-io', from: 'operator/src/jobs/rules/a.ts', to: 'common/system/x.ts' },
    {
      rule: 'allocator-imports-only-the-model',
      from: 'operator/src/allocator/a.ts',
      to: 'common/ports/x.ts',
    },
    {
      rule: 'allocator-engine-is-private',
      from: 'bench/allocator/b.ts',
      to: 'operator/src/allocator/engine/x.ts',
    },
    {
      rule: 'adapters-are-constructed-in-main',
      from: 'operator/src/jobs/b.ts',
      to: 'common/kube/x.ts',
    },
    {
      rule: 'adapters-are-constructed-in-main',
      from: 'console/server/b.ts',
      to: 'common/system/systemClock.ts',
    },
    { rule: 'only-the-api-knows-http', from: 'operator/src/mesos/a.ts', to: 'common/http/x.ts' },
    {
      rule: 'model-ports-and-schema-stay-light',
      from: 'common/schema/a.ts',
      to: 'node_modules/undeclared/x.ts',
    },
    { rule: 'client-stays-light', from: 'client/src/a.ts', to: 'common/kube/x.ts' },
    { rule: 'sandbox-is-the-last-module', from: 'operator/src/s.ts', to: 'sandbox/x.ts' },
    { rule: 'sandbox-runs-only-the-operator', from: 'sandbox/a.ts', to: 'client/src/x.ts' },
    {
      rule: 'sandbox-composes-the-operator-in-one-file',
      from: 'sandbox/b.ts',
      to: 'operator/src/api/x.ts',
    },
    {
      rule: 'sandbox-composes-the-operator-in-one-file',
      from: 'sandbox/preview/a.ts',
      to: 'operator/src/api/x.ts',
    },
    { rule: 'simulated-kubernetes-stands-alone', from: 'sandbox/fakeApi/a.ts', to: 'sandbox/x.ts' },
    { rule: 'command-stays-light', from: 'cli/src/a.ts', to: 'common/http/x.ts' },
    { rule: 'pages-know-no-server', from: 'console/web/a.ts', to: 'console/server/x.ts' },
    {
      rule: 'oracles-import-no-operator',
      from: 'test/simulation/safety/a.ts',
      to: 'operator/src/api/x.ts',
    },
    {
      rule: 'no-cycles',
      from: 'operator/src/runtime/ring1.ts',
      to: 'operator/src/runtime/ring2.ts',
    },
  ];
  const up = (path: string): string => '../'.repeat(path.split('/').length - 1);
  const importOf = (from: string, to: string): string =>
    `import { x } from '${up(from)}${to}';\nexport const y = x;\n`;
  const targets = Object.fromEntries(BREACHES.map(({ to }) => [to, 'export const x = 1;\n']));
  const broken: Tree = {
    ...targets,
    ...Object.fromEntries(BREACHES.map(({ from, to }) => [from, importOf(from, to)])),
    'operator/src/runtime/ring2.ts': "import { y } from './ring1.ts';\nexport const x = () => y;\n",
    'local-cluster/a.ts': 'export const a = 1;\n',
    'tools/a.ts': 'export const a = 1;\n',
    'images/a.ts': 'export const a = 1;\n',
    'charts/a.ts': 'export const a = 1;\n',
    'examples/a.ts': 'export const a = 1;\n',
    'package/a.ts': 'export const a = 1;\n',
    'bench/a.ts': 'export const a = 1;\n',
  };
  const layers = STEPS.find((step) => step.name === 'layers')?.command ?? [];
  const cruise = (root: string, ...more: readonly string[]): Ran => {
    const [program = '', ...args] = layers.map((word) =>
      word.startsWith('.dep') ? join(REPOSITORY, word) : word,
    );
    return run(root, program, ...args, ...more);
  };
  let breached: Ran;
  beforeAll(() => {
    breached = cruise(plant('layers', broken));
  });

  test.each(BREACHES)('$rule: $from may not import $to', ({ rule, from, to }) => {
    expect(breached.code).not.toBe(0);
    const plain = breached.output
      .replaceAll(String.fromCodePoint(27), '')
      .replaceAll(/\[[0-9;]*m/g, '');
    const line = plain
      .split('\n')
      .find((candidate) => candidate.includes(rule) && candidate.includes(from));
    expect(line).toBeDefined();
    if (rule !== 'no-cycles') expect(line).toContain(to);
  });
  test('a source tree without violations passes, and its modules were actually checked', () => {
    const root = plant('clean', {
      ...broken,
      ...Object.fromEntries(BREACHES.map(({ from }) => [from, 'export const y = 1;\n'])),
      'operator/src/runtime/ring2.ts': '',
    });
    const { code, output } = cruise(root);
    expect(output).toMatch(/no dependency violations found \((?!0 modules)\d+ modules/);
    expect(code).toBe(0);
  });
  test('the real TypeScript sources are parsed, because an unparsed file would pass every rule', () => {
    const { output } = run(
      REPOSITORY,
      'depcruise',
      'common/model',
      '--config',
      '.dependency-cruiser.mjs',
      '--output-type',
      'json',
    );
    const { summary } = JSON.parse(output) as {
      summary: { totalCruised: number; totalDependenciesCruised: number };
    };
    expect(summary.totalCruised).toBeGreaterThan(15);
    expect(summary.totalDependenciesCruised).toBeGreaterThan(15);
  });
});

test.each(['scheduler', 'placement'])('no file in %s/ mentions ServiceJob or AdhocJob', (room) => {
  const files = globSync(join(REPOSITORY, 'operator/src', room, '**/*.ts'));
  expect(files.length).toBeGreaterThan(10);
  const naming = files.filter((file) => /(service|adhoc)_?job/i.test(readFileSync(file, 'utf8')));
  expect(naming).toEqual([]);
});

describe('the purity rule', () => {
  const IMPURE: readonly { what: string; line: string; rule: RegExp }[] = [
    {
      what: 'the wall clock',
      line: 'export const a = () => Date.now();',
      rule: /Unexpected use of 'Date'/,
    },
    {
      what: 'randomness',
      line: 'export const a = () => Math.random();',
      rule: /'Math\.random' is restricted/,
    },
    {
      what: 'a timer',
      line: 'export const a = () => setTimeout(() => undefined, 1);',
      rule: /setTimeout/,
    },
    {
      what: 'a Node module',
      line: "import { readFileSync } from 'node:fs';\nexport const a = readFileSync;",
      rule: /'node:fs' import is restricted/,
    },
    { what: 'the console', line: "export const a = () => console.log('x');", rule: /no-console/ },
    { what: 'the process', line: 'export const a = () => process.pid;', rule: /process/ },
  ];
  const PURE = [
    'common/model',
    'operator/src/allocator',
    'operator/src/placement',
    'operator/src/jobs/shared/rules',
    'operator/src/jobs',
  ] as const;
  const fileIn = (place: string, index: number): string =>
    `${place}/${place.endsWith('jobs') ? 'decide' : 'a'}${index}.ts`;

  function lint(name: string, tree: Tree): Ran {
    const root = plant(name, tree);
    copyFileSync(join(REPOSITORY, '.oxlintrc.json'), join(root, '.oxlintrc.json'));
    return run(root, 'oxlint', '--format', 'unix', '.');
  }
  let found: Ran;
  beforeAll(() => {
    const files = PURE.flatMap((place) =>
      IMPURE.map(({ line }, index) => [fileIn(place, index), `${line}\n`] as const),
    );
    found = lint('impure', Object.fromEntries(files));
  });

  test.each(PURE.flatMap((place) => IMPURE.map((row, index) => ({ ...row, place, index }))))(
    '$what is refused in $place',
    ({ place, index, rule }) => {
      expect(found.code).not.toBe(0);
      const lines = found.output.split('\n').filter((line) => line.includes(fileIn(place, index)));
      expect(lines.join('\n')).toMatch(rule);
    },
  );
  test('allows impure code in adapters, and accepts a pure file', () => {
    const adapters = IMPURE.map(
      ({ line }, index) => [`common/kube/a${index}.ts`, `${line}\n`] as const,
    );
    const pure = [
      [
        'common/model/pure.ts',
        'export const twice = (value: number): number => value * 2;\n',
      ] as const,
    ];
    const { code, output } = lint('adapters', Object.fromEntries([...adapters, ...pure]));
    expect(output).not.toMatch(/error/i);
    expect(code).toBe(0);
  });
  test('forbids JSX pages to import server code, because the layer rules do not parse JSX files', () => {
    const page = (path: string): string => `import { a } from '${path}';\nexport const b = a;\n`;
    const { output, code } = lint('pages', {
      'console/web/app/bad.tsx': page('../../server/x.ts'),
      'console/web/app/worse.tsx': page('../../../operator/src/views/x.ts'),
      'console/web/app/good.tsx': page('../data/api.ts'),
    });
    expect(code).not.toBe(0);
    expect(output).toMatch(/bad\.tsx.*import is restricted/);
    expect(output).toMatch(/worse\.tsx.*import is restricted/);
    expect(output).not.toContain('good.tsx');
  });
  test('forbids fetch in programs that run on Node, but not in pages or tests', () => {
    const refused = ['images/fetcher/a.ts', 'operator/src/jobs/a.ts', 'charts/mezzo/files/a.mjs'];
    const paths = [...refused, 'console/web/data/a.ts', 'client/src/a.test.ts'];
    const line = "export const a = () => fetch('/');\n";
    const { output } = lint('fetch', Object.fromEntries(paths.map((path) => [path, line])));
    expect(paths.filter((path) => output.includes(path))).toEqual(refused);
  });
  test('also forbids the wall clock, timers and randomness in controllers', () => {
    const { output, code } = lint('shell', {
      'operator/src/jobs/shell.ts':
        'export const a = () => [Date.now(), Math.random(), setTimeout(() => undefined, 1)];\n',
    });
    expect(code).not.toBe(0);
    for (const message of [
      /'Date\.now' is restricted/,
      /'Math\.random' is restricted/,
      /setTimeout/,
    ])
      expect(output).toMatch(message);
  });
});

describe('a step of npm test', () => {
  beforeAll(() => {
    jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  });
  afterAll(() => {
    jest.restoreAllMocks();
  });
  const step = (counts: Step['counts'], ...command: readonly string[]): Step => ({
    tier: 'gates',
    suite: 'short',
    name: 'planted',
    lane: 'compute',
    command,
    counts,
    timeoutMinutes: 1,
  });
  const script = (code: string): readonly string[] => [process.execPath, '-e', code, '--'];
  /** Returns a command that imitates jest by writing this result to the `--outputFile` path. */
  const jestWith = (result: object, exit = 0): readonly string[] =>
    script(
      `const at = process.argv.indexOf('--outputFile');` +
        `require('fs').writeFileSync(process.argv[at + 1], ${JSON.stringify(JSON.stringify(result))});` +
        `process.exitCode = ${exit};`,
    );
  const NOTHING = {
    numPassedTests: 0,
    numFailedTests: 0,
    numPendingTests: 0,
    numRuntimeErrorTestSuites: 0,
    testResults: [],
  };
  const skipped = {
    name: join(process.cwd(), 'test/skipping.test.ts'),
    startTime: 1_000,
    endTime: 3_500,
    assertionResults: [
      { status: 'pending', fullName: 'needs root', ancestorTitles: [], title: 'needs root' },
    ],
  };

  const ROWS: readonly {
    sentence: string;
    step: Step;
    passed: number;
    failed: number;
    skipped?: number;
  }[] = [
    {
      sentence: 'a gate that ends with 0 passes',
      step: step('gate', ...script('')),
      passed: 1,
      failed: 0,
    },
    {
      sentence: 'a gate that ends with 1 fails',
      step: step('gate', ...script('process.exitCode = 1')),
      passed: 0,
      failed: 1,
    },
    {
      sentence: 'a program that is not there fails',
      step: step('gate', 'mezzo-no-such-program'),
      passed: 0,
      failed: 1,
    },
    {
      sentence: 'jest counts what it ran',
      step: step('jest', ...jestWith({ ...NOTHING, numPassedTests: 7 })),
      passed: 7,
      failed: 0,
    },
    {
      sentence: 'a jest that ran nothing fails, though it ends with 0',
      step: step('jest', ...jestWith(NOTHING)),
      passed: 0,
      failed: 1,
    },
    {
      sentence: 'a jest that wrote no result fails',
      step: step('jest', ...script('')),
      passed: 0,
      failed: 1,
    },
    {
      sentence: 'a suite that does not load fails',
      step: step(
        'jest',
        ...jestWith({ ...NOTHING, numPassedTests: 3, numRuntimeErrorTestSuites: 1 }, 1),
      ),
      passed: 3,
      failed: 1,
    },
    {
      sentence: 'an exit code nobody can explain fails',
      step: step('jest', ...jestWith({ ...NOTHING, numPassedTests: 3 }, 1)),
      passed: 3,
      failed: 1,
    },
    {
      sentence: 'what was skipped is reported, not counted as passed',
      step: step('jest', ...jestWith({ ...NOTHING, numPendingTests: 1, testResults: [skipped] })),
      passed: 0,
      failed: 0,
      skipped: 1,
    },
    {
      sentence: 'a last line with figures is counted',
      step: step('lastLine', ...script("console.log('x\\n12 passed, 0 failed')")),
      passed: 12,
      failed: 0,
    },
    {
      sentence: 'a last line with failures fails',
      step: step('lastLine', ...script("console.log('10 passed, 2 failed'); process.exitCode = 1")),
      passed: 10,
      failed: 2,
    },
    {
      sentence: 'no last line fails',
      step: step('lastLine', ...script("console.log('all is well')")),
      passed: 0,
      failed: 1,
    },
    {
      sentence: 'figures that are not the last line fail',
      step: step('lastLine', ...script("console.log('12 passed, 0 failed\\nand then it broke')")),
      passed: 0,
      failed: 1,
    },
    {
      sentence: 'nothing passed and nothing failed fails',
      step: step('lastLine', ...script("console.log('0 passed, 0 failed')")),
      passed: 0,
      failed: 1,
    },
    {
      sentence: 'a crash after good figures fails',
      step: step('lastLine', ...script("console.log('3 passed, 0 failed'); process.exitCode = 1")),
      passed: 3,
      failed: 1,
    },
    {
      sentence: 'a step that takes too long is ended and fails',
      step: {
        ...step('gate', ...script('setInterval(() => undefined, 1000)')),
        timeoutMinutes: 0.005,
      },
      passed: 0,
      failed: 1,
    },
  ];
  test.each(ROWS)('$sentence', async ({ sentence: _sentence, step: given, ...expected }) => {
    const outcome = await runStep(given);
    expect(outcome).toMatchObject({ skipped: 0, ...expected });
    if (expected.skipped === undefined) return;
    expect(outcome.skippedTests).toEqual([['needs root']]);
    expect(outcome.files).toEqual([{ path: 'test/skipping.test.ts', tookMs: 2_500 }]);
  });

  test('counts the CPU time of all of its processes', async () => {
    const busy = 'while (process.cpuUsage().user < 300_000);';
    const outer = `require('child_process').execFileSync(process.execPath, ['-e', ${JSON.stringify(busy)}])`;
    const { processorMs } = await runStep(step('gate', ...script(outer)));
    // Only Linux reports this time.
    expect(processorMs).toBeGreaterThanOrEqual(process.platform === 'linux' ? 300 : 0);
  });

  test('fails if the real jest finds no tests', async () => {
    const none = step(
      'jest',
      bin('jest'),
      '--rootDir',
      plant('empty', { 'jest.config.json': '{"testEnvironment":"node"}' }),
      '--passWithNoTests',
    );
    expect(await runStep(none)).toMatchObject({ passed: 0, failed: 1 });
  });
});
