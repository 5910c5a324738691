import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

// jest.config.mjs also imports this file, so it must not import other project files.

const ROOT = join(import.meta.dirname, '../..');

const FOLDERS = [
  'common',
  'tools',
  'operator',
  'agent-daemonset',
  'local-cluster',
  'client',
  'cli',
  'console',
  'package',
  'examples',
  'bench',
  'images',
  'test/unit',
  'test/support',
  'test/compat/unit',
];

/**
 * Property tests (thousands of random cases each) and tests that use sockets take half the time of
 * all unit tests. `npm run check` skips them, and `npm test` runs them.
 */
export const PROPERTIES = '.property.test.ts';
export const TALKS = [
  'api/mesos/operatorApi',
  'api/npmClient',
  'api/wire',
  'api/streams/eventStream',
  'api/streams/streamReaders',
];

/** Tests of the unit tier, as jest finds them. */
export const UNIT_TESTS = {
  testMatch: FOLDERS.map((folder) => `<rootDir>/${folder}/**/*.test.ts`),
  testPathIgnorePatterns: [
    '/node_modules/',
    PROPERTIES.replaceAll('.', '\\.'),
    ...TALKS.map((path) => `/operator/src/${path}[./]`),
  ],
};

/**
 * Matches top-level hooks and jest settings, which would affect all tests that share the file's
 * environment.
 */
const FRAME = /^(?:before|after)(?:All|Each)\(|^jest\./m;

/**
 * Matches imports that start programs, threads or servers. Such tests take half the time of the
 * unit tier.
 */
const STARTS_PROGRAMS =
  /from '(?:node:(?:child_process|https?|net|worker_threads)|[^']*\/(?:mezzoCommand|fakeKubectl|exec|apiHarness|consoleHarness|httpFront|busyConsole|threadJournal)\.ts)'/;

/** Slow test files, which simulate hours of a node or a job, or thousands of messages. */
const LONG = new Set([
  'agent-daemonset/src/actuator/actuator.test.ts',
  'operator/src/jobs/sizing/sizing.test.ts',
  'common/schema/mesos/proto/codec.test.ts',
]);

/** `npm run check` runs only the quick group. `npm test` runs all groups. */
export type Group = 'quick' | 'slow' | 'simulation';

/** Tests of the simulation tier, as patterns from the repository root. */
export const SIMULATION_TESTS = [
  'test/simulation/**/*.test.ts',
  `{common,operator}/**/*${PROPERTIES}`,
];

function unitTests(): readonly string[] {
  const ignored = UNIT_TESTS.testPathIgnorePatterns.map((pattern) => new RegExp(pattern));
  return FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => `${folder}/${name}`),
  ).filter((path) => !ignored.some((pattern) => pattern.test(`/${path}`)));
}

/**
 * Returns a group's test files, as paths from the repository root. The `joint` files may share a
 * jest environment.
 */
export function filesOf(group: Group): {
  readonly joint: readonly string[];
  readonly single: readonly string[];
} {
  const paths = group === 'simulation' ? globSync(SIMULATION_TESTS, { cwd: ROOT }) : unitTests();
  const files = { joint: [] as string[], single: [] as string[] };
  for (const path of paths.toSorted()) {
    const text = readFileSync(join(ROOT, path), 'utf8');
    const isSlow = STARTS_PROGRAMS.test(text) || LONG.has(path);
    if (group === 'simulation' || isSlow === (group === 'slow'))
      files[FRAME.test(text) ? 'single' : 'joint'].push(path);
  }
  return files;
}
