import { systemFigures } from '../../../../../common/http/systemFigures.ts';
import { add, type Resources, sumOf } from '../../../../../common/model/resources.ts';
import type { MesosTaskState } from '../../../../../common/schema/mesos/event.ts';
import { scalarFromAmount } from '../../../../../common/schema/mesos/resource.ts';
import { type TaskSet, taskIndexOf } from '../../../mesosAdmin/state/taskIndex.ts';
import {
  BUCKETS,
  type ClusterView,
  type Holding,
  type ViewedAgent,
  type ViewedFramework,
  type ViewedRole,
} from '../../../mesosAdmin/state/types.ts';

export interface SnapshotInput {
  /** The whole cluster. It is used for the totals, which any authenticated caller may see. */
  readonly all: ClusterView;
  /**
   * The part of the cluster that the caller may see, used for per-role and per-framework metrics.
   */
  readonly visible: ClusterView;
  readonly elected: boolean;
  readonly uptimeMs: number;
  readonly subscribers: number;
}

type Snapshot = { [key: string]: number };

/**
 * Renders `/metrics/snapshot`, the metrics of a Mesos master. Metrics that Mezzo does not have are
 * omitted instead of being reported as zero.
 * Source: Mesos `docs/monitoring.md`, `src/master/metrics.cpp`.
 */
export function metricsSnapshot(input: SnapshotInput): Snapshot {
  const { all, visible } = input;
  const frameworks = all.frameworks.filter((framework) => !framework.completed);
  const snapshot: Snapshot = {
    ...all.counts,
    ...systemFigures(),
    'master/elected': input.elected ? 1 : 0,
    'master/uptime_secs': input.uptimeMs / 1000,
    'master/operator_event_stream_subscribers': input.subscribers,
    'master/outstanding_offers': frameworks.reduce(
      (sum, framework) => sum + framework.offers.length,
      0,
    ),
  };
  addPair(
    snapshot,
    'master/frameworks',
    ['active', 'inactive'],
    frameworks,
    (framework) => framework.connected,
  );
  addPair(
    snapshot,
    'master/frameworks',
    ['connected', 'disconnected'],
    frameworks,
    (framework) => framework.connected,
  );
  addPair(snapshot, 'master/slaves', ['active', 'inactive'], all.agents, (agent) => agent.active);
  addPair(
    snapshot,
    'master/slaves',
    ['connected', 'disconnected'],
    all.agents,
    (agent) => !agent.unreachable,
  );
  snapshot['master/slaves_unreachable'] = all.agents.filter((agent) => agent.unreachable).length;
  const { counts } = taskIndexOf(all.tasks);
  for (const state of ['STAGING', 'STARTING', 'RUNNING', 'KILLING', 'UNREACHABLE'] as const)
    snapshot[`master/tasks_${state.toLowerCase()}`] = counts[`TASK_${state}`] ?? 0;
  addEnds(snapshot, all);
  addCapacity(snapshot, all.agents);
  for (const role of visible.roles) addRole(snapshot, role);
  for (const framework of visible.frameworks.filter((candidate) => !candidate.completed))
    addFramework(snapshot, framework, taskIndexOf(visible.tasks).of(framework.id));
  return snapshot;
}

/**
 * Adds the ended tasks that are still in the view to the counters. The stored counters include a
 * task only after it has left the view.
 */
function addEnds(snapshot: Snapshot, { counts, tasks }: ClusterView): void {
  if (counts === undefined) return;
  for (const [state, count] of Object.entries(taskIndexOf(tasks).counts)) {
    if (BUCKETS[state as MesosTaskState] !== 'completed') continue;
    const key = `master/${state.toLowerCase().replace('task_', 'tasks_')}`;
    snapshot[key] = (snapshot[key] ?? 0) + count;
  }
}

function addPair<T>(
  snapshot: Snapshot,
  prefix: string,
  [yes, no]: readonly [string, string],
  things: readonly T[],
  test: (thing: T) => boolean,
): void {
  const count = things.filter(test).length;
  snapshot[`${prefix}_${yes}`] = count;
  snapshot[`${prefix}_${no}`] = things.length - count;
}

function addCapacity(snapshot: Snapshot, agents: readonly ViewedAgent[]): void {
  const total = whole(agents.map((agent) => agent.total));
  const used = whole(agents.map((agent) => agent.allocated));
  const taken = add(used.resources, whole(agents.map((agent) => agent.offered)).resources);
  for (const name of ['cpus', 'mem', 'disk', 'gpus']) {
    for (const [infix, of] of [
      ['', 'resources'],
      ['_revocable', 'revocable'],
    ] as const) {
      const most = figure(name, total[of]);
      const held = figure(name, used[of]);
      snapshot[`master/${name}${infix}_total`] = most;
      snapshot[`master/${name}${infix}_used`] = held;
      snapshot[`master/${name}${infix}_percent`] = most === 0 ? 0 : held / most;
    }
    if (name === 'gpus') continue;
    const prefix = `allocator/mesos/resources/${name}`;
    snapshot[`${prefix}/total`] = figure(name, total.resources);
    snapshot[`${prefix}/offered_or_allocated`] = figure(name, taken);
  }
}

const figure = (name: string, of: Resources): number => scalarFromAmount(name, of[name] ?? 0);

const whole = (parts: readonly Holding[]): Holding => ({
  resources: sumOf(parts.map((part) => part.resources)),
  revocable: sumOf(parts.map((part) => part.revocable)),
});

function addRole(snapshot: Snapshot, role: ViewedRole): void {
  // As in Mesos, the dominant share divided by the weight.
  snapshot[`allocator/mesos/roles/${role.role}/shares/dominant`] =
    role.sorterSharePpm / 1e6 / role.weight;
  const taken = add(role.allocated, role.offered);
  const names = new Set([...Object.keys(role.guarantees), ...Object.keys(role.limits)]);
  for (const name of names) {
    const prefix = `allocator/mesos/quota/roles/${role.role}/resources/${name}`;
    if (role.guarantees[name] !== undefined)
      snapshot[`${prefix}/guarantee`] = figure(name, role.guarantees);
    if (role.limits[name] !== undefined) snapshot[`${prefix}/limit`] = figure(name, role.limits);
    snapshot[`${prefix}/consumed`] = figure(name, role.consumed);
    snapshot[`${prefix}/offered_or_allocated`] = figure(name, taken);
  }
}

function addFramework(snapshot: Snapshot, framework: ViewedFramework, tasks: TaskSet): void {
  const prefix = `master/frameworks/${encodeURIComponent(framework.name)}/${framework.id}`;
  snapshot[`${prefix}/subscribed`] = framework.connected ? 1 : 0;
  for (const [fate, count] of Object.entries(framework.counts ?? {}))
    snapshot[`${prefix}/offers/${fate}`] = count;
  for (const [state, bucket] of Object.entries(BUCKETS)) {
    if (bucket !== 'live' || state === 'TASK_UNKNOWN') continue;
    snapshot[`${prefix}/tasks/active/${state.toLowerCase()}`] =
      tasks.counts[state as MesosTaskState] ?? 0;
  }
}
