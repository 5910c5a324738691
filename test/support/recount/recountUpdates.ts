import { equalJson } from '../../../common/model/hash.ts';
import { isEmpty, type Resources, shortfall, sumOf } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { rolesIn } from '../../../operator/src/allocator/poolRoles.ts';
import { hasClusterQuota } from '../../../operator/src/allocator/quotaCheck.ts';
import { heldPodsOf } from '../../../operator/src/capacity/heldPods.ts';
import { poolOfAgentOrDefault } from '../../../operator/src/capacity/poolBook.ts';
import { roleTableOf } from '../../../operator/src/capacity/roleTable.ts';
import { heldInPoolsOf, rollbackQuotasIn } from '../../../operator/src/capacity/rollbackQuota.ts';
import type { World } from '../../../operator/src/runtime/world.ts';
import { taskViewOf } from '../../../operator/src/tasks/taskView.ts';
import type { Recount } from './recount.ts';

/** Recounts the room of updates: the Pods of held instances, and the rollback quotas. */
export const recountUpdates: Recount = ({ world }) => {
  let checked: readonly unknown[] = [];
  return ({ hasPodChange }) => {
    const lists = [
      world.serviceJobs.list(),
      world.roles.list(),
      world.quotas.list(),
      world.nodes.list(),
    ];
    if (!hasPodChange && lists.every((list, at) => list === checked[at])) return undefined;
    checked = lists;
    return wrongHeldPods(world) ?? wrongRollbackQuotas(world);
  };
};

function wrongHeldPods({ pods }: World): string | undefined {
  for (const [jobKey, byInstance] of heldPodsOf(pods).byJob) {
    const actual = pods.byIndex('job', jobKey);
    const isComplete = actual.every((pod) =>
      byInstance.get(taskViewOf(pod).instance)?.includes(pod),
    );
    if (!isComplete || [...byInstance.values()].flat().length !== actual.length)
      return `the Pods by instance of ${jobKey} differ from the cache`;
  }
  return undefined;
}

function wrongRollbackQuotas(world: World): string | undefined {
  const { specs } = roleTableOf(world.roles.list(), world.quotas.list());
  const hasQuota = (role: string, pool: string | undefined): boolean =>
    (pool === undefined ? specs : rolesIn(specs, pool)).some(
      (spec) => isWithin(role, spec.path) && hasClusterQuota(spec),
    );
  const recounted = world.serviceJobs.list().flatMap(({ metadata, spec, status }) => {
    const { held, state, finishedAt } = status?.update ?? {};
    if (!held || finishedAt || state === 'FAILED' || state === 'ABORTED') return [];
    if (metadata.deletionTimestamp !== undefined) return [];
    const { uid: jobUid = '', namespace, name } = metadata;
    const { tier = 'preemptible', priority = 0 } = spec;
    const role = status?.role ?? spec.role;
    const tasks = world.pods.byIndex('jobUid', jobUid).map(taskViewOf);
    const keptOf = (before: Resources, pool?: string): Resources => {
      const live = tasks.filter(
        ({ terminal, agent }) =>
          !terminal && (!pool || poolOfAgentOrDefault(world.nodes, agent) === pool),
      );
      return hasQuota(role, pool)
        ? shortfall(before, sumOf(live.map((task) => task.resources)))
        : {};
    };
    const resources = keptOf(parseResources(held));
    const inPools = heldInPoolsOf(status?.update)
      .map((part) => ({ name: part.name, resources: keptOf(part.resources, part.name) }))
      .filter((part) => !isEmpty(part.resources));
    const quota = {
      jobUid,
      jobKey: `ServiceJob/${namespace}/${name}`,
      role,
      tier,
      priority,
      resources,
    };
    if (inPools.length > 0) return [{ ...quota, inPools }];
    return isEmpty(resources) ? [] : [quota];
  });
  const [kept, expected] = [rollbackQuotasIn(world), recounted].map((quotas) =>
    Object.fromEntries(quotas.map((quota) => [quota.jobUid, quota])),
  );
  return equalJson(kept, expected)
    ? undefined
    : `the rollback quotas are ${JSON.stringify(kept)}, but a recount gives ${JSON.stringify(expected)}`;
}
