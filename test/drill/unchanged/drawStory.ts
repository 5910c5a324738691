import { createSeededRng } from '../../../common/model/seededRng.ts';
import {
  type Change,
  capacityOf,
  isService,
  isUndone,
  type Step,
  type Story,
  type Team,
  type Trait,
  unitsOf,
  type Workload,
  workloadsAfter,
} from './story.ts';

interface Dice {
  between(min: number, max: number): number;
  chance(probability: number): boolean;
  pick<T>(choices: readonly T[]): T;
}

function diceOf(seed: number): Dice {
  const rng = createSeededRng(`unchanged ${seed}`);
  return {
    between: (min, max) => min + rng.int(max - min + 1),
    chance: (probability) => rng.next() < probability,
    pick: <T>(choices: readonly T[]) => choices[rng.int(choices.length)] as T,
  };
}

const KINDS = {
  Deployment: { name: 'web', max: 5, traits: ['budget'] },
  StatefulSet: { name: 'db', max: 3, traits: ['budget', 'parallel'] },
  Job: { name: 'train', max: 4, traits: ['indexed', 'gang', 'onFailure'] },
  CronJob: { name: 'report', max: 1, traits: ['onFailure'] },
  Driver: { name: 'spark', max: 3, traits: ['gang'] },
  Builds: { name: 'build', max: 2, traits: [] },
} as const satisfies Record<Workload['kind'], { name: string; max: number; traits: Trait[] }>;

/** The number of Pods that `backlog` and `outside` want beyond the free room. */
const WAITING = 2;

/**
 * Draws the story of a seed. `home` starts on an empty cluster, the other teams fill it, and four
 * to six things happen before the pressure ends.
 * Guarantees: the work of `home` could finish on the story's nodes if it were alone.
 */
export function drawStory(seed: number): Story {
  const dice = diceOf(seed);
  const home = drawHome(dice);
  const used = unitsOf(home.filter(({ kind }) => kind !== 'CronJob'));
  let unitsPerNode = Math.ceil(used / 2) + dice.pick([0, 0, 1]);
  while (!canFinish(home, capacityOf({ unitsPerNode }))) unitsPerNode += 1;
  const capacity = capacityOf({ unitsPerNode });
  const spare = capacity - used;
  const reclaim = dice.pick(['Never', 'FairShare', 'Guarantee', 'Guarantee'] as const);
  // A guarantee is not lent to Pods without a controller, so it leaves room for them.
  const bare = unitsOf(home.filter(({ kind }) => kind === 'Driver' || kind === 'Builds'));
  const claim = Math.min(capacity - bare, spare + dice.between(2, reclaim === 'Guarantee' ? 4 : 2));
  const steps: Step[] = [{ kind: 'create', workloads: home }, arrival('backlog', spare + WAITING)];
  if (dice.chance(0.6)) steps.push(arrival('outside', WAITING));
  const claimAt = reclaim === 'Never' ? undefined : dice.between(1, 4);
  const [drainAt, node] = [dice.between(1, 6), dice.between(0, 1)];
  for (let index = 0; index <= 4; index += 1) {
    if (index === drainAt) steps.push({ kind: 'drain', node }, { kind: 'uncordon', node });
    if (index === claimAt)
      steps.push({
        ...arrival('claimant', claim),
        ...(dice.chance(0.3) && { isBeforeLabel: true }),
      });
    if (index < 4) steps.push(drawStep(dice, steps, capacity, index >= 2));
  }
  return {
    seed,
    unitsPerNode,
    reclaim,
    guarantee: reclaim === 'Guarantee' ? claim : 0,
    limit: dice.chance(0.3) ? used : undefined,
    weight: dice.pick([1, 2]),
    steps: [...steps, { kind: 'relief' }],
  };
}

function drawHome(dice: Dice): readonly Workload[] {
  const kinds = new Set<Workload['kind']>([
    dice.pick(['Deployment', 'Deployment', 'Deployment', 'StatefulSet'] as const),
    dice.pick(['Job', 'Job', 'Job', 'Driver'] as const),
    dice.pick(['Deployment', 'StatefulSet', 'Job', 'CronJob', 'Driver', 'Builds'] as const),
  ]);
  return [...kinds].map((kind) => {
    const { name, max, traits } = KINDS[kind];
    const serves = isService({ kind });
    const replicas = serves && dice.chance(0.35) ? 1 : dice.between(Math.min(2, max), max);
    const size = serves && replicas < 4 && dice.chance(0.35) ? 2 : 1;
    const drawn = traits.filter(() => dice.chance(0.4));
    return { name, team: 'home', kind, replicas, size, traits: drawn };
  });
}

const arrival = (team: Team, replicas: number): Extract<Step, { kind: 'create' }> => ({
  kind: 'create',
  workloads: [{ name: team, team, kind: 'Deployment', replicas, size: 1, traits: [] }],
});

/** Growth comes late in a story, because little is promised to a service that lacks Pods. */
function drawStep(dice: Dice, steps: readonly Step[], capacity: number, mayGrow: boolean): Step {
  for (;;) {
    const step = drawAnyStep(dice, homeAfter(steps));
    const home = homeAfter([...steps, step]);
    if (!mayGrow && unitsOf(home) > unitsOf(homeAfter(steps))) continue;
    if (canFinish(home, capacity)) return step;
  }
}

const homeAfter = (steps: readonly Step[]): readonly Workload[] =>
  workloadsAfter(steps).filter(({ team }) => team === 'home');

const CHANGES: readonly Change[] = ['image', 'moreCpu', 'moreUnits', 'unknownNode', 'tooLarge'];

function drawAnyStep(dice: Dice, home: readonly Workload[]): Step {
  if (dice.chance(0.3))
    return { kind: 'crash', name: dice.pick(home.filter(({ kind }) => kind !== 'CronJob')).name };
  const { name, kind, replicas } = dice.pick(home.filter(isService));
  const scaleTo = replicas + (replicas > 1 ? dice.pick([-1, 1]) : 1);
  if (dice.chance(0.2)) return { kind: 'scale', name, scaleTo };
  // Kubernetes itself does not undo the broken rollout of a StatefulSet.
  const changes = kind === 'Deployment' ? CHANGES : CHANGES.slice(0, 2);
  const change = dice.chance(0.3) ? 'image' : dice.pick(changes);
  if (isUndone(change)) return { kind: 'roll', name, change, afterSeconds: dice.between(5, 15) };
  const isScaled = change === 'image' && dice.chance(0.4);
  return {
    kind: 'roll',
    name,
    change,
    afterSeconds: dice.between(1, 4),
    ...(isScaled && { scaleTo }),
  };
}

/**
 * True if the services leave room for the batch work that must run as a whole, and for the extra
 * Pod of a rollout, however the free units are spread over the nodes.
 */
function canFinish(home: readonly Workload[], capacity: number): boolean {
  const left = capacity - unitsOf(home.filter(isService));
  const whole = home.filter(({ kind, traits }) => kind === 'Driver' || traits.includes('gang'));
  return left >= unitsOf(whole) && home.every(({ size }) => left >= 2 * size - 1);
}
