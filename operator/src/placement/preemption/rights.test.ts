import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { Burst } from '../../../../common/schema/crd/accumulation.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import { serviceKey } from '../../../../test/support/placement/serviceKey.ts';
import { cpuAgent, cpuTask } from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  roleWith,
  type TaskSetting,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { booksOf, reclaiming, tasksOf } from '../../../../test/support/shareBooks.ts';
import { wordsOf } from '../../../../test/support/waits.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { isOvertaken } from '../accumulation/isOvertaken.ts';
import { mayUseAccumulated, precedes } from '../accumulation/rules.ts';
import { type Reclaimers, wouldBeReclaimed } from '../accumulation/wouldBeReclaimed.ts';
import { decidePreemption } from './decidePreemption.ts';
import { hasVictims } from './hasVictims.ts';
import { keepsSuccessorFromTier } from './protection.ts';
import { Rights } from './rights.ts';
import type { Terms } from './terms.ts';

const AGENT = cpuAgent('A', 12);
const FAIR = reclaiming('FairShare');
const guaranteed = (role: string, cpus: number) =>
  roleWith(role, { guarantees: { cpus: cpus * 1000 } });
const task = (name: string, cpus: number, more: TaskSetting = {}) =>
  cpuTask(name, cpus, 'A', { createdAtMs: 1000, ...more });
const groupOf = (role: string, cpus: number, more: Partial<TaskGroup> = {}) =>
  waitingGroup(
    { cpus: cpus * 1000 },
    {
      role: rolePath(role),
      tier: 'preemptible',
      jobKey: `Job/apps/${role}`,
      jobUid: role,
      ...more,
    },
  );
const guest = (name: string, cpus: number, isEvictable = true): TaskView => ({
  ...taskViewOf(
    guestPod(name, 'ready', {
      cpus,
      createdMs: 1000,
      spec: { nodeName: 'A' },
      guest: { role: rolePath('batch'), isEvictable },
    }),
  ),
});
const burstOf = (uid: string, against: string[], cpus = 12) => [
  {
    uid,
    key: uid,
    records: {
      burst: {
        phase: 'Running',
        role: 'batch',
        resources: { cpus: String(cpus) },
        tasks: 1,
        since: '',
        until: '',
        against,
      } as Burst,
    },
  },
];

interface Case extends Partial<ClusterSetting> {
  readonly when: string;
  readonly group?: Partial<TaskGroup>;
  /** The other work that waits. */
  readonly others?: readonly TaskGroup[];
}

/** By default `batch` fills 12 CPUs, and `web` waits with tasks of 3, so each has a share of 6. */
function situation({
  roles = [FAIR],
  tasks = ['a', 'b', 'c', 'd'].map((name) => task(name, 3)),
  group: more,
  others = [],
  ...cluster
}: Case) {
  const group = groupOf('web', 3, more);
  const waiting = [
    tasksOf(group.role, 4, group),
    ...others.map((other) => tasksOf(other.role, 1, other)),
  ];
  return {
    group,
    tasks,
    state: preemptionState({
      agents: [AGENT],
      tasks,
      roles,
      sharesOf: (index) => booksOf(index, roles, waiting),
      ...cluster,
    }),
  };
}

const at = (sinceSeconds: number, nowSeconds: number) => ({
  times: { sinceMs: sinceSeconds * 1000, nowMs: nowSeconds * 1000 },
});
const SERVICE = { jobKey: serviceKey('web') };
const rollout = (size: number) =>
  Array.from({ length: size }, (_, age) => ({
    ...task(`r${age}`, 3, { job: 'r', isService: true, createdAtMs: 1000 + age }),
    rolloutSize: size,
  }));
const LAST_REPLICA = [task('a', 12, { isService: true })];
const OWN = { role: 'web' };

// biome-ignore format: a table
test.each<Case & { terms?: Terms; rule?: string; changesAt?: number }>([
  { when: 'its capacity is borrowed', rule: 'FairShare' },
  { when: 'reclaim is off', roles: [reclaiming('Never')] },
  { when: 'the taker may not preempt now', terms: { stopsNothing: true } },
  { when: 'the taker has waited for 29 s', terms: at(1000, 1029), changesAt: 1030 },
  { when: 'the taker has waited for 30 s', terms: at(1000, 1030), rule: 'FairShare' },
  { when: 'it has run for 299 s', terms: at(0, 300), changesAt: 301 },
  { when: 'it has run for 300 s', terms: at(0, 301), rule: 'FairShare' },
  { when: 'its Pod is being created', tasks: [task('a', 12, { createdAtMs: 0 })], terms: at(0, 500), changesAt: 800 },
  { when: 'the taker replaces a drained essential task', group: SERVICE, terms: { ...at(2, 2), drained: 1 }, rule: 'FairShare' },
  { when: 'the drained task was spare', terms: { ...at(2, 2), drained: 1 }, changesAt: 32 },
  { when: 'the rate of reclaim is used up', terms: { ...at(0, 500), fairShareVictims: 0 }, changesAt: 502 },
  { when: 'the taker has a guarantee', roles: [FAIR, guaranteed('web', 3)], terms: { fairShareVictims: 0 }, rule: 'Guarantee' },
  { when: 'the size of the taker is a guess', group: { offer: { isGuess: true } as never } },
  { when: 'that taker has a guarantee', roles: [FAIR, guaranteed('web', 3)], group: { offer: { isGuess: true } as never }, rule: 'Guarantee' },
  { when: 'it is within a guarantee', roles: [FAIR, guaranteed('batch', 12)] },
  { when: 'it is production', tasks: [task('a', 12, { tier: 'production' })] },
  { when: 'it is stopping', tasks: [task('a', 3, { deleting: true }), task('b', 9)] },
  { when: 'it is the last replica of a service', tasks: LAST_REPLICA },
  { when: 'a guarantee has no other victim', tasks: LAST_REPLICA, roles: [FAIR, guaranteed('web', 3)], terms: { isLastResort: true }, rule: 'Guarantee' },
  { when: 'that is the first search', tasks: LAST_REPLICA, roles: [FAIR, guaranteed('web', 3)] },
  { when: 'other victims are about to be old enough', tasks: LAST_REPLICA, roles: [FAIR, guaranteed('web', 3)], terms: { ...at(1000, 1030), isLastResort: true, moreVictimsAtMs: 1_330_000 } },
  { when: 'those have started since the taker became due', tasks: LAST_REPLICA, roles: [FAIR, guaranteed('web', 3)], terms: { ...at(1000, 1030), isLastResort: true, moreVictimsAtMs: 1_330_001 }, rule: 'Guarantee' },
  { when: 'it has a burst against the taker', tasks: [task('a', 12)], bursts: burstOf('a', ['web']) },
  { when: 'it has a burst against others', tasks: [task('a', 12)], bursts: burstOf('a', ['other']), terms: at(1000, 1330), rule: 'FairShare' },
  { when: 'the taker still looks beside that burst', tasks: [task('a', 12)], bursts: burstOf('a', ['other']), terms: at(1000, 1329), changesAt: 1330 },
  { when: 'the search spares bursts', tasks: [task('a', 12)], bursts: burstOf('a', ['other']), terms: { sparesBursts: true } },
  { when: 'the taker is production', group: { tier: 'production' }, terms: at(2, 2), rule: 'HigherTier' },
  { when: 'that taker only reclaims', group: { tier: 'production', onlyReclaims: true }, terms: at(2, 2), changesAt: 32 },
  { when: 'it is a guest that cannot be evicted', group: { tier: 'production' }, tasks: [guest('a', 12, false)] },
  { when: 'it is an essential guest within its share', group: { tier: 'production' }, tasks: [guest('a', 3), task('b', 9, { role: 'other' })] },
  { when: 'the taker is a Pod of Mezzo', group: { tier: 'production' }, tasks: [guest('a', 3), task('b', 9, { role: 'other' })], terms: { isForMezzo: true }, rule: 'HigherTier' },
  { when: 'it has a lower priority in the same role', tasks: [task('a', 12, OWN)], group: { priority: 1 }, terms: at(2, 2), rule: 'HigherPriority' },
  { when: 'it is a peer', tasks: [task('a', 12, OWN)] },
  { when: 'it is the spare peer of an essential task', tasks: [task('a', 12, OWN)], group: SERVICE, rule: 'EssentialTask' },
  { when: 'it is the spare peer of a growing rollout', tasks: [task('a', 9, OWN), task('old', 1, { ...OWN, job: 'web', isService: true })], group: { ...SERVICE, growsTo: 2 }, rule: 'LargerReplacement' },
  { when: 'it is an old Pod that borrows only beside the extra Pod of its rollout', tasks: [...rollout(3), task('b', 3, { role: 'web' })], terms: { isLastResort: true } },
  { when: 'the rollout would borrow without that Pod too', tasks: rollout(4), rule: 'FairShare' },
  { when: 'it is revocable, and has just started', tasks: [task('a', 3, { tier: 'revocable' }), task('b', 9)], terms: at(0, 30), rule: 'FairShare' },
  { when: 'a production taker has a guarantee against an essential guest', group: { tier: 'production' }, roles: [FAIR, guaranteed('web', 3)], tasks: [guest('a', 3), task('b', 9, { role: 'other' })], rule: 'Guarantee' },
])('the rule that evicts a task if $when: $rule', ({ terms, rule, changesAt = Infinity, ...row }) => {
  const { state, group, tasks } = situation(row);
  const rights = new Rights(state, group, terms);
  expect(rights.ruleFor(tasks[0] as TaskView)?.name).toBe(rule);
  expect(rights.changesAtMs).toBe(changesAt * 1000);
  expect(rights.isPaced).toBe(terms?.fairShareVictims === 0 && rule === undefined);
  if (rule !== undefined) expect(hasVictims(state, group, terms).now).toBe(true);
});

// biome-ignore format: a table
test.each<Case & { terms?: Terms; held?: Partial<TaskGroup>; hasBurst?: true; may: boolean }>([
  { when: 'the held task would borrow', may: true },
  { when: 'the taker may not preempt now', terms: { stopsNothing: true }, may: false },
  { when: 'the hold is its own', held: { jobKey: 'Job/apps/web' }, may: false },
  { when: 'the taker has waited less than the minimum run time', terms: at(0, 299), may: false },
  { when: 'it has waited that long', terms: at(0, 300), may: true },
  { when: 'the held task is the last replica', held: { jobKey: serviceKey('s') }, may: false },
  { when: 'the held task gets a burst', hasBurst: true, may: false },
  { when: 'the taker is production', group: { tier: 'production' }, terms: at(0, 0), hasBurst: true, may: true },
  { when: 'both are production', group: { tier: 'production' }, held: { tier: 'production' }, may: false },
])('a task may take held room if $when: $may', ({ terms, held, hasBurst, may, ...row }) => {
  for (const isWhole of [true, false]) {
    const holder = groupOf('batch', 3, held);
    const { state, group } = situation({ ...row, tasks: ['a', 'b', 'c'].map((name) => task(name, 3)), others: [holder] });
    expect(new Rights(state, group, terms).mayDisplace(state.forecast.place(holder, AGENT, { isWhole }), { hasBurst })).toBe(may);
  }
});

// biome-ignore format: a table
test.each<Case & { count?: number; terms?: Partial<Parameters<typeof decidePreemption>[2]>; victims: number; rule?: string; why?: RegExp }>([
  { when: 'the role wants more than its share', count: 4, victims: 2, rule: 'ReclaimFairShare' },
  { when: 'the rate allows one victim', count: 2, terms: { fairShareVictims: 1 }, victims: 1, rule: 'ReclaimFairShare', why: /would not help/ },
  { when: 'the pass allows one victim', count: 2, terms: { maxVictims: 1 }, victims: 1, rule: 'ReclaimFairShare' },
  { when: 'the pass has no work left', count: 2, terms: { maxVisits: 0 }, victims: 1, rule: 'ReclaimFairShare' },
  { when: 'the node is excluded', terms: { agents: new Set('B') }, victims: 0, why: /no node could run the task/ },
  { when: 'no task waits', count: 0, victims: 0 },
  { when: 'a guarantee takes the last replica', tasks: LAST_REPLICA, roles: [FAIR, guaranteed('web', 3)], victims: 1, rule: 'ReclaimGuarantee' },
  { when: 'a fair share meets the last replica', tasks: LAST_REPLICA, victims: 0, why: /^preemption is blocked by .*, such as a, which is needed for its service to serve; allow their eviction with the label mezzo.dev\/tier=preemptible on namespace apps, or add capacity \(eviction rule "fair share"\)$/ },
  { when: 'production meets a guest within its share', group: { tier: 'production' }, tasks: [guest('a', 3), task('b', 9, { role: 'other', tier: 'production' })], victims: 0, why: /and is within the fair share of role batch; give role web a guarantee, allow their eviction/ },
  { when: 'a budget needs the borrowed replica', tasks: LAST_REPLICA.map((each) => ({ ...each, pod: { ...each.pod, budget: { name: 'pdb', desiredHealthy: 1 } } })), victims: 0, why: /PodDisruptionBudget apps\/pdb to allow one disruption; relax that budget or add capacity/ },
])('if $when, a search has $victims victims', ({ count = 1, terms, victims, rule, why, ...row }) => {
  const { state, group } = situation(row);
  const { plans, noPlan } = decidePreemption(state, group, { tasks: count, ...terms });
  expect(plans.map((plan) => [plan.victims.length, plan.rule, plan.awaitsTasks])).toEqual(Array.from({ length: victims }, () => [1, rule, true]));
  expect(wordsOf(noPlan?.causes)).toEqual(why && expect.stringMatching(why));
});

const ACCUMULATING = groupOf('batch', 6);
const SHARED_LIMIT = [{ ...reclaiming('FairShare', 'org'), limits: { cpus: 6000 } }];
const IN_ROLE = { role: rolePath('batch') };

// biome-ignore format: a table
test.each<Case & { accumulating?: TaskGroup; startsByMs?: number; isEstablished?: boolean; awaitsOtherRoom?: boolean; may: boolean; goesFirst?: boolean }>([
  { when: 'it could reclaim the capacity', may: true },
  { when: 'reclaim is off', roles: [reclaiming('Never')], may: false },
  { when: 'it has a guarantee', roles: [reclaiming('Never'), guaranteed('web', 3)], may: true },
  { when: 'both have one', roles: [reclaiming('Never'), guaranteed('web', 3), guaranteed('batch', 12)], tasks: [task('a', 3)], may: false },
  { when: "the gatherer's role borrows a limit that both share", roles: SHARED_LIMIT, group: { role: rolePath('org/a') }, accumulating: groupOf('org/b', 1), tasks: [task('a', 3, { role: 'org/b' }), task('b', 3, { role: 'org/b' })], may: true },
  { when: 'the capacity is for a burst against it', bursts: burstOf('batch', ['web'], 6), may: false },
  { when: 'the capacity is for a burst against others', bursts: burstOf('batch', ['other'], 6), may: true, goesFirst: false },
  { when: 'it is a peer', group: IN_ROLE, may: false },
  { when: 'it has a higher priority', group: { ...IN_ROLE, priority: 1 }, may: true },
  { when: 'it is an essential peer', group: { ...IN_ROLE, ...SERVICE }, may: true },
  { when: 'that peer must look beside a burst', group: { ...IN_ROLE, ...SERVICE }, awaitsOtherRoom: true, may: false, goesFirst: true },
  { when: 'it ends in time', group: IN_ROLE, startsByMs: 100, may: true, goesFirst: false },
  { when: 'it ends too late', group: IN_ROLE, startsByMs: 99, may: false },
  { when: 'it was whole before', group: IN_ROLE, isEstablished: true, may: true, goesFirst: false },
  { when: 'it was whole, but must look beside a burst', group: IN_ROLE, isEstablished: true, awaitsOtherRoom: true, may: false },
])('a task may use gathered room if $when: $may', ({ accumulating = ACCUMULATING, startsByMs, isEstablished = false, awaitsOtherRoom = false, may, goesFirst = may, ...row }) => {
  const { state, group } = situation({ tasks: [task('a', 6)], others: [accumulating], ...row });
  const rivals = { state, group, accumulating, pool: 'default' };
  expect(mayUseAccumulated({ ...rivals, goneByMs: () => 100, startsByMs, isEstablished, awaitsOtherRoom })).toBe(may);
  expect(precedes(rivals)).toBe(goesFirst);
});

const LATE = { createdAtMs: 5001 };

// biome-ignore format: a table
test.each<Case & { is: boolean }>([
  { when: 'a small task of a larger role has started', tasks: [task('a', 1, LATE)], is: true },
  { when: 'it started before the wait', tasks: [task('a', 1, { createdAtMs: 5000 })], is: false },
  { when: 'it is as large', tasks: [task('a', 3, LATE)], is: false },
  { when: 'its role is smaller', tasks: [task('a', 1, LATE), task('b', 3, OWN)], is: false },
  { when: 'it has a lower tier', tasks: [task('a', 1, LATE), task('b', 3, OWN)], group: { tier: 'production' }, is: true },
  { when: 'it has a higher tier', tasks: [task('a', 1, { ...LATE, tier: 'production' })], is: false },
  { when: 'it is revocable', tasks: [task('a', 1, { ...LATE, tier: 'revocable' })], is: false },
  { when: 'it is a peer', tasks: [task('a', 1, { ...LATE, ...OWN })], is: true },
  { when: 'it has a higher priority', tasks: [task('a', 1, { ...LATE, ...OWN, priority: 1 })], is: false },
  { when: "the job's own last start is later", tasks: [task('a', 1, { ...LATE, ...OWN }), task('b', 3, { ...OWN, job: 'web', createdAtMs: 6000 })], is: false },
])('a task of 3 CPUs is overtaken if $when: $is', ({ is, ...row }) => {
  const { state, group } = situation(row);
  expect(isOvertaken(state, group, { sinceMs: 5000, pool: undefined })).toBe(is);
});

// biome-ignore format: a table
test.each<Case & { held?: Partial<TaskGroup>; hasBurst?: true; endsFirst?: boolean; runsAtMost?: number; is: boolean }>([
  { when: 'it would borrow from a waiting role', is: true },
  { when: 'it is within its share', tasks: [], is: false },
  { when: 'it is production', held: { tier: 'production' }, is: false },
  { when: 'it gets a burst', hasBurst: true, is: false },
  { when: 'it completes a running gang', held: { gang: { minCount: 2 }, jobUid: 'a' }, is: false },
  { when: 'the other role cannot use the node', group: { constraints: [{ attribute: 'hostname', operator: 'In', values: ['B'] }] }, is: false },
  { when: 'the other role has its share', tasks: [task('a', 6), task('b', 6, OWN)], is: false },
  { when: 'it may lose that share first', tasks: [task('a', 6), task('b', 6, OWN)], endsFirst: true, is: true },
  { when: 'the other job runs all the tasks that it can', tasks: [task('a', 6), task('b', 1, OWN)], runsAtMost: 1, is: false },
  { when: 'one of these may end first', tasks: [task('a', 6), task('b', 1, OWN)], runsAtMost: 1, endsFirst: true, is: true },
  { when: 'that job can run a further task', tasks: [task('a', 6), task('b', 1, OWN)], runsAtMost: 2, is: true },
])('room for a task of 6 CPUs is gathered in vain if $when: $is', ({ held, hasBurst, endsFirst, runsAtMost = Infinity, is, ...row }) => {
  const accumulating = groupOf('batch', 6, held);
  const { state, group, tasks } = situation({ tasks: [task('a', 6)], others: [accumulating], ...row });
  const canRun: Reclaimers['canRun'] = ({ role }, stay) => tasks.filter((each) => each.role === role && stay(each)).length < runsAtMost;
  const reclaimers = { groups: () => [accumulating, group], canRun, ...(hasBurst && { hasBurst }) };
  expect(wouldBeReclaimed(state, state.forecast.place(accumulating, AGENT), reclaimers, () => (endsFirst ? tasks : []))).toBe(is);
  expect(state.forecast.hasLeaving).toBe(false);
});

// biome-ignore format: a table
test.each<Case & { old?: TaskView; held?: Partial<TaskGroup>; is: boolean }>([
  { when: 'it was the last replica, within its share', is: true },
  { when: 'its role is beyond its share', held: { resources: { cpus: 9000 } }, is: false },
  { when: "it is Mezzo's own task", old: task('old', 3, { isService: true }), is: false },
  { when: 'its successor has a Pod, which speaks for itself', held: { service: 'known' }, is: false },
  { when: 'the taker is preemptible', group: {}, is: false },
])('the room of a stopping guest is kept from a higher tier if $when: $is', ({ old = guest('old', 3), held, is, ...row }) => {
  const holder = groupOf('batch', 3, { jobKey: 'PodSet/apps/set', ...held });
  const { state, group } = situation({ tasks: [], others: [holder], group: { tier: 'production' }, ...row });
  expect(keepsSuccessorFromTier(state.forecast, group, state.forecast.place(holder, AGENT, { isWhole: false }), old)).toBe(is);
});
