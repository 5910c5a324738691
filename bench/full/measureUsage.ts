import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ask } from '../../cli/src/operator/askOperator.ts';
import { questionOf, usageReport } from '../../cli/src/usage/usageCommand.ts';
import type { JournalEntry } from '../../common/ports/journal.ts';
import { SAMPLE_MS } from '../../operator/src/journal/roleUseMeter.ts';
import { createThreadJournal } from '../../operator/src/journal/store/threadJournal.ts';
import { DAY_MS } from '../../operator/src/journal/usage/usageDays.ts';
import { HOUR_MS } from '../../operator/src/journal/useEntries.ts';
import { type JobUse, usageEntries } from '../../test/support/usageEntries.ts';
import { quantile, round } from '../statistics.ts';
import { endRun, type Run, type Size, startUnderLoad, stopOperator } from './run.ts';

const DAYS = 365;
/** The days whose jobs the journal still has by the hour. */
const RECENT_DAYS = 7;
const NAMESPACES = 50;
/** Makes 100,000 a day. */
const SHORT_JOBS_PER_HOUR = 4_167;
const TURNS = 3;

/** Times `mezzo usage` under the load: over the running hour, and then over a year of history. */
export async function measureUsage(size: Size): Promise<object[]> {
  const run = await startUnderLoad(size);
  await sleep(SAMPLE_MS);
  const rows = [await timeReport(run, { by: 'job', from: '1h' })];
  const path = join(size.folder, `journal-${run.place.port}.db`);
  run.step('writing a year of usage');
  const journal = createThreadJournal({ kind: 'file', path });
  const todayMs = Date.now() - (Date.now() % DAY_MS);
  for (let ago = DAYS; ago > 0; ago -= 1)
    for (const entries of dayOfUsage(todayMs - ago * DAY_MS, size.agents, ago <= RECENT_DAYS))
      await journal.append(entries);
  run.step('summing old days');
  const startMs = performance.now();
  while (await journal.sumOldDay(todayMs - RECENT_DAYS * DAY_MS + 1));
  const summingSeconds = round((performance.now() - startMs) / 1000, 1);
  await journal.close();
  for (const options of [
    { by: 'job', from: '7d' },
    { by: 'job', from: `${DAYS + 1}d` },
    { by: 'namespace', from: `${DAYS + 1}d` },
    { from: `${DAYS + 1}d` },
  ])
    rows.push(await timeReport(run, options));
  const { warnings } = await stopOperator(run);
  endRun(run);
  return [...rows, { summingSeconds, ...storedMb(path, todayMs), warnings }];
}

async function timeReport({ load, operator }: Run, options: Record<string, string>) {
  const ask: Ask = async <T>(path: string) => JSON.parse(await load.text(path)) as T;
  const seconds: number[] = [];
  let lines = 0;
  await operator.ask('read');
  for (let turn = 0; turn < TURNS; turn += 1) {
    const startMs = performance.now();
    const { text } = await usageReport(ask, questionOf({ options, now: new Date() }), {});
    seconds.push((performance.now() - startMs) / 1000);
    lines = text.split('\n').length;
  }
  const { longestPauseMs, peakMb } = await operator.ask('read');
  return {
    ...options,
    lines,
    seconds: round(quantile(seconds, 0.5)),
    longestPauseMs: round(longestPauseMs, 0),
    peakMb: round(peakMb, 0),
  };
}

/** Returns two services for each role, and short jobs that no other period has. */
function jobsAt(sinceMs: number, agents: number): JobUse[] {
  const roles = agents / 5;
  const job = (kind: string, at: number, name: string, cpus: number): JobUse => ({
    role: `department/team-${at % roles}`,
    job: `${kind}/namespace-${at % NAMESPACES}/${name}`,
    cpus,
    used: (cpus * (1 + (at % 7))) / 8,
  });
  return [
    ...Array.from({ length: 2 * roles }, (_, at) => job('Deployment', at, `service-${at}`, 50)),
    ...Array.from({ length: SHORT_JOBS_PER_HOUR }, (_, at) =>
      job('Job', at, `pipeline-step-${sinceMs / HOUR_MS}-${at}`, 0.008 * (1 + (at % 13))),
    ),
  ];
}

/** To save time, the jobs of an old day come in one entry. Its sum is as large as that of 24. */
function* dayOfUsage(dayMs: number, agents: number, isRecent: boolean) {
  const hours = Array.from({ length: 24 }, (_, hour) => dayMs + hour * HOUR_MS);
  if (isRecent) {
    for (const sinceMs of hours) yield usageEntries(sinceMs, jobsAt(sinceMs, agents));
    return;
  }
  const jobs = jobsAt(dayMs, agents);
  const isUse = ({ kind }: JournalEntry): boolean => kind === 'use';
  const uses = usageEntries(dayMs, jobs).filter(isUse);
  yield usageEntries(dayMs, jobs, DAY_MS).filter((entry) => !isUse(entry));
  yield hours.flatMap((sinceMs) =>
    uses.map((use) => ({
      ...use,
      id: `use/${use.role}/${sinceMs}/one`,
      timestampMs: sinceMs + HOUR_MS,
      details: { ...use.details, sinceMs, untilMs: sinceMs + HOUR_MS },
    })),
  );
}

function storedMb(path: string, todayMs: number) {
  const database = new DatabaseSync(path, { readOnly: true });
  const mbOf = (ids: string): number => {
    const query = `SELECT sum(length(details)) AS bytes FROM journal
      WHERE kind = 'jobUse' AND id GLOB ? AND timestamp_ms <= ?`;
    return round(Number(database.prepare(query).get(ids, todayMs)?.['bytes']) / 1e6, 1);
  };
  const sizes = { jobHoursMb: mbOf('jobUse/[0-9]*'), daySumsMb: mbOf('jobUse/day/*') };
  database.close();
  return sizes;
}
