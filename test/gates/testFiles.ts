import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Suite, suiteOf } from './suites.ts';

const ROOT = join(import.meta.dirname, '../..');

/** The files of a group need the same surroundings, so one Jest process runs them. */
export type Group = 'quick' | 'slow' | 'simulation' | 'talks' | 'integration' | 'chart' | 'e2e';

/** The first row that matches a file's path gives its group. All other files are unit tests. */
const GROUP_BY_PATH: readonly (readonly [RegExp, Group])[] = [
  [/^test\/e2e\//, 'e2e'],
  [/^test\/integration\/chart\//, 'chart'],
  [/^test\/(integration|contract|compat\/integration)\//, 'integration'],
  [/^test\/(conformance|compat\/simulation|drill|sandbox)\//, 'talks'],
  [/^agent-daemonset\/.*\.property\.test\.ts$/, 'talks'],
  [/^test\/simulation\/|\.property\.test\.ts$/, 'simulation'],
  [/^test\/unit\/frameworkTemplates\./, 'simulation'],
  [/^operator\/src\/api\/(mesos\/operatorApi|npmClient|wire)[./]/, 'talks'],
  [/^operator\/src\/api\/streams\/(eventStream|streamReaders)\./, 'talks'],
  // These simulate hours of a node or a job, or thousands of messages.
  [/^agent-daemonset\/src\/actuator\/actuator\.|^operator\/src\/jobs\/sizing\/sizing\./, 'slow'],
  [/^common\/schema\/mesos\/proto\/codec\./, 'slow'],
];

/**
 * Matches imports that start programs, threads or servers. Such tests take half the time of all
 * unit tests, so `npm run check` skips them.
 */
const STARTS_PROGRAMS =
  /from '(?:node:(?:child_process|https?|net|worker_threads)|[^']*\/(?:mezzoCommand|fakeKubectl|exec|apiHarness|consoleHarness|httpFront|busyConsole|testSandbox|threadJournal)\.ts)'/;

export interface TestFile {
  /** From the repository root. */
  readonly path: string;
  readonly group: Group;
  readonly suite: Suite;
}

function groupOf(path: string): Group {
  const row = GROUP_BY_PATH.find(([pattern]) => pattern.test(path));
  if (row !== undefined) return row[1];
  return STARTS_PROGRAMS.test(readFileSync(join(ROOT, path), 'utf8')) ? 'slow' : 'quick';
}

/** Every test file of the repository, sorted by path. */
export const TEST_FILES: readonly TestFile[] = globSync('**/*.test.ts', {
  cwd: ROOT,
  exclude: ['**/node_modules', 'dist', 'test/together'],
})
  .toSorted()
  .map((path) => ({ path, group: groupOf(path), suite: suiteOf(path) }));

/** The name of the Jest project that runs a group's files of one suite. */
export const projectOf = ({ group, suite }: Omit<TestFile, 'path'>): string => `${group}-${suite}`;
