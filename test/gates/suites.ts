/** `npm test` runs the short suite. `npm run test:long` and `npm run test:extra` run the others. */
export const SUITES = ['short', 'long', 'extra'] as const;
export type Suite = (typeof SUITES)[number];

/**
 * The first row that matches a test file's path gives its suite. The short suite must end within 15
 * minutes on a new machine with two cores, so a test that starts a cluster is in it only by name.
 */
const SUITE_BY_PATH: readonly (readonly [RegExp, Suite])[] = [
  // The main job on real kubelets, through the chart.
  [/^test\/e2e\/mainJob\./, 'short'],
  // The chart's policies, the CRDs and the operator's main work, which only an API server can judge.
  [/^test\/integration\/chart\/(tenant|guests|jobPermissions)\./, 'short'],
  [/^test\/integration\/operator\/(jobs|allocation|kubeScheduler)\./, 'short'],
  [/^test\/integration\/(crds\/|api\/access\.)/, 'short'],
  // These need a shell, but no cluster.
  [/^test\/integration\/taskFiles\//, 'short'],
  // These show that the simulated API server behaves like the real one.
  [/^test\/contract\//, 'short'],
  // These keep all processors busy for minutes, which would disturb the tests on real kubelets.
  [/^test\/e2e\/(install|consoleBench|fullBench)\./, 'extra'],
  [/^test\/(e2e|integration|compat\/integration)\//, 'long'],
  // These test the tests: they plant faults to see that the oracles and rules notice.
  [/^test\/simulation\/harness\./, 'long'],
  [/^test\/conformance\/faults\//, 'long'],
  // Many seeds each. The short suite runs fewer seeds of every scenario.
  [/^test\/simulation\/.*\/seeds\./, 'long'],
  // Many simulated hours of cron jobs, or of backlogs.
  [/^test\/simulation\/(dependencies\/|training\/bursts\.)/, 'long'],
];

export const suiteOf = (path: string): Suite =>
  SUITE_BY_PATH.find(([pattern]) => pattern.test(path))?.[1] ?? 'short';
