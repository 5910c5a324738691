import { createSeededRng } from '../../common/model/seededRng.ts';
import type { KubeApi, KubeObject } from '../../common/ports/kubeApi.ts';
import type { Rng } from '../../common/ports/rng.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, CRON_JOBS, POD_SETS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { allowErrors } from '../support/failures/judgedLog.ts';
import type { LogEntry } from '../support/failures/judgeLogEntry.ts';
import { type NetworkConditions, NO_FAULTS } from '../support/fakeApi/conditions.ts';
import { GarbageCollector } from '../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { type Commit, FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { pretendScheduler } from '../support/pretendScheduler.ts';
import { shortfalls } from './convergence.ts';
import { drawNetworkConditions, startFaults } from './faults.ts';
import { Fleet } from './fleet.ts';
import { hostGuests } from './guests/controllers.ts';
import { runDatabases } from './guests/databases.ts';
import { isGated } from './guests/guestFacts.ts';
import { watchGuestWrites } from './guests/guestOracles.ts';
import { GuestWorkload } from './guests/guestWorkload.ts';
import { History, type HistoryOptions } from './history.ts';
import { SeededKubelets } from './kubelet.ts';
import { Oracles, STALE_VIEW_MS } from './oracles.ts';
import type { LaunchOperator } from './process.ts';
import { Replica } from './replica.ts';
import type { RunResult } from './runResult.ts';
import { repaysForDatabase } from './safety/limits.ts';
import { type Safety, watchSafety } from './safety/safety.ts';
import { Workload, type WorkloadOptions } from './workload.ts';

export interface RunOptions extends HistoryOptions {
  readonly seed: string;
  readonly launch: LaunchOperator;
  readonly sabotage?: (kube: KubeApi, identity: string) => KubeApi;
  readonly only?: WorkloadOptions['only'];
  readonly hasGuests?: boolean;
  /** Adds a protected database to the guests. */
  readonly hasDatabases?: boolean;
}

const REPLICAS = 2;
const CONVERGENCE_LIMIT_MS = 15 * 60_000;
const CHECK_EVERY_MS = 2000;

/**
 * Runs one seed: a phase with faults and user changes, then a quiet phase until everything has
 * converged.
 */
export async function runSeed(options: RunOptions): Promise<RunResult> {
  const { stackTraceLimit } = Error;
  // API rejections are thrown thousands of times per second here, so capture stack traces only when
  // the history is kept.
  if (options.keepsHistory !== true) Error.stackTraceLimit = 0;
  try {
    return await simulate(options);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

async function simulate(options: RunOptions): Promise<RunResult> {
  const { seed, launch, only = 'everything' } = options;
  const stream = (use: string): ReturnType<typeof createSeededRng> =>
    createSeededRng(`${seed}/${use}`);
  const plan = stream('plan');
  const activeMs = 20_000 + plan.int(45_000);
  const clock = new FakeClock();
  const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  const startedMs = new Map<string, number>();
  const safety = watchSafety(api, ({ oracle, message }) => oracles.fail(oracle, message), {
    lagMs: STALE_VIEW_MS,
    startedMs,
  });
  const history = new History(clock, options);
  api.onCommit((commit) => history.record(commit.by, describeCommit(commit)));
  const kubelets = new SeededKubelets(api, stream('kubelets'));
  const { nodes, cpus, foreignShare, isTight } = drawFleet(plan);
  const fleet = new Fleet({ api, clock, rng: stream('fleet'), kubelets, cpus });
  const repays = (pod: Pod): boolean => repaysForDatabase(safety.books, pod);
  const oracles = new Oracles(api, clock, { disruptedMs: fleet.disruptedMs, startedMs, repays });
  if (options.hasGuests)
    watchGuestWrites(safety.books, ({ oracle, message }) => oracles.fail(oracle, message));
  const gc = stream('gc');
  // No reference is needed: the collector's listener keeps it running for as long as the server
  // exists.
  void new GarbageCollector(api, clock, () => 200 + gc.int(5000));
  const guests = options.hasGuests ? new GuestWorkload(api, stream('guests')) : undefined;
  if (guests === undefined) pretendScheduler({ api, delayMs: 500 });
  else hostGuests(api, 500);

  const weather = drawNetworkConditions(stream('weather'));
  const conditions = (): NetworkConditions =>
    clock.monotonicMs() < activeMs ? weather : NO_FAULTS;
  for (let count = 0; count < nodes; count += 1) fleet.addNode();
  const workload = new Workload({
    api,
    clock,
    rng: stream('workload'),
    activeMs,
    nodeNames: () => kubelets.nodeNames,
    foreignShare,
    only,
    // For example, twelve fillers of half a CPU fill six one-CPU nodes.
    fillers: isTight && only === 'everything' ? 2 * nodes * cpus : 0,
  });
  workload.start();
  guests?.start(activeMs, isTight);
  const overdue = options.hasDatabases
    ? runDatabases(api, stream('databases'), activeMs)
    : () => [];
  const sabotage = options.sabotage ?? ((kube: KubeApi) => kube);
  const replicas = Array.from({ length: REPLICAS }, (_, index) => {
    const name = `operator-${'ab'[index]}`;
    return new Replica(name, {
      api,
      clock,
      rng: stream(name),
      seed,
      history,
      oracles,
      conditions,
      launch,
      sabotage,
    });
  });
  for (const replica of replicas) clock.setTimer(plan.int(3000), () => replica.start());
  // Pauses and partitions outlast the lease.
  allowErrors(clock, 'leadership lost', (entry) => isCausedByWatch(entry, replicas));
  // The oracles must find a planted bug themselves, even if the operator reports it first.
  if (options.sabotage) allowErrors(clock, 'illegal task transition', isLedgerDrift);
  startFaults({ api, clock, rng: stream('faults'), history, fleet, kubelets, replicas, activeMs });

  await clock.runUntil(() => oracles.violations.length > 0, activeMs);
  await converge({
    clock,
    oracles,
    safety,
    missing: () => [
      ...shortfalls(api, only, oracles.cronTargets),
      ...(guests?.shortfalls() ?? []),
      ...overdue(),
    ],
  });
  for (const replica of replicas) replica.end();
  if (history.keepsLines) noteFinalState(api, history);
  return {
    seed,
    violations: oracles.violations,
    hash: history.hash(),
    history: history.lines,
    events: history.count,
    simulatedMs: clock.monotonicMs(),
  };
}

const isLedgerDrift = ({ message }: LogEntry): boolean => message.startsWith('LedgerDrift');

/** The audit reports a Pod that the cache has missed for 10 s. Wrong sums are never expected. */
const isCausedByWatch = (entry: LogEntry, replicas: readonly Replica[]): boolean =>
  isLedgerDrift(entry) &&
  ('pod' in entry.fields || 'unlisted' in entry.fields) &&
  replicas.some((replica) => replica.hasMissedPods(10_000));

interface FleetPlan {
  readonly nodes: number;
  readonly cpus: number;
  readonly foreignShare: number;
  readonly isTight: boolean;
}

/**
 * Picks either a few large nodes with spare capacity, or small nodes that fill up. In both cases,
 * every job except the filler fits.
 */
function drawFleet(rng: Rng): FleetPlan {
  if (rng.next() >= 0.3) {
    return { nodes: 3 + rng.int(3), cpus: 4, foreignShare: 0.5, isTight: false };
  }
  return { nodes: 6, cpus: 1, foreignShare: 0, isTight: rng.next() < 0.25 };
}

/**
 * Waits until two consecutive checks find no shortfall. Any shortfall at the time limit is a
 * violation.
 */
async function converge(run: {
  readonly clock: FakeClock;
  readonly oracles: Oracles;
  readonly safety: Safety;
  readonly missing: () => ReturnType<typeof shortfalls>;
}): Promise<number | undefined> {
  const { clock, oracles, safety, missing } = run;
  const startMs = clock.monotonicMs();
  let isQuiet = false;
  while (oracles.violations.length === 0) {
    const found = missing();
    if (found.length === 0 && isQuiet) return clock.monotonicMs() - startMs;
    isQuiet = found.length === 0 && !safety.isWaiting();
    if (clock.monotonicMs() - startMs > CONVERGENCE_LIMIT_MS) {
      for (const { oracle, message } of found) oracles.fail(oracle, message);
    }
    await clock.runUntil(() => oracles.violations.length > 0, CHECK_EVERY_MS);
  }
  return undefined;
}

/** Logs the final state of every Mezzo job and Pod, for debugging a failing seed. */
function noteFinalState(api: FakeApiServer, history: History): void {
  for (const ref of [SERVICE_JOBS, ADHOC_JOBS, CRON_JOBS, POD_SETS, PODS]) {
    for (const object of api.all(ref)) {
      const { metadata, spec, status } = object as KubeObject & {
        spec?: unknown;
        status?: unknown;
      };
      const { name, annotations, deletionTimestamp } = metadata;
      const shown = ref === PODS ? { annotations, deletionTimestamp, status } : { spec, status };
      history.note('in the end', `${ref.kind} ${name} ${JSON.stringify(shown)}`);
    }
  }
}

function describeCommit({ change, ref }: Commit): string {
  const { metadata } = change.object;
  const { phase } = (change.object as { status?: { phase?: string } }).status ?? {};
  const parts = [change.type, ref.plural, change.key, `rv=${change.rv}`];
  if (ref.plural === 'pods') parts.push(phase ?? '', (change.object as Pod).spec.nodeName ?? '');
  if (ref.plural === 'pods' && isGated(change.object as Pod)) parts.push('gated');
  if (metadata.generation !== undefined) parts.push(`gen=${metadata.generation}`);
  if (metadata.deletionTimestamp !== undefined) parts.push('deleting');
  return parts.join(' ');
}
