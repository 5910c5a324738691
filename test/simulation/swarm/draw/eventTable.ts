import type { NodeDefect } from '../../kubelet.ts';
import { cordon, editService, type JobPlan, taintsFor } from '../../model/changes.ts';
import { appOf } from '../../training/story/gangController.ts';
import type { Moment } from '../moments.ts';
import type { Action, Event } from '../story.ts';
import { Author, REST, type Row, wait } from './author.ts';
import { FAULT_TABLE } from './faultTable.ts';
import {
  drawNode,
  drawQuota,
  drawReservation,
  drawRole,
  MODEL,
  MODELS,
  quotaOf,
  somePools,
  TAINT,
  togglePool,
} from './platform.ts';
import {
  drawBorrower,
  drawBudget,
  drawDependents,
  drawForeignPod,
  drawFramework,
  drawJob,
  drawTraining,
  gangOf,
  isGang,
} from './work.ts';

const KILL = { kind: 'killOperator' } as const;

const anyNode = (author: Author): string =>
  author.has('haste', 0.4)
    ? author.pick(['@held', '@held', '@to'])
    : author.pick(author.nodes).name;

function undoable(author: Author, event: Event, undo: Event): Event[] {
  author.undo.push(undo);
  return [event];
}

const ofService =
  <T extends Action = Event>(draw: (job: JobPlan, author: Author) => T[]) =>
  (author: Author): T[] => {
    const services = author.jobs.filter(({ isAdhoc }) => !isAdhoc);
    return services.length === 0
      ? []
      : draw(author.pick([...services.filter(({ tier }) => tier), ...services]), author);
  };

/** Updates a service to a larger size. */
const grow = ofService((job, author) => {
  const grown = {
    ...job,
    ...(job.gpus ? { gpus: job.gpus + 1 } : { cpus: job.cpus + author.pick([0.5, 1, 1]) }),
  };
  author.jobs.splice(author.jobs.indexOf(job), 1, grown);
  const { name, cpus, gpus, isGuest } = grown;
  const batch =
    !isGuest && author.chance(0.25) ? [editService(name, { update: { batchSize: 2 } })] : [];
  return [...batch, { kind: 'resize', name, cpus, ...(gpus && { gpus }) }];
});

const scale = ofService((job, author) => {
  const by = author.pick(isGang(job) || job.minAvailable ? [1, 2] : [-1, -1, 1, 2]);
  return [editService(job.name, { instances: job.instances + by })];
});

/** A new production service needs the quota of one that is stopping. */
const replace = ofService(({ name, role }, author) => [
  { kind: 'delete', of: 'service', name },
  drawJob(author, 'modern', 2, { role, tier: 'production', instances: 1 }),
]);

/** A service is restarted after an administrator has lowered the limit of its role. */
const restartAboveLimit = (author: Author): Action[] =>
  ofService(({ name, role, cpus }) => [
    ...quotaOf(author, role, { limits: { cpus: Math.ceil(cpus) } }),
    { kind: 'restart', name },
  ])(author).flatMap((event) => [event, wait(4)]);

/** A service is restarted while it lacks the room or the quota for all its instances. */
const restartBelowSize = ofService(({ name, role, instances }, author): Action[] => [
  ...(author.has('limits')
    ? quotaOf(author, role, { limits: { [author.unit]: Math.ceil(author.demand(role)) } })
    : []),
  editService(name, { instances: instances + 1 }),
  wait(4),
  { kind: 'restart', name },
  // Nothing may be due, so a rest would end before a wrong eviction.
  wait(12),
]);

/** A service is restarted while only its budget keeps production from its room. */
const restartProtected = ofService(({ name, cpus, gpus }, author): Action[] => [
  author.create('budget', author.name('budget'), {
    selector: { matchLabels: { app: name } },
    maxUnavailable: 0,
  }),
  wait(2),
  drawJob(author, 'urgent', gpus ?? cpus, { tier: 'production', instances: 3 }),
  REST,
  { kind: 'restart', name },
  REST,
]);

/** An autoscaler evicts a Pod of a service while batch work of its role waits. */
const evictBesideBacklog = ofService(({ name, role, cpus, gpus }, author): Action[] => [
  drawJob(author, 'job', gpus ?? cpus, { role, isAdhoc: true, instances: 3 }),
  wait(4),
  { kind: 'evict', app: name },
  REST,
]);

/** One member of a gang finishes long before the others. */
function finishEarly({ jobs }: Author): Action[] {
  const job = jobs.findLast((plan) => plan.isAdhoc && isGang(plan));
  return job ? [{ kind: 'finish', app: job.name }, wait(25)] : [];
}

function rival(author: Author): Event[] {
  const role = author.pick(author.tree.filter((other) => other !== author.early));
  const quota = author.has('guarantees', 0.5) ? drawQuota(author, role) : [];
  return [...quota, drawJob(author, 'rival', author.pick([0.5, 1, 1, 1, 2]), { role })];
}

/** A sub-role uses up the guarantee of its parent, so a new node is free for the other roles. */
function usedGuarantee(author: Author): Action[] {
  const units = Math.min(2, Math.floor(author.demand('a/')));
  if (units === 0 || !author.tree.includes('b')) return [];
  const quota = quotaOf(author, 'a', { guarantees: { [author.unit]: units } });
  return [...quota, wait(2), ...drawNode(author, 2), drawJob(author, 'late', 1, { role: 'b' })];
}

function hopeless(author: Author): Event[] {
  const instances = author.capacity + 1;
  const gang = author.has('gangs', 0.6) && { instances, spec: gangOf(author, instances) };
  return [drawJob(author, 'hopeless', gang ? 1 : 5, gang || {})];
}

function deleteJob(author: Author): Event[] {
  const { name, isAdhoc } = author.pick(author.jobs);
  return name.startsWith('parent')
    ? []
    : [{ kind: 'delete', of: isAdhoc ? 'adhoc' : 'service', name }];
}

function taint(author: Author): Event[] {
  const target = { kind: 'edit', of: 'node', name: author.pick(author.nodes).name } as const;
  return undoable(
    author,
    { ...target, spec: { taints: taintsFor(TAINT) } },
    { ...target, spec: { taints: [] } },
  );
}

function window(author: Author): Event[] {
  const [name, nodes] = [author.name('window'), author.some([1, 1, 2], () => [anyNode(author)])];
  const [mode, seconds] = [
    author.pick(['Drain', 'Drain', 'Freeze']),
    author.pick([30, 36_000, 36_000]),
  ];
  const deadline = mode === 'Drain' && author.chance(0.3) && { deadlineSeconds: 20 };
  return undoable(
    author,
    { kind: 'window', name, mode, nodes, seconds, ...deadline },
    { kind: 'delete', of: 'window', name },
  );
}

function crash(author: Author): Event[] {
  const parts = author.gangs.flatMap((plan) => [appOf(plan, plan.head), appOf(plan, plan.worker)]);
  const apps = [...parts, ...author.jobs.flatMap(({ name, isAdhoc }) => (isAdhoc ? [] : name))];
  return apps.length === 0 ? [] : [{ kind: 'crash', app: author.pick(apps) }];
}

/** The next event comes before the gang's time-out, during its stop, or in its back-off. */
function stickMember(author: Author): Action[] {
  const parts = author.gangs.flatMap((plan) => [appOf(plan, plan.head), appOf(plan, plan.worker)]);
  if (parts.length === 0) return [];
  return [wait(10), { kind: 'stick', app: author.pick(parts) }, wait(author.pick([5, 29, 30, 45]))];
}

const closeNode = (close: (name: string) => Event) => (author: Author) =>
  undoable(author, close(anyNode(author)), { kind: 'openNodes' });

/** A Ready node is broken while work arrives. It is repaired before the next rest, which retries would prevent. */
const breakNode =
  (defect: NodeDefect) =>
  (author: Author): Action[] => {
    const added = author.some([0, 1, 2, 2], () => drawNode(author, 4));
    const { name } = added[0] ?? author.pick(author.nodes);
    const batch = drawJob(author, 'job', 1, { isAdhoc: true, instances: author.pick([1, 3, 4]) });
    return [
      ...added,
      { kind: 'nodeBreaks', name, defect },
      batch.isGuest || 'maxRunSeconds' in { ...batch.spec }
        ? batch
        : { ...batch, spec: { ...batch.spec, maxRetries: 3 } },
      wait(8),
      ...author.oneOf(ARRIVALS),
      ...(author.has('leaderChange', 0.5) ? [KILL] : []),
      wait(author.pick([15, 50])),
      { kind: 'nodeIsRepaired', name },
      wait(6),
    ];
  };

/** The second break makes the gang time out, and it must try again when its back-off ends. */
// biome-ignore format: one row per break
const BROKEN_GANG: readonly Action[] = [
  REST, { kind: 'breakGang', closes: 'itsNodes' }, REST, { kind: 'openNodes' }, wait(2),
  { kind: 'breakGang', closes: 'allNodes' }, wait(30), { kind: 'openNodes' },
];

/** Work that competes for the room of others. */
// biome-ignore format: a table
export const ARRIVALS: readonly Row<Event>[] = [
  [[],          3,  (a) => [drawJob(a, 'urgent', a.pick([0.5, 1, 1, 1, 1.5, 2, 2, 3]), a.chance(0.8) ? { tier: 'production' } : { priority: 9 })]],
  [['reclaim'], 8,  rival],
  [['resizes'], 8,  grow],
  [['moves'],   20, (a) => [drawJob(a, 'large', a.pick([3, 4, 4]), { instances: a.pick([1, 1, 2]) })]],
  [['parts'],   16, drawTraining],
];

/** What happens while that work gets its room, or afterwards. A feature adds its rows here. */
// biome-ignore format: a table
export const EVENT_TABLE: readonly Row[] = [
  [[],               3, (a) => a.oneOf(ARRIVALS)],
  [[],               1, hopeless],
  [['gangs'],        2, hopeless],
  [[],               3, (a) => a.undo.splice(a.chance(0.5) ? -1 : a.rng.int(a.undo.length || 1), 1)],
  [[],               2, scale],
  [[],               1, deleteJob],
  [[],               1, ofService(({ name, isGuest }, a) => (isGuest ? [] : [editService(name, { priority: a.pick([0, 7]) })]))],
  [[],               1, (a) => (a.nodes.length < 4 ? drawNode(a) : [])],
  [[],               2, drawQuota],
  [['guarantees'],   4, usedGuarantee],
  [['reservations'], 2, drawReservation],
  [['budgets'],      1, drawBudget],
  [['foreignPods'],  2, drawForeignPod],
  [['reclaim'],      1, (a) => [drawRole(a, 'edit', a.pick(a.roles))]],
  [['pools'],        2, (a) => [togglePool(a, a.pick([...MODELS, 'model', 'zone']))]],
  [['pools'],        1, (a) => [...a.pools].slice(-1).map((name) => ({ kind: 'edit', of: 'pool', name, spec: { order: a.pick([-2, 3]) } }))],
  [['pools'],        2, (a) => [{ kind: 'label', of: 'node', name: anyNode(a), labels: { [MODEL]: a.pick([...MODELS, null]) } }]],
  [['pools'],        1, ofService(({ name, isGuest }, a) => (isGuest ? [] : [editService(name, { pools: somePools(a) })]))],
  [['restarts'],     5, ofService(({ name }) => [{ kind: 'restart', name }])],
  [['restarts', 'surges'],  2, restartBelowSize],
  [['restarts', 'budgets'], 2, restartProtected],
  [['gangs'],        4, finishEarly],
  [['parts', 'stuckMembers'], 20, stickMember],
  [['resizes'],      5, grow],
  [['resizes', 'slowStops'],    3, replace],
  [['resizes', 'forcedQuotas'], 2, restartAboveLimit],
  [['dependencies'], 5, drawDependents],
  [['framework'],    3, drawFramework],
  // A framework that has all its tasks suppresses its offers, and must revive them.
  [['framework'],    3, (a) => [...drawNode(a, 4), wait(4), ...drawFramework(a)]],
  [['revocable'],    2, drawBorrower],
  [['revocable'],    3, (a) => [{ kind: 'lend', millis: a.pick([0, 0, 500, 2000]) }]],
  [['revocable'],    1, (a) => [{ kind: 'lend' }, wait(130), ...drawBorrower(a)]],
  [['cordons'],      3, closeNode(cordon)],
  [['cordons', 'taints'], 2, taint],
  [['cordons', 'gangs'],  12, (a) => (a.jobs.some(isGang) ? BROKEN_GANG : [])],
  [['cordons', 'reservations'], 2, (a) => [...closeNode(cordon)(a), wait(3), ...drawReservation(a)]],
  [['drains'],       8, closeNode((name) => ({ kind: 'drain', name }))],
  [['evictions'],    4, ofService(({ name }) => [{ kind: 'evict', app: name }])],
  [['evictions'],    6, evictBesideBacklog],
  [['maintenance'],  12, window],
  [['nodeFailure'],  8, closeNode((name) => ({ kind: 'nodeDies', name }))],
  [['nodeChurn'],    4, closeNode((name) => ({ kind: 'nodeDies', name, awaySeconds: 285 }))],
  [['nodeChurn'],    3, (a) => [{ kind: 'nodeLeaves', name: anyNode(a) }]],
  [['brokenNodes'],  20, breakNode('failsPrograms')],
  [['brokenNodes', 'gpus'], 40, breakNode('rejectsPods')],
  [['crashes'],      4, crash],
  [['crashes'],      2, () => [{ kind: 'deleteYoungest' }]],
  [['crashes', 'moves'], 1, ofService(({ name }, a) => [{ kind: 'break', app: name }, ...a.oneOf(ARRIVALS)])],
  [['leaderChange'], 2, () => [KILL]],
  ...FAULT_TABLE,
];

/** The writes after which the leader has unfinished work. */
// biome-ignore format: a table
export const MOMENT_TABLE: readonly Row<Moment>[] = [
  [[],            4, (a) => [a.pick(['a preemption is intended', 'a victim is evicted', 'room is held'])]],
  [[],            1, (a) => [a.pick(['a task is created', 'a task is stopped'])]],
  [['batch'],     1, () => ['a task finishes']],
  [['gangs'],     3, (a) => [a.pick(['room is gathered', 'a task is created', 'a task is stopped'])]],
  [['gathering'], 8, () => ['room is gathered']],
  [['wideWork'],  12, (a) => [a.pick(['room is gathered', 'a burst runs'])]],
  [['resizes'],   3, (a) => [a.pick(['an update stops an instance', 'a replaced instance ends'])]],
  [['moves'],     5, (a) => [a.pick(['a move begins', 'a move begins', 'a task is stopped'])]],
  [['guests'],    1, (a) => [a.pick(['a guest is nominated', 'a guest is released'])]],
  [['parts'],     2, () => ['a guest is released']],
  [['framework'], 1, () => ['a framework launches']],
];

/** Draws events that wait for a write of the operator. */
export function drawInterruptions(author: Author): Event[] {
  const kills = author.has('leaderChange', 0.7) ? author.oneOf(MOMENT_TABLE) : [];
  const afterMs = author.pick([
    0,
    0,
    0,
    author.rng.int(500),
    author.has('haste') ? author.rng.int(6000) : 0,
  ]);
  const cordons = author.has('cordons', 0.1)
    ? [author.pick(['a preemption is intended', 'a victim is evicted'])]
    : [];
  return [
    ...kills.map((moment): Event => ({ kind: 'when', moment, afterMs, event: KILL })),
    ...cordons.map((moment): Event => ({ kind: 'when', moment, event: cordon('@held') })),
  ];
}
