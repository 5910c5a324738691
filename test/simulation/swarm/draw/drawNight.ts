import { WRONG_TOKEN } from '../../model/webhookServer.ts';
import { FORMATS, type Night, type NightJob } from '../../safety/reports/night.ts';
import { Author } from './author.ts';

const EVERY_MINUTE = { schedule: '* * * * *' };
const after = (job: string) => ({ after: [{ job }] });

/** Each case returns CronJobs, with the one notification that is due for each, if any. */
const CASES: readonly ((name: string) => readonly Omit<NightJob, 'format' | 'token'>[])[] = [
  (name) => [{ name, spec: EVERY_MINUTE, hangs: true, due: 'RunSkipped' }],
  (name) => [{ name, spec: after('misspelt'), due: 'LongWait' }],
  (name) => [
    { name, spec: after(`${name}-b`), due: 'LongWait' },
    { name: `${name}-b`, spec: after(name), due: 'LongWait' },
  ],
  (name) => [{ name, spec: { ...EVERY_MINUTE, timeZone: 'Mars/Base' }, due: 'LongWait' }],
  (name) => [{ name, spec: { schedule: '0 0 30 2 *' }, due: 'LongWait' }],
  (name) => [{ name, spec: { onDemand: true }, role: 'misspelt', due: 'LongWait' }],
  (name) => [{ name, spec: { ...EVERY_MINUTE, suspend: true } }],
  (name) => [
    { name, spec: EVERY_MINUTE },
    { name: `${name}-b`, spec: { ...after(name), suspend: true } },
  ],
];

/** Draws an ending in which CronJobs stop running. */
export function drawNight(author: Author): Night {
  const below = (limit: number): number => author.rng.int(limit);
  const pick = <T>(choices: readonly T[]): T => author.pick(choices);
  const jobs = Array.from({ length: 3 + below(6) }, (_, index) => pick(CASES)(`cron${index}`))
    .flat()
    .map((job) => ({
      ...job,
      format: pick(FORMATS),
      token: pick([undefined, undefined, 'red', 'blue', WRONG_TOKEN]),
    }));
  const refusals = Array.from({ length: below(3) }, () =>
    pick([{ status: 503 }, { status: 400 }, { status: 429, retryAfter: String(10 + below(11)) }]),
  );
  return { jobs, refusals, killAfterMs: pick([undefined, below(130_000)]) };
}
