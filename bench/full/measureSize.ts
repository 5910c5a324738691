import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JournalPage } from '../../common/ports/journal.ts';
import { quantile, round } from '../statistics.ts';
import { timeByActivity, withSourceFiles } from './activities.ts';
import { hasTrueReason } from './backlog.ts';
import { costsOf, delaysOf, ratesOf, ratio, type Window } from './figures.ts';
import { type Load, ROUND_MS, UPDATED_PER_CHANGE, USAGE_MS } from './load.ts';
import { watchSteal } from './machine.ts';
import { measureMesosReads } from './mesosReads.ts';
import { OperatorProcess } from './operatorProcess.ts';
import {
  endRun,
  PATIENCE_MS,
  type Run,
  type Size,
  sampleRounds,
  startUnderLoad,
  stopOperator,
  until,
  untilLeading,
} from './run.ts';
import { TASKS_PER_AGENT } from './seed.ts';
import { OWNERS } from './successors.ts';

/** The default of Prometheus. */
const SCRAPE_TIMEOUT_MS = 10_000;
/** The part of the asked work that must be done. The rest may be under way. */
const ENOUGH = 0.9;
const OVERDUE_MS = 5000;
const PLACEMENTS = 21;
const PLACEMENT_PAUSE_MS = 100;

/** Measures what the load costs without Mezzo. */
export async function measureBare(size: Size) {
  const run = await startUnderLoad(size);
  const { waits } = run.load.tasks.successors;
  const window = await sampleRounds(run);
  const endToSuccessorMs = delaysOf(window, waits, performance.now());
  const last = await stopOperator(run);
  endRun(run);
  return {
    ...costsOf(window, waits).figures,
    ...ratesOf(window, waits),
    endToSuccessorMs,
    ...last,
  };
}

/** Measures the requests of Mesos's tools while tasks are replaced. */
export async function measureReads(size: Size): Promise<object[]> {
  const run = await startUnderLoad(size);
  if (size.profile !== undefined) await run.operator.ask('startProfile');
  const rows = await measureMesosReads(run.operator, run.load);
  if (size.profile !== undefined) await writeProfile(run, size.profile);
  const last = await stopOperator(run);
  endRun(run);
  return [...rows, last];
}

/** Measures the same load without a console, during the feed's snapshot, and with the console. */
export async function measureFeed(size: Size): Promise<object> {
  const run = await startUnderLoad(size);
  const { load, operator } = run;
  const without = await sampleRounds(run);
  run.step('connecting the console');
  load.connectConsole();
  await until("the feed's snapshot", load, () => load.feedDelay.hasBegun);
  const start = await operator.ask('read');
  const reading = await sampleRounds(run);
  const last = await stopOperator(run);
  endRun(run);
  const coresIn = ([before, after]: Window): number =>
    (after.processorMs - before.processorMs) / (after.wallMs - before.wallMs);
  return {
    processorPercent: round(100 * (coresIn(reading) - coresIn(without))),
    coresWithout: round(coresIn(without)),
    longestPauseMs: {
      without: round(without[1].longestPauseMs, 0),
      start: round(start.longestPauseMs, 0),
      reading: round(reading[1].longestPauseMs, 0),
    },
    firstMb: round(reading[0].feedBytes / 1e6),
    kbPerSecond: ratesOf(reading, []).perSecond.feedKb,
    ...last,
  };
}

/** Runs the operator under load at one size, lets it catch up, and then restarts it. */
export async function measureSize(size: Size) {
  const run = await startUnderLoad(size);
  const { load } = run;
  const { successors } = load.tasks;
  const stolen = watchSteal();
  const window = await sampleRounds(run);
  const stealPercent = round(stolen(), 1);
  const threadPercent = await maybeProfile(run);
  load.stopChanges();
  run.step('catching up');
  const rates = ratesOf(window, successors.waits);
  await checkWork(run, rates.perSecond);
  const catchUpSeconds = await until('the last successors', load, () => successors.isComplete);
  const placementMs = catchUpSeconds === undefined ? undefined : await measurePlacements(run);
  const reasonMs = load.jobs.reasonDelaysMs.map((ms) => round(ms, 0));
  const urgentMs = load.jobs.urgentDelaysMs.map((ms) => round(ms, 0));
  const endToSuccessorMs = delaysOf(window, successors.waits, performance.now());
  const readers = checkReaders(load);
  const { faults, liveHeapMb, warnings } = await stopOperator(run);
  const restart = size.skipRestart ? undefined : await measureRestart(run);
  endRun(run);
  const { figures, ...parts } = costsOf(window, successors.waits);
  return {
    agents: size.agents,
    figures: {
      ...figures,
      ratioSpread: ratio(placementMs?.spread, placementMs?.plain),
      heapKbPerTask: ratio(liveHeapMb * 1024, size.agents * TASKS_PER_AGENT),
      successorP99Ms: endToSuccessorMs.all?.p99,
      longestReasonMs: Math.max(...reasonMs),
    },
    ...parts,
    placementMs,
    reasonMs,
    urgentMs,
    endToSuccessorMs,
    ...rates,
    operator: {
      longestPauseMs: round(window[1].longestPauseMs, 0),
      ...readers,
      peakMb: round(window[1].peakMb, 0),
      liveHeapMb,
      warnings,
    },
    catchUpSeconds,
    restart,
    stealPercent,
    threadPercent,
    faults,
  };
}

/** Notes a fault for each part of the load that the operator has not kept up with. */
async function checkWork({ size, load }: Run, perSecond: ReturnType<typeof ratesOf>['perSecond']) {
  const dueMs = performance.now() - OVERDUE_MS;
  for (const owner of OWNERS) {
    const waits = load.tasks.successors.waits.filter((wait) => wait.owner === owner);
    const served = waits.filter(({ fromMs, untilMs }) => untilMs !== undefined || fromMs > dueMs);
    if (served.length < ENOUGH * waits.length) load.faults.add(`tasks were not replaced: ${owner}`);
  }
  const unplaced = load.jobs
    .named('urgent')
    .filter(({ spec, status }) => spec.instances !== 0 && !status?.counts?.running);
  const checks = {
    'too few changes': perSecond.replaced >= ENOUGH * Math.max(perSecond.ended, size.changes / 2),
    'too few usage samples': perSecond.samples >= (ENOUGH * size.agents * 1000) / USAGE_MS,
    'updates run at less than half their speed':
      perSecond.updated >= (UPDATED_PER_CHANGE * size.changes) / 2,
    // The last one may still be preempting.
    'urgent jobs are not reported as running': unplaced.length <= 1,
    'the journal is behind': await isJournalCurrent(load).catch(() => false),
  };
  for (const [fault, holds] of Object.entries(checks)) if (!holds) load.faults.add(fault);
}

/** Notes a fault for each reader that was served too late, and returns the longest delays. */
function checkReaders({ jobs, faults, feedDelay, longestScrapeMs }: Load) {
  const job = jobs.named('hopeless').find((waiting) => !hasTrueReason(waiting));
  const summary = job?.status?.pending?.summary ?? 'no report';
  if (job !== undefined) faults.add(`${job.metadata.name} lacks its reason: ${summary}`);
  if (longestScrapeMs >= SCRAPE_TIMEOUT_MS) faults.add('a scrape would time out');
  if (feedDelay.longestMs >= 2 * ROUND_MS) faults.add('the feed is behind');
  return {
    longestScrapeMs: round(longestScrapeMs, 0),
    longestFeedDelayMs: round(feedDelay.longestMs, 0),
  };
}

async function isJournalCurrent(load: Load): Promise<boolean> {
  const since = new Date(Date.now() - OVERDUE_MS).toISOString();
  const signal = AbortSignal.timeout(SCRAPE_TIMEOUT_MS);
  const page = await load.text(`/api/journal?limit=1&since=${since}`, { signal });
  return (JSON.parse(page) as JournalPage).entries.length > 0;
}

/**
 * Ends plain and spread tasks in turns, one at a time. Returns for each sort the processor time
 * of the main thread from the end until the successor exists.
 */
async function measurePlacements({ operator, load, step }: Run) {
  step('placing single tasks');
  const costsMs = { plain: [] as number[], spread: [] as number[] };
  const timeout = sleep(2 * PATIENCE_MS, false);
  for (let turn = 0; turn < 2 * PLACEMENTS; turn += 1) {
    const owner = turn % 2 === 0 ? 'plain' : 'spread';
    await sleep(PLACEMENT_PAUSE_MS);
    const fromMs = await operator.ask('threadMs');
    const wait = load.tasks.end(owner);
    const filled = new Promise<boolean>((resolve) => {
      if (wait !== undefined) wait.onFilled = () => resolve(true);
    });
    if (!(await Promise.race([filled, timeout]))) {
      load.faults.add('timed out placing single tasks');
      return undefined;
    }
    costsMs[owner].push((await operator.ask('threadMs')) - fromMs);
  }
  // Other work of the operator only adds time, so the cheaper samples are the truer ones.
  const lowerQuartile = (samples: readonly number[]) => round(quantile(samples, 0.25));
  return { plain: lowerQuartile(costsMs.plain), spread: lowerQuartile(costsMs.spread) };
}

async function writeProfile({ operator, size }: Run, path: string) {
  const bundle = readFileSync(join(size.folder, 'operator.mjs'), 'utf8');
  const profile = withSourceFiles(await operator.ask('stopProfile'), bundle);
  writeFileSync(path, JSON.stringify(profile));
  return profile;
}

/** Profiles further rounds, and returns the percentage of the time that each activity took. */
async function maybeProfile(run: Run) {
  if (run.size.profile === undefined) return undefined;
  run.step('profiling');
  await run.operator.ask('startProfile');
  const [before, after] = await sampleRounds(run);
  const profile = await writeProfile(run, run.size.profile);
  const times = timeByActivity(profile, after.threadMs - before.threadMs);
  const wallMs = after.wallMs - before.wallMs;
  return Object.fromEntries([...times].map(([name, ms]) => [name, round((100 * ms) / wallMs, 1)]));
}

async function measureRestart({ place, load }: Run) {
  const operator = new OperatorProcess(place);
  await untilLeading(load);
  const { wallMs, processorMs, longestStepMs, peakMb } = await operator.ask('read');
  await operator.stop();
  return {
    seconds: round(wallMs / 1000, 1),
    processorMs: round(processorMs, 0),
    longestStepMs: round(longestStepMs, 0),
    peakMb: round(peakMb, 0),
  };
}
