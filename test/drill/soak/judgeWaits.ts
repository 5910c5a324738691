// What is due must happen: jobs succeed, updates end, stopped instances return, cron runs start.
import { countPods, servingPods } from './judgeSafety.ts';
import { type History, type Moment, type Order, ofKind, type PodFacts } from './observation.ts';
import { excusedMs, isInterruptedStart, type Work } from './outages.ts';
import { CRON_JOBS, cronOrder } from './workload.ts';

/** No wait may be longer than this, outages included. */
export const MAX_WAIT_SECONDS = 300;

/** The time that each kind of wait may take beside the outages that touched it. */
export const ALLOWED_SECONDS = {
  /** The longest work is an update of three instances, or a gang that waits for another. */
  'from due to done': 60,
  /** A preemption takes the delay of 1 s and the victim's grace of 2 s. */
  'from due to the start of an urgent task': 30,
  'from the first to the last Pod of a gang': 5,
  'from the first Pod of a gang to the start of all': 20,
} as const;

export interface Wait {
  readonly kind: keyof typeof ALLOWED_SECONDS;
  readonly what: string;
  readonly work: Work;
  readonly fromMs: number;
  /** Undefined while it has not happened. */
  readonly untilMs: number | undefined;
  /** If an outage made the order fail, the time at which it was ordered again. */
  readonly dueAgainMs?: number;
}

const workOf = ({ job, role, count, cpuMillis }: Order): Work => ({
  jobs: [job],
  role,
  cpuMillis: count * cpuMillis,
});

const serves = ({ pods }: Moment, { job, count, version = 0 }: Order): boolean =>
  servingPods(pods, job).filter((pod) => pod.version >= version).length === count;
const hasSucceeded = ({ phase }: PodFacts): boolean => phase === 'Succeeded';
const hasStarted = (pod: PodFacts): boolean => pod.phase === 'Running' || hasSucceeded(pod);

/** The time at which as many Pods as were ordered had reached a state. */
function reachedAtMs(
  { states }: History,
  { job, count }: Order,
  isReached: (pod: PodFacts) => boolean,
): number | undefined {
  const reached = (states.get(job) ?? []).filter(isReached);
  return reached.find((_, index) => countPods(reached.slice(0, index + 1)) === count)?.atMs;
}

/** A start that a killed kubelet interrupted fails the update, which is then rolled back. */
function dueAgainMs({ log, states }: History, { job, version = 0 }: Order, fromMs: number): number {
  const lives = [...Map.groupBy(states.get(job) ?? [], ({ uid }) => uid).values()];
  const hasFailed = (failed: number | undefined): boolean =>
    lives.some((life) => life[0]?.version === failed && isInterruptedStart(log, life));
  if (!hasFailed(version)) return fromMs;
  const next = ofKind(log, 'order').find(
    ({ atMs, order }) => atMs > fromMs && order.job === job && !hasFailed(order.version),
  );
  return next?.atMs ?? Infinity;
}

function serviceWait(history: History, order: Order, fromMs: number): Wait {
  return {
    kind: 'from due to done',
    what: `version ${order.version} of ${order.job}`,
    work: workOf(order),
    fromMs,
    untilMs: history.moments.find((moment) => moment.atMs >= fromMs && serves(moment, order))?.atMs,
    dueAgainMs: dueAgainMs(history, order, fromMs),
  };
}

function batchWaits(history: History, order: Order, dueMs: number): Wait[] {
  const { job } = order;
  const wait = (
    kind: Wait['kind'],
    what: string,
    fromMs: number,
    isReached: (pod: PodFacts) => boolean,
  ): Wait => ({
    kind,
    what,
    work: workOf(order),
    fromMs,
    untilMs: reachedAtMs(history, order, isReached),
  });
  const waits = [wait('from due to done', job, dueMs, hasSucceeded)];
  if (job.startsWith('urgent-'))
    waits.push(
      wait('from due to the start of an urgent task', `the start of ${job}`, dueMs, hasStarted),
    );
  const firstPodMs = history.states.get(job)?.[0]?.atMs;
  if (job.startsWith('gang-') && firstPodMs !== undefined)
    waits.push(
      wait('from the first to the last Pod of a gang', `a Pod of ${job}`, firstPodMs, () => true),
      wait(
        'from the first Pod of a gang to the start of all',
        `the start of a member of ${job}`,
        firstPodMs,
        hasStarted,
      ),
    );
  return waits;
}

/** Borrowers are left out, because nobody is promised lent CPU. */
const orderWaits = (history: History): Wait[] =>
  ofKind(history.log, 'order')
    .filter(({ order }) => order.role !== 'borrowers')
    .flatMap(({ atMs, order }) =>
      order.version === undefined
        ? batchWaits(history, order, atMs)
        : serviceWait(history, order, atMs),
    );

/** The periods in which a service that had all its instances did not. */
const replacementWaits = ({ log, moments }: History): Wait[] =>
  ofKind(log, 'order')
    .filter(({ order }) => order.version === 0)
    .flatMap(({ order }) => {
      const isWhole = moments.map((moment) => serves(moment, order));
      return moments.flatMap(({ atMs }, index): Wait[] =>
        isWhole[index - 1] === true && isWhole[index] === false
          ? [
              {
                kind: 'from due to done',
                what: `a replacement in ${order.job}`,
                work: workOf(order),
                fromMs: atMs,
                untilMs: moments[isWhole.indexOf(true, index)]?.atMs,
              },
            ]
          : [],
      );
    });

function cronWaits(history: History): Wait[] {
  const beginMs = ofKind(history.log, 'begin')[0]?.atMs ?? Infinity;
  const endMs = ofKind(history.log, 'end')[0]?.atMs ?? history.nowMs;
  const waits: Wait[] = [];
  for (let minute = Math.floor(beginMs / 60_000) + 1; minute * 60_000 <= endMs; minute += 1) {
    const runs = CRON_JOBS.map((job) => `${job}-${minute}`);
    for (const [index, run] of runs.entries()) {
      const order = cronOrder(run);
      waits.push({
        kind: 'from due to done',
        what: run,
        work: { ...workOf(order), jobs: runs.slice(0, index + 1) },
        fromMs: minute * 60_000,
        untilMs: reachedAtMs(history, order, hasSucceeded),
      });
    }
  }
  return waits;
}

export const waitsOf = (history: History): Wait[] =>
  [orderWaits, replacementWaits, cronWaits].flatMap((waits) => waits(history));

/** A wait's length by the clock, outages included. */
export const secondsOf = ({ fromMs, untilMs }: Wait, nowMs: number): number =>
  ((untilMs ?? nowMs) - fromMs) / 1000;

/** A wait's length without the outages that touched its work. */
export function unexcusedSeconds(history: History, wait: Wait): number {
  const untilMs = wait.untilMs ?? history.nowMs;
  const fromMs = Math.min(wait.dueAgainMs ?? wait.fromMs, untilMs);
  return (untilMs - fromMs - excusedMs(history, wait.work, fromMs, untilMs)) / 1000;
}

function isLate(history: History, wait: Wait): boolean {
  const seconds = secondsOf(wait, history.nowMs);
  const allowed = ALLOWED_SECONDS[wait.kind];
  return (
    seconds > MAX_WAIT_SECONDS || (seconds > allowed && unexcusedSeconds(history, wait) > allowed)
  );
}

export const late = (history: History): string[] =>
  waitsOf(history)
    .filter((wait) => isLate(history, wait))
    .map(({ what }) => what);

export const outstanding = (history: History): string[] =>
  waitsOf(history)
    .filter(({ untilMs }) => untilMs === undefined)
    .map(({ what }) => what);
