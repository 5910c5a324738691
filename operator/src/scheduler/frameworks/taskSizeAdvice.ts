/**
 * Advises the owner of a *silent* framework to set `spec.taskSize`. Such a framework has not said how
 * large its tasks are, so Mezzo can make little or no room for it. The advice is a condition of the
 * Framework.
 */

import type { Resources } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { FrameworkObject } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { type StoredCondition, withCondition } from '../../runtime/rules/conditions.ts';
import type { FrameworkDemand } from './frameworkDemand.ts';
import { SUPPRESS_MS } from './heldOffers.ts';

/** The condition is never True: it is removed instead. */
const DEMAND_KNOWN = 'DemandKnown';

/** Says what a silent framework gets, and what to do about it. */
export function adviseTaskSize(lastTask: Resources | undefined): string {
  const silent = 'it has not said what it needs, so Mezzo evicts';
  if (lastTask === undefined)
    return `${silent} nothing for it: set spec.taskSize of the Framework to the resources of one task`;
  const amounts = Object.entries(formatResources(lastTask)).map((entry) => entry.join(': '));
  return `${silent} only for its role's guarantee: set spec.taskSize of the Framework, such as to {${amounts.join(', ')}}, the size of its last task`;
}

/**
 * Returns the Framework's new conditions, or undefined if they stay. The advice appears once a silent
 * framework has asked for offers for `SUPPRESS_MS`. It is removed when the framework states a size,
 * or when stating one would gain nothing, as reclaim is off and its tier is not `production`.
 */
export function withAdvice(
  { metadata, spec, status: { conditions = [] } = {} }: FrameworkObject,
  demand: FrameworkDemand,
  { isReclaimOn, nowMs }: { readonly isReclaimOn: boolean; readonly nowMs: number },
): StoredCondition[] | undefined {
  const stored = conditions.find(({ type }) => type === DEMAND_KNOWN);
  if (!demand.isSilent || !(isReclaimOn || spec.tier === 'production'))
    return stored && conditions.filter((other) => other !== stored);
  const histories = demand.rolesWantedSince(nowMs - SUPPRESS_MS).map(demand.historyOf);
  // The advice names the last task's size. Update it only in a pause, not after each launch.
  const isSettled = histories.every(({ launchedAtMs }) => launchedAtMs <= nowMs - SUPPRESS_MS);
  if (histories.length === 0 || (stored && !isSettled)) return undefined;
  const message = adviseTaskSize(histories.find(({ lastTask }) => lastTask)?.lastTask);
  if (stored?.message === message) return undefined;
  const advice = { type: DEMAND_KNOWN, status: 'False', reason: 'TaskSizeUnset', message } as const;
  return withCondition(conditions, advice, metadata.generation ?? 0, isoTime(nowMs));
}
