import { DO_NOT_DISRUPT } from '../../guests/guestFacts.ts';
import { TOLERANT_UPDATE } from '../../jobs.ts';
import {
  buildPodTemplate,
  type Change,
  type JobPlan,
  type PodPlan,
  TOPOLOGY,
} from '../../model/changes.ts';
import { type GangPlan, OWNER_KINDS } from '../../training/story/gangPlan.ts';
import type { Event } from '../story.ts';
import { Author } from './author.ts';
import { MODEL, somePools, TAINT } from './platform.ts';

// Draws what teams run: jobs, guests, gangs, CronJobs, a framework, and their budgets.

/** Returns the requests of a Pod that takes this many units. */
const sized = ({ unit }: Author, size: number) =>
  unit === 'gpus' && size >= 1 ? { cpus: size / 4, gpus: Math.floor(size) } : { cpus: size };

export const isGang = ({ spec = {} }: JobPlan): boolean => 'gang' in spec;

function drawPodRules(author: Author, name: string): Partial<PodPlan> {
  author.apps.push(name);
  const term = { app: author.pick(author.apps), per: author.pick(['host', 'host', 'zone']) };
  return {
    ...(author.has('podRules', 0.6) &&
      author.pick([{ avoids: term }, { avoids: term }, { near: term }, { hostPort: 8080 }])),
    ...(author.has('stuckPods', 0.35) && { neverStops: true }),
  };
}

export function drawForeignPod(author: Author): Change[] {
  if (!author.has('foreignPods')) return [];
  const name = author.name('foreign');
  const { near: _near, ...rules } = drawPodRules(author, name);
  author.undo.push({ kind: 'delete', of: 'pod', name });
  const [cpus, { name: node }] = [author.pick([0.5, 1, 1.5]), author.pick(author.nodes)];
  return [{ kind: 'foreignPod', name, node, cpus, ...rules }];
}

export const gangOf = (author: Author, minCount: number) => ({
  gang: { minCount, timeoutSeconds: author.pick([10, 20]) },
});

const drawPod = (author: Author, name: string): Partial<PodPlan> => ({
  ...(author.has('memory', 0.7) && { memGi: author.pick([1, 2, 3]) }),
  ...(author.has('slowStops', 0.35) && { stopSeconds: author.pick([6, 12, 25, 40]) }),
  ...(author.has('taints', 0.6) && { tolerates: [TAINT] }),
  ...(author.has('budgets', 0.3) && { team: 'blue' }),
  ...(author.has('pools', 0.45) &&
    author.pick([{ nodeSelector: { [MODEL]: 'p' } }, { pools: somePools(author) }])),
  ...drawPodRules(author, name),
});

function drawSpec(
  author: Author,
  { instances, isAdhoc, isGuest, runSeconds, tier }: JobPlan,
): object {
  const { gang } =
    instances > 1 && tier !== 'revocable' && author.has('gangs', 0.5)
      ? gangOf(author, Math.max(2, instances - author.rng.int(2)))
      : {};
  // Services move unless they refuse, and other work only if it agrees.
  const movable = Boolean(isAdhoc ?? gang);
  const forAll = {
    ...(gang && { gang }),
    ...(author.has('moves', movable ? 0.6 : 0.2) && { movable }),
  };
  if (isGuest) return forAll;
  return {
    ...forAll,
    ...(gang && author.chance(0.25) && { gang: { ...gang, topologyKey: TOPOLOGY.zone } }),
    ...(runSeconds && author.has('reclaim', 0.3) && { maxRunSeconds: runSeconds + 20 }),
    ...(!isAdhoc &&
      author.has('surges', 0.8) && {
        update: { watchSeconds: author.pick([0, 2]), maxSurge: 1, ...TOLERANT_UPDATE },
      }),
  };
}

/** Draws a job whose tasks take `size` units each. Chance decides what `given` leaves open. */
export function drawJob(
  author: Author,
  stem: string,
  size: number,
  given: Partial<JobPlan> = {},
): Change & JobPlan {
  const name = author.name(stem);
  const {
    instances = author.pick([1, 1, 2, 2, 3]),
    isAdhoc = author.chance(author.has('batch') ? 0.35 : 0.15),
    isGuest = author.has('guests', 0.55),
    ...fields
  } = given;
  const plan: JobPlan = {
    name,
    role: author.pick(author.tree),
    instances,
    ...sized(author, size),
    ...(author.chance(0.15) && { tier: 'production' }),
    ...(author.chance(0.25) && { priority: author.pick([1, 5, 9]) }),
    ...drawPod(author, name),
    ...drawOwner(author, { instances, isAdhoc, isGuest }),
    ...fields,
  };
  const spec = given.spec ?? drawSpec(author, plan);
  const job = { ...plan, ...(isGuest && drawGuest(author, { ...plan, spec })), spec };
  author.jobs.push(job);
  return { kind: 'job', ...job };
}

const drawGuest = (author: Author, plan: JobPlan): Partial<JobPlan> => ({
  ...(!plan.tier && author.has('namedTiers', 0.4) && { tier: 'preemptible' }),
  ...(plan.surges && author.chance(0.3) && { staysWhole: true }),
  // The author of a step that nobody repeats does not call it movable.
  ...(!isGang(plan) &&
    !(plan.isAdhoc && 'movable' in (plan.spec ?? {})) &&
    author.has('otherOwners', plan.isAdhoc ? 0.7 : 0.3) && {
      owner: plan.isAdhoc ? author.pick(['Workflow', 'Spark']) : 'Database',
    }),
  ...(author.has('undisruptable', 0.3) && {
    annotations: Object.fromEntries([author.pick(DO_NOT_DISRUPT)]),
  }),
});

const drawOwner = (
  author: Author,
  { instances, isAdhoc, isGuest }: Pick<JobPlan, 'instances' | 'isAdhoc' | 'isGuest'>,
): Partial<JobPlan> => ({
  ...(isAdhoc && { isAdhoc, ...(author.has('batch') && { runSeconds: author.pick([6, 15, 40]) }) }),
  ...(isGuest && { isGuest, ...(!isAdhoc && author.has('surges') && { surges: true }) }),
  ...(!isGuest && author.has('podRules', 0.25) && { onePer: author.pick(['host', 'zone']) }),
  ...(!isGuest &&
    !isAdhoc &&
    author.has('slas', 0.5) && { minAvailable: instances - (author.has('surges', 0.3) ? 0 : 1) }),
});

/** A budget allows one disruption, or none. */
export function drawBudget(author: Author): Change[] {
  if (!author.has('budgets')) return [];
  const { name, team, instances, isAdhoc } = author.pick(author.jobs);
  const spare = author.rng.int(2);
  const size =
    !team && !isAdhoc && author.chance(0.4)
      ? { maxUnavailable: spare }
      : { minAvailable: Math.max(1, instances - spare) };
  const selector = { matchLabels: team ? { team } : { app: name } };
  return [author.create('budget', author.name('budget'), { selector, ...size })];
}

/** Draws a gang with a head and workers. */
export function drawTraining(author: Author): Event[] {
  const kind = author.pick(['labels', 'kueue', 'children', ...OWNER_KINDS]);
  const minCount = author.pick([1, 2, 2]);
  const elastic = ['labels', 'children', 'RayCluster'].includes(kind) ? author.rng.int(3) : 0;
  const isLate = kind === 'children' || (kind.endsWith('Set') && author.chance(0.6));
  const selector = () =>
    kind !== 'children' &&
    author.chance(0.2) && {
      nodeSelector: { [MODEL]: author.pick(author.nodes).labels?.[MODEL] ?? 'p' },
    };
  const head = {
    ...author.pick([{ cpus: 0.5 }, { cpus: 0.5 }, { cpus: 3 }, sized(author, 1)]),
    ...selector(),
    ...(kind === 'MPIJob' && author.chance(0.6) && { isLate: true }),
  };
  const worker = {
    ...sized(author, author.pick(author.has('moves') ? [2, 3, 4, 4] : [1, 2, 2, 3])),
    ...selector(),
    ...(isLate && { isLate }),
  };
  const plan: GangPlan = {
    kind,
    name: author.name(kind.toLowerCase()),
    role: author.pick(author.tree),
    head: { name: 'head', count: 1, minCount: 1, ...head },
    worker: { name: 'worker', count: minCount + elastic, minCount, ...worker },
    ...(author.chance(0.2) && { tier: 'production' }),
    ...(author.chance(0.2) && { needsOneRack: true }),
    ...(author.has('moves', 0.15) && { isMovable: true }),
  };
  author.gangs.push(plan);
  author.undo.push({ kind: 'delete', of: 'service', name: plan.name });
  return [{ kind: 'gang', plan }];
}

export const drawFramework = (author: Author): Event[] => [
  {
    kind: 'framework',
    role: author.pick(author.tree),
    tier: author.chance(0.2) ? 'production' : 'preemptible',
    cpus: 1,
    tasks: author.pick([1, 2, 3]),
  },
];

/** This borrower runs on any node, so it gets none of the fields that need a `podTemplate`. */
export function drawBorrower(author: Author): Change[] {
  const job = drawJob(author, 'borrower', 0.5, { tier: 'revocable', isGuest: false });
  const {
    tolerates: _a,
    nodeSelector: _b,
    hostPort: _c,
    near: _d,
    avoids: _e,
    neverStops: _f,
    ...plain
  } = job;
  return [plain];
}

export function drawCron(author: Author): Change[] {
  const name = author.name('cron');
  const podTemplate = buildPodTemplate({
    name,
    cpus: author.pick([0.5, 1, 2]),
    runSeconds: author.pick([5, 10, 90]),
  });
  const job = {
    role: author.pick(author.tree),
    tier: author.pick(['production', 'preemptible']),
    maxRetries: 20,
    podTemplate,
  };
  const collisionPolicy = author.pick(['CancelNew', 'KillExisting']);
  return [
    {
      kind: 'create',
      of: 'cron',
      name,
      spec: { schedule: '* * * * *', collisionPolicy, jobTemplate: { spec: job } },
    },
  ];
}

/** A child is applied before its parents. */
export function drawDependents(author: Author): Change[] {
  const parents = author.some([1, 1, 2], () => [
    drawJob(author, 'parent', 1, {
      isGuest: false,
      isAdhoc: true,
      instances: 1,
      runSeconds: author.pick([4, 15]),
      ...(author.chance(0.6) && { tier: 'production' }),
    }),
  ]);
  const spec = { after: parents.map(({ name }) => ({ job: name })) };
  return [drawJob(author, 'child', 1, { isGuest: false, spec }), ...parents];
}
