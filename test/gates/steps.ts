import { TEST_ASSETS } from '../../local-cluster/assets/catalog.ts';
import { OLDEST_KUBERNETES } from '../../local-cluster/assets/kubernetesVersions.ts';

/**
 * Tiers, cheapest first. `npm run check` runs `gates` and `unit`. The tier `slow` has the unit
 * tests that `npm run check` skips.
 */
export const TIERS = ['gates', 'unit', 'slow', 'simulation', 'integration', 'e2e'] as const;
export type Tier = (typeof TIERS)[number];

/**
 * Steps in a lane run in order, and lanes run in parallel. The `timed` lane is for steps that
 * depend on a real clock, and has CPU priority. The `browser` lane also has priority: it uses one
 * processor while a timed step mostly waits. The `compute` lane gets the remaining CPU, which may
 * be almost none for many minutes.
 */
export type Lane = 'timed' | 'browser' | 'build' | 'compute';

export interface Step {
  readonly tier: Tier;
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
const PATIENT_MINUTES = 45;

const gate = (name: string, ...command: string[]): Step => ({
  tier: 'gates',
  name,
  lane: 'compute',
  command,
  counts: 'gate',
  timeoutMinutes: PATIENT_MINUTES,
});

/** Flags for incremental type checking with tsc. */
const incrementalFlags = (name: string): readonly string[] => [
  '--incremental',
  '--tsBuildInfoFile',
  `node_modules/.cache/tsc/${name}.tsbuildinfo`,
];

interface JestStep extends Pick<Step, 'tier' | 'lane' | 'timeoutMinutes' | 'usesKubernetes'> {
  readonly name?: string;
  /** Project name in jest.config.mjs. Defaults to the tier's name. */
  readonly project?: string;
  readonly after?: readonly string[];
  readonly isShown?: boolean;
  readonly flags: readonly string[];
}
const jest = ({ flags, project, ...step }: JestStep): Step => ({
  name: `${step.tier} tests`,
  ...step,
  command: ['jest', '--selectProjects', project ?? step.tier, ...flags],
  counts: 'jest',
});

/**
 * A step that fetches or builds missing binaries while other tiers run, so that the time does not
 * count toward any test's timeout.
 */
const binaries = (tier: Tier, name: string, ...assets: string[]): Step => ({
  tier,
  name,
  lane: 'build',
  command: ['node', 'local-cluster/assets/cli.ts', 'ensure', ...assets],
  counts: 'gate',
  timeoutMinutes: 60,
  usesKubernetes: true,
  isShown: true,
});

const CONTROL_PLANE = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'kwok'];
const KUBERNETES = [
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-proxy',
  'kubelet',
  'kubectl',
];
const CHART_TOOLS = ['helm', 'helm3', 'helm-unittest', 'kubeconform', 'promtool'];

/**
 * Some steps are deferred until the builds end. Builds use all the CPU, but the tests on real
 * kubelets leave some idle, so the deferred steps add no time.
 */
const AFTER_BUILDS = ['nodes and the rest'];

/** By default Jest leaves one processor idle, which is half of a two-core machine. */
const ON_ALL_PROCESSORS = '--maxWorkers=100%';

/** All steps of `npm test`. Among steps that run in parallel, the longest comes first. */
export const STEPS: readonly Step[] = [
  jest({
    tier: 'unit',
    project: 'quick-together',
    lane: 'timed',
    timeoutMinutes: 10,
    flags: [ON_ALL_PROCESSORS],
  }),
  gate('types', 'tsc', '--noEmit', ...incrementalFlags('all')),
  gate(
    'types of the web pages',
    'tsc',
    '--noEmit',
    '--project',
    'console/web',
    ...incrementalFlags('pages'),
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
  jest({
    tier: 'slow',
    name: 'slow unit tests',
    project: 'slow-together',
    lane: 'timed',
    timeoutMinutes: 10,
    flags: [ON_ALL_PROCESSORS],
  }),
  jest({
    tier: 'simulation',
    name: 'talks over sockets',
    project: 'talks',
    lane: 'timed',
    timeoutMinutes: 20,
    flags: ['--maxWorkers=3'],
  }),
  jest({
    tier: 'simulation',
    project: 'simulation-together',
    lane: 'compute',
    after: AFTER_BUILDS,
    timeoutMinutes: PATIENT_MINUTES,
    flags: [ON_ALL_PROCESSORS, `--testTimeout=${PATIENT_MINUTES * 60_000}`],
  }),
  {
    tier: 'simulation',
    name: '1,000 seeds',
    lane: 'compute',
    after: AFTER_BUILDS,
    command: ['node', 'test/simulation/cli.ts', '--seeds', '1000'],
    counts: 'lastLine',
    timeoutMinutes: PATIENT_MINUTES,
  },
  {
    tier: 'integration',
    name: "the web console's pages",
    lane: 'browser',
    after: ['browser', 'slow unit tests'],
    command: ['node', 'test/console/check.ts'],
    counts: 'lastLine',
    timeoutMinutes: 15,
  },
  {
    tier: 'integration',
    name: 'browser',
    lane: 'build',
    command: ['node', 'test/console/browser.ts'],
    counts: 'gate',
    timeoutMinutes: 15,
    usesKubernetes: true,
    isShown: true,
  },
  binaries('integration', 'control plane', ...CONTROL_PLANE),
  binaries('integration', 'chart tools', ...CHART_TOOLS),
  binaries('e2e', 'the oldest Kubernetes', `--kubernetes=${OLDEST_KUBERNETES}`, ...KUBERNETES),
  binaries('e2e', 'nodes and the rest', ...TEST_ASSETS),
  jest({
    tier: 'integration',
    lane: 'timed',
    after: ['control plane', "the web console's pages"],
    timeoutMinutes: 30,
    usesKubernetes: true,
    // These tests mostly wait, so they can use more workers.
    flags: ['--maxWorkers=4', '--testPathIgnorePatterns', 'test/integration/chart'],
  }),
  jest({
    tier: 'integration',
    name: 'chart tests',
    lane: 'timed',
    after: ['integration tests', 'chart tools'],
    timeoutMinutes: 15,
    usesKubernetes: true,
    flags: ['--maxWorkers=3', '--testPathPatterns', 'test/integration/chart'],
  }),
  jest({
    tier: 'e2e',
    lane: 'timed',
    after: ['chart tests', 'chart tools', 'the oldest Kubernetes', 'nodes and the rest', 'browser'],
    timeoutMinutes: 40,
    usesKubernetes: true,
    isShown: true,
    flags: [
      '--maxWorkers=3',
      '--testSequencer',
      './test/gates/longestFirst.ts',
      '--reporters',
      './test/gates/progressReporter.ts',
      '--reporters',
      'default',
    ],
  }),
];
