import { OLDEST_KUBERNETES } from '../../local-cluster/assets/kubernetesVersions.ts';

/** Tiers, cheapest first; `npm run check` is `gates` and `unit`. `slow`: the unit tests that it leaves out. */
export const TIERS = ['gates', 'unit', 'slow', 'simulation', 'integration', 'e2e'] as const;
export type Tier = (typeof TIERS)[number];

/**
 * Steps of one lane run in their order; lanes run side by side. Whatever looks at a real clock is `timed`, and has the
 * processors first. So has `browser`, which uses one of them beside a step that mostly waits. What is in `compute`
 * gets what is left, which for many minutes may be next to nothing.
 */
export type Lane = 'timed' | 'browser' | 'build' | 'compute';

export interface Step {
  readonly tier: Tier;
  readonly name: string;
  readonly lane: Lane;
  /** Names of steps that must have ended before; those that were not asked for do not count. */
  readonly after?: readonly string[];
  readonly command: readonly string[];
  /** Its output is shown as it comes: long work that reports its progress, line by line. */
  readonly isShown?: boolean;
  /** Whether it is needed to test a version of Kubernetes: `npm run test:versions` runs these. */
  readonly usesKubernetes?: boolean;
  /** How its tests are counted: a gate is one check, jest and the simulation report their own figures. */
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

/** The time limit of what is in `compute`, and of each of its tests: it may have to wait for all the rest. */
const PATIENT_MINUTES = 45;

const gate = (name: string, ...command: string[]): Step => ({
  tier: 'gates',
  name,
  lane: 'compute',
  command,
  counts: 'gate',
  timeoutMinutes: PATIENT_MINUTES,
});

/** Flags with which tsc checks only what a change may have touched. */
const remembered = (name: string): readonly string[] => [
  '--incremental',
  '--tsBuildInfoFile',
  `node_modules/.cache/tsc/${name}.tsbuildinfo`,
];

interface JestStep extends Pick<Step, 'tier' | 'lane' | 'timeoutMinutes' | 'usesKubernetes'> {
  readonly name?: string;
  /** In jest.config.mjs; that of the tier's name when left out. */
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

/** Fetches or builds what is missing while other tiers run, before a test's own time limit starts. */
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

/** Builds leave no gaps, and the tests on real kubelets do: what is kept for them costs no time. */
const AFTER_BUILDS = ['nodes and the rest'];

/** By default jest leaves a processor idle, of two one half. */
const ON_ALL_PROCESSORS = '--maxWorkers=100%';

/** Everything `npm test` does. The longest of those that run side by side comes first. */
export const STEPS: readonly Step[] = [
  jest({
    tier: 'unit',
    project: 'unit-quick',
    lane: 'timed',
    timeoutMinutes: 10,
    flags: [ON_ALL_PROCESSORS],
  }),
  gate('types', 'tsc', '--noEmit', ...remembered('all')),
  gate(
    'types of the web pages',
    'tsc',
    '--noEmit',
    '--project',
    'console/web',
    ...remembered('pages'),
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
  // Refuses a lock without the optional packages of other platforms, which `npm install` leaves out where node_modules exists.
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
    project: 'unit-slow',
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
  binaries('e2e', 'nodes and the rest'),
  jest({
    tier: 'integration',
    lane: 'timed',
    after: ['control plane', "the web console's pages"],
    timeoutMinutes: 30,
    usesKubernetes: true,
    // They wait more than they compute.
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
