import { equalJson } from '../../../../common/model/hash.ts';
import type { RolePath } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { ownValue } from '../../../../common/model/ownKeys.ts';
import { add, type Resources } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { gatherRoles } from '../../capacity/namespaceRoles.ts';
import { Accounts } from '../../capacity/usageHistory.ts';
import { type UserAccounts, UserShares } from '../../placement/userShares.ts';
import { versionsIn } from '../../runtime/cache.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import type { Workload } from '../workload.ts';

interface Options extends Pick<SchedulerTools, 'world' | 'clock' | 'workloads'> {
  /** Called when the role's jobs may have other accounts than before. */
  readonly onRoleChange: (role: string) => void;
}

interface Charge {
  readonly accounts: UserAccounts;
  readonly amounts: Resources;
}

/**
 * Tracks what each user holds, and has held recently, in the roles with `jobOrder: fair`. The queue
 * serves the user with the least first. Each task is charged to two *accounts*: that of its
 * namespace, and that of its user, who is named by a label. The jobs of a namespace that name no user
 * count as one user.
 */
export class UserUse {
  readonly accounts: Accounts;
  readonly #options: Options;
  /** The charge of each live task of a fair role, by the uid of its Pod. */
  readonly #charges = new Map<string | undefined, Charge>();
  /** The labels of each workload whose role tells users apart, as of its last `sync`. */
  readonly #labels = new Map<string, Workload['labels']>();

  constructor(options: Options) {
    const { pods, roles } = options.world;
    this.#options = options;
    this.accounts = new Accounts(options.clock);
    pods.subscribe(({ kind, object }) => this.#recharge(object, kind !== 'deleted'));
    roles.subscribe((event) => {
      const [before, after] = versionsIn(event).map(userLabelOf);
      if (before === after) return;
      for (const pod of pods.list()) this.#recharge(pod);
      options.onRoleChange(event.object.spec.path);
    });
  }

  /** Reads the labels of a workload. Returns true if its user may have changed. */
  sync(key: string): boolean {
    const workload = this.#options.workloads.get(key);
    const tellsUsersApart = workload && this.#userLabelIn(workload.role);
    const labels = tellsUsersApart ? workload.labels : undefined;
    if (equalJson(labels, this.#labels.get(key))) return false;
    if (labels === undefined) this.#labels.delete(key);
    else this.#labels.set(key, labels);
    const { pods } = this.#options.world;
    for (const pod of workload ? pods.byIndex('jobUid', workload.uid) : []) this.#recharge(pod);
    return true;
  }

  readonly accountsOf = (group: TaskGroup): UserAccounts | undefined =>
    this.#accountsByLabels(group, group.placement?.labels);

  /** Returns the shares for one decision. It adds the `launching` tasks, which have no Pod yet. */
  shares(total: () => Resources, launching: Iterable<{ readonly task: PendingTask }>): UserShares {
    const shares = new UserShares({
      total: lazy(total),
      accountsOf: this.accountsOf,
      held: (account) => this.accounts.held(account),
      average: (account) => this.accounts.average(account),
    });
    for (const { task } of launching) shares.charge(task.group);
    return shares;
  }

  chargeOf(pod: Pod): Charge | undefined {
    const task = liveTaskOf(pod);
    const accounts =
      task && this.#accountsByLabels(task, pod.metadata.labels, pod.metadata.namespace);
    return accounts && { accounts, amounts: add(task.resources, task.revocable) };
  }

  #userLabelIn(role: RolePath): string | undefined {
    return userLabelOf(gatherRoles(this.#options.world).get(role));
  }

  #accountsByLabels(
    { role, jobKey = '' }: Pick<TaskView, 'role' | 'jobKey'>,
    labels: Workload['labels'],
    namespace?: string,
  ): UserAccounts | undefined {
    const key = this.#userLabelIn(role);
    if (key === undefined) return undefined;
    const user =
      ownValue(labels, key) ?? ownValue(this.#options.workloads.get(jobKey)?.labels, key) ?? '';
    const ofNamespace = `${role} ${namespace ?? parseJobKey(jobKey).namespace}`;
    return [ofNamespace, `${ofNamespace}/${user}`];
  }

  #recharge(pod: Pod, exists = true): void {
    const { uid } = pod.metadata;
    const before = this.#charges.get(uid);
    const after = exists ? this.chargeOf(pod) : undefined;
    if (equalJson(before, after)) return;
    if (before) for (const name of before.accounts) this.accounts.charge(name, before.amounts, -1);
    if (after) for (const name of after.accounts) this.accounts.charge(name, after.amounts, 1);
    if (after) this.#charges.set(uid, after);
    else this.#charges.delete(uid);
  }
}

/** Returns the key of a fair role's user label, or '' if it has none. Undefined for other roles. */
export const userLabelOf = (role: RoleObject | undefined): string | undefined =>
  role?.spec.jobOrder === 'fair' ? (role.spec.userLabel ?? '') : undefined;
