// Runs inside the measured operator, and answers the requests of `OperatorProcess`.
import { Session } from 'node:inspector/promises';
import { PerformanceObserver } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

const TICK_MS = 5;
const millisOf = ({ user, system }) => (user + system) / 1000;
const times = () => ({ wall: performance.now(), thread: millisOf(process.threadCpuUsage()) });
const sum = (values) => values.reduce((total, value) => total + value, 0);
const max = (values) => values.reduce((most, value) => Math.max(most, value), 0);
const session = new Session();
const heapProfiler = new GCProfiler();
/** The times between ticks, and the garbage collections, since the last reading. */
const [gaps, collections] = [[], []];
const observer = new PerformanceObserver((list) => collections.push(...list.getEntries()));
let last = times();
let collectedBytes = 0;

// The bundle fills this map, and defines `benchScans` and `benchReconciles`: see bundles.ts.
globalThis.benchMetrics = new Map();

function tick() {
  const now = times();
  gaps.push({
    fromMs: last.wall,
    wallMs: now.wall - last.wall,
    threadMs: now.thread - last.thread,
  });
  last = now;
}

/** V8 times collections in wall time, so they take their part of the gap's processor time. */
function stepMs({ fromMs, wallMs, threadMs }) {
  const within = collections.filter(
    ({ startTime }) => startTime >= fromMs && startTime < fromMs + wallMs,
  );
  return threadMs * (1 - sum(within.map(({ duration }) => duration)) / wallMs);
}

function allocatedMb() {
  for (const { beforeGC, afterGC } of heapProfiler.stop()?.statistics ?? [])
    collectedBytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  heapProfiler.start();
  return (collectedBytes + getHeapStatistics().used_heap_size) / 2 ** 20;
}

/** Reads one metric without the cost of a scrape. Returns undefined if the program lacks it. */
const counter = async (name) => (await globalThis.benchMetrics.get(name)?.get())?.values[0]?.value;

const REQUESTS = {
  async read() {
    tick();
    // Node reports a collection one turn later.
    await nextTurn();
    collections.push(...observer.takeRecords());
    const reading = {
      wallMs: last.wall,
      threadMs: last.thread,
      processorMs: millisOf(process.cpuUsage()),
      peakMb: process.resourceUsage().maxRSS / 1024,
      longestPauseMs: max(gaps.map(({ wallMs }) => wallMs)),
      longestStepMs: max(gaps.map(stepMs)),
      allocatedMb: allocatedMb(),
      scans: globalThis.benchScans,
      offers: await counter('mezzo_allocation_offers_total'),
      reconciles: globalThis.benchReconciles,
    };
    [gaps.length, collections.length] = [0, 0];
    // This reading is no step of the operator.
    last = times();
    return reading;
  },
  threadMs: () => times().thread,
  liveHeapMb() {
    // The memory of dead buffers is certain to be free only after the second collection.
    globalThis.gc();
    globalThis.gc();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return (heapUsed + arrayBuffers) / 2 ** 20;
  },
  async startProfile() {
    session.connect();
    await session.post('Profiler.enable');
    await session.post('Profiler.setSamplingInterval', { interval: 2000 });
    return await session.post('Profiler.start');
  },
  stopProfile: async () => (await session.post('Profiler.stop')).profile,
};

async function answer(request) {
  process.send(await REQUESTS[request]());
}

if (isMainThread) {
  observer.observe({ type: 'gc' });
  setInterval(tick, TICK_MS);
  process.on('message', (request) => void answer(request));
  process.on('disconnect', () => process.exit(1));
}
