// What is due must happen: jobs succeed, updates end, stopped instances return, cron runs start.
import { countPods } from './judgeSafety.ts';
import { type History, type Moment, type Order, ofKind } from './observation.ts';
import { CRON_JOBS } from './workload.ts';

export const MAX_WAIT_SECONDS = 300;

export interface Wait {
  readonly what: string;
  readonly fromMs: number;
  /** Undefined while it has not happened. */
  readonly untilMs: number | undefined;
}

const serves = ({ pods }: Moment, { job, count, version = 0 }: Order): boolean =>
  pods.filter(
    (pod) => pod.job === job && pod.version >= version && pod.phase === 'Running' && !pod.isDeleted,
  ).length === count;

export function succeededAtMs({ states }: History, job: string, count: number): number | undefined {
  const ends = (states.get(job) ?? []).filter(({ phase }) => phase === 'Succeeded');
  return ends.find((_, index) => countPods(ends.slice(0, index + 1)) === count)?.atMs;
}

/** Borrowers are left out, because nobody is promised lent CPU. */
const orderWaits = (history: History): Wait[] =>
  ofKind(history.log, 'order')
    .filter(({ order }) => order.role !== 'borrowers')
    .map(({ atMs: fromMs, order }) =>
      order.version === undefined
        ? { what: order.job, fromMs, untilMs: succeededAtMs(history, order.job, order.count) }
        : {
            what: `version ${order.version} of ${order.job}`,
            fromMs,
            untilMs: history.moments.find(
              (moment) => moment.atMs >= fromMs && serves(moment, order),
            )?.atMs,
          },
    );

/** The periods in which a service that had all its instances did not. */
const replacementWaits = ({ log, moments }: History): Wait[] =>
  ofKind(log, 'order')
    .filter(({ order }) => order.version === 0)
    .flatMap(({ order }) => {
      const isWhole = moments.map((moment) => serves(moment, order));
      return moments.flatMap(({ atMs }, index) =>
        isWhole[index - 1] === true && isWhole[index] === false
          ? [
              {
                what: `a replacement in ${order.job}`,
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
  for (let minute = Math.floor(beginMs / 60_000) + 1; minute * 60_000 <= endMs; minute += 1)
    for (const job of CRON_JOBS) {
      const what = `${job}-${minute}`;
      waits.push({ what, fromMs: minute * 60_000, untilMs: succeededAtMs(history, what, 1) });
    }
  return waits;
}

export const waitsOf = (history: History): Wait[] =>
  [orderWaits, replacementWaits, cronWaits].flatMap((waits) => waits(history));

/** A wait's length by the clock, outages included. */
export const secondsOf = ({ fromMs, untilMs }: Wait, nowMs: number): number =>
  ((untilMs ?? nowMs) - fromMs) / 1000;

export const late = (history: History): string[] =>
  waitsOf(history)
    .filter((wait) => secondsOf(wait, history.nowMs) > MAX_WAIT_SECONDS)
    .map(({ what }) => what);

export const outstanding = (history: History): string[] =>
  waitsOf(history)
    .filter(({ untilMs }) => untilMs === undefined)
    .map(({ what }) => what);
