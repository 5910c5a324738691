import { LAST_RELEASE } from '../compat/release.ts';

/**
 * On a new machine with two cores:
 * - `short` is `npm test`. It has 8 minutes, and 900 seconds of processor time.
 * - `long` is `npm run test:long`. CI runs it after `npm test`, and has 45 minutes for both.
 * - `extra` is `npm run test:extra`. It runs every night, and before a release.
 */
export const SUITES = ['short', 'long', 'extra'] as const;
export type Suite = (typeof SUITES)[number];

/** Matches the test files with these names in a folder. A name may be that of a subfolder. */
const within = (folder: string, names: string): RegExp =>
  new RegExp(`^${folder}/(${names.trim().split(/\s+/).join('|')})(\\.test\\.ts$|/)`);

/** For each feature, the cheapest file that runs it in the whole operator. */
const ONE_FOR_EACH_FEATURE = `
  budgets claims competingHolds deadNode deviceClaims drains executorOffers frameworkWhy journal
  keptPods limitUnderReclaim notifications pendingCause perAgentRuns placement podTemplates processes
  reservedAboveLimit runsOnDemand shareViews spread stages taskLife updateVerdicts
  guests/counting guests/preemption guests/runTimes guests/blockingPods guests/wholeGangs
  usageHistory/usageHistory pools/jobs pools/placeholders training/parts`;

/** The first row that matches a test file's path gives its suite. All other files are `short`. */
const SUITE_BY_PATH: readonly (readonly [RegExp, Suite])[] = [
  // On real kubelets: the main job through the chart, and the promise that an upgrade stops no task.
  [within('test/e2e', 'mainJob'), 'short'],
  [within('test/e2e', 'upgrade'), 'long'],
  [/^test\/e2e\//, 'extra'],

  // Only an API server can judge the CRDs, and show that the simulated one behaves like it. No test
  // in the short suite may use simulated nodes, because kwok takes minutes where it must be built.
  [within('test', 'contract integration/crds'), 'short'],
  // These cost the most for what only they can catch. Unit tests, or the same cases in the sandbox or
  // the simulation, run the same code; these add a real API server around it.
  [within('test/integration', 'agent/agentProcess agent/mesosAgent api/operations'), 'extra'],
  [within('test/integration', 'conformance/connection kube/transport operatorApi'), 'extra'],
  [within('test/integration/cli', 'askOperator doctor survey'), 'extra'],
  [within('test/integration/operator', 'frameworkUpdates kueueFiles samePods sizing'), 'extra'],
  // These wait for minutes with two versions of Helm, or simulate hours for Prometheus.
  [within('test/integration/chart', 'refusedUpgrades release unusedRunbooks'), 'extra'],
  // It watches a real cluster for some seconds after each of a tenant's tries.
  [within('test/integration/chart', 'tenantLimit'), 'extra'],
  [within('test', 'integration'), 'long'],

  // Each stored story is the shortest form of a fault that the generator found.
  [within('test/simulation', `swarm/stories ${ONE_FOR_EACH_FEATURE}`), 'short'],
  // More seeds of scenarios that the long suite plays too.
  [/^test\/simulation\/.*\/seeds\./, 'extra'],
  // Each takes a minute or more, because it simulates many hours.
  [
    within('test/simulation', 'training/bursts training/longJobs dependencies/interventions'),
    'extra',
  ],
  [/^test\/simulation\//, 'long'],

  // Of the objects that users stored, the short suite opens those of the last release.
  [within('test/compat/simulation', LAST_RELEASE), 'short'],
  [/^test\/compat\/simulation\//, 'long'],

  // Each file on Mesos's administration API starts an operator. One of them covers the main calls.
  [/^operator\/src\/api\/mesos\/operatorApi\/(?!operatorApi\.)/, 'long'],

  // These test the tests: they plant faults to see that the rules and gates notice.
  [within('test', 'conformance/faults unit/gates'), 'long'],
  // These take more than five seconds each. They simulate hours, draw thousands of cases, fill
  // sockets, or start the command `mezzo` dozens of times.
  [within('agent-daemonset/src/actuator', 'actuator'), 'long'],
  [within('cli/src', 'journal/journalCommands task/taskExec task/taskLogs top/topCommand'), 'long'],
  [within('common/system', 'endWithReader'), 'long'],
  [within('operator/src/allocator', 'histories.property incrementalAllocator.property'), 'long'],
  [within('operator/src/api', 'streams/streamReaders'), 'long'],
  [
    within('operator/src/jobs', 'cron/zoneClock.property sizing/rules/rightSizing.property'),
    'long',
  ],
  [within('operator/src/journal', 'store/threadJournal'), 'long'],
  [within('operator/src/placement', 'simulation.property preemption/loopFreedom.property'), 'long'],
];

export const suiteOf = (path: string): Suite =>
  SUITE_BY_PATH.find(([pattern]) => pattern.test(path))?.[1] ?? 'short';
