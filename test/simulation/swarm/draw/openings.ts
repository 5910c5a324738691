import { TOLERANT_UPDATE } from '../../jobs.ts';
import { type Change, editService, type JobPlan, type PodPlan } from '../../model/changes.ts';
import { sum } from '../../model/facts/amounts.ts';
import type { Action } from '../story.ts';
import { Author, REST, wait } from './author.ts';
import { drawWideWork } from './drawWideWork.ts';
import { drawNode, drawPools, drawQuota, drawReservation, drawRole, quotaOf } from './platform.ts';
import {
  drawBorrower,
  drawBudget,
  drawForeignPod,
  drawFramework,
  drawJob,
  gangOf,
} from './work.ts';

/** The reference of `untidy` tries 2^n sets of victims, so the first jobs have few instances. */
const MAX_FIRST_INSTANCES = 8;

const settle = (author: Author, seconds: number): Action =>
  author.has('haste') ? wait(seconds) : REST;

/** Draws the cluster, and the work that needs little room. */
function platform(author: Author, counts: readonly number[], units?: number): Action[] {
  return [
    ...author.some(author.has('manyNodes') ? [5, 6, 8, 12] : counts, () => drawNode(author, units)),
    ...drawPools(author),
    ...author.roles.map((path) => drawRole(author, 'create', path)),
    ...author.some([0, 1, 1, 2], drawQuota),
    ...author.some([1, 2], drawReservation),
    ...author.some([1, 2], drawForeignPod),
    settle(author, 3),
    ...(author.has('revocable')
      ? [{ kind: 'lend', millis: 1000 } as const, ...drawBorrower(author)]
      : []),
    ...(author.has('framework') ? drawFramework(author) : []),
  ];
}

/** Two production services have a limit of little more than they ask for. */
function services(author: Author): Action[] {
  const role = author.pick(author.tree);
  const common = { role, tier: 'production', isAdhoc: false } as const;
  const instances = author.pick(author.capacity < 10 ? [1] : [1, 2, 2, 3]);
  const jobs = [
    drawJob(author, 'shop', author.pick([1, 1, 2]), { ...common, instances, isGuest: false }),
    drawJob(author, 'legacy', 1, { ...common, instances: 1 }),
  ];
  const limits = { [author.unit]: author.demand(role) + author.pick([0, 1, 1, 2, 4]) };
  const limited = author.pick([role, role, role.slice(0, 1)]);
  return [
    ...(author.has('limits') ? quotaOf(author, limited, { limits }) : []),
    ...jobs,
    settle(author, 2),
  ];
}

function fullCluster(author: Author): Action[] {
  const actions = platform(
    author,
    author.has('pools') || author.has('resizes') ? [2, 3, 3, 4] : [1, 2, 2, 3, 3, 4],
  );
  if (author.has('resizes', 0.8)) actions.push(...services(author));
  const wanted = author.capacity * (author.has('pools', 0.4) ? 0.5 : 1);
  let left = MAX_FIRST_INSTANCES * (author.has('manyNodes') ? 3 : 1);
  for (let free = wanted; left > 0 && free > 0; free = wanted - author.demand()) {
    const sizes = free / left > 1.2 ? [1, 1.5, 2, 2] : [0.5, 1, 1, 1, 2];
    const size = author.pick(author.has('unequalSizes', 0.5) ? [0.125, 0.25, 3] : sizes);
    const instances = Math.min(left, Math.ceil(free / size) + 1, author.pick([1, 2, 3, 4, 4]));
    actions.push(
      drawJob(author, 'fill', size, {
        instances,
        ...(author.has('reclaim', 0.8) && { role: author.early }),
      }),
    );
    left -= instances;
  }
  return [...actions, ...author.some([1, 2], drawBudget), settle(author, 4)];
}

/** Draws a foreign Pod for each node that has the contended resource. */
const drawBlockers = (author: Author, sizes: readonly number[]): (Change & PodPlan)[] =>
  author.nodes
    .filter((node) => node[author.unit])
    .map(({ name: node }) => ({
      kind: 'foreignPod',
      name: author.name('blocker'),
      node,
      cpus: 1,
      [author.unit]: author.pick(sizes),
      stopSeconds: 0,
    }));

const removeBlockers = (blockers: readonly PodPlan[]): Action[] => [
  wait(4),
  ...blockers.map(({ name }): Action => ({ kind: 'delete', of: 'pod', name })),
  wait(2),
];

/** Foreign Pods leave a few units of each node to small tasks, and then go. */
function fragments(author: Author): Action[] {
  const actions = platform(author, [2, 3, 3, 4, 4], 4);
  const blockers = drawBlockers(author, [2, 3, 3, 3]);
  actions.splice(author.nodes.length, 0, ...blockers);
  const gaps = author.capacity - sum(blockers, (blocker) => blocker[author.unit]);
  while (author.demand() < gaps)
    actions.push(
      drawJob(author, 'small', 1, {
        instances: Math.min(gaps - author.demand(), author.pick([2, 3, 4])),
        // Batch work that has not agreed to move.
        ...(author.chance(0.12) && { isAdhoc: true, spec: {} }),
      }),
    );
  return [...actions, ...drawBudget(author), ...removeBlockers(blockers)];
}

/** Small tasks end at different times, so that no node becomes empty for a large task by itself. */
function largeAmongSmall(author: Author): Action[] {
  const actions = platform(author, [1, 1, 2], 2);
  const common = { role: author.early, tier: 'preemptible', priority: 0 } as const;
  const [isTimed, { length }] = [author.chance(0.7), author.nodes];
  const small = (instances: number, runSeconds: number, maxRunSeconds: number) =>
    drawJob(author, 'small', 1, {
      ...common,
      isAdhoc: true,
      instances,
      runSeconds,
      spec: isTimed ? { maxRunSeconds } : {},
    });
  const stream = [
    small(length, author.pick([44, 52]), author.pick([48, 60])),
    small(3 * length + 1, author.pick([15, 17, 19]), 64),
    wait(2),
  ];
  if (author.chance(0.3)) {
    const service = drawJob(author, 'large', 2, { ...common, instances: 1, isAdhoc: false });
    return [
      ...actions,
      ...drawNode(author, 2),
      service,
      wait(2),
      ...stream,
      editService(service.name, { instances: 2 }),
      wait(34),
      REST,
    ];
  }
  const large = author.has('gangs')
    ? drawJob(author, 'large', 1, { instances: 2 * length, spec: gangOf(author, 2 * length) })
    : drawJob(author, 'large', 2, { instances: 1 });
  return [
    ...actions,
    ...stream,
    large,
    wait(34),
    ...author.some([0, 1], () => [small(1, 3, author.pick([5, 40]))]),
    REST,
  ];
}

/**
 * Role `x` has one task on each of two nodes, and another role borrows the rest. The guaranteed task
 * of `y` needs a whole node, which it may take only if `x` runs more than its own guarantee.
 */
function splitGuarantee(author: Author): Action[] {
  const job = (role: string, size: number, more?: Partial<JobPlan>) => [
    drawJob(author, 'job', size, {
      role,
      instances: 2 / size,
      tier: 'preemptible',
      isAdhoc: false,
      spec: {},
      ...more,
    }),
    wait(2),
  ];
  return [
    ...platform(author, [2], 2),
    ...['x', 'y'].map((path) => drawRole(author, 'create', path)),
    ...quotaOf(author, 'x', { guarantees: { [author.unit]: author.pick([1, 2, 2]) } }),
    ...quotaOf(author, 'y', { guarantees: { [author.unit]: 2 } }),
    wait(2),
    ...job('x', 1, { isGuest: false, onePer: 'host' }),
    ...job(author.early, 1),
    ...job('y', 2),
    wait(8),
    REST,
  ];
}

/** A team has small services and steps, and fills the cluster with batch work. Then another team wants its share. */
function secondDay(author: Author): Action[] {
  const actions = platform(author, [1, 2, 2], 4);
  const common = { role: author.early, priority: 0, isGuest: author.has('guests'), spec: {} };
  const small = author.some([2, 3, 5], () => [
    drawJob(author, 'small', author.pick([0.5, 1, 1]), {
      ...common,
      instances: author.pick([1, 1, 1, 3]),
    }),
  ]);
  const budget = drawBudget(author);
  const batch = drawJob(author, 'fill', 1, {
    ...common,
    isAdhoc: true,
    isGuest: false,
    instances: author.capacity,
  });
  const role = author.pick(author.tree.filter((other) => other !== author.early));
  return [
    ...actions,
    ...small,
    ...budget,
    wait(2),
    batch,
    wait(20),
    ...small.flatMap(({ name, isAdhoc }): Action[] =>
      !isAdhoc && author.has('evictions', 0.5) ? [{ kind: 'evict', app: name }, wait(6)] : [],
    ),
    drawJob(author, 'rival', 1, { role, instances: author.capacity / 2 }),
    REST,
  ];
}

function wideBesideBacklog(author: Author): Action[] {
  const count = author.pick(author.has('pools') ? [2] : [1, 2, 2, 3, 4]);
  const units = count === 1 || author.has('pools') ? 4 : 2;
  return [...platform(author, [count], units), ...drawWideWork(author)];
}

/**
 * A burst needs a full cluster, and a move needs free room. Here each of two nodes has 8 units, and
 * a service uses 1. Once a gang runs with 5, a task of 3 fits only if the service moves.
 */
function wideBesideService(author: Author): Action[] {
  const actions = platform(author, [2], 8);
  const blockers = drawBlockers(author, [7]);
  actions.splice(author.nodes.length, 0, ...blockers);
  const spec = { update: { watchSeconds: 0, maxSurge: 1, ...TOLERANT_UPDATE } };
  const service = { role: author.early, instances: 1, isAdhoc: false, isGuest: false, spec };
  return [
    ...actions,
    ...blockers.map(() => drawJob(author, 'small', 1, service)),
    ...removeBlockers(blockers),
    ...drawWideWork(author, { short: 3, wide: 5 }),
  ];
}

/** Draws a cluster in use. The first row that applies wins. */
export function drawOpening(author: Author): Action[] {
  if (author.has('wideWork'))
    return author.has('moves') ? wideBesideService(author) : wideBesideBacklog(author);
  if (author.has('splitGuarantee')) return splitGuarantee(author);
  if (author.has('gathering')) return largeAmongSmall(author);
  if (author.has('secondDay')) return secondDay(author);
  return author.has('moves', 0.85) ? fragments(author) : fullCluster(author);
}
