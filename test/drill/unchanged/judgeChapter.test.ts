import { expect, test } from '@jest/globals';
import type { Chapter, OwnerStatus } from './chapter.ts';
import { drawStory } from './drawStory.ts';
import { judgeChapter } from './judgeChapter.ts';
import { jobsStatus, serviceStatus } from './ownerStatus.ts';
import type { Change, Step, Team, Workload } from './story.ts';

const WEB: Workload = {
  name: 'web',
  team: 'home',
  kind: 'Deployment',
  replicas: 4,
  size: 1,
  traits: [],
};
const TRAIN: Workload = { ...WEB, name: 'train', kind: 'Job' };
const GANG: Workload = { ...TRAIN, traits: ['gang'] };
const create = (...workloads: Workload[]): Step => ({ kind: 'create', workloads });
const arrive = (team: Team, replicas: number) => create({ ...WEB, name: team, team, replicas });
const roll = (change: Change, scaleTo?: number): Step => ({
  kind: 'roll',
  name: 'web',
  change,
  afterSeconds: 1,
  ...(scaleTo && { scaleTo }),
});
const crash = (name: string): Step => ({ kind: 'crash', name });
const whole = (ready: number): OwnerStatus => ({ ready, isWhole: true, failures: 0 });
const short = (ready: number): OwnerStatus => ({ ...whole(ready), isWhole: false });

type Case = Partial<Omit<Chapter, 'story'>> & Partial<Chapter['story']> & Pick<Chapter, 'step'>;

/** By default `web` and `train` fill the 8 units, and two more teams have Pods that wait. */
function faultsOf({ step, before, now, ...rest }: Case): readonly string[] {
  const full = { web: whole(4), train: whole(4), ...before };
  const chapter: Chapter = {
    story: {
      seed: 1,
      unitsPerNode: 4,
      reclaim: 'Never',
      guarantee: 0,
      limit: undefined,
      weight: 1,
      ...rest,
    },
    earlier: [create(WEB, TRAIN), arrive('backlog', 2), arrive('outside', 2)],
    emptied: new Set(),
    takenInOutage: 0,
    spareUnits: 0,
    ...rest,
    step,
    before: full,
    now: { ...full, ...now },
  };
  return judgeChapter(chapter).flatMap(({ promise, fault }) => (fault ? [promise] : []));
}

const GUARANTEE = { reclaim: 'Guarantee', guarantee: 3, step: arrive('claimant', 3) } as const;
const FAIR = { reclaim: 'FairShare', step: arrive('claimant', 4) } as const;
const FAIRLY = { web: short(2), train: short(1), backlog: whole(2), claimant: short(3) };
const PAIR = { earlier: [create({ ...WEB, replicas: 2 }, TRAIN)], before: { web: whole(2) } };
const besideBudget = (job: Workload) => ({
  earlier: [create({ ...WEB, replicas: 2, traits: ['budget'] }, job)],
  before: { web: whole(2) },
});
const DRAINED = { step: { kind: 'drain', node: 0 }, now: { web: short(0) } } as const;
const RELIEF = { kind: 'relief' } as const;
const COMPLETE = { ...short(0), result: 'Complete' } as const;

test.each<[string, Case, string[]]>([
  ['work that starts', { earlier: [], step: create(WEB, TRAIN) }, []],
  [
    'work that waits beside free room',
    { earlier: [], step: create(WEB, TRAIN), now: { web: short(3) } },
    ['start'],
  ],
  [
    'a backlog that leaves room free',
    { earlier: [create(WEB)], step: arrive('backlog', 6), now: { backlog: short(3) } },
    ['start'],
  ],
  [
    'a Job that counts its own crash',
    { step: crash('train'), now: { train: { ...short(3), failures: 1 } } },
    [],
  ],
  [
    'a Job that counts an eviction',
    { step: roll('image'), now: { train: { ...whole(4), failures: 1 } } },
    ['failure'],
  ],
  [
    'a Job that has failed',
    { step: crash('train'), now: { train: { ...short(0), result: 'Failed' } } },
    ['failure'],
  ],
  ['a rollout that ends', { step: roll('image') }, []],
  ['a rollout that is stuck', { step: roll('image'), now: { web: short(4) } }, ['rollout']],
  [
    'a rollout that loses its room to outsiders',
    { step: roll('image'), now: { web: short(3), outside: short(1) } },
    ['rollout'],
  ],
  [
    'the same while no operator runs',
    { step: roll('image'), now: { web: short(3), outside: short(1) }, takenInOutage: 1 },
    [],
  ],
  ['a rollout that lacked room before', { step: roll('image'), before: { web: short(3) } }, []],
  [
    'a rollout without a ready Pod',
    { step: roll('image'), emptied: new Set(['web']) },
    ['service'],
  ],
  [
    'a stuck rollout of two replicas',
    { ...PAIR, step: roll('image'), now: { web: short(2) } },
    ['rollout'],
  ],
  ['the same with larger Pods', { ...PAIR, step: roll('moreCpu'), now: { web: short(2) } }, []],
  [
    'an undo that gets no room back',
    { step: roll('tooLarge'), now: { web: short(3) } },
    ['rollout'],
  ],
  ['larger Pods that wait', { step: roll('moreUnits'), now: { web: short(3) } }, []],
  [
    'larger Pods that cost a second replica',
    { step: roll('moreUnits'), now: { web: short(2) } },
    ['rollout'],
  ],
  ['a scale-up that waits', { step: roll('image', 5), now: { web: short(4) } }, []],
  ['a scale-up that loses room', { step: roll('image', 5), now: { web: short(3) } }, ['rollout']],
  ['a scale-down that is stuck', { step: roll('image', 3), now: { web: short(3) } }, ['rollout']],
  [
    'a deleted replica without a successor',
    { step: crash('web'), now: { web: short(3) } },
    ['replacement'],
  ],
  [
    'a gang that stays short',
    { earlier: [create(WEB, GANG)], step: crash('train'), now: { train: short(3) } },
    ['replacement'],
  ],
  ['a guarantee that comes back', { ...GUARANTEE, now: { claimant: whole(3) } }, []],
  [
    'a guarantee that goes to outsiders',
    { ...GUARANTEE, now: { claimant: short(2), outside: whole(6) } },
    ['share'],
  ],
  [
    'a guarantee that outsiders had before',
    { ...GUARANTEE, before: { outside: whole(6) }, now: { claimant: short(2) } },
    [],
  ],
  [
    'a guarantee that budgets keep',
    {
      ...GUARANTEE,
      earlier: [create({ ...WEB, replicas: 8, traits: ['budget'] })],
      now: { claimant: short(1) },
    },
    ['share'],
  ],
  ['fair shares', { ...FAIR, now: FAIRLY }, []],
  ['a team below its fair share', { ...FAIR, now: { ...FAIRLY, claimant: short(2) } }, ['share']],
  ['a victim below its fair share', { ...FAIR, now: { ...FAIRLY, train: short(0) } }, ['share']],
  [
    'a share that yields to a gang beside a budget',
    { ...FAIR, ...besideBudget(GANG), now: { backlog: short(0), claimant: short(2) } },
    ['share'],
  ],
  [
    'the same without a gang',
    { ...FAIR, ...besideBudget(TRAIN), now: { backlog: short(0), claimant: short(2) } },
    ['share'],
  ],
  ['equal shares at unequal weights', { ...FAIR, weight: 2, now: FAIRLY }, ['share']],
  ['a drained service beside a Job', { ...DRAINED, spareUnits: 1 }, ['essential']],
  ['a drained service with nothing spare', DRAINED, []],
  [
    'a fair share that takes a last Pod',
    { ...FAIR, now: FAIRLY, emptied: new Set(['web']) },
    ['last'],
  ],
  ['work that completes', { step: RELIEF, now: { train: COMPLETE } }, []],
  ['a Job that never completes', { step: RELIEF }, ['completion']],
  [
    'a service that never recovers',
    { step: RELIEF, now: { web: short(4), train: COMPLETE } },
    ['completion'],
  ],
])('judges %s', (_, chapter, faults) => {
  expect(faultsOf(chapter)).toEqual(faults);
});

test.each([
  ['all replicas are new', {}, true],
  ['an old replica is left', { updatedReplicas: 1 }, false],
  ['an extra Pod waits', { replicas: 3 }, false],
  ['the status belongs to an earlier spec', { observedGeneration: 1 }, false],
])('reads whether a Deployment is whole: %s', (_, change, isWhole) => {
  const status = { observedGeneration: 2, replicas: 2, updatedReplicas: 2, availableReplicas: 2 };
  const owner = { metadata: { name: 'web', generation: 2 }, spec: { replicas: 2 } };
  expect(serviceStatus({ ...owner, status: { ...status, ...change } }).isWhole).toBe(isWhole);
});

test.each([
  [[], undefined],
  [['Complete', 'Suspended'], undefined],
  [['Complete', 'Complete'], 'Complete'],
  [['Complete', 'FailureTarget'], 'Failed'],
])('reads the result of a CronJob whose Jobs are %j', (types, result) => {
  const jobs = types.map((type) => ({
    metadata: { name: type },
    spec: {},
    status: { conditions: [{ type, status: 'True' }] },
  }));
  expect(jobsStatus(jobs).result).toBe(result);
});

test('a seed always gives the same story', () => {
  const draw = () => Array.from({ length: 500 }, (_, seed) => drawStory(seed));
  expect(draw()).toEqual(draw());
});
