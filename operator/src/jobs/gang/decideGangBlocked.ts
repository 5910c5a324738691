/** Numbers of instances of a gang without live tasks. Each is at most the one before. */
interface GangDemand {
  readonly pending: number;
  /** Pending instances, except those that agents have refused for good. */
  readonly retried: number;
  /** Retried instances whose claims let them start now. */
  readonly startable: number;
}

/**
 * Explains why fewer than `minCount` instances can ask for room. Undefined if enough can, or if the
 * claims let none start, which the pending report explains.
 */
export function decideGangBlocked(
  minCount: number,
  { pending, retried, startable }: GangDemand,
): string | undefined {
  if (startable >= minCount || pending < minCount) return undefined;
  const needs = `the gang needs ${minCount} instances together`;
  if (retried < minCount)
    return `${needs}, but ${pending - retried} of its ${pending} are not retried, because nodes refused their template; correct the template`;
  return startable === 0
    ? undefined
    : `${needs}, but its claims let only ${startable} start; free or add devices, or use volume claims that are bound and that several nodes can mount`;
}
