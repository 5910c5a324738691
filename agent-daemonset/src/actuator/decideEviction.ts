import type { Owner } from './measure.ts';
import type {
  ActuatorConfig,
  ActuatorState,
  BorrowerLoad,
  EvictionRequest,
  NodeReading,
} from './types.ts';

/** Less CPU than this justifies no eviction. */
const NOTICEABLE_MILLIS = 50;
/** The measured use of a Pod that runs at its limit differs from the limit by up to this factor. */
const LIMIT_PRECISION = 1.25;
/** A borrower that waits for a CPU for this share of the time is starved. */
const STARVED_PERMILLE = 500;

export interface Shortage {
  readonly isMemoryShort: boolean;
  /** Owners that wait while borrowers use CPU. */
  readonly waiting: readonly Owner[];
  /** CPU that all borrowers together may keep while owners wait. */
  readonly keptMillis: number;
  /** The lowest limit that each borrower gets. */
  readonly podFloorMillis: number;
}

/**
 * Decides whether to ask the operator for an eviction. The first rule that applies wins:
 * 1. Memory is short.
 * 2. After `owedMs` of low limits, an owner lacks CPU that it requested, and evictions help it.
 * 3. After `longestMs` of low limits, a borrower is starved. It may get more on another node, and it
 *    may hold a kernel lock that owners need.
 */
export function decideEviction(
  state: ActuatorState,
  { monotonicMs: nowMs, availableBytes = 0 }: NodeReading,
  config: ActuatorConfig,
  shortage: Shortage,
): EvictionRequest | undefined {
  const pauseMs = shortage.isMemoryShort ? config.askForMemoryMs : config.askAgainMs;
  if (state.askedMs !== undefined && nowMs - state.askedMs < pauseMs) return undefined;
  if (shortage.isMemoryShort) return { kind: 'memory', availableBytes };
  const owners = shortage.waiting.toSorted(
    (a, b) =>
      shortfallOf(b) - shortfallOf(a) || missedBy(b) - missedBy(a) || (a.uid < b.uid ? -1 : 1),
  );
  const [neediest] = owners;
  if (neediest === undefined || state.lowSinceMs === undefined) return undefined;
  const lowMs = nowMs - state.lowSinceMs;
  const loads = [...state.loads.values()];
  const owed = owners.find((owner) => isHelpedByEviction(owner, loads, shortage));
  if (owed !== undefined && lowMs >= config.owedMs)
    return { kind: 'cpu', ownerUid: owed.uid, wantedMillis: shortfallOf(owed) };
  if (lowMs >= config.longestMs && loads.some((load) => isStarved(load, shortage)))
    return { kind: 'cpu', ownerUid: neediest.uid, wantedMillis: 0 };
  return undefined;
}

/** Whether rule 3 will soon need the wait times of borrowers, which are expensive to read. */
export const needsBorrowerWaits = (
  { lowSinceMs }: ActuatorState,
  nowMs: number,
  config: ActuatorConfig,
): boolean => lowSinceMs !== undefined && nowMs - lowSinceMs >= config.longestMs - config.owedMs;

/** False if the owner lacks nothing, or lacks CPU because of other load than the borrowers. */
function isHelpedByEviction(
  owner: Owner,
  loads: readonly BorrowerLoad[],
  { keptMillis }: Shortage,
): boolean {
  const lackMillis = shortfallOf(owner);
  if (lackMillis === 0) return false;
  const borrowedMillis = loads.reduce((sum, { usedMillis }) => sum + usedMillis, 0);
  const hasLargeBorrower = loads.some(({ usedMillis }) => usedMillis >= toleranceOf(owner));
  const isMainCause = borrowedMillis >= Math.max(NOTICEABLE_MILLIS, lackMillis / 2);
  const doLimitsFail = borrowedMillis >= keptMillis * LIMIT_PRECISION + NOTICEABLE_MILLIS;
  return hasLargeBorrower || isMainCause || doLimitsFail;
}

/** Whether the borrower is held back, by its limit or by its low CPU weight. */
const isStarved = (
  { usedMillis, waitPermille }: BorrowerLoad,
  { podFloorMillis }: Shortage,
): boolean => usedMillis * LIMIT_PRECISION >= podFloorMillis || waitPermille >= STARVED_PERMILLE;

/** The smallest amount of CPU that matters to the owner. */
const toleranceOf = ({ requestMillis }: Owner): number =>
  Math.max(NOTICEABLE_MILLIS, requestMillis / 20);

/**
 * Additional CPU that the owner would have used if it had not waited. Close to zero for an idle
 * owner.
 */
const missedBy = ({ usedMillis, waitPermille = 0 }: Owner): number =>
  (Math.max(1, usedMillis) * waitPermille) / Math.max(1, 1000 - waitPermille);

/**
 * CPU that the owner requested but did not get. Returns 0 if the shortfall is too small to justify
 * an eviction.
 */
function shortfallOf(owner: Owner): number {
  const lackMillis = Math.floor(Math.min(owner.requestMillis - owner.usedMillis, missedBy(owner)));
  return lackMillis >= toleranceOf(owner) ? lackMillis : 0;
}
