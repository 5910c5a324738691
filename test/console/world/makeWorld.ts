import { sumOf } from '../../../common/model/resources.ts';
import { makeAgents } from './agents.ts';
import { makeEvents } from './events.ts';
import { planJobs } from './jobs.ts';
import { createRandom, type Random } from './random.ts';
import { makeRoles } from './roles.ts';
import { placeTasks } from './tasks.ts';
import { GIB, type Size, type World } from './types.ts';

const FRAMEWORKS = ['spark', 'flink', 'kafka', 'cassandra', 'jupyter', 'airflow'];

function addFrameworks(world: World, random: Random): void {
  world.frameworks.set('mezzo-jobs', {
    framework: 'mezzo-jobs',
    name: 'Mezzo jobs',
    roles: [...world.roles.keys()],
    connected: true,
    completed: false,
    tasks: world.tasks.size,
    allocated: sumOf([...world.agents.values()].map(({ allocated }) => allocated)),
    revocable: {},
    offered: {},
  });
  for (const [index, name] of FRAMEWORKS.entries()) {
    const sent = 900 + random.below(60_000);
    const accepted = Math.floor(sent * random.next() * 0.4);
    world.frameworks.set(`fw-${name}`, {
      framework: `fw-${name}`,
      namespace: 'data',
      object: name,
      name,
      roles: [index % 2 === 0 ? 'data/lake' : 'ml/train'],
      connected: index !== 3,
      completed: false,
      offers: {
        sent,
        accepted,
        declined: sent - accepted - Math.floor(sent * 0.08) - 3,
        rescinded: Math.floor(sent * 0.08),
        outstanding: 3,
      },
      version: '77',
      tasks: random.below(90),
      allocated: { cpus: random.below(200) * 1_000, mem: random.below(800) * GIB },
      revocable: {},
      offered: { cpus: 8_000 },
    });
  }
}

/** Open offers, on the agents with the most room. */
function addOffers(world: World): void {
  const open = [...world.agents.values()].filter(({ closed }) => closed === undefined);
  for (const [index, agent] of open.filter((_, place) => place % 9 === 0).entries()) {
    const free = (agent.capacity['cpus'] ?? 0) - (agent.allocated['cpus'] ?? 0);
    const freeMem = (agent.capacity['mem'] ?? 0) - (agent.allocated['mem'] ?? 0);
    const resources = { cpus: Math.floor(free * 0.6), mem: Math.floor(freeMem * 0.4) };
    if (resources.cpus <= 0) continue;
    agent.offered = resources;
    const name = FRAMEWORKS[index % FRAMEWORKS.length] ?? '';
    const role = world.frameworks.get(`fw-${name}`)?.roles[0] ?? 'ops';
    world.offers.set(`offer-${index}`, {
      offer: `offer-${index}`,
      framework: `fw-${name}`,
      role,
      agent: agent.agent,
      resources,
      revocable: {},
      since: world.madeMs - (2 + (index % 40)) * 1_000,
    });
    for (const path of [role, role.split('/')[0] ?? '']) {
      const row = world.roles.get(path);
      if (row !== undefined) row.offered = sumOf([row.offered, resources]);
    }
  }
}

/** The rows of a generated cluster: the same for the same size, seed and time. */
export function makeWorld(size: Size, madeMs: number, seed = 7): World {
  const random = createRandom(seed);
  const agents = makeAgents(size, random, madeMs);
  const total = sumOf([...agents.values()].map(({ capacity }) => capacity));
  const world: World = {
    size,
    madeMs,
    agents,
    roles: size === 'empty' ? new Map() : makeRoles(total['cpus'] ?? 0),
    jobs: new Map(),
    tasks: new Map(),
    frameworks: new Map(),
    offers: new Map(),
    events: [],
  };
  for (const plan of planJobs(size, random, madeMs)) {
    world.jobs.set(plan.job.job, plan.job);
    placeTasks(world, plan, random);
  }
  for (const role of world.roles.values()) role.consumed = role.allocated;
  const web = world.roles.get('eng/web');
  // The role that `checkout` waits for is full.
  if (web !== undefined) {
    const cpus = Math.ceil((web.allocated['cpus'] ?? 0) / 1_000) * 1_000;
    web.limit = { cpus: cpus + 1_000 };
    web.consumed = { ...web.allocated, cpus };
  }
  if (size !== 'empty') {
    addFrameworks(world, random);
    addOffers(world);
  }
  return { ...world, events: makeEvents(world, random) };
}
