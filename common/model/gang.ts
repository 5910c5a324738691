import { isPodSetKey } from './guest.ts';
import type { PendingTask, TaskGroup } from './job.ts';
import { amountOf, devicesIn, isEmpty, type Resources, sumOf, times } from './resources.ts';

export type Gang = NonNullable<TaskGroup['gang']>;

/** Equal members of a gang that need room together. */
export interface MemberBatch {
  readonly group: TaskGroup;
  readonly count: number;
}

/** Counts the tasks of each group, in the order in which the groups first appear. */
export const batchesOf = (tasks: readonly PendingTask[]): readonly MemberBatch[] =>
  Array.from(
    Map.groupBy(tasks, ({ group }) => group),
    ([group, { length }]) => ({ group, count: length }),
  );

export const sizeOfBatches = (batches: readonly MemberBatch[]): Resources =>
  sumOf(batches.map(({ group, count }) => times(group.resources, count)));

const ownPartOf = (gang: Gang | undefined) => gang?.parts?.find(({ name }) => name === gang.part);

/** Returns how much of the gang's minimum falls to the member's own part. Without a gang it is 1. */
export const partMinimumOf = (gang: Gang | undefined): number =>
  gang?.parts === undefined ? (gang?.minCount ?? 1) : (ownPartOf(gang)?.minCount ?? 0);

/**
 * Returns how many tasks must fit on the agents that the group allows. The volumes of a guest bind
 * only that Pod, so they say nothing about the rest of its part.
 */
export const minTogetherOf = ({ gang, jobKey, constraints }: TaskGroup): number =>
  isPodSetKey(jobKey) && constraints.some(({ claim }) => claim !== undefined)
    ? 1
    : Math.max(1, partMinimumOf(gang));

/** Returns the resources of the minimum of a group's gang, or of its one task. */
export const minimumSizeOf = ({
  gang,
  resources,
}: Pick<TaskGroup, 'resources' | 'gang'>): Resources =>
  gang?.parts === undefined
    ? times(resources, gang?.minCount ?? 1)
    : sumOf(gang.parts.map((part) => times(part.resources, part.minCount)));

const hasDevices = (size: Resources = {}): boolean => !isEmpty(devicesIn(size));

/** True for a member without devices in a gang that needs some, such as the launcher of GPU workers. */
export const isAuxiliary = (gang: Gang | undefined): boolean =>
  gang?.parts !== undefined &&
  hasDevices(gang.parts[0]?.resources) &&
  !hasDevices(ownPartOf(gang)?.resources);

/** True unless the member belongs to another part than the gang's largest. */
export const isInMainPart = (gang: Gang | undefined): boolean =>
  gang?.parts === undefined || gang.parts[0]?.name === gang.part;

const deviceCount = (size: Resources): number =>
  Object.values(devicesIn(size)).reduce((sum, amount) => sum + amount, 0);

/** Orders sizes by devices, then CPUs, then memory. */
export const largestFirst = (left: Resources, right: Resources): number =>
  deviceCount(right) - deviceCount(left) ||
  amountOf(right, 'cpus') - amountOf(left, 'cpus') ||
  amountOf(right, 'mem') - amountOf(left, 'mem');
