import { projectOf, TEST_FILES } from './test/gates/testFiles.ts';

const project = (displayName, paths) => ({
  displayName,
  // Jest names its caches after the id, so all projects share them.
  id: 'mezzo',
  testMatch: paths.map((path) => `<rootDir>/${path}`),
  testEnvironment: '<rootDir>/test/gates/environment.mjs',
  setupFilesAfterEnv: ['<rootDir>/test/support/failures/afterEachTest.ts'],
  extensionsToTreatAsEsm: ['.ts'],
  transform: { '^.+\\.ts$': '<rootDir>/test/gates/transformer.mjs' },
  moduleFileExtensions: ['ts', 'mjs', 'js', 'json', 'node'],
  modulePathIgnorePatterns: ['<rootDir>/dist'],
});

const pathsOf = (isWanted) => TEST_FILES.filter(isWanted).map(({ path }) => path);

/** A project in which each file has a Jest environment of its own. */
const tier = (name, groups = [name]) =>
  project(
    name,
    pathsOf(({ group }) => groups.includes(group)),
  );

/** The number of Jest environments that the files of a group share: see test/together. */
const ENVIRONMENTS = 2;

/** The project of one step in test/gates/steps.ts. */
function step(name, group) {
  const paths = pathsOf((file) => projectOf(file) === name);
  // These depend on timing, so each file starts with an empty heap and without open sockets.
  if (group === 'talks' || group === 'e2e') return project(name, paths);
  if (group === 'integration' || group === 'chart')
    return { ...project(name, paths), globalSetup: '<rootDir>/test/gates/bundleOperator.mjs' };
  const count = Math.min(ENVIRONMENTS, paths.length);
  const PARTS = Array.from({ length: count }, (_, part) =>
    paths.filter((_path, index) => index % count === part),
  );
  const parts = PARTS.map((_, part) => `test/together/part${part + 1}.test.ts`);
  return { ...project(name, parts), globals: { PARTS } };
}

const STEP_GROUPS = new Map(TEST_FILES.map((file) => [projectOf(file), file.group]));

/**
 * Test tiers, from least to most realistic:
 * - `unit` does no I/O beyond loopback, and uses no real clock.
 * - `simulation` runs the whole operator in memory, and the randomized tests, without a real clock.
 * - `talks` runs complete protocol exchanges over sockets.
 * - `integration` needs a real API server.
 * - `e2e` needs real kubelets.
 */
// biome-ignore lint/style/noDefaultExport: jest loads its configuration from the default export
export default {
  // The timeout catches hung tests, not slow ones: on a shared machine a test can take ten times as
  // long.
  testTimeout: 180_000,
  projects: [
    tier('unit', ['quick', 'slow']),
    tier('simulation'),
    tier('talks'),
    tier('integration', ['integration', 'chart']),
    tier('e2e'),
    // These repeat the files of the tiers, so they exist only when they are asked for.
    ...[...STEP_GROUPS]
      .filter(([name]) => process.argv.includes(name))
      .map(([name, group]) => step(name, group)),
  ],
};
