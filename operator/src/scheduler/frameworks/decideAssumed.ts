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
 * A framework that sends no REQUEST shows its demand only by its answers, and an idle one answers
 * like one whose tasks are larger than the offer. This file says which sizes Mezzo tries next.
 * `decideBackOff.ts` says when it tries them, and when it stops.
 */

/** What a framework has shown in one role and pool. */
export interface Evidence {
  /** The size of its tasks: `spec.taskSize`, or else its last task, or else its minimum offer. */
  readonly size: Resources | undefined;
  /** True if `size` is `spec.taskSize`. */
  readonly isStated: boolean;
  /** The capacity of the pool, without GPUs that the framework cannot see. */
  readonly total: Resources;
  /** The rooms that it has recently left unused, and the part of each that is still free. */
  readonly unused: readonly Record<'resources' | 'stillFree', Resources>[];
  /** The largest held room that it has left unused in the current search. Unset before the search. */
  readonly declined: Resources | undefined;
  readonly unusedGuarantee: Resources;
}

export type Assumed = Pick<Need, 'resources' | 'source' | 'onlyGathers'>;

/** The smallest task that is assumed. Nearly any victim frees this much. */
export const SMALLEST_TASK = { cpus: 100, mem: 32 * 2 ** 20 };
const [ONE_CPU, ONE_GPU] = [1_000, 1_000];
/**
 * The factors by which a room that was too small grows. The first is the usual one. The others
 * apply where twice the room would exceed the node or the role's share: on nodes of 14 CPUs, a
 * search goes from 8 to 12, and then to 13.5.
 */
const GROWTH = [2, 1.5, 1.25, 1.125, 1.0625, 1.03125];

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
    const declined = evidence.declined ? Math.max(unused, copiesIn(evidence.declined, unit)) : 0;
    if (isKnown && unused + declined === 0)
      return [{ resources: unit, source: evidence.isStated ? 'stated' : 'assumed' }];
    if (evidence.isStated) return [];
    const free = maxCopies(
      evidence.unused.map(({ stillFree }) => stillFree),
      unit,
    );
    const probeOf = (units: number) =>
      ({ resources: times(unit, units), source: 'probe' }) as const;
    // More room than it has left unused would now take several victims, which only a search may cost.
    if (unused > Math.max(free, declined))
      return isKnown ? [] : [{ ...probeOf(unused + 1), onlyGathers: true }];
    return [...new Set(probeSizes(evidence, unit, { free, declined }))]
      .filter((units) => units > Math.max(free, declined))
      .sort((left, right) => right - left)
      .map(probeOf);
  });

/** Returns sizes in units. Only the part that victims have freed grows, and not what was free anyway. */
function probeSizes(
  { unusedGuarantee }: Evidence,
  unit: Resources,
  { free, declined }: Record<'free' | 'declined', number>,
): readonly number[] {
  const freed = declined - free;
  const larger = freed > 0 ? GROWTH.map((by) => free + Math.ceil(by * freed)) : [free + 1];
  // Few tasks are smaller than one CPU, so a search takes no smaller steps to get there.
  const cpus = declined > 0 ? ONE_CPU : Math.min(ONE_CPU, amountOf(unusedGuarantee, 'cpus'));
  const usual = isEmpty(devicesIn(unit)) ? Math.floor(cpus / (unit['cpus'] ?? Infinity)) : 0;
  return [...larger, usual];
}
