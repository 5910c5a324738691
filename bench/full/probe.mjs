// Runs inside the measured operator, and answers the requests of `OperatorProcess`.
import { Session } from 'node:inspector/promises';
import { isMainThread } from 'node:worker_threads';

const TICK_MS = 5;
const millisOf = ({ user, system }) => (user + system) / 1000;
const times = () => ({ wall: performance.now(), thread: millisOf(process.threadCpuUsage()) });
const NO_PAUSES = { longestPauseMs: 0, longestPauseProcessorMs: 0, pausesOver100Ms: 0 };
const session = new Session();
let pauses = { ...NO_PAUSES };
let last = times();

function tick() {
  const now = times();
  const processorMs = now.thread - last.thread;
  pauses.longestPauseMs = Math.max(pauses.longestPauseMs, now.wall - last.wall);
  pauses.longestPauseProcessorMs = Math.max(pauses.longestPauseProcessorMs, processorMs);
  if (processorMs > 100) pauses.pausesOver100Ms += 1;
  last = now;
}

const REQUESTS = {
  read() {
    tick();
    const reading = {
      ...pauses,
      turns: performance.nodeTiming.uvMetricsInfo.loopCount,
      wallMs: last.wall,
      threadMs: last.thread,
      processorMs: millisOf(process.cpuUsage()),
      peakMb: process.resourceUsage().maxRSS / 1024,
    };
    pauses = { ...NO_PAUSES };
    return reading;
  },
  liveHeapMb() {
    globalThis.gc();
    return process.memoryUsage().heapUsed / 2 ** 20;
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
  setInterval(tick, TICK_MS);
  process.on('message', (request) => void answer(request));
  process.on('disconnect', () => process.exit(1));
}
