import type { FrameworkId, RolePath } from '../../../common/model/ids.ts';
import type { RoleConstraints } from '../../../common/model/offerConstraints.ts';
import type { AllocatorFramework } from '../../../operator/src/allocator/types.ts';
import type { EventOf, FrameworkFields } from './events.ts';
import { frameworkFault } from './faults.ts';
import { orMarked } from './notText.ts';

/** A framework that is subscribed. */
export interface FrameworkBook {
  readonly facts: AllocatorFramework;
  /** Mesos capability names. If undefined, the defaults apply. */
  readonly capabilities: readonly string[] | undefined;
}

/**
 * The master's registry of frameworks. Methods return an error string when they reject an event.
 */
export class Frameworks {
  readonly #all = new Map<FrameworkId, FrameworkBook>();

  get(id: FrameworkId): FrameworkBook | undefined {
    return this.#all.get(id);
  }

  all(): readonly FrameworkBook[] {
    return [...this.#all.values()];
  }

  add(event: EventOf<'addFramework'>): string | undefined {
    const { id, active = true } = event;
    if (this.#all.has(id)) return `framework ${id} already exists (duplicate id)`;
    const capabilities = { revocable: false, gpu: false };
    const nobody = { id, roles: [], suppressedRoles: [], active, capabilities };
    return this.#enter({ facts: nobody, capabilities: undefined }, event);
  }

  update(event: EventOf<'updateFramework'>): string | undefined {
    const before = this.#all.get(event.id);
    return before === undefined ? unknown(event.id) : this.#enter(before, event);
  }

  remove(id: FrameworkId): string | undefined {
    return this.#all.delete(id) ? undefined : unknown(id);
  }

  setActive(id: FrameworkId, active: boolean): string | undefined {
    return this.#patch(id, { active });
  }

  /**
   * Suppresses or revives offers in the given roles, or in all of the framework's roles if none is
   * given.
   */
  setWish({ kind, framework, roles }: EventOf<'suppress' | 'revive'>): string | undefined {
    const facts = this.#all.get(framework)?.facts;
    if (facts === undefined) return unknown(framework);
    const foreign = roles?.find((role) => !facts.roles.includes(role));
    if (foreign !== undefined)
      return `framework ${framework} has no role ${foreign}; it has ${facts.roles.join(', ')}`;
    const named = new Set<RolePath>(roles ?? facts.roles);
    const others = facts.suppressedRoles.filter((role) => !named.has(role));
    return this.#patch(framework, {
      suppressedRoles: kind === 'suppress' ? [...others, ...named] : others,
    });
  }

  #patch(id: FrameworkId, change: Partial<AllocatorFramework>): string | undefined {
    const before = this.#all.get(id);
    if (before === undefined) return unknown(id);
    this.#all.set(id, { ...before, facts: { ...before.facts, ...change } });
    return undefined;
  }

  #enter(before: FrameworkBook, event: FrameworkFields): string | undefined {
    const { id } = before.facts;
    const { roles = before.facts.roles, capabilities = before.capabilities } = event;
    const fault = frameworkFault(id, event, roles);
    if (fault !== undefined) return fault;
    const has = (name: string): boolean => capabilities?.includes(name) ?? false;
    const { suppressed, minAllocatable, minAllocatableByRole, tiers, constraints } = event;
    const facts: AllocatorFramework = {
      ...before.facts,
      roles,
      suppressedRoles: suppressed ?? before.facts.suppressedRoles,
      capabilities: {
        revocable: has('REVOCABLE_RESOURCES'),
        gpu: has('GPU_RESOURCES'),
        shared: has('SHARED_RESOURCES'),
      },
      ...(minAllocatable === undefined ? {} : { minAllocatable, minAllocatableByRole: {} }),
      ...(minAllocatableByRole === undefined ? {} : { minAllocatableByRole }),
      ...(tiers === undefined ? {} : { tiers }),
      ...(constraints === undefined ? {} : { constraints: mapped(constraints) }),
    };
    this.#all.set(id, { facts, capabilities });
    return undefined;
  }
}

const mapped = (constraints: Readonly<Record<string, RoleConstraints>>) =>
  Object.fromEntries(Object.entries(constraints).map(([role, ofRole]) => [role, orMarked(ofRole)]));

const unknown = (id: string): string => `there is no framework ${id}`;
