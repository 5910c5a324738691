import type { FrameworkId } from '../../../../common/model/ids.ts';
import { amountOf, equal, type Resources } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { FrameworkObject } from '../../../../common/schema/mezzoKinds.ts';
import { FROM_KUBE } from '../../../../common/schema/quantity.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import type { AllocatorFramework } from '../../allocator/types.ts';
import { standInOf } from '../passes/frameworks/frameworkWorkloads.ts';
import type { NodeDemand } from './decideNodeDemand.ts';

/** One task that a framework has announced with the Mesos REQUEST call. */
export interface RequestedTask {
  /** The task's role. Default: the framework's first role. */
  readonly role: string | undefined;
  readonly resources: Resources;
}

const MAX_FRAMEWORKS = 1_000;
const MAX_TASKS = 1_000;
/** A request expires after this time, so that a forgotten request does not keep nodes for ever. */
const REQUEST_TTL_MS = 600_000;

/** Returns why the framework can never get an offer for the task, or undefined if it can. */
export function requestFault(
  { role, resources }: RequestedTask,
  member: AllocatorFramework,
): string | undefined {
  // Refuse Kubernetes resource names, such as `cpu`. A role's limits use the Mesos names, so a
  // placeholder could request any amount of `cpu` without reaching a limit.
  for (const [kube, mesos] of FROM_KUBE)
    if (amountOf(resources, kube) > 0)
      return `it uses a resource name of Kubernetes; write ${mesos} instead of ${kube}`;
  if (role !== undefined && !member.roles.some((own) => own === role))
    return 'the framework does not have the role in allocation_info.role; name one of its roles';
  if (amountOf(resources, 'gpus') > 0 && !member.capabilities.gpu)
    return 'it asks for gpus; subscribe with the capability GPU_RESOURCES';
  return undefined;
}

/** Stores the tasks of each framework's last REQUEST call, minus the tasks launched since then. */
export class FrameworkRequests {
  readonly #tasks: ExpiringCache<RequestedTask[]>;

  constructor(clock: Clock) {
    this.#tasks = new ExpiringCache(clock, MAX_FRAMEWORKS);
  }

  replace(framework: FrameworkId, tasks: readonly RequestedTask[]): void {
    this.#tasks.set(framework, tasks.slice(0, MAX_TASKS), REQUEST_TTL_MS);
  }

  /**
   * Removes one requested task of the same size as the launched task. If no size matches, removes
   * the first requested task.
   */
  noteLaunch(framework: string, launched: Resources): void {
    const tasks = this.#tasks.get(framework) ?? [];
    tasks.splice(
      Math.max(
        0,
        tasks.findIndex(({ resources }) => equal(resources, launched)),
      ),
      1,
    );
  }

  /**
   * Returns the requested tasks of a connected framework. Omits a task if the framework has left
   * the task's role, or has paused offers for that role with the Mesos SUPPRESS call.
   */
  demandsOf(
    object: FrameworkObject,
    member: AllocatorFramework | undefined,
  ): readonly NodeDemand[] {
    if (member?.active !== true) return [];
    const alike = Map.groupBy(this.#tasks.get(member.id) ?? [], (task) => JSON.stringify(task));
    return [...alike.values()].flatMap((tasks) => {
      const { role: named = member.roles[0], resources } = tasks[0] as RequestedTask;
      const role = member.roles.find((own) => own === named);
      if (role === undefined || member.suppressedRoles.includes(role)) return [];
      if (requestFault({ role, resources }, member) !== undefined) return [];
      return [{ group: standInOf(object, role, resources).group, count: tasks.length }];
    });
  }
}
