import { parseKey } from '../../../common/model/keys.ts';
import { API_VERSION, POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { decideAccess } from '../../../common/schema/roleAccess.ts';
import { highestTierOf } from '../capacity/allowance.ts';
import { accessChanges, gatherTenancy } from '../capacity/namespaceRoles.ts';
import { versionsIn } from '../runtime/cache.ts';
import { type Controller, watch } from '../runtime/controller.ts';
import { nextSlice } from '../runtime/inSlices.ts';
import { cacheKey } from '../runtime/objectIndex.ts';
import type { WorkResult } from '../runtime/workQueue.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import type { ReadTools } from './guestTools.ts';
import { deletePodSet } from './podSetObjects.ts';
import {
  closedRoleKeysOf,
  decideAllowances,
  IN_CLOSED_ROLE,
  isAllowanceRecord,
} from './rules/allowances.ts';

/** How long the allowances of a namespace outlast its last Pod that names their role. */
export const ALLOWANCES_KEPT_MS = 3_600_000;

const DONE: WorkResult = { kind: 'awaitChange' };

/**
 * A role *closes* to a namespace when that namespace may no longer use it. Each owner whose guests
 * already run there then gets an *allowance* for that many Pods.
 *
 * This controller stores the allowances of one namespace in one role as a PodSet without Pods, the
 * *record*. It deletes the record when the role opens again, or an hour after the last Pod.
 * The key of a reconcile names the record, and finds its Pods in the index `IN_CLOSED_ROLE`.
 */
export function createAllowanceController({ world, kube, clock }: ReadTools): Controller {
  const unusedSinceMs = new Map<string, number>();
  const records = () => world.podSets.list().filter(isAllowanceRecord);

  async function grant(key: string): Promise<WorkResult> {
    // The cache marks the Pods of a closed role one by one. The first starts this reconcile, so it
    // waits for the others.
    await nextSlice(clock);
    const pods = world.pods.byIndex(IN_CLOSED_ROLE, key);
    const role = pods[0]?.guest?.closed?.role;
    const allowances = decideAllowances(pods);
    if (role === undefined || allowances.length === 0) return DONE;
    const { namespace, name } = parseKey(key);
    const tier = highestTierOf(pods.map(taskViewOf)) ?? 'preemptible';
    const owner = { kind: 'Namespace', name: namespace };
    await kube.create<PodSetObject>(POD_SETS, {
      apiVersion: API_VERSION,
      kind: POD_SETS.kind,
      metadata: { namespace, name },
      spec: { owner, role, tier, priority: 0, allowances },
    });
    return DONE;
  }

  async function reconcile(key: string): Promise<WorkResult> {
    const record = world.podSets.get(parseKey(key));
    if (record === undefined) {
      unusedSinceMs.delete(key);
      return await grant(key);
    }
    const { namespace = '' } = record.metadata;
    const isOpen = decideAccess(gatherTenancy(world), namespace, record.spec.role) === 'open';
    const isInUse = !isOpen && world.pods.byIndex(IN_CLOSED_ROLE, key).length > 0;
    if (isInUse) {
      unusedSinceMs.delete(key);
      return DONE;
    }
    const nowMs = clock.nowMs();
    const sinceMs = unusedSinceMs.get(key) ?? nowMs;
    unusedSinceMs.set(key, sinceMs);
    const delayMs = sinceMs + ALLOWANCES_KEPT_MS - nowMs;
    if (!isOpen && delayMs > 0) return { kind: 'requeueAfter', delayMs };
    await deletePodSet(kube, record);
    return DONE;
  }

  return {
    name: 'allowance',
    watches: [
      watch(world.pods, (event) => {
        const [before, after] = versionsIn(event);
        const [recordBefore, ownerBefore] = before ? closedRoleKeysOf(before) : [];
        const [recordAfter, ownerAfter] = after ? closedRoleKeysOf(after) : [];
        return ownerBefore === ownerAfter ? [] : [recordBefore ?? [], recordAfter ?? []].flat();
      }),
      watch(world.podSets, ({ object }) =>
        isAllowanceRecord(object) ? [cacheKey(object.metadata)] : [],
      ),
      watch(accessChanges(world), () => records().map(({ metadata }) => cacheKey(metadata))),
    ],
    reconcile,
  };
}
