import { type NodeFigures, sumFigures } from '../../../common/model/nodeFigures.ts';
import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import { chartedUse, type Usage, usageTogether } from '../../resources.ts';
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

function sample(tables: FeedFollower['tables'], history: HistoryBook, nowMs: number): void {
  const agents = [...tables.agents.values()];
  const cluster = { ...usageTogether(agents), figures: sumFigures(agents) };
  history.add('cluster', nowMs, figuresOf(cluster));
  for (const role of tables.roles.values())
    history.add(`role:${role.role}`, nowMs, figuresOf(role));
  for (const job of tables.jobs.values()) history.add(`job:${job.job}`, nowMs, figuresOf(job));
  for (const agent of agents) history.add(`agent:${agent.agent}`, nowMs, figuresOf(agent));
}

const figuresOf = (row: Usage & { readonly figures?: NodeFigures | undefined }): Figures => ({
  'used.cpus': chartedUse(row, 'cpus'),
  'used.mem': chartedUse(row, 'mem'),
  'allocated.cpus': row.allocated['cpus'] ?? 0,
  'allocated.mem': row.allocated['mem'] ?? 0,
  'requested.cpus': row.figures?.requested['cpus'] ?? 0,
  'requested.mem': row.figures?.requested['mem'] ?? 0,
});
