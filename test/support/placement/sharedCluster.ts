import { rolePath } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { sumOf } from '../../../common/model/resources.ts';
import { rolesIn } from '../../../operator/src/allocator/poolRoles.ts';
import { brokenConstraint } from '../../../operator/src/placement/constraints.ts';
import type { TaskIndex } from '../../../operator/src/placement/preemption/taskIndex.ts';
import { idleClasses } from '../../../operator/src/scheduler/shares/gatherSupply.ts';
import { ShareBooks } from '../../../operator/src/sharing/shareBooks.ts';
import { sumsByRole } from '../../../operator/src/sharing/unlentRoom.ts';
import { type ClusterSetting, preemptionState, waitingGroup } from '../preemptionState.ts';
import { entitlementsOf, reclaiming, tasksOf } from '../shareBooks.ts';

export const FAIR = reclaiming('FairShare');

/** The waiting preemptible tasks of a job that is named like its role. */
export const groupOf = (role: string, cpus: number, more: Partial<TaskGroup> = {}): TaskGroup =>
  waitingGroup(
    { cpus: cpus * 1000 },
    {
      role: rolePath(role),
      tier: 'preemptible',
      jobKey: `Job/apps/${role}`,
      jobUid: role,
      ...more,
    },
  );

/** The terms of a task that has waited from one second to another. */
export const waited = (sinceSeconds: number, nowSeconds: number) => ({
  times: { sinceMs: sinceSeconds * 1000, nowMs: nowSeconds * 1000 },
});

/** A workload of role `batch` with a burst for one task. */
export const burstOf = (uid: string, cpus: number, against: string[]) => {
  const burst = { phase: 'Running', role: 'batch', tasks: 1, since: '', until: '' } as const;
  return {
    uid,
    key: uid,
    records: { burst: { ...burst, resources: { cpus: `${cpus}` }, against } },
  };
};

type Waiting = readonly (readonly [TaskGroup, count: number])[];

/** The state of a pass with reclaim. Each pool is divided among its tasks and the waiting ones. */
export function sharedState({ roles = [FAIR], ...cluster }: ClusterSetting, waiting: Waiting) {
  const byPool = Map.groupBy(cluster.agents, (agent) => poolOf(agent).name);
  const hasPools = cluster.agents.some(({ pool }) => pool);
  const routeOf = ({ constraints }: TaskGroup) =>
    [...byPool].flatMap(([name, agents]) =>
      agents.some(({ attributes }) => !brokenConstraint(constraints, attributes)) ? name : [],
    );
  const waitingIn = (pool?: string) =>
    waiting
      .filter(([group]) => !hasPools || pool === undefined || routeOf(group).includes(pool))
      .map(([group, count]) => tasksOf(group.role, count, group));
  function sharesOf(index: TaskIndex): ShareBooks {
    const running = index.kinds().flatMap(({ classes }) => [...classes.values()]);
    const idle = [...byPool].flatMap(([name, agents]) => idleClasses(agents, index, name));
    const entitlements = Array.from(byPool, ([name, agents]) => {
      const here = [...running, ...idle].filter(({ pool = name }) => pool === name);
      const share = entitlementsOf({
        roles: hasPools ? rolesIn(roles, name) : roles,
        capacity: sumOf(agents.map(({ total }) => total)),
        production: sumsByRole(here.filter(({ tier }) => tier === 'production')),
        demand: [...here, ...waitingIn(name)],
      });
      return [name, share] as const;
    });
    const contents = { roles, running, idle, entitlements: new Map(entitlements), waitingIn };
    return new ShareBooks({ ...contents, ...(hasPools && { routeOf }) });
  }
  return preemptionState({ roles, sharesOf, ...cluster });
}
