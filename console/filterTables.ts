import { parseJobKey, parseKey } from '../common/model/keys.ts';
import { DEFAULT_POOL } from '../common/model/pools.ts';
import { isEmpty } from '../common/model/resources.ts';
import type { FeedRows, FeedTable } from '../common/schema/http/feed.ts';
import type { Field, FilterTable } from './filter.ts';
import { excessOn } from './resources.ts';
import { byRole } from './roleShares.ts';

/** The fields of the filters, named as on the pages. */
export const FILTER_TABLES: { readonly [Table in FeedTable]: FilterTable<FeedRows[Table]> } = {
  roles: {
    fields: {
      role: { kind: 'path', of: (row) => row.role },
    },
    text: (row) => row.role,
  },
  jobs: {
    fields: {
      role: { kind: 'path', of: (row) => byRole(row).map(({ role }) => role) },
      namespace: { kind: 'whole', of: (row) => parseJobKey(row.job).namespace },
      kind: { kind: 'whole', of: (row) => parseJobKey(row.job).kind },
      tier: { kind: 'whole', of: (row) => row.tier },
      state: { kind: 'whole', of: jobStates },
      label: {
        kind: 'whole',
        of: (row) => row.labels?.flatMap((label) => [label, label.split('=')[0]]),
      },
      older: { kind: 'before', of: (row) => row.waitingSince },
    },
    text: (row) => row.job,
  },
  agents: {
    fields: {
      agent: { kind: 'part', of: (row) => row.agent },
      zone: { kind: 'whole', of: (row) => row.zone },
      rack: { kind: 'whole', of: (row) => row.rack },
      pool: { kind: 'whole', of: (row) => row.pool ?? DEFAULT_POOL.name },
      state: {
        kind: 'whole',
        of: (row) => [
          row.closed === undefined ? 'open' : 'closed',
          row.closed,
          isEmpty(excessOn(row)) ? undefined : 'over-allocated',
        ],
      },
      cpus: free('cpus'),
      mem: free('mem'),
      gpus: free('gpus'),
      disk: free('disk'),
    },
    text: (row) => [row.agent, row.closed],
  },
  frameworks: {
    fields: {
      role: { kind: 'path', of: (row) => row.roles },
      namespace: { kind: 'whole', of: (row) => row.namespace },
      state: { kind: 'whole', of: frameworkState },
    },
    text: (row) => [row.name, row.framework, row.object],
  },
  offers: {
    fields: {
      role: { kind: 'path', of: (row) => row.role },
      framework: { kind: 'part', of: (row) => row.framework },
      agent: { kind: 'part', of: (row) => row.agent },
      older: { kind: 'before', of: (row) => row.since },
      younger: { kind: 'after', of: (row) => row.since },
    },
    text: (row) => [row.offer, row.framework, row.agent],
  },
  tasks: {
    fields: {
      role: { kind: 'path', of: (row) => row.role },
      state: { kind: 'whole', of: (row) => row.state },
      namespace: { kind: 'whole', of: (row) => parseKey(row.task).namespace },
      job: { kind: 'part', of: (row) => row.job },
      framework: { kind: 'part', of: (row) => row.framework },
      agent: { kind: 'part', of: (row) => row.agent },
      tier: { kind: 'whole', of: (row) => row.tier },
      instance: { kind: 'whole', of: (row) => row.instance?.toString() },
      reason: { kind: 'part', of: (row) => row.reason },
      older: { kind: 'before', of: (row) => row.created },
      younger: { kind: 'after', of: (row) => row.created },
    },
    text: (row) => [row.task, row.agent, row.message],
  },
};

/** Unallocated resources of an agent. */
function free(resource: string): Field<FeedRows['agents']> {
  return {
    kind: 'least',
    resource,
    of: ({ capacity, allocated }) => (capacity[resource] ?? 0) - (allocated[resource] ?? 0),
  };
}

/**
 * Returns the states of a job, its update and its instances, for filters such as `state:failed`,
 * `state:paused` and `state:rolling_forward`.
 */
function jobStates({ counts, update, paused, result }: FeedRows['jobs']): readonly string[] {
  const { desired: _, updated: __, ...states } = counts ?? {};
  const present = Object.entries(states).flatMap(([state, count = 0]) =>
    count > 0 ? [state] : [],
  );
  const ofUpdate = update === undefined ? [] : [update];
  return [...present, ...ofUpdate, ...(paused ? ['paused'] : []), ...(result ? [result] : [])];
}

function frameworkState({ connected, completed }: FeedRows['frameworks']): string {
  if (completed) return 'completed';
  return connected ? 'connected' : 'disconnected';
}
