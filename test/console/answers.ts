import { formatResources } from '../../common/schema/quantity.ts';
import { decideWaste } from '../../console/decideWaste.ts';
import { matcherOf, parseFilter } from '../../console/filter.ts';
import { FILTER_TABLES } from '../../console/filterTables.ts';
import { splitQuery } from '../../console/server/activity/activityQuery.ts';
import { decideCapacity, decideShares } from '../../console/server/overview/decideSums.ts';
import { decideTasksPage } from '../../console/server/tasks/decideTasksPage.ts';
import type {
  Activity,
  Capacity,
  History,
  OfferReasons,
  Overview,
  Problem,
  TaskDetails,
  TasksPage,
  TaskUsage,
  Waste,
  WasteRow,
} from '../../console/wire.ts';
import { createRandom } from './world/random.ts';
import { type Job, MINUTE, type World } from './world/types.ts';

/** Random values near the last one, with one gap. */
function wander(last: number, steps: number, seed: number): (number | null)[] {
  const random = createRandom(seed);
  let value = last;
  const values: (number | null)[] = [last];
  for (let step = 1; step < steps; step += 1) {
    value = Math.max(0, value + (random.next() - 0.5) * last * 0.05 + (last - value) * 0.08);
    values.push(step === 41 ? null : Math.round(value));
  }
  return values.toReversed();
}

const history = (world: World, series: History['series']): History => ({
  from: world.madeMs - 60 * MINUTE,
  stepMs: MINUTE,
  series,
  knownSince: world.madeMs - 300 * MINUTE,
});

const capacityOf = (world: World): readonly Capacity[] =>
  decideCapacity([...world.agents.values()]).map((one, index) => ({
    ...one,
    lastHour:
      one.used === null
        ? null
        : history(world, {
            used: wander(one.used, 60, 3 + index),
            allocated: wander(one.allocated, 60, 5 + index),
          }),
  }));

function problemsOf(world: World): readonly Problem[] {
  if (world.jobs.size === 0) return [];
  const ago = (minutes: number): number => world.madeMs - minutes * MINUTE;
  const lost = [...world.agents.values()].filter(({ closed }) => closed === 'NodeNotReady');
  const tasks = lost.reduce((sum, agent) => sum + agent.tasks, 0);
  const job = (text: string, path: string) => ({ text, path: `jobs/${path}` });
  return [
    {
      mark: 'failed',
      title: 'Update rolled back',
      about: 'shop/landing',
      text: '3 of 40 instances failed their health check',
      since: ago(14),
      link: job('Job', 'ServiceJob/shop/landing'),
    },
    ...(lost.length === 0
      ? []
      : [
          {
            mark: 'lost',
            title: `${lost.length} agents do not answer`,
            about: 'rack r17',
            text: `${tasks} tasks there, replaced in 3 min 40 s unless they come back`,
            since: ago(1.4),
            link: { text: 'Agents', path: 'agents?q=state:closed' },
          } as const,
        ]),
    {
      mark: 'pending',
      title: 'Waits 22 min',
      about: 'ml/train-large',
      text: `none of ${world.agents.size} agents fits; nearest gpu-0083 lacks 2 gpus`,
      since: ago(22),
      link: job('Why', 'AdhocJob/ml/train-large'),
    },
    {
      mark: 'pending',
      title: 'At its limit',
      about: 'eng/web',
      text: '7 instances of shop/checkout wait behind it',
      since: ago(6.2),
      link: { text: 'Role', path: 'roles/eng/web' },
    },
  ];
}

export function overviewOf(world: World, isWhole: boolean): Overview {
  const capacity = capacityOf(world);
  return {
    state: { operator: 'live', since: world.madeMs - 900 * MINUTE },
    problems: problemsOf(world),
    moreProblems: 0,
    isWhole,
    capacity,
    roles: decideShares({
      roles: [...world.roles.values()],
      jobs: [...world.jobs.values()],
      total: Object.fromEntries(capacity.map(({ resource, total }) => [resource, total])),
    }),
    counts: {
      jobs: world.jobs.size,
      tasks: world.tasks.size,
      agents: world.agents.size,
      frameworks: world.frameworks.size,
      roles: world.roles.size,
    },
    events: world.events.filter(({ kind }) => kind !== 'task').slice(0, 8),
  };
}

export function tasksPage(world: World, query: URLSearchParams): TasksPage {
  const table = FILTER_TABLES.tasks;
  const matches = matcherOf(parseFilter(query.get('q') ?? '', table), table, Date.now());
  const asked = { after: query.get('after') ?? undefined, matches };
  return { position: '1-1', missing: null, ...decideTasksPage(world.tasks.values(), asked) };
}

export function taskDetails(world: World, key: string): TaskDetails | undefined {
  const row = world.tasks.get(key);
  if (row === undefined) return undefined;
  const before = key.replace(/-\d+$/, '');
  const attempts = Array.from({ length: row.generation + 1 }, (_, generation) => ({
    task: `${before}-${generation}`,
    generation,
    state: generation === row.generation ? row.state : 'FAILED',
    time: row.created - (row.generation - generation) * 2 * MINUTE,
    agent: row.agent,
    message: generation === row.generation ? row.message : 'exit 1: cannot reach payments:8443',
  }));
  const lastWords =
    row.state === 'FAILED'
      ? 'connecting to payments:8443\n\u001b[31mconnection refused\u001b[0m\ngiving up'
      : null;
  const steps = [
    { state: 'ASSIGNED', time: row.created },
    { state: 'STARTING', time: row.created + 1_000 },
    ...(row.started === undefined ? [] : [{ state: 'RUNNING', time: row.started }]),
    ...(row.ended === undefined ? [] : [{ state: row.state, time: row.ended }]),
  ];
  return { row, attempts: attempts.toReversed(), steps, lastWords };
}

/** Each task uses some of its allocation; the last one is not measured. */
export const usageOf = (world: World, tasks: readonly string[]): TaskUsage =>
  Object.fromEntries(
    tasks.slice(0, -1).flatMap((task, index) => {
      const { cpus = 0, mem = 0 } = world.tasks.get(task)?.resources ?? {};
      const part = 0.2 + (index % 7) / 10;
      return [[task, formatResources({ cpus: Math.round(cpus * part), mem: mem / 2 })] as const];
    }),
  );

export function activityOf(world: World, query: URLSearchParams): Activity {
  const since = Date.parse(query.get('since') ?? '1970-01-01T00:00:00Z');
  const until = Date.parse(query.get('until') ?? '2970-01-01T00:00:00Z');
  const wanted = ['kind', 'namespace', 'subject', 'job', 'role'] as const;
  const { isWanted } = splitQuery(query);
  const found = world.events.filter((entry) => {
    const at = Date.parse(entry.timestamp);
    return (
      at >= since &&
      at < until &&
      isWanted(entry) &&
      wanted.every((name) => !query.has(name) || entry[name] === query.get(name))
    );
  });
  const begin = Number(query.get('after') ?? 0);
  const end = begin + Number(query.get('limit') ?? 100);
  return {
    entries: found.slice(begin, end),
    ...(found.length > end ? { next: String(end) } : {}),
  };
}

/** From the current values, as if they had been the same all the time. */
export function wasteOf(world: World, query: URLSearchParams): Waste {
  const resource = query.get('resource') ?? 'cpus';
  const hours = 24 * Number(query.get('days') ?? 1);
  const rowOf = (name: string, row: Pick<Job, 'allocated' | 'used'>): WasteRow => ({
    name,
    allocated: (row.allocated[resource] ?? 0) * hours,
    used: ((row.used ?? row.allocated)[resource] ?? 0) * hours,
  });
  const roles = [...world.roles.values()].filter(({ role }) => !role.includes('/'));
  return {
    jobs: decideWaste([...world.jobs.values()].map((row) => rowOf(row.job, row))),
    roles: decideWaste(roles.map((row) => rowOf(row.role, row))),
  };
}

export function offerReasons(world: World, framework: string): OfferReasons | undefined {
  const row = world.frameworks.get(framework);
  const why =
    'it has not answered 3 offers; it declined what is free on 212 agents: its last filter expires in 9 min, unless it calls REVIVE before';
  return row && { connected: row.connected, roles: row.roles.map((role) => ({ role, why })) };
}

export function historyOf(world: World, of: string): History {
  const [kind, name] = [of.slice(0, of.indexOf(':')), of.slice(of.indexOf(':') + 1)];
  const row =
    kind === 'role'
      ? world.roles.get(name)
      : kind === 'agent'
        ? world.agents.get(name)
        : world.jobs.get(name);
  const series: { [name: string]: (number | null)[] } = {};
  for (const resource of ['cpus', 'mem']) {
    series[`used.${resource}`] = wander(row?.used?.[resource] ?? 0, 60, 11);
    series[`allocated.${resource}`] = wander(row?.allocated[resource] ?? 0, 60, 13);
  }
  return history(world, series);
}
