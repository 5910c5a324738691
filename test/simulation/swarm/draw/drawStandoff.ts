import type { JobPlan } from '../../model/changes.ts';
import type { Action, Story } from '../story.ts';
import { type Author, REST, wait } from './author.ts';
import { LONG_WAIT_SECONDS } from './drawAdditions.ts';

// A standoff is a small story under FairShare in which one role uses a right, and another role pays
// for it. The cluster is so plain that the judges know each role's share, and so small that an hour
// costs little.

const job = (name: string, role: string, plan: Omit<JobPlan, 'name' | 'role'>): Action => ({
  kind: 'job',
  name,
  role,
  ...plan,
});

const cluster = (
  author: Author,
  count: number,
  size: { cpus: number; gpus?: number },
): Action[] => [
  ...Array.from(
    { length: count },
    (_item, at): Action => ({ kind: 'node', name: `node-${at + 1}`, ...size }),
  ),
  ...['a', 'b', 'c'].map(
    (path): Action => ({
      kind: 'create',
      of: 'role',
      name: path,
      spec: { path, weight: author.pick([1, 1, 1, 2]) },
    }),
  ),
  wait(3),
];

/** Batch work runs as a job, as the Pods of a Job, or through a framework. */
const anyBatch = (author: Author): Partial<JobPlan> =>
  author.pick([
    { isAdhoc: true },
    { isAdhoc: true, isGuest: true },
    { framework: { answerMs: 10 } },
  ]);

const longRest = (author: Author, chance: number): Action[] =>
  author.chance(chance) ? [wait(author.pick(LONG_WAIT_SECONDS)), REST] : [];

/** A role that holds its share rolls out its services, and most of the new Pods never become ready. */
function rolloutsOnFullCluster(author: Author): Action[] {
  const names = ['cart', 'login', 'search', 'mail'].slice(author.rng.int(3));
  const services = names.map((name) =>
    job(name, 'a', {
      instances: author.pick([1, 1, 1, 2]),
      cpus: 1,
      ...(author.chance(0.85) && { isGuest: true, surges: true }),
    }),
  );
  return [
    ...cluster(author, 2, { cpus: names.length }),
    ...services,
    job('steady', 'b', {
      instances: names.length + author.rng.int(2),
      cpus: 1,
      ...anyBatch(author),
    }),
    REST,
    ...names.flatMap((name): Action[] => [
      { kind: author.chance(0.7) ? 'brokenRollout' : 'restart', name },
      ...author.some([0, 0, 1], () => [wait(author.pick([2, 20]))]),
    ]),
    REST,
    ...longRest(author, 0.7),
  ];
}

/** A gang gets the whole cluster in a burst. Then a role that has had nothing wants a little. */
function newcomerBesideBurst(author: Author): Action[] {
  const [count, whole] = [author.pick([2, 3]), { cpus: 1, gpus: 2, isAdhoc: true }];
  const declared = author.chance(0.3) && { maxRunSeconds: 10_800 };
  const newcomer = { instances: 1, cpus: 1, gpus: author.pick([1, 1, 2]), ...anyBatch(author) };
  return [
    ...cluster(author, count, { cpus: 8, gpus: 2 }),
    job('small', 'a', { ...whole, instances: 3 * count, runSeconds: 40 }),
    wait(10),
    job('wide', 'b', {
      ...whole,
      instances: count,
      spec: { gang: { minCount: count }, ...declared },
    }),
    wait(200, author.pick(['room is gathered', 'a burst runs', 'a burst runs'])),
    wait(author.pick([1, 10])),
    ...author.some([0, 1, 1], () => [job('notebook', 'c', newcomer)]),
    REST,
    ...longRest(author, 0.4),
  ];
}

/** A role holds more than its share of CPUs, and is owed the GPUs of a service for each of many short tasks. */
function shortTasksBesideBorrower(author: Author): Action[] {
  const gpus = { cpus: 0.25, gpus: 2 };
  const borrower = author.pick([{}, {}, { isGuest: true, tier: 'preemptible' }, anyBatch(author)]);
  const batch = { ...gpus, isAdhoc: true, isGuest: author.chance(0.3), runSeconds: 5 };
  return [
    ...cluster(author, 2, { cpus: 4, gpus: author.pick([2, 3]) }),
    job('borrower', 'a', { ...gpus, instances: 2, ...borrower }),
    job('builds', 'b', { instances: author.pick([4, 6, 6]), cpus: 1 }),
    wait(10),
    ...(author.chance(0.6)
      ? [job('batch', 'b', { ...batch, instances: 8 })]
      : Array.from({ length: 8 }, (_item, at) =>
          job(`batch${at}`, 'b', { ...batch, instances: 1 }),
        )),
    ...author.some([0, 1, 1], () => [job('huge', 'a', { instances: 4, cpus: 3.9 })]),
    REST,
  ];
}

/**
 * A task needs a whole node, and accumulates room for more than half an hour behind tasks that end
 * late.
 */
function largeBehindLongTasks(author: Author): Action[] {
  const small = { cpus: 1, isAdhoc: true, spec: author.chance(0.5) ? { maxRunSeconds: 7200 } : {} };
  return [
    ...cluster(author, 2, { cpus: 2 }),
    job('endless', 'a', { ...small, instances: 2, onePer: 'host' }),
    job('short', 'a', { ...small, instances: 8, runSeconds: 20 }),
    wait(2),
    job('large', author.pick(['a', 'a', 'b']), { instances: 1, cpus: 2, ...anyBatch(author) }),
    wait(author.pick(LONG_WAIT_SECONDS)),
    { kind: 'delete', of: 'adhoc', name: 'endless' },
    REST,
  ];
}

// biome-ignore format: a list
const STANDOFFS = [
  rolloutsOnFullCluster, rolloutsOnFullCluster, newcomerBesideBurst, newcomerBesideBurst,
  shortTasksBesideBorrower, shortTasksBesideBorrower, largeBehindLongTasks,
];

export const drawStandoff = (author: Author): Story => ({
  policy: {
    reclaim: 'FairShare',
    afterSeconds: author.pick([2, 2, 30]),
    minRunSeconds: author.pick([0, 0, 10]),
  },
  actions: author.pick(STANDOFFS)(author),
});
