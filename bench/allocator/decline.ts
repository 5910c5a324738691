import { frameworkId, rolePath } from '../../common/model/ids.ts';
import { median, quantile, round } from '../statistics.ts';
import { amounts, BenchCluster, stopwatch, timed } from './cluster.ts';
import { ExplainMeter } from './explain.ts';
import { type BenchResult, emptyResult, rssMb, spread } from './result.ts';

/** Filter duration that outlasts any run, as in the Mesos benchmark. */
const FOREVER_MS = 31_536_000_000;
/**
 * The round in which every offer is already declined is skipped if there are more agent-framework
 * pairs than this.
 */
const MAX_REFUSED_PAIRS = 1_000_000;
/** Maximum number of declines in the timed rounds. Each decline creates a filter. */
const MAX_DECLINES = 400_000;
/** Events that arrive within this time are handled in one run, as in the operator. */
const BATCH_MS = 10;
const RELEASES = 500;
const ROLE = rolePath('*');

interface Size {
  readonly agents: number;
  readonly frameworks: number;
  /** Frameworks that suppress their role before the rounds. */
  readonly suppressed: number;
}

/**
 * Runs the DeclineOffers benchmark, or SuppressOffers if `suppressed` > 0. All frameworks are in
 * role `*`. Each agent has 24 cpus, 4096 MB of memory and 4096 MB of disk. Of these, 16 cpus, 2014
 * MB and 1024 MB are in use, assigned to the frameworks round-robin. Every offer is declined
 * permanently.
 * Unlike the Mesos benchmark, this one has no ports, because the operator assigns ports when a task
 * starts.
 * Source: Mesos `src/tests/hierarchical_allocator_tests.cpp`.
 */
export function runDecline(
  recipe: 'decline' | 'suppress',
  size: Size,
  explainEvery?: number,
): BenchResult {
  const cluster = new BenchCluster();
  const addFrameworksMs = timed(() => {
    for (let at = 0; at < size.frameworks; at++) cluster.addFramework(`framework-${at}`, ROLE);
  });
  const addAgentsMs = addAgents(cluster, size);
  // Return the first offers, so that every round offers all agents.
  cluster.declineAll(0);
  for (let at = 0; at < size.suppressed; at++) cluster.addFramework(`framework-${at}`, ROLE, true);
  const rounds = Math.max(3, Math.min(2 * size.frameworks, Math.floor(MAX_DECLINES / size.agents)));
  const cycles: number[] = [];
  const declines: number[] = [];
  const meter = explainEvery === undefined ? undefined : new ExplainMeter(explainEvery);
  const oneRound = (): number => round_(cluster);
  let offers = 0;
  for (let at = 0; at < rounds; at++) {
    cycles.push(meter?.round(cluster, size.frameworks, oneRound) ?? oneRound());
    offers += cluster.offers.length;
    if (cluster.offers.length === 0) break;
    declines.push(cluster.declineAll(FOREVER_MS));
  }
  const memoryMb = rssMb();
  cluster.verify();
  const isSmall = size.agents * size.frameworks <= MAX_REFUSED_PAIRS;
  return {
    ...emptyResult(recipe, { agents: size.agents, frameworks: size.frameworks, roles: 1 }),
    addAgentsMs: round(addAgentsMs),
    addFrameworksMs: round(addFrameworksMs),
    cycleMs: spread(cycles),
    declinesMs: round(median(declines)),
    refusedCycleMs: isSmall ? round(refusedRounds(cluster, size)) : null,
    offers,
    explain: meter?.result() ?? null,
    rssMb: isSmall ? Math.max(memoryMb, rssMb()) : memoryMb,
  };
}

/** Adds agents in 10 ms batches. After each batch, runs the allocator to offer the new agents. */
function addAgents(cluster: BenchCluster, size: Size): number {
  const startedMs = stopwatch.now();
  const first: (typeof cluster.offers)[number][] = [];
  let batchMs = startedMs;
  for (let at = 0; at < size.agents; at++) {
    const framework = frameworkId(`framework-${at % size.frameworks}`);
    const task = { framework, role: ROLE, resources: amounts(16, 2014, 1024) };
    cluster.addAgent(`agent-${at}`, amounts(24, 4096, 4096), [task]);
    if (stopwatch.now() - batchMs < BATCH_MS && at < size.agents - 1) continue;
    cluster.run();
    first.push(...cluster.offers);
    batchMs = stopwatch.now();
  }
  const tookMs = stopwatch.now() - startedMs;
  if (first.length !== size.agents) throw new Error(`${first.length} first offers`);
  cluster.offers = first;
  return tookMs;
}

/** One round over all agents. */
function round_(cluster: BenchCluster): number {
  cluster.nowMs += 1000;
  cluster.allocator.markAllDue();
  return cluster.run();
}

/**
 * Runs rounds until there are no more offers. Then measures how long a round without offers takes.
 */
function refusedRounds(cluster: BenchCluster, size: Size): number {
  for (let at = 0; at < 3 * size.frameworks; at++) {
    round_(cluster);
    if (cluster.offers.length === 0) break;
    cluster.declineAll(FOREVER_MS);
  }
  if (cluster.offers.length > 0) throw new Error('a framework is still receiving offers');
  const cycles: number[] = [];
  for (let at = 0; at < 20; at++) cycles.push(round_(cluster));
  return median(cycles);
}

/**
 * Measures how long it takes until an agent's freed resources are offered again, in an otherwise
 * full cluster. Excludes the operator's batching delay (at most 10 ms).
 */
export function runRelease(size: Omit<Size, 'suppressed'>): BenchResult {
  const cluster = new BenchCluster();
  for (let at = 0; at < size.frameworks; at++) cluster.addFramework(`framework-${at}`, ROLE);
  const addAgentsMs = addAgents(cluster, { ...size, suppressed: 0 });
  const held = [...cluster.offers];
  const times: number[] = [];
  let offers = 0;
  for (let at = 0; at < RELEASES; at++) {
    const slot = (at * 7919) % held.length;
    const offer = held[slot] as (typeof held)[number];
    cluster.nowMs += 10;
    const startedMs = stopwatch.now();
    cluster.answer(offer);
    cluster.run();
    times.push(stopwatch.now() - startedMs);
    const next = cluster.offers[0];
    if (cluster.offers.length !== 1 || next?.agent !== offer.agent)
      throw new Error(`${cluster.offers.length} offers for one freed agent`);
    held[slot] = next;
    offers++;
  }
  cluster.verify();
  return {
    ...emptyResult('release', { ...size, roles: 1 }),
    addAgentsMs: round(addAgentsMs),
    cycleMs: spread(times),
    offers,
    releaseP99Ms: round(quantile(times, 0.99)),
    rssMb: rssMb(),
  };
}
