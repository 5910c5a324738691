import { type Resources, sumOf } from '../../../common/model/resources.ts';
import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import { usedOf, usedTogether } from '../../resources.ts';
import type { FeedFollower } from '../feed/feedFollower.ts';
import { type Figures, type HistoryBook, MEASURED_EVERY_MS } from './historyBook.ts';

export interface SamplerOptions {
  readonly clock: Clock;
  readonly feed: Pick<FeedFollower, 'tables' | 'state'>;
  readonly history: HistoryBook;
}

/**
 * Samples the feed's rows into the history twice a minute, skipping samples while the operator does
 * not answer. Returns a function that stops the sampling.
 */
export const startSampler = ({ clock, feed, history }: SamplerOptions): CancelTimer =>
  repeat(clock, MEASURED_EVERY_MS, () => {
    if (feed.state.operator === 'live') sample(feed.tables, history, clock.nowMs());
  });

interface Sums {
  readonly allocated: Resources;
  readonly used?: Resources | undefined;
}

function sample(tables: FeedFollower['tables'], history: HistoryBook, nowMs: number): void {
  const agents = [...tables.agents.values()];
  const cluster = {
    allocated: sumOf(agents.map((agent) => agent.allocated)),
    used: usedTogether(agents),
  };
  history.add('cluster', nowMs, figuresOf(cluster));
  for (const role of tables.roles.values())
    history.add(`role:${role.role}`, nowMs, figuresOf(role));
  for (const job of tables.jobs.values()) history.add(`job:${job.job}`, nowMs, figuresOf(job));
  for (const agent of agents) history.add(`agent:${agent.agent}`, nowMs, figuresOf(agent));
}

const figuresOf = ({ allocated, ...row }: Sums): Figures => ({
  'used.cpus': usedOf(row, 'cpus'),
  'used.mem': usedOf(row, 'mem'),
  'allocated.cpus': allocated['cpus'] ?? 0,
  'allocated.mem': allocated['mem'] ?? 0,
});
