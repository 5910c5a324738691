import { add, type Resources } from '../../../common/model/resources.ts';
import type { JobPlan } from './jobs.ts';
import type { Random } from './random.ts';
import { type Agent, MINUTE, type Role, type Task, type World } from './types.ts';

const ENDED: ReadonlySet<string> = new Set(['FAILED', 'FINISHED', 'KILLED', 'LOST']);
const fits = ({ capacity, allocated }: Agent, each: Resources): boolean =>
  Object.entries(each).every(
    ([name, amount]) => (allocated[name] ?? 0) + amount <= (capacity[name] ?? 0) * 0.97,
  );

/** The update of `checkout`: 96 instances have the new template, 8 are starting, 3 failed on it. */
function stateOf(
  job: string,
  instance: number,
  isLost: boolean,
): readonly [string, number, string] {
  if (isLost) return ['PARTITIONED', 400, 'its node has not answered for 1 min 20 s'];
  if (job !== 'ServiceJob/shop/checkout') return ['RUNNING', 0, ''];
  if (instance === 131 || instance === 177 || instance === 178)
    return ['FAILED', 2, 'exit 1: cannot reach payments:8443'];
  if (instance < 96) return ['RUNNING', 9, ''];
  if (instance < 104) return ['STARTING', 0.2, 'waits until its health check succeeds'];
  return ['RUNNING', 0, ''];
}

function count(world: World, plan: JobPlan, task: Task, agent: Agent): void {
  if (ENDED.has(task.state)) return;
  const used = Object.fromEntries(
    ['cpus', 'mem'].map((name) => [name, Math.round((plan.each[name] ?? 0) * plan.use)]),
  );
  const holders: (Role | Agent | JobPlan['job'])[] = [plan.job, agent];
  for (
    let path = plan.job.role;
    path !== '';
    path = path.slice(0, Math.max(0, path.lastIndexOf('/')))
  ) {
    const role = world.roles.get(path);
    if (role !== undefined) holders.push(role);
  }
  for (const holder of holders) {
    holder.tasks += 1;
    holder.allocated = add(holder.allocated, plan.each);
    holder.used = add(holder.used ?? {}, used);
  }
}

/** Assigns a task of every instance of a job to an agent with room, and adds it to the totals. */
export function placeTasks(world: World, plan: JobPlan, random: Random): void {
  const agents = [...world.agents.values()];
  const { job, each, instances, waits } = plan;
  const [, namespace = '', name = ''] = job.job.split('/');
  let at = random.below(agents.length);
  const counts: { [state: string]: number } = { desired: instances, pending: waits };
  for (let instance = 0; instance < instances - waits; instance += 1) {
    let tried = 0;
    while (tried < agents.length && !fits(agents[at] as Agent, each)) {
      at = (at + 1) % agents.length;
      tried += 1;
    }
    const agent = agents[at] as Agent;
    if (tried === agents.length || agent.closed === 'InMaintenance') {
      counts['pending'] = (counts['pending'] ?? 0) + (tried === agents.length ? 1 : 0);
      at = (at + 1) % agents.length;
      if (tried === agents.length) continue;
    }
    const [state, minutesAgo, message] = stateOf(
      job.job,
      instance,
      agent.closed === 'NodeNotReady',
    );
    const generation = state === 'FAILED' ? 4 : random.below(3);
    const isShort = job.job.startsWith('AdhocJob/');
    const began =
      world.madeMs -
      (minutesAgo || (isShort ? 5 + random.below(40) : 60 + random.below(9_000))) * MINUTE;
    const template = state === 'RUNNING' && minutesAgo === 0 ? '1f3a' : '7c1f';
    const task: Task = {
      task: `${namespace}/${name}-${template}-${instance}-${generation}`,
      template,
      framework: 'mezzo-jobs',
      role: job.role,
      job: job.job,
      instance,
      generation,
      agent: agent.agent,
      tier: job.tier,
      priority: job.priority,
      state,
      reason: state === 'FAILED' ? 'Error' : '',
      message,
      created: began - 9_000,
      started: state === 'STARTING' ? undefined : began,
      ended: state === 'FAILED' ? began + 41_000 : undefined,
      resources: each,
      revocable: {},
    };
    world.tasks.set(task.task, task);
    const counted = state === 'PARTITIONED' ? 'running' : state.toLowerCase();
    counts[counted] = (counts[counted] ?? 0) + 1;
    count(world, plan, task, agent);
    at = (at + 1 + random.below(7)) % agents.length;
  }
  if (instances > 0) job.counts = counts;
}
