import { min } from '../../../../common/model/resources.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import { replacedBy } from '../../placement/quotaChecks.ts';
import type { World } from '../../runtime/world.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import { inGangService, ownerKindOf } from '../../tasks/ownerKinds.ts';
import type { HoldRequest } from './holdBook.ts';
import { promisedStart } from './promisedStarts.ts';
import type { Replacement } from './replacements.ts';

// The quota that a successor takes over from its old task.

export const isOfReplica = ({ old: { pod } }: Replacement): boolean =>
  pod.guest !== undefined && !ownerKindOf(pod.guest.owner).succession.isMember;

export const isOfService = (replacement: Replacement): boolean =>
  isOfReplica(replacement) || inGangService(replacement.old.pod) !== undefined;

/** True if a service keeps its quota without its room, until its successor has had time to start. */
const keepsOnlyQuota = (replacement: Replacement): boolean =>
  isOfService(replacement) &&
  replacement.isRoomless === true &&
  !replacement.isUnusable &&
  !replacement.isPresumed;

/** True if a guest has ended, and neither room nor quota is left to keep for its successor. */
export const isSpent = (replacement: Replacement): boolean =>
  replacement.old.pod.guest !== undefined &&
  replacement.endedMs !== undefined &&
  !keepsOnlyQuota(replacement);

/** A successor is promised what was checked before Mezzo stopped its old task, or what that task had. */
export function promiseOf(
  replacement: Replacement,
  whole: HoldRequest & Pick<PromisedStart, 'tier' | 'priority' | 'revocable'>,
): PromisedStart | undefined {
  const { old, successor, heir, hasFailed, isUnusable } = replacement;
  const isPlanned = old.pod.guest ? heir !== undefined && !isUnusable : !hasFailed;
  const isKept = keepsOnlyQuota(replacement) && whole.role === old.role && whole.tier === old.tier;
  if (!(isPlanned || isKept) || whole.victims.some(({ pod }) => isLostWithNode(pod)))
    return undefined;
  const checked = successor.needsVictims ? old : successor;
  const resources = heir === undefined ? min(whole.resources, checked.resources) : whole.resources;
  return promisedStart({ ...whole, resources }, whole, whole.victims);
}

/** Returns what a successor of this rank takes over from its old task. */
export function quotaFrom(
  { nodes }: Pick<World, 'nodes'>,
  { old, endedMs, isPresumed, hasLapsed, wasOverCommitted }: Replacement,
  rank: Pick<PromisedStart, 'role' | 'tier'>,
  mayPassLimit: boolean,
): Pick<HoldRequest, 'replaces' | 'inherits'> {
  const quota = isPresumed ? undefined : replacedBy(rank, old);
  if (quota === undefined) return {};
  const { agent, role, tier, resources, revocable, reserved } = old;
  const replaces = mayPassLimit ? quota : { agent, unreserved: quota.unreserved };
  if (hasLapsed || endedMs === undefined) return { replaces };
  const pool = poolOfAgentOrDefault(nodes, agent);
  const charge = { role, tier, pool, resources, revocable, reserved };
  return { replaces, inherits: { ...charge, mayPassLimit, wasOverCommitted } };
}
