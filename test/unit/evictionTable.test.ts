/** Checks the rules in "Who can evict whom", and what holds each back, against the search for victims. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { EVICTION_RULE_WORDS } from '../../common/explain/evictionRules.ts';
import { rolePath } from '../../common/model/ids.ts';
import type { TaskGroup } from '../../common/model/job.ts';
import { formatResources } from '../../common/schema/quantity.ts';
import type { RoleSpec } from '../../operator/src/allocator/types.ts';
import { decidePreemption } from '../../operator/src/placement/preemption/decidePreemption.ts';
import { EVICTION_RULES, type EvictionRule } from '../../operator/src/sharing/rank.ts';
import { classOf } from '../../operator/src/sharing/taskClasses.ts';
import type { TaskView } from '../../operator/src/tasks/taskView.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  roleWith,
  runningTask,
  type TaskSetting,
  waitingGroup,
} from '../support/preemptionState.ts';
import { booksOf, reclaiming } from '../support/shareBooks.ts';

const HOUR_MS = 3_600_000;
const NOW_MS = 10 * HOUR_MS;
const AGENTS = ['A', 'B', 'C'];
const BATCH = { role: rolePath('batch') };
const SERVICE = { jobKey: 'ServiceJob/apps/vip' };
const FAIR = [reclaiming('FairShare')];

/** Three agents have 4 CPUs each. Role `batch` runs the possible victims, of 1 CPU each. */
interface Scene {
  /** By default a preemptible batch task of 1 CPU in role `web`, which has waited for an hour. */
  readonly waiting?: Partial<TaskGroup>;
  readonly roles?: readonly RoleSpec[];
  /** The tasks of role `batch` on each agent. Default: 4. */
  readonly perAgent?: number;
  /** Production tasks of role `web` take this many CPUs on each agent. */
  readonly ownCpus?: number;
  readonly victim?: TaskSetting;
}

/** For each row: where it applies, and where only the waiting task or only the victim differs. */
const SCENES: Record<string, Scene & { readonly misses: readonly [Scene, Scene] }> = {
  'higher tier': {
    waiting: { tier: 'production' },
    misses: [{ waiting: {} }, { victim: { tier: 'production' } }],
  },
  guarantee: {
    roles: [reclaiming('Guarantee'), roleWith('web', { guarantees: { cpus: 1000 } })],
    misses: [{ waiting: { resources: { cpus: 2000 } } }, { victim: { tier: 'production' } }],
  },
  'fair share': {
    roles: FAIR,
    misses: [{ perAgent: 2, ownCpus: 2000 }, { victim: { tier: 'production' } }],
  },
  'base share': {
    waiting: { resources: { cpus: 3000 } },
    roles: FAIR,
    perAgent: 3,
    misses: [
      { roles: [...FAIR, roleWith('batch', { weightMilli: 5000 })] },
      { roles: [...FAIR, roleWith('batch', { guarantees: { cpus: 9000 } })] },
    ],
  },
  'higher priority': {
    waiting: { ...BATCH, priority: 1 },
    misses: [{ waiting: { priority: 1 } }, { victim: { priority: 1 } }],
  },
  'essential task': {
    waiting: { ...BATCH, ...SERVICE },
    misses: [{ waiting: BATCH }, { victim: { isService: true } }],
  },
  'larger replacement': {
    waiting: { ...BATCH, growsTo: 2 },
    misses: [{ waiting: { growsTo: 2 } }, { victim: { isService: true } }],
  },
};

interface Circumstances {
  readonly waitedMs?: number;
  readonly change?: (victim: TaskView) => TaskView;
  readonly around?: (victims: readonly TaskView[]) => Partial<ClusterSetting>;
}

function planIn(scene: Scene, { waitedMs = HOUR_MS, change, around }: Circumstances = {}) {
  const { roles = [], perAgent = 4, ownCpus } = scene;
  const group = waitingGroup({ cpus: 1000 }, { tier: 'preemptible', ...scene.waiting });
  const victims = AGENTS.flatMap((agent) =>
    Array.from({ length: perAgent }, (_, at) => {
      const task = runningTask(
        agent + at,
        { cpus: 1000 },
        { agent, createdAtMs: 1, ...scene.victim },
      );
      return change?.(task) ?? task;
    }),
  );
  const own = (ownCpus ? AGENTS : []).map((agent) =>
    runningTask(agent, { cpus: ownCpus ?? 0 }, { agent, role: 'web', tier: 'production' }),
  );
  const waiting = [{ ...classOf(group, group), count: 1 }];
  const state = preemptionState({
    agents: AGENTS.map((id) => agentWith(id, { cpus: 4000 })),
    tasks: [...victims, ...own],
    roles,
    ...(roles.length > 0 && { sharesOf: (index) => booksOf(index, roles, waiting) }),
    ...around?.(victims),
  });
  const times = { sinceMs: NOW_MS - waitedMs, nowMs: NOW_MS };
  return decidePreemption(state, group, { tasks: 1, times }).plans[0];
}

const evicts = (scene: Scene, circumstances?: Circumstances): boolean =>
  (planIn(scene, circumstances)?.victims.length ?? 0) > 0;

const young = (task: TaskView): TaskView => ({ ...task, createdAtMs: NOW_MS - 1000 });

/** A Pod without a controller is essential, and its tier is not named. */
const unrepeatable = (task: TaskView) =>
  ({
    ...task,
    jobKey: `PodSet/apps/${task.key}`,
    pod: { ...task.pod, guest: { isEvictable: true, owner: {} } },
  }) as unknown as TaskView;

const inBursts = (victims: readonly TaskView[], against?: string[]): Partial<ClusterSetting> => ({
  bursts: victims.map(({ key, role, resources }) => {
    const work = { role, resources: formatResources(resources), tasks: 1, against };
    return {
      uid: key,
      key,
      records: { burst: { ...work, phase: 'Running', since: '', until: '' } },
    };
  }),
});

const underBudget = () =>
  ({
    budgets: [
      {
        metadata: { name: 'all', namespace: 'apps' },
        spec: { selector: {} },
        status: { disruptionsAllowed: 0 },
      },
    ],
  }) as unknown as Partial<ClusterSetting>;

interface Obstacles {
  /** Whether the rule waits for `afterSeconds` and `minRunSeconds`. */
  readonly delays: 'yes' | 'no';
  /** Whether it evicts essential Pods of other controllers. */
  readonly protectedPods: 'yes' | 'no' | 'only beyond their fair share, or in its own role';
  /** Whether it ends a burst. */
  readonly burst: 'yes' | 'only as a last resort';
}

/** The page says this in prose, under "What prevents or delays an eviction". */
const OBSTACLES: Record<string, Obstacles> = {
  'higher tier': {
    delays: 'no',
    protectedPods: 'only beyond their fair share, or in its own role',
    burst: 'yes',
  },
  guarantee: { delays: 'yes', protectedPods: 'yes', burst: 'yes' },
  'fair share': { delays: 'yes', protectedPods: 'no', burst: 'only as a last resort' },
  'base share': { delays: 'yes', protectedPods: 'no', burst: 'only as a last resort' },
  'higher priority': { delays: 'no', protectedPods: 'yes', burst: 'yes' },
  'essential task': { delays: 'no', protectedPods: 'no', burst: 'yes' },
  'larger replacement': { delays: 'no', protectedPods: 'no', burst: 'yes' },
};

const PAGE = new URL('../../docs/concepts/who-can-evict-whom.md', import.meta.url);
const ROWS = readFileSync(PAGE, 'utf8')
  .split('\n')
  .filter((line) => line.startsWith('| '))
  .slice(1)
  .map((line) => line.slice(2, -2).split(' | '))
  .map(([title = '', , , recorded]) => ({ title, recorded, ...OBSTACLES[title] }));

const titleOf = ({ name }: EvictionRule): string => EVICTION_RULE_WORDS[name].title;

test('the page has the rows of the code, in their order', () => {
  const titles = Object.values(EVICTION_RULES).map(titleOf);
  expect(ROWS.map(({ title }) => title)).toEqual(titles);
  expect(Object.keys(OBSTACLES)).toEqual(titles);
  expect(Object.keys(SCENES)).toEqual(titles);
});

describe.each(ROWS)('the rule "$title"', ({ title, delays, protectedPods, burst, recorded }) => {
  const { misses, ...scene } = SCENES[title] as (typeof SCENES)[string];

  test('decides in its case, and is recorded under its name', () => {
    const plan = planIn(scene);
    expect(plan?.rules.map(titleOf)).toEqual([title]);
    expect(`\`${plan?.rule}\``).toBe(recorded);
  });

  test.each(['waiting task', 'victim'])('evicts nothing if the %s does not meet it', (side) => {
    expect(evicts({ ...scene, ...misses[side === 'victim' ? 1 : 0] })).toBe(false);
  });

  test(`waits for delays: ${delays}`, () => {
    expect(evicts(scene, { waitedMs: 1000 })).toBe(delays !== 'yes');
    expect(evicts(scene, { change: young })).toBe(delays !== 'yes');
  });

  test(`evicts essential Pods of other controllers: ${protectedPods}`, () => {
    const takes = (more: Scene) => evicts({ ...scene, ...more }, { change: unrepeatable });
    if (!protectedPods?.startsWith('only beyond'))
      return expect(takes({})).toBe(protectedPods === 'yes');
    const withinShare = { roles: FAIR, perAgent: 2, ownCpus: 2000 };
    const inOwnRole = { ...withinShare, waiting: { ...scene.waiting, ...BATCH } };
    expect([{ roles: FAIR }, withinShare, inOwnRole].map(takes)).toEqual([true, false, true]);
  });

  test(`ends a burst: ${burst}`, () => {
    expect(evicts(scene, { around: inBursts })).toBe(burst === 'yes');
    if (burst === 'yes') return;
    expect(evicts(scene, { around: (victims) => inBursts(victims, []) })).toBe(true);
    const service = { ...scene, waiting: { ...SERVICE, ...scene.waiting } };
    expect(evicts(service, { around: inBursts })).toBe(true);
  });

  test('respects a disruption budget', () => {
    expect(evicts(scene, { around: underBudget })).toBe(false);
  });
});
