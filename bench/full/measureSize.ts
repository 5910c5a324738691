import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JournalPage } from '../../common/ports/journal.ts';
import { WHAT_IF_RECLAIM_PATH } from '../../common/schema/http/whatIf.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { freePorts } from '../../local-cluster/support/freePorts.ts';
import { WAITING_FOR_OFFER } from '../../operator/src/placement/decidePendingReport.ts';
import { refreshMs } from '../../operator/src/platform/role/refreshes.ts';
import { MEZZO_KINDS } from '../../test/support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { agentName } from '../allocator/fullCluster.ts';
import { report } from '../harness.ts';
import { median, quantile, round } from '../statistics.ts';
import { type Activity, timeByActivity, withSourceFiles } from './activities.ts';
import { ApiFront } from './apiFront.ts';
import { Load, ROUND_MS, USAGE_MS } from './load.ts';
import { memoryLatencyNs, watchSteal } from './machine.ts';
import { measureMesosReads } from './mesosReads.ts';
import { type OperatorPlace, OperatorProcess } from './operatorProcess.ts';
import { AGENTS_PER_ROLE, seed, TASKS_PER_AGENT } from './seed.ts';

interface Size extends Pick<OperatorPlace, 'folder' | 'heapMb'> {
  readonly agents: number;
  readonly changes: number;
  readonly rounds: number;
  readonly profile: string | undefined;
  readonly skipRestart: boolean;
  readonly bare: boolean;
}

const WARM_UP_MS = 2 * USAGE_MS;
const PATIENCE_MS = 600_000;
const CATCH_UP_MS = 180_000;
/** The default of Prometheus. */
const SCRAPE_TIMEOUT_MS = 10_000;
/** The part of the asked work that must be done. The rest may be under way. */
const ENOUGH = 0.9;
/** The operator rests for this long between two preemption passes. */
const PASS_PAUSE_MS = 1000;

/** Seeds a cluster, starts the operator, and warms it up under the load. */
async function startUnderLoad(size: Size) {
  const { agents } = size;
  const step = (what: string) =>
    report(`${round(process.uptime(), 0)} s, ${agents} agents: ${what}`);
  step('seeding');
  const api = new FakeApiServer({ clock: createSystemClock(), kinds: MEZZO_KINDS });
  const seeded = seed(api, agents);
  const front = new ApiFront(api);
  const [port = 0] = await freePorts(1);
  const place = { ...size, server: await front.listen(), port };
  const load = new Load(api, seeded, place.port);
  for (let at = 0; at < agents; at += 1) load.heartbeat(agentName(at));
  step('starting the operator');
  const operator = new OperatorProcess(place);
  await untilCaughtUp(load);
  step('warming up');
  if (size.bare) load.connectBare();
  else await load.connect();
  // First come the offers to the new frameworks, the feed's snapshot and a report of every agent.
  await sleep(WARM_UP_MS);
  await until('a report of every agent', load, () => load.connected.size === agents);
  step('all agents have reported');
  load.startChanges(size.changes);
  await until("the feed's snapshot", load, () => size.bare || load.feedDelay.hasBegun);
  await sleep(USAGE_MS);
  step('measuring');
  return { api, seeded, front, place, load, operator, step };
}

/** Measures what the load costs without Mezzo. */
export async function measureBare(size: Size) {
  const { front, load, operator } = await startUnderLoad(size);
  const figures = await measureLoad(operator, load, size.rounds);
  load.stop();
  const faults = [...load.faults];
  const liveHeapMb = round(await operator.ask('liveHeapMb'), 0);
  await operator.stop();
  front.close();
  return { ...figures, liveHeapMb, faults };
}

/** Measures the requests of Mesos's tools while tasks are replaced. */
export async function measureReads(size: Size): Promise<object[]> {
  const { front, load, operator } = await startUnderLoad(size);
  if (size.profile !== undefined) await operator.ask('startProfile');
  const rows = await measureMesosReads(operator, load);
  if (size.profile !== undefined) await stopProfile(operator, size);
  operator.stopCountingWarnings();
  load.stop();
  const faults = [...load.faults];
  const liveHeapMb = round(await operator.ask('liveHeapMb'), 0);
  await operator.stop();
  front.close();
  return [...rows, { liveHeapMb, faults }];
}

/** Runs the operator under load at one size, and then restarts it. */
export async function measureSize(size: Size) {
  const { agents } = size;
  const { api, seeded, front, place, load, operator, step } = await startUnderLoad(size);
  load.startRounds();
  const stolen = watchSteal();
  const figures = await measureLoad(operator, load, size.rounds);
  step('profiling');
  const { costMs, threadPercent } = await profileRounds(operator, size);
  load.stopChanges();
  const stealPercent = round(stolen(), 1);
  const warnings = operator.stopCountingWarnings();
  const work = await workDone(api, load);
  const { ended, started } = work;
  const catchUpSeconds = await untilReplaced(load);
  load.stopReports();
  const checks = {
    'too few changes': figures.perSecond.changes >= ENOUGH * size.changes,
    'too few usage samples': figures.perSecond.samples >= (ENOUGH * agents * 1000) / USAGE_MS,
    'tasks of jobs were not replaced': started.jobs >= ENOUGH * ended.jobs,
    'tasks of frameworks were not replaced': started.frameworks >= ENOUGH * ended.frameworks,
    'guests were not replaced': started.guests >= ENOUGH * ended.guests,
    'the operator does not catch up': catchUpSeconds !== undefined,
    'the backlog is not explained': work.backlogExplained === seeded.hopeless,
    // The last one may still be preempting.
    'urgent jobs do not run': work.urgentRunning >= work.urgentMade - 1,
    'a scrape would time out': load.longestScrapeMs < SCRAPE_TIMEOUT_MS,
    'the journal is behind': work.isJournalCurrent,
    'the feed is behind': load.feedDelay.longestMs < 2 * ROUND_MS,
  };
  const faults = [
    ...load.faults,
    ...Object.entries(checks).flatMap(([fault, holds]) => (holds ? [] : fault)),
  ];
  const liveHeapMb = round(await operator.ask('liveHeapMb'), 0);
  await operator.stop();
  step('stopped');
  const restart = size.skipRestart ? undefined : await measureRestart(place, load);
  load.stop();
  front.close();
  return {
    size: { agents, tasks: seeded.pods.length, roles: agents / AGENTS_PER_ROLE },
    ...figures,
    operator: {
      ...figures.operator,
      liveHeapMb,
      warnings,
      longestFeedDelayMs: round(load.feedDelay.longestMs, 0),
      longestScrapeMs: round(load.longestScrapeMs, 0),
    },
    work: { ...work, catchUpSeconds },
    restart,
    memoryLatencyNs: round(memoryLatencyNs(liveHeapMb), 0),
    stealPercent,
    threadPercent,
    costMs: { ...costMs, ...(restart && { restart: restart.processorMs }) },
    faults,
  };
}

async function until(what: string, { faults }: Load, isDone: () => boolean): Promise<void> {
  for (const endMs = performance.now() + CATCH_UP_MS; !isDone(); await sleep(500))
    if (performance.now() > endMs)
      throw new Error([`timed out waiting for ${what}`, ...faults].join('; '));
}

/** Waits until the operator leads and has reconciled every object once. */
async function untilCaughtUp(load: Load): Promise<void> {
  const ask = () =>
    load.text(WHAT_IF_RECLAIM_PATH, { method: 'POST', body: '{"reclaim":"Guarantee"}' });
  for (const endMs = performance.now() + PATIENCE_MS; ; await sleep(500)) {
    try {
      await ask();
      return;
    } catch (error) {
      if (performance.now() > endMs || /: 400/.test(String(error))) throw error;
    }
  }
}

/** Returns the seconds until each kind of owner has started as many tasks as have ended. */
async function untilReplaced({ tasks }: Load): Promise<number | undefined> {
  const owners = ['jobs', 'frameworks', 'guests'] as const;
  const fromMs = performance.now();
  for (; performance.now() - fromMs < CATCH_UP_MS; await sleep(500))
    if (owners.every((owner) => tasks.started[owner] >= tasks.ended[owner]))
      return round((performance.now() - fromMs) / 1000, 0);
  return undefined;
}

const total = (counts: object): number =>
  Object.values(counts).reduce((sum: number, count: number) => sum + count, 0);

async function measureLoad(operator: OperatorProcess, { tasks, counts }: Load, rounds: number) {
  const totals = () => ({
    ...counts,
    changes: total(tasks.ended) + total(tasks.started),
  });
  const before = await operator.ask('read');
  const [counted, ownUse, ownDelay] = [totals(), process.cpuUsage(), monitorEventLoopDelay()];
  ownDelay.enable();
  tasks.offerDelaysMs.length = 0;
  await sleep(rounds * ROUND_MS);
  const after = await operator.ask('read');
  ownDelay.disable();
  const wallMs = after.wallMs - before.wallMs;
  const rate = (name: keyof typeof counted) =>
    round(((totals()[name] - counted[name]) * 1000) / wallMs, 1);
  const { user, system } = process.cpuUsage(ownUse);
  return {
    operator: {
      longestPauseMs: round(after.longestPauseMs, 0),
      longestPauseProcessorMs: round(after.longestPauseProcessorMs, 0),
      pausesOver100Ms: after.pausesOver100Ms,
      cores: round((after.processorMs - before.processorMs) / wallMs),
      peakMb: round(after.peakMb, 0),
    },
    endToOfferMs: {
      median: round(median(tasks.offerDelaysMs), 1),
      p99: round(quantile(tasks.offerDelaysMs, 0.99), 1),
      samples: tasks.offerDelaysMs.length,
    },
    serverAndLoad: {
      cores: round((user + system) / 1000 / wallMs),
      longestPauseMs: round(ownDelay.max / 1e6, 0),
    },
    perSecond: {
      turns: round(((after.turns - before.turns) * 1000) / wallMs, 0),
      changes: rate('changes'),
      samples: rate('samples'),
      reports: rate('reports'),
      offers: rate('offers'),
      writes: rate('writes'),
      feedKb: round(rate('feedBytes') / 1024, 1),
    },
  };
}

async function stopProfile(operator: OperatorProcess, size: Size) {
  const bundle = readFileSync(join(size.folder, 'operator.mjs'), 'utf8');
  const profile = withSourceFiles(await operator.ask('stopProfile'), bundle);
  if (size.profile !== undefined) writeFileSync(size.profile, JSON.stringify(profile));
  return profile;
}

/** Profiles as many rounds as it takes to refresh the status of every Role and Quota. */
async function profileRounds(operator: OperatorProcess, size: Size) {
  const intervalMs = refreshMs((2 * size.agents) / AGENTS_PER_ROLE, size.agents * TASKS_PER_AGENT);
  const rounds = Math.max(size.rounds, Math.ceil(intervalMs / ROUND_MS));
  await operator.ask('startProfile');
  const before = await operator.ask('read');
  await sleep(rounds * ROUND_MS);
  const after = await operator.ask('read');
  const profile = await stopProfile(operator, size);
  const times = timeByActivity(profile, after.threadMs - before.threadMs);
  const wallMs = after.wallMs - before.wallMs;
  const msOf = (name: Activity): number => round(times.get(name) ?? 0, 0);
  const passes = (wallMs - msOf('preemptionPass')) / PASS_PAUSE_MS;
  return {
    threadPercent: Object.fromEntries(
      [...times].map(([name, ms]) => [name, round((100 * ms) / wallMs, 1)]),
    ),
    costMs: {
      scrape: round(msOf('scrape') / rounds, 0),
      quotaRefresh: round((msOf('quotaRefresh') * intervalMs) / wallMs, 0),
      preemptionPass: round(msOf('preemptionPass') / passes, 1),
      whatIf: round(msOf('whatIf') / rounds, 0),
    },
  };
}

async function workDone(api: FakeApiServer, load: Load) {
  const jobs = [...api.all(SERVICE_JOBS)] as ServiceJobObject[];
  const sum = (prefix: string, count: (status: ServiceJobObject['status']) => number | undefined) =>
    jobs
      .filter(({ metadata }) => metadata.name.startsWith(prefix))
      .reduce((all, { status }) => all + (count(status) ?? 0), 0);
  const since = new Date(Date.now() - USAGE_MS).toISOString();
  const { entries } = JSON.parse(
    await load.text(`/api/journal?limit=1&since=${since}`),
  ) as JournalPage;
  return {
    ended: { ...load.tasks.ended },
    started: { ...load.tasks.started },
    backlogExplained: sum('hopeless', (status) =>
      status?.pending?.summary.includes(WAITING_FOR_OFFER) === false ? status.pending.instances : 0,
    ),
    urgentMade: load.urgentJobs,
    urgentRunning: sum('urgent', (status) => status?.counts?.running),
    isJournalCurrent: entries.length > 0,
  };
}

async function measureRestart(place: OperatorPlace, load: Load) {
  const operator = new OperatorProcess(place);
  await untilCaughtUp(load);
  const { wallMs, processorMs, longestPauseProcessorMs, peakMb } = await operator.ask('read');
  await operator.stop();
  return {
    seconds: round(wallMs / 1000, 1),
    processorMs: round(processorMs, 0),
    longestPauseProcessorMs: round(longestPauseProcessorMs, 0),
    peakMb: round(peakMb, 0),
  };
}
