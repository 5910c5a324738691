import {
  STORED_CAUSE_BOUNDS as BOUNDS,
  type StoredWaitCause,
} from '../../model/causes/storedWaitCause.ts';
import { vetoText } from '../../model/causes/veto.ts';
import type { Excess, WaitCause } from '../../model/causes/waitCause.ts';
import { isoTime } from '../../model/timestamps.ts';
import { formatQuantity } from '../../schema/quantity.ts';

/** The fields that mean the same in every cause that has them. */
interface CommonFields extends Omit<StoredWaitCause, 'until' | 'excesses'> {
  readonly untilMs?: number | undefined;
  readonly excesses?: readonly Excess[];
}

/**
 * Returns `status.pending.causes`. A list that is too long loses its middle, because the main causes
 * come first, and those that a new leader reads come last.
 */
export function storeCauses(causes: readonly WaitCause[]) {
  const surplus = Math.max(0, causes.length - BOUNDS.causes);
  return causes.toSpliced(BOUNDS.causes / 2, surplus).map(storeCause);
}

function storeCause(cause: WaitCause) {
  const common: CommonFields = cause;
  const { code, role, pool, tier, nodes, count, untilMs, evictsNothing, excesses } = common;
  const detail = detailOf(cause);
  return {
    code,
    ...(role !== undefined && { role }),
    ...(pool !== undefined && { pool }),
    ...(tier !== undefined && { tier }),
    ...(nodes !== undefined && { nodes: nodes.slice(0, BOUNDS.nodes) }),
    ...(detail !== undefined && { detail: detail.slice(0, BOUNDS.detail) }),
    ...(count !== undefined && { count }),
    ...(untilMs !== undefined && { until: isoTime(untilMs) }),
    ...(evictsNothing === true && { evictsNothing }),
    ...(excesses !== undefined && {
      excesses: excesses.slice(0, BOUNDS.excesses).map(inQuantities),
    }),
  } satisfies StoredWaitCause;
}

/** Returns the one further fact that tells two causes of the same code apart. */
function detailOf(cause: WaitCause): string | undefined {
  if ('veto' in cause) return vetoText(cause.veto);
  if ('message' in cause) return cause.message;
  if ('blocker' in cause) return cause.blocker?.kind;
  if ('label' in cause) return cause.label;
  if ('awaited' in cause) return cause.awaited.join();
  return 'resource' in cause ? cause.resource : undefined;
}

const inQuantities = ({ resource, limit, consumed, requested }: Excess) => ({
  resource,
  limit: formatQuantity(resource, limit),
  consumed: formatQuantity(resource, consumed),
  requested: formatQuantity(resource, requested),
});
