import { filesOf, PROPERTIES, SIMULATION_TESTS, TALKS, UNIT_TESTS } from './test/together/files.ts';

const shared = {
  testEnvironment: 'node',
  extensionsToTreatAsEsm: ['.ts'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      { jsc: { parser: { syntax: 'typescript' }, target: 'es2024' }, module: { type: 'es6' } },
    ],
  },
  moduleFileExtensions: ['ts', 'mjs', 'js', 'json', 'node'],
  modulePathIgnorePatterns: ['<rootDir>/dist'],
};

/**
 * Jest project for `npm test` and `npm run check`. It runs the same tests as the projects `unit`
 * and `simulation`, but in fewer Jest environments.
 */
const together = (group) => ({
  ...shared,
  displayName: `${group}-together`,
  testMatch: [`test/together/${group}*.test.ts`, ...filesOf(group).single].map(
    (path) => `<rootDir>/${path}`,
  ),
});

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
    { ...shared, displayName: 'unit', ...UNIT_TESTS },
    ...['quick', 'slow', 'simulation']
      .filter((group) => process.argv.includes(`${group}-together`))
      .map(together),
    {
      ...shared,
      displayName: 'simulation',
      testMatch: SIMULATION_TESTS.map((pattern) => `<rootDir>/${pattern}`),
    },
    {
      ...shared,
      displayName: 'talks',
      testMatch: [
        '<rootDir>/test/{conformance,compat/simulation,drill}/**/*.test.ts',
        `<rootDir>/agent-daemonset/**/*${PROPERTIES}`,
        ...TALKS.flatMap((path) => [
          `<rootDir>/operator/src/${path}.test.ts`,
          `<rootDir>/operator/src/${path}/**/*.test.ts`,
        ]),
      ],
    },
    {
      ...shared,
      displayName: 'integration',
      testMatch: ['<rootDir>/test/{integration,contract,compat/integration}/**/*.test.ts'],
    },
    { ...shared, displayName: 'e2e', testMatch: ['<rootDir>/test/e2e/**/*.test.ts'] },
  ],
};
