import type { FrameworkId, RolePath } from '../../../common/model/ids.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { sharesOf } from '../../../operator/src/allocator/describePlan.ts';
import type { Core } from '../../../operator/src/allocator/engine/core.ts';
import type { IncrementalAllocator } from '../../../operator/src/allocator/incrementalAllocator.ts';
import type { AllocatorSnapshot, RoleShare } from '../../../operator/src/allocator/types.ts';
import { usedOf } from './agentBook.ts';
import type { Agents } from './agents.ts';
import type { Piece } from './answers.ts';
import type { Holder, Parts } from './events.ts';
import { type Condition, conditionsOf, metricsOf } from './figures.ts';
import type { Frameworks } from './frameworks.ts';
import type { Hoarders } from './hoarders.ts';
import type { Policies } from './policies.ts';
import { type Reason, reasonsFor } from './reasons.ts';
import { recount } from './recount.ts';

interface ViewSources {
  readonly core: Core;
  readonly allocator: IncrementalAllocator;
  readonly agents: Agents;
  readonly frameworks: Frameworks;
  readonly hoarders: Hoarders;
  readonly policies: Policies;
  readonly region: string;
}

/** Read-only queries on a master and its allocator. */
export class MasterView {
  readonly #of: ViewSources;

  constructor(of: ViewSources) {
    this.#of = of;
  }

  /** Returns the master's state as the allocator's snapshot type. */
  snapshot(): AllocatorSnapshot {
    const facts = this.#of.agents.all().map((book) => book.facts());
    return {
      agents: facts.flatMap(({ agent }) => (agent === undefined ? [] : [agent])),
      roles: this.#of.policies.specs(),
      frameworks: this.#of.frameworks.all().map((book) => book.facts),
      allocations: facts.flatMap((entry) => entry.allocations),
      filters: this.#of.allocator.refusals(),
    };
  }

  /**
   * Explains which agents were withheld from a framework in a role, and why. Uses the state after
   * the last run.
   */
  why(framework: FrameworkId, role: RolePath): readonly Reason[] {
    const capabilities = this.#of.frameworks.get(framework)?.capabilities;
    const isHoarding = this.#of.hoarders.rolesOf(framework).includes(role);
    const asking = { framework, role, capabilities, isHoarding };
    return reasonsFor(this.#of.core, asking, this.#of.agents.all(), this.#of.region);
  }

  roles(): readonly RoleShare[] {
    return sharesOf(this.#of.core, []);
  }

  conditions(): readonly Condition[] {
    const over = this.#of.allocator.overLimits();
    return conditionsOf(this.#of.agents.all(), this.snapshot(), over);
  }

  /** Returns metrics with Mesos's names and units (CPUs, MB). */
  metrics(): Readonly<Record<string, number>> {
    return metricsOf({
      agents: this.#of.agents.all(),
      snapshot: this.snapshot(),
      shares: this.roles(),
      withQuota: this.#of.policies.withQuota,
      runs: this.#of.core.ledger.run,
    });
  }

  /**
   * Returns the initial sort order for a run with this seed. The result lists the roles or, if
   * `role` is given, that role's frameworks.
   */
  order(role: RolePath | undefined, seed: number): readonly string[] {
    return this.#of.core.cycle.order(role, createSeededRng(String(seed)));
  }

  /** Returns the offered and used resources that a framework has on an agent in a role. */
  held(holder: Holder): { readonly offered: Parts; readonly used: Parts } {
    const book = this.#of.agents.get(holder.agent);
    const rows = book?.rows(holder) ?? [];
    const parts = (of: (row: (typeof rows)[number]) => Piece['amounts']): Parts =>
      book?.parts(rows.map((row) => ({ bucket: row.bucket, amounts: of(row) }))) ?? {};
    return { offered: parts((row) => row.offered), used: parts(usedOf) };
  }

  /** Recomputes every derived value of the allocator. Returns one message per difference. */
  audit(): readonly string[] {
    const faults = this.#of.agents
      .all()
      .flatMap((book) => this.#of.allocator.faultOn(book.id) ?? []);
    return [...faults, ...recount(this.#of.core)];
  }
}
