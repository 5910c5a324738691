import {
  amountOf,
  devicesIn,
  isEmpty,
  type Resources,
  times,
} from '../../../../common/model/resources.ts';
import { copiesIn } from '../../placement/roomWhenEmpty.ts';
import type { Need } from './needs.ts';

/**
 * A framework that sends no REQUEST shows its demand only by its answers. An idle one and one with
 * large tasks answer alike, so Mezzo risks one victim at first, and more only after each back-off.
 */

/** What a framework has shown in one role and pool. */
export interface Evidence {
  /** The size of its tasks, by its last one and by `min_allocatable_resources`. */
  readonly size: Resources | undefined;
  /** The capacity of the pool, without GPUs that the framework cannot see. */
  readonly total: Resources;
  /** The rooms that it has recently left unused, and the part of each that is still free. */
  readonly unused: readonly Record<'resources' | 'stillFree', Resources>[];
  /** The last offer of held room, if it stayed unused, and how many did so in a row. */
  readonly declined: Resources;
  readonly attempts: number;
  readonly unusedGuarantee: Resources;
}

export type Assumed = Pick<Need, 'resources' | 'source' | 'onlyGathers'>;

/** The smallest task that is assumed. Nearly any victim frees this much. */
export const SMALLEST_TASK = { cpus: 100, mem: 32 * 2 ** 20 };
const [ONE_CPU, ONE_GPU] = [1_000, 1_000];
/** By how much the room that Mezzo makes may grow, after one, two and three unused offers. */
const GROWTH = [2, 4, 8];

/** Returns the units in which room is counted: the known size, or else the smallest tasks. */
export function unitsOf({ size, total }: Pick<Evidence, 'size' | 'total'>): readonly Resources[] {
  if (size !== undefined) return [size];
  // With the pool's proportions, the scarcer resource decides how many units fit in a room.
  const { cpus, mem: step } = SMALLEST_TASK;
  const steps = (amountOf(total, 'mem') * cpus) / Math.max(1, amountOf(total, 'cpus')) / step;
  const plain = { cpus, mem: step * Math.max(1, Math.floor(steps)) };
  return amountOf(total, 'gpus') > 0 ? [{ ...SMALLEST_TASK, gpus: ONE_GPU }, plain] : [plain];
}

export const maxCopies = (rooms: readonly Resources[], unit: Resources): number =>
  Math.max(0, ...rooms.map((room) => copiesIn(room, unit)));

/**
 * Returns the tasks that the framework may be waiting for. Probes are alternatives: the first one
 * that the role is owed gets room.
 */
export const decideAssumed = (evidence: Evidence): readonly Assumed[] =>
  unitsOf(evidence).flatMap((unit): readonly Assumed[] => {
    const isKnown = evidence.size !== undefined;
    const unused = maxCopies(
      evidence.unused.map(({ resources }) => resources),
      unit,
    );
    const free = maxCopies(
      evidence.unused.map(({ stillFree }) => stillFree),
      unit,
    );
    const declined = copiesIn(evidence.declined, unit);
    const probeOf = (units: number) =>
      ({ resources: times(unit, units), source: 'probe' }) as const;
    if (isKnown && unused + declined === 0) return [{ resources: unit, source: 'assumed' }];
    // More room than it has left unused would now take several victims.
    if (unused > free)
      return isKnown ? [] : [{ ...probeOf(Math.max(unused, declined) + 1), onlyGathers: true }];
    const grown = GROWTH.slice(0, evidence.attempts).map((by) => free + by * (declined - free));
    const cpus =
      declined > 0 ? ONE_CPU : Math.min(ONE_CPU, amountOf(evidence.unusedGuarantee, 'cpus'));
    const usual = isEmpty(devicesIn(unit)) ? Math.floor(cpus / (unit['cpus'] ?? Infinity)) : 0;
    return [
      ...new Set(
        [...grown, usual, declined + 1]
          .filter((units) => units > Math.max(free, declined))
          .concat(free + 1),
      ),
    ]
      .sort((left, right) => right - left)
      .map(probeOf);
  });
