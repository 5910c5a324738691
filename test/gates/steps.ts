import { availableParallelism } from 'node:os';
import { TEST_ASSETS } from '../../local-cluster/assets/catalog.ts';
import { OLDEST_KUBERNETES } from '../../local-cluster/assets/kubernetesVersions.ts';
import { SUITES, type Suite } from './suites.ts';
import { type Group, projectOf, TEST_FILES } from './testFiles.ts';

/**
 * Tiers, cheapest first. `npm run check` runs `gates` and `unit`. The tier `slow` has the unit
 * tests that `npm run check` skips.
 */
export const TIERS = ['gates', 'unit', 'slow', 'simulation', 'integration', 'e2e'] as const;
export type Tier = (typeof TIERS)[number];

/**
 * Steps in a lane run in order, and lanes run in parallel. The gates run first. The `timed` lane is for steps that
 * depend on a real clock, and has CPU priority. The `browser` lane also has priority: it uses one
 * processor while a timed step mostly waits. The `compute` lane gets the remaining CPU, which may
 * be almost none for many minutes.
 */
export type Lane = 'gates' | 'timed' | 'browser' | 'build' | 'compute';

export interface Step {
  readonly tier: Tier;
  /** A step of the lane `build` only fetches programs, and also runs in the later suites. */
  readonly suite: Suite;
  readonly name: string;
  readonly lane: Lane;
  /** Names of the steps that must end first. Steps that were not selected are ignored. */
  readonly after?: readonly string[];
  readonly command: readonly string[];
  /** Stream the step's output. Used for long steps that report progress line by line. */
  readonly isShown?: boolean;
  /**
   * True if the step is needed to test a Kubernetes version. `npm run test:versions` runs these
   * steps.
   */
  readonly usesKubernetes?: boolean;
  /**
   * How the step's tests are counted. A gate counts as one check. Jest and the simulation report
   * their own test counts.
   */
  readonly counts: 'gate' | 'jest' | 'lastLine';
  readonly timeoutMinutes: number;
}

const SOURCES = [
  'common',
  'tools',
  'operator/src',
  'agent-daemonset/src',
  'local-cluster',
  'sandbox',
  'images',
  'package',
  'charts',
  'client',
  'cli',
  'console',
  'examples',
  'bench',
  'test',
];

/**
 * Timeout for `compute` steps and for each of their tests. It is long because these steps may get
 * no CPU until all other steps have ended.
 */
const PATIENT_MINUTES = 90;

const gate = (name: string, ...command: string[]): Step => ({
  tier: 'gates',
  name,
  suite: 'short',
  lane: 'gates',
  command,
  counts: 'gate',
  timeoutMinutes: 20,
});

/** Flags for incremental type checking with tsc. */
const incrementalFlags = (name: string): readonly string[] => [
  '--incremental',
  '--tsBuildInfoFile',
  `node_modules/.cache/tsc/${name}.tsbuildinfo`,
];

/**
 * These read all sources, which takes a quarter of the time that `npm test` may take. They run in
 * `npm run check`, before each commit, and with the long suite.
 */
const SOURCE_GATES: readonly Step[] = [
  gate('types', 'tsc', '--noEmit', ...incrementalFlags('all')),
  gate(
    'types of the web pages',
    'tsc',
    '--noEmit',
    '--project',
    'console/web',
    ...incrementalFlags('pages'),
  ),
  // The package has an older target, because the command and the client also run on Node 18.
  gate(
    'types of the package',
    'tsc',
    '--noEmit',
    '--project',
    'package',
    ...incrementalFlags('package'),
  ),
  gate('format', 'biome', 'check', '--linter-enabled=false', '.'),
  gate('lint and purity', 'oxlint', '--type-aware', ...SOURCES),
  gate(
    'layers',
    'depcruise',
    ...SOURCES,
    '--config',
    '.dependency-cruiser.mjs',
    '--output-type',
    'err',
  ),
  gate('dead code', 'knip'),
].map((step) => ({ ...step, suite: 'long' }));

const GATES: readonly Step[] = [
  ...SOURCE_GATES,
  gate('size of the web pages', 'node', 'console/web/build.mjs', 'node_modules/.cache/pages'),
  // Rejects a lock file that lacks the optional packages for other platforms. `npm install` omits
  // those packages if node_modules exists.
  gate(
    'lock file',
    'npm',
    'ci',
    '--dry-run',
    '--offline',
    '--include=optional',
    '--loglevel=error',
  ),
  gate('generated files', 'node', 'tools/generate/cli.ts', '--check'),
  gate("chart's copies of the CRDs", 'node', 'charts/sync.ts', '--check'),
];

const AFTER_GATES = GATES.map(({ name }) => name);

interface JestSteps extends Omit<Step, 'suite' | 'command' | 'counts'> {
  readonly group: Group;
  readonly flags: readonly string[];
}

/** One step for each suite that has files of the group. */
const jest = ({ group, flags, name, after = [], ...step }: JestSteps): readonly Step[] =>
  SUITES.filter((suite) =>
    TEST_FILES.some((file) => file.group === group && file.suite === suite),
  ).map((suite) => ({
    ...step,
    suite,
    name: suite === 'short' ? name : `${name} (${suite})`,
    after: [...AFTER_GATES, ...after],
    command: ['jest', '--selectProjects', projectOf({ group, suite }), ...flags],
    counts: 'jest',
  }));

/**
 * A step that fetches or builds missing binaries while other tiers run, so that the time does not
 * count toward any test's timeout.
 */
const binaries = (suite: Suite, tier: Tier, name: string, assets: readonly string[]): Step => ({
  tier,
  suite,
  name,
  lane: 'build',
  command: ['node', 'local-cluster/assets/cli.ts', 'ensure', ...assets],
  counts: 'gate',
  timeoutMinutes: 60,
  usesKubernetes: true,
  isShown: true,
});

const CONTROL_PLANE = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubectl'];
const KUBELET = ['kubelet', 'kube-proxy'];
const CONTAINERS = ['containerd', 'runc', 'cni', 'nft', 'pause', 'busybox'];
const CHART_TOOLS = ['helm3', 'helm-unittest', 'kubeconform', 'promtool'];

/**
 * Some steps are deferred until the builds end. Builds use all the CPU, but the tests on clusters
 * leave some idle, so the deferred steps add no time.
 */
const AFTER_BUILDS = ['control plane', 'nodes', 'kwok', 'all other programs'];

/** Runs `count` seeds of a scenario of the simulation, or of each one. */
const seeds = (suite: Suite, scenario: string, from: number, count: number): Step => ({
  tier: 'simulation',
  suite,
  name: `seeds ${from} to ${from + count - 1} of ${scenario === 'all' ? 'every scenario' : scenario}`,
  lane: 'compute',
  after: [...AFTER_GATES, ...AFTER_BUILDS],
  command: [
    'node',
    'test/simulation/cli.ts',
    `--scenario=${scenario}`,
    `--from=${from}`,
    `--seeds=${count}`,
  ],
  counts: 'lastLine',
  timeoutMinutes: PATIENT_MINUTES,
});

/** Counts the operator's steps, and compares them with a budget: see test/cost. */
const cost = (suite: Suite, name: string, ...flags: string[]): Step => ({
  tier: 'simulation',
  suite,
  name,
  lane: 'compute',
  after: [...AFTER_GATES, ...AFTER_BUILDS],
  command: ['node', 'test/cost/cli.ts', ...flags],
  counts: 'lastLine',
  timeoutMinutes: PATIENT_MINUTES,
});

/** By default Jest leaves one processor idle, which is half of a two-core machine. */
const ON_ALL_PROCESSORS = '--maxWorkers=100%';
const LONGEST_FIRST = ['--testSequencer', './test/gates/longestFirst.ts'];

/** The steps of all suites. Among steps that run in parallel, the longest comes first. */
export const STEPS: readonly Step[] = [
  ...GATES,
  ...jest({
    tier: 'unit',
    name: 'unit tests',
    group: 'quick',
    lane: 'timed',
    timeoutMinutes: 10,
    flags: [ON_ALL_PROCESSORS],
  }),
  ...jest({
    tier: 'slow',
    name: 'slow unit tests',
    group: 'slow',
    lane: 'timed',
    timeoutMinutes: 10,
    flags: [ON_ALL_PROCESSORS],
  }),
  ...jest({
    tier: 'simulation',
    name: 'talks over sockets',
    group: 'talks',
    lane: 'timed',
    timeoutMinutes: 20,
    flags: ['--maxWorkers=3'],
  }),
  ...jest({
    tier: 'simulation',
    name: 'simulation tests',
    group: 'simulation',
    lane: 'compute',
    after: AFTER_BUILDS,
    timeoutMinutes: PATIENT_MINUTES,
    flags: [ON_ALL_PROCESSORS, `--testTimeout=${PATIENT_MINUTES * 60_000}`],
  }),
  cost('short', 'the cost of five loads'),
  cost('long', 'planted loops', '--planted'),
  seeds('long', 'all', 203, 10),
  seeds('extra', 'all', 210, 30),
  seeds('extra', 'faults', 0, 200),
  {
    tier: 'simulation',
    suite: 'extra',
    name: 'planted faults',
    lane: 'compute',
    after: [...AFTER_GATES, ...AFTER_BUILDS],
    command: ['node', 'test/simulation/cli.ts', '--planted'],
    counts: 'lastLine',
    timeoutMinutes: PATIENT_MINUTES,
  },
  {
    tier: 'integration',
    suite: 'extra',
    name: "the web console's pages",
    lane: 'browser',
    after: [...AFTER_GATES, 'browser', 'slow unit tests'],
    command: ['node', 'test/console/check.ts'],
    counts: 'lastLine',
    timeoutMinutes: 15,
  },
  {
    tier: 'integration',
    suite: 'extra',
    name: "the manual's diagrams",
    lane: 'browser',
    after: [...AFTER_GATES, 'browser'],
    command: ['node', 'test/diagrams/check.ts'],
    counts: 'lastLine',
    timeoutMinutes: 5,
  },
  binaries('short', 'integration', 'control plane', [...CONTROL_PLANE, 'etcd', 'helm']),
  {
    tier: 'integration',
    suite: 'extra',
    name: 'browser',
    lane: 'build',
    command: ['node', 'test/console/browser.ts'],
    counts: 'gate',
    timeoutMinutes: 15,
    usesKubernetes: true,
    isShown: true,
  },
  binaries('long', 'integration', 'kwok', ['kwok']),
  binaries('long', 'integration', 'tools', ['postgres', 'actionlint', 'lua', 'qemu-aarch64']),
  binaries('long', 'integration', 'chart tools', CHART_TOOLS),
  binaries('short', 'e2e', 'nodes', [...KUBELET, ...CONTAINERS]),
  binaries('extra', 'e2e', 'the oldest Kubernetes', [
    `--kubernetes=${OLDEST_KUBERNETES}`,
    ...CONTROL_PLANE,
    ...KUBELET,
  ]),
  binaries('extra', 'e2e', 'all other programs', TEST_ASSETS),
  ...jest({
    tier: 'integration',
    name: 'integration tests',
    group: 'integration',
    lane: 'timed',
    after: ['control plane', 'kwok', 'tools', "the web console's pages"],
    timeoutMinutes: 30,
    usesKubernetes: true,
    // These tests mostly wait, so they can use more workers.
    flags: [`--maxWorkers=${Math.min(4, availableParallelism() + 1)}`, ...LONGEST_FIRST],
  }),
  ...jest({
    tier: 'integration',
    name: 'chart tests',
    group: 'chart',
    lane: 'timed',
    after: ['control plane', 'kwok', 'chart tools', "the web console's pages"],
    timeoutMinutes: 15,
    usesKubernetes: true,
    flags: ['--maxWorkers=3', ...LONGEST_FIRST],
  }),
  ...jest({
    tier: 'e2e',
    name: 'e2e tests',
    group: 'e2e',
    lane: 'timed',
    after: [...AFTER_BUILDS, 'the oldest Kubernetes', 'browser', "the web console's pages"],
    timeoutMinutes: 60,
    usesKubernetes: true,
    isShown: true,
    flags: [
      // A cluster with real kubelets needs a processor. The `compute` lane uses what it leaves idle.
      `--maxWorkers=${Math.min(3, availableParallelism())}`,
      ...LONGEST_FIRST,
      '--reporters',
      './test/gates/progressReporter.ts',
      '--reporters',
      'default',
    ],
  }),
];

/** The steps of the given suites, without those that fetch programs which this machine cannot run. */
export function stepsOf(suites: readonly Suite[], hasRealNodes = true): readonly Step[] {
  const last = Math.max(...suites.map((suite) => SUITES.indexOf(suite)));
  return STEPS.filter(({ suite, lane, tier }) =>
    lane === 'build'
      ? SUITES.indexOf(suite) <= last && (hasRealNodes || tier !== 'e2e')
      : suites.includes(suite),
  );
}
