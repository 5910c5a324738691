import { parseJobKey, parseKey } from '../common/model/keys.ts';
import { DEFAULT_POOL } from '../common/model/pools.ts';
import { isEmpty } from '../common/model/resources.ts';
import type { FeedRows, FeedTable } from '../common/schema/http/feed.ts';
import type { Field, FilterTable } from './filter.ts';
import { excessOn } from './resources.ts';
import { byRole } from './roleShares.ts';
import {
  AGENT_STATE_NAMES,
  agentShown,
  COUNTED_STATES,
  FRAMEWORK_STATE_NAMES,
  frameworkShown,
  frameworkState,
  JOB_STATE_NAMES,
  jobState,
  TASK_STATE_NAMES,
  taskShown,
} from './words/states.ts';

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
      state: { kind: 'whole', of: jobStates, states: JOB_STATE_NAMES },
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
        states: AGENT_STATE_NAMES,
        of: (row) => [
          agentShown(row).label,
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
      state: {
        kind: 'whole',
        states: FRAMEWORK_STATE_NAMES,
        of: (row) => [frameworkShown(row).label, frameworkState(row)],
      },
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
      state: {
        kind: 'whole',
        states: TASK_STATE_NAMES,
        of: ({ state }) => [taskShown(state).label, state],
      },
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
 * Returns the state that the list shows for a job, and those of its update and its instances, for
 * filters such as `state:failed`, `state:paused` and `state:rolling_forward`.
 */
function jobStates(row: FeedRows['jobs']): readonly (string | undefined)[] {
  const { counts, update, paused, result } = row;
  const counted = COUNTED_STATES.filter((state) => (counts?.[state] ?? 0) > 0);
  return [jobState(row).label, ...counted, update, result, paused ? 'paused' : undefined];
}
