import { describeTierLimit } from '../../../common/explain/waits/quotaWording.ts';
import { type AgentId, agentId, rolePath } from '../../../common/model/ids.ts';
import { memoize } from '../../../common/model/memo.ts';
import { poolOf } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  capTo,
  fits,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  subtract,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import { chargeReservations } from '../allocator/chargeReservations.ts';
import { type TierTask } from '../allocator/tierCheck.ts';
import type {
  Allocation,
  AllocatorAgent,
  Charge,
  Inherited,
  RoleSpec,
} from '../allocator/types.ts';
import { isLaunchCached, ledgerOf, liveTaskOf } from '../capacity/ledger.ts';
import {
  chargeOf,
  chargeOn,
  describeOverrun,
  findOverrun,
  type Limit,
  type LimitUse,
  scopeKey,
  totalChargeOf,
} from '../capacity/limits.ts';
import { poolOfAgentOrDefault } from '../capacity/poolBook.ts';
import { promisedIn, type QuotaLedger } from '../capacity/quotaLedger.ts';
import { gatherRoleTable } from '../capacity/roleTable.ts';
import { inChargeOrder, taskAllocation } from '../capacity/snapshot.ts';
import type { World } from '../runtime/world.ts';
import { agentOfPod } from '../tasks/agentOfPod.ts';
import type { Launcher } from '../tasks/launcher.ts';
import { type TaskView, taskViewOf } from '../tasks/taskView.ts';
import { AgentCache } from './agents/agentCache.ts';

interface Sources {
  readonly world: Pick<World, 'pods' | 'nodes' | 'roles' | 'quotas'>;
  readonly launcher: Pick<Launcher, 'assumed' | 'follow'>;
  /** Tells which Reservations are in effect on each agent. */
  readonly agentCache: Pick<AgentCache, 'records' | 'follow'>;
}

/** What the sums count of one agent. */
interface Counted {
  readonly agent: AllocatorAgent | undefined;
  readonly pool: string;
  readonly charges: ReadonlySet<Charge>;
}

/**
 * The running sums against which every start is checked: live Pods, launches in flight and
 * Reservations. Holds, offers and forecasts play no part, so a mistake in them cannot pass a limit.
 * A question reads only the agents that have changed since the last one.
 */
export class LimitSums implements LimitUse {
  readonly #sources: Sources;
  /** By `scopeKey`. */
  readonly #sums = new Map<string, Resources>();
  readonly #counted = new Map<string, Counted>();
  /** Undefined until the first question, so that a cluster without limits keeps no sums. */
  #changed: Set<string | undefined> | undefined;
  /** The agents whose record was read again since the last question. */
  readonly #reread = new Set<AgentId>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  get roles(): readonly RoleSpec[] {
    return gatherRoleTable(this.#sources.world).specs;
  }

  used({ key }: Pick<Limit, 'key'>): Resources {
    this.#changed ??= this.#follow();
    // A record changes with each offer and hold too, but the sums read only its Reservations.
    for (const id of this.#reread)
      if (this.#agentOf(id) !== this.#counted.get(id)?.agent) this.#changed.add(id);
    for (const agent of this.#changed) if (agent) this.#count(agentId(agent));
    this.#changed.clear();
    this.#reread.clear();
    return this.#sums.get(key) ?? NO_RESOURCES;
  }

  isOverCommitted(limit: Limit): boolean {
    const quota = gatherRoleTable(this.#sources.world).quotaOf.get(rolePath(limit.role));
    const used = this.used(limit);
    return quota?.spec.force === true || !fits(used, capTo(used, limit.amounts));
  }

  /** True if tasks that stop, or have ended, could not all start again as new work. */
  lacksQuota(old: readonly (Charge & { agent: AgentId; pod: Pick<Pod, 'metadata'> })[]): boolean {
    const { nodes, pods } = this.#sources.world;
    const tasks = old.map((task) => ({ ...task, pool: poolOfAgentOrDefault(nodes, task.agent) }));
    const ended = tasks.filter(({ pod: { metadata } }) => {
      const pod = pods.get(metadata);
      return !(pod && pod.metadata.uid === metadata.uid && liveTaskOf(pod));
    });
    const total = memoize((limit: Limit) => add(this.used(limit), totalChargeOf(ended, limit)));
    return tasks.some((task) => {
      const used = (limit: Limit) => subtract(total(limit), chargeOf(task, limit));
      return findOverrun({ roles: this.roles, used, isOverCommitted: () => false }, task);
    });
  }

  /** Returns what a task adds to the sums. The pool of a task without a node is not known yet. */
  chargeOf(task: TaskView): Charge {
    const node = this.#sources.world.nodes.get({ name: task.agent });
    const others = () =>
      this.#tasksOn(task.agent)
        .filter(({ key }) => key !== task.key)
        .map(taskAllocation);
    const charge = chargeOn(this.#agentOf(task.agent), taskAllocation(task), others);
    return { ...charge, pool: node && poolOf(node.status).name };
  }

  /** The launcher's check. */
  whyOverLimit(pod: Pod, inherits: Inherited | undefined): string | undefined {
    const overrun = findOverrun(this, { ...this.chargeOf(taskViewOf(pod)), inherits });
    return overrun && `the task ${describeOverrun(overrun)}; raise the Quota, or stop other tasks`;
  }

  /** Says which limit of its tier a framework's task would pass, beside the promises in `ledger`. */
  whyOverTier(task: TierTask, ledger: QuotaLedger): string | undefined {
    // Reserved resources count in no other limit.
    const charge = { ...task, reserved: task.resources };
    const overrun = findOverrun(this, charge, (limit) => promisedIn(ledger, limit));
    if (overrun === undefined) return undefined;
    const { limit, resource, total, promised } = overrun;
    const requested = amountOf(chargeOf(charge, limit), resource);
    const consumed = total - promised - requested;
    const excess = { role: limit.role, tier: task.tier, resource, consumed, requested };
    const sentence = describeTierLimit(
      { ...excess, limit: amountOf(limit.amounts, resource) },
      {
        quota: gatherRoleTable(this.#sources.world).quotaOf.get(rolePath(limit.role))?.metadata
          .name,
      },
    );
    if (promised === 0) return sentence;
    return `${sentence}; ${formatQuantity(resource, promised)} ${resource} of the limit is reserved for other tasks`;
  }

  #follow(): Set<string | undefined> {
    const { world, launcher, agentCache } = this.#sources;
    const changed = new Set(launcher.assumed().map(agentOfPod));
    const note = (agent: string | undefined) => void changed.add(agent);
    world.pods.track((before, after) => {
      for (const pod of [before, after]) note(pod && agentOfPod(pod));
    });
    world.nodes.track((before, after) => note((after ?? before)?.metadata.name));
    launcher.follow(note);
    agentCache.follow((agent) => this.#reread.add(agent));
    return changed;
  }

  #count(id: AgentId): void {
    const [agent, tasks] = [this.#agentOf(id), this.#tasksOn(id).map(taskAllocation)];
    const charges = new Set<Charge>(
      agent?.reservations.length
        ? [...agent.reservations, ...chargeReservations(agent, tasks)]
        : tasks.map(outsideReservations),
    );
    const before = this.#counted.get(id);
    const now = { agent, pool: poolOfAgentOrDefault(this.#sources.world.nodes, id), charges };
    if (before !== undefined) this.#change(before, now, subtract);
    this.#change(now, before, add);
    if (charges.size === 0) this.#counted.delete(id);
    else this.#counted.set(id, now);
  }

  /** Adds or subtracts the charges that `other` lacks. */
  #change({ pool, charges }: Counted, other: Counted | undefined, combine: typeof add): void {
    for (const charge of charges) {
      if (other?.pool === pool && other.charges.has(charge)) continue;
      const { tier } = charge;
      const scopes = pathAndAncestors(charge.role).flatMap((role) => [
        { role },
        { role, pool },
        ...(tier ? [{ role, tier }] : []),
      ]);
      for (const scope of scopes) {
        const key = scopeKey(scope);
        const sum = combine(this.#sums.get(key) ?? {}, chargeOf({ ...charge, pool }, scope));
        if (isEmpty(sum)) this.#sums.delete(key);
        else this.#sums.set(key, sum);
      }
    }
  }

  #tasksOn(agent: AgentId): readonly TaskView[] {
    const { world, launcher } = this.#sources;
    const assumed = launcher.assumed(agent).filter((pod) => !isLaunchCached(world.pods, pod));
    const { tasks } = ledgerOf(world.pods.byIndex('node', agent), assumed);
    return inChargeOrder(tasks);
  }

  #agentOf(id: AgentId): AllocatorAgent | undefined {
    return this.#sources.agentCache.records.get(id)?.facts.agent;
  }
}

/** A task whose Reservation has ended is charged in full. */
const outsideReservations = (task: Allocation): Charge =>
  isEmpty(task.reserved ?? NO_RESOURCES) ? task : { ...task, reserved: NO_RESOURCES };
