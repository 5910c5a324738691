import { shortHash } from '../hash.ts';
import { LABEL } from '../labels.ts';
import { isoTime, parseTime } from '../timestamps.ts';
import type { LinkedJob } from './linkedJob.ts';

export const SCHEDULED_AT = 'mezzo.dev/scheduled-at';
/** On a run that follows a manual run: `CRONJOB/RUN/UID` of that manual run, and `/timed` if it has `RUN_FOR`. */
export const ORIGIN = 'mezzo.dev/origin';
/** On the runs of a manual round: the time that they work for, if it is not their creation. */
export const RUN_FOR = 'mezzo.dev/run-for';
/** On a run: `true` lets it start beside the other runs of its CronJob, whatever `collisionPolicy` says. */
export const OVERLAP = 'mezzo.dev/overlap';

/**
 * The runs of several CronJobs that belong together: the runs of one scheduled time, or one manual
 * run and the runs that follow it.
 */
export type Round =
  | { readonly kind: 'scheduled'; readonly atMs: number }
  | {
      readonly kind: 'manual';
      readonly cron: string;
      readonly run: string;
      readonly uid: string;
      readonly atMs: number;
      /** Set if the user chose the time. */
      readonly isTimed?: true;
    };

/** Returns the name of the CronJob of a run; undefined for any other job. */
export const cronOfRun = ({ metadata }: Pick<LinkedJob, 'metadata'>): string | undefined =>
  metadata.labels?.[LABEL.cronJob];

/** Returns the round of a run. */
export function roundOf({ metadata }: Pick<LinkedJob, 'metadata'>): Round {
  const atMs = parseTime(metadata.annotations?.[SCHEDULED_AT] ?? '');
  if (!Number.isNaN(atMs)) return { kind: 'scheduled', atMs };
  const origin = metadata.annotations?.[ORIGIN]?.split('/');
  const [cron = cronOfRun({ metadata }) ?? '', run = metadata.name, uid = metadata.uid ?? ''] =
    origin ?? [];
  const times = [metadata.annotations?.[RUN_FOR], metadata.creationTimestamp];
  const forMs = times.map((time = '') => parseTime(time)).find((ms) => !Number.isNaN(ms));
  const isTimed = origin === undefined ? times[0] !== undefined : origin[3] === 'timed';
  return { kind: 'manual', cron, run, uid, atMs: forMs ?? 0, ...(isTimed && { isTimed }) };
}

/** Returns the annotations from which `roundOf` reads the round. */
export const roundAnnotations = (round: Round): { readonly [name: string]: string } =>
  round.kind === 'scheduled'
    ? { [SCHEDULED_AT]: isoTime(round.atMs) }
    : {
        [ORIGIN]: `${round.cron}/${round.run}/${round.uid}${round.isTimed ? '/timed' : ''}`,
        [RUN_FOR]: isoTime(round.atMs),
      };

/** Returns the name of a CronJob's run in a round. The API server thus refuses a second run. */
export function runNameIn(round: Round, cron: string): string {
  if (round.kind === 'scheduled') return `${cron}-${Math.floor(round.atMs / 60_000)}`;
  return cron === round.cron ? round.run : `${cron}-r${shortHash(round.uid, 9)}`;
}

/** Names a round in a message, after "for". */
export const roundText = (round: Round): string =>
  round.kind === 'scheduled' ? isoTime(round.atMs) : `run ${round.run}`;

/** Returns the variable that tells a run the time of its round. Other jobs get none. */
export const roundVariables = (
  job: Pick<LinkedJob, 'metadata'>,
): readonly { readonly name: string; readonly value: string }[] =>
  cronOfRun(job) === undefined
    ? []
    : [{ name: 'MEZZO_SCHEDULED_TIME', value: isoTime(roundOf(job).atMs) }];

/** Returns the CronJob that a run of this name would belong to. */
export const cronInRunName = (run: string): string => run.replace(/-\w+$/, '');
