import { add, type Resources, subtract } from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { KeptGuarantees } from '../keptGuarantees.ts';
import { preemptibleUse } from '../quotaCheck.ts';
import type { AgentFacts, RoleConsumption, RoleSpec } from '../types.ts';
import { guaranteedRoles } from '../unmetGuarantees.ts';
import type { Ledger } from './ledger.ts';
import type { MaxKept } from './quotaColumns.ts';
import { ROOT } from './roleTree.ts';

/** The columns of the cluster, or of one pool. */
type Columns = Pick<Ledger, 'space' | 'roles' | 'quota'>;

/** Applies `KeptGuarantees` to offers. It exists only while guarantees may be lent. */
export class Loans {
  readonly #ledger: Columns;
  readonly #preemptible = new Map<string, Resources>();
  /** The roles whose preemptible use has changed since the last `#read`. */
  readonly #changed = new Set<string>();
  #roles: readonly RoleSpec[] = [];
  /** One entry per position in a vector; undefined for a resource without guarantees. */
  #resources: readonly (LentResource | undefined)[] | undefined;

  constructor(ledger: Columns) {
    this.#ledger = ledger;
  }

  get preemptible(): ReadonlyMap<string, Resources> {
    return this.#preemptible;
  }

  setRoles(roles: readonly RoleSpec[]): void {
    this.#roles = roles;
    this.#resources = undefined;
  }

  /** Replaces the allocations of an agent. Equal ends of the two lists are skipped. */
  replace(before: AgentFacts, now: AgentFacts): void {
    const [former, present] = [before.allocations, now.allocations];
    const max = before.agent === now.agent ? Math.min(former.length, present.length) : 0;
    let head = 0;
    while (head < max && former[head] === present[head]) head++;
    let tail = 0;
    while (head + tail < max && former.at(-1 - tail) === present.at(-1 - tail)) tail++;
    this.#count({ ...before, allocations: former.slice(head, former.length - tail) }, subtract);
    this.#count({ ...now, allocations: present.slice(head, present.length - tail) }, add);
  }

  /** Returns the bounds for one run. Its offers can only lower the unmet guarantees. */
  maxKept(): MaxKept {
    let kept: readonly (KeptGuarantees | undefined)[] | undefined;
    return (borrows) => {
      const walks = (kept ??= this.#read()).map((ofName) => ofName?.upwards(borrows));
      return (row) => {
        const path = row === ROOT ? undefined : this.#ledger.roles.paths[row];
        return walks.map((keptUpTo) => keptUpTo?.(path) ?? 0);
      };
    };
  }

  #count({ agent, allocations }: AgentFacts, adjust: typeof add): void {
    if (agent === undefined || allocations.length === 0) return;
    for (const [path, amounts] of preemptibleUse({ agents: [agent], allocations })) {
      this.#preemptible.set(path, adjust(this.#preemptible.get(path) ?? {}, amounts));
      this.#changed.add(path);
    }
  }

  #read(): readonly (KeptGuarantees | undefined)[] {
    const use = { roles: this.#roles, preemptible: this.#preemptible };
    const { resourceNames } = guaranteedRoles(use.roles);
    this.#resources ??= this.#ledger.space.names.map((name) =>
      resourceNames.has(name) ? new LentResource(this.#ledger, use, name) : undefined,
    );
    const kept = this.#resources.map((resource) => resource?.refresh(this.#changed));
    this.#changed.clear();
    return kept;
  }
}

/** Keeps the `KeptGuarantees` of one resource between runs, for as long as no policy changes. */
class LentResource {
  readonly #ledger: Columns;
  readonly #name: string;
  readonly #kept: KeptGuarantees;
  readonly #consumed = new Map<string, Resources>();
  /** The rows of the guaranteed roles, and the amounts that `#consumed` has for them. */
  readonly #rows: Int32Array;
  readonly #amounts: Float64Array;

  constructor(ledger: Columns, use: Omit<RoleConsumption, 'consumed'>, name: string) {
    const paths = [...guaranteedRoles(use.roles).children.values()].flat();
    this.#ledger = ledger;
    this.#name = name;
    this.#kept = new KeptGuarantees({ ...use, consumed: this.#consumed }, name);
    this.#rows = Int32Array.from(paths, (path) => ledger.roles.find(path) as number);
    this.#amounts = new Float64Array(paths.length);
  }

  /** Reads the given roles again, and those whose consumption has changed. */
  refresh(paths: Iterable<string>): KeptGuarantees {
    const { quota, roles, space } = this.#ledger;
    const k = space.positionOf(this.#name);
    const changed = [...paths];
    for (let at = 0; at < this.#rows.length; at++) {
      const row = this.#rows[at] as number;
      const amount = quota.consumed.data[row * space.stride + k] as number;
      if (amount === this.#amounts[at]) continue;
      const path = roles.paths[row] as string;
      this.#amounts[at] = amount;
      this.#consumed.set(path, { [this.#name]: amount });
      changed.push(...pathAndAncestors(path));
    }
    if (changed.length > 0) this.#kept.refresh(changed);
    return this.#kept;
  }
}
