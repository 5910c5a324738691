import type { ChangePreview, PreviewRequest } from '../../common/schema/changePreview.ts';
import { configFor } from './copiedOperator.ts';
import { gapsOf } from './gaps.ts';
import { beyond } from './podLog.ts';
import { runCopy } from './runCopy.ts';
import { takeSnapshot } from './snapshot.ts';

/**
 * Runs the operator on two copies of a cluster, with and without a change, and returns the difference.
 * Guarantees: the same objects and the same time give the same result.
 */
export async function previewChange(request: PreviewRequest): Promise<ChangePreview> {
  const { change, operator } = request;
  const config = configFor(operator);
  const snapshot = await takeSnapshot(request.list, config);
  const origin = { snapshot, config, nowMs: request.nowMs() };
  const after = await runCopy(origin, change);
  const before = await runCopy(origin, { objects: [] }, after.seconds);
  const starts = beyond(after.starts, before.starts);
  const victims = beyond(after.victims, before.victims);
  const errors = [...after.errors, ...before.errors];
  return {
    seconds: after.seconds,
    victims,
    evictedAnyway: after.victims.length - victims.length,
    spared: beyond(before.victims, after.victims).length,
    starts,
    keptWaiting: beyond(before.starts, after.starts).length,
    roles: [...new Set([...before.roles.keys(), ...after.roles.keys()])]
      .toSorted()
      .map((role) => ({ role, before: before.roles.get(role), after: after.roles.get(role) })),
    refused: after.refused,
    notSimulated: gapsOf({ ...origin, change, operator, starts, errors }),
  };
}
