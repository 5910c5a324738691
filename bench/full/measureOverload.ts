import { round } from '../statistics.ts';
import { costsOf, ratesOf, ratio, type Window } from './figures.ts';
import { ROUND_MS } from './load.ts';
import { endRun, type Size, sampleRounds, startUnderLoad, stopOperator, until } from './run.ts';
import { JOB_SORTS, type Owner, type Wait } from './successors.ts';

const OVERLOAD_MS = 120_000;
const CATCH_UP_PATIENCE_MS = 300_000;
/** The operator has caught up once no end has waited this long. */
const OVERDUE_MS = 5000;

/**
 * Measures the operator under its load, doubles the ends for two minutes, and lets it catch up while
 * a tenth of them go on. It has the default lease, so the run fails if it loses that.
 */
export async function measureOverload(size: Size): Promise<object> {
  const run = await startUnderLoad(size);
  const { load } = run;
  const { waits } = load.tasks.successors;
  const figuresIn = (window: Window) => {
    const { cores, perSecond } = ratesOf(window, waits);
    const { threadMs, allocatedMb, writes } = costsOf(window, waits).figures;
    const { ended, replaced } = perSecond;
    const longestPauseMs = round(window[1].longestPauseMs, 0);
    return { threadMs, allocatedMb, writes, ended, replaced, thread: cores.thread, longestPauseMs };
  };
  const keepingUp = figuresIn(await sampleRounds(run));
  run.step('doubling the ends');
  load.endFactor = 2;
  const window = await sampleRounds({ ...run, size: { ...size, rounds: OVERLOAD_MS / ROUND_MS } });
  const behind = { ...figuresIn(window), open: waits.filter(isOpen).length };
  const jobs = replacedPart(window, waits, ['plain', 'spread', 'large']);
  const guests = replacedPart(window, waits, ['guests']);
  run.step(`catching up with ${behind.open} ends`);
  load.endFactor = 0.1;
  const catchUp = (owners: readonly Owner[]) => {
    const oldest = () => waits.find((wait) => isOpen(wait) && owners.includes(wait.owner));
    const isDone = () => (oldest()?.fromMs ?? Infinity) > performance.now() - OVERDUE_MS;
    return until(`the backlog of ${owners.join(', ')}`, load, isDone, CATCH_UP_PATIENCE_MS);
  };
  const [ofJobs, ofGuests, frameworks] = await Promise.all([
    catchUp(JOB_SORTS),
    catchUp(['guests']),
    catchUp(['frameworks']),
  ]);
  const catchUpSeconds = { jobs: ofJobs, guests: ofGuests, frameworks };
  const last = await stopOperator(run);
  endRun(run);
  return {
    ratioBehind: ratio(behind.threadMs, keepingUp.threadMs),
    ratioJobs: ratio(jobs, guests),
    catchUpSeconds,
    keepingUp,
    behind: { ...behind, jobs, guests },
    peakMb: round(window[1].peakMb, 0),
    ...last,
  };
}

const isOpen = ({ untilMs }: Wait): boolean => untilMs === undefined;

/** Returns the part of these owners' ends in the window that have a successor by now. */
function replacedPart([from]: Window, waits: readonly Wait[], owners: readonly Owner[]) {
  const ended = waits.filter(({ owner, fromMs }) => owners.includes(owner) && fromMs >= from.atMs);
  return ratio(ended.filter((wait) => !isOpen(wait)).length, ended.length);
}
