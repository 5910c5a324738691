import { type FrameworkId, type RolePath } from '../../../common/model/ids.ts';
import type { FrameworkTier, Tier } from '../../../common/model/job.ts';
import { ANY_DEVICE, type Toleration } from '../../../common/model/taints.ts';
import type { AllocatorFramework } from '../allocator/types.ts';
import type { OfferReasonsInput } from './decideOfferReasons.ts';
import type { FrameworkCallbacks, FrameworkRegistration } from './types.ts';

/**
 * The tiers that tasks of external frameworks can have. Such a task is revocable if it uses
 * revocable resources, and otherwise has the tier of its framework.
 */
const TIERS_OF_FRAMEWORKS = {
  production: ['production', 'revocable'],
  preemptible: ['preemptible', 'revocable'],
} as const satisfies Record<FrameworkTier, readonly Tier[]>;

interface ConnectedFramework {
  registration: FrameworkRegistration;
  readonly callbacks: FrameworkCallbacks;
  /** The roles of the registration. */
  subscribed: ReadonlySet<RolePath>;
  suppressed: Set<RolePath>;
  /** Subscribed roles that the framework may not use at the moment. */
  closed: readonly RolePath[];
  tolerations: readonly Toleration[];
  tier: FrameworkTier;
}

/** The frameworks that are connected now. */
export class ConnectedFrameworks {
  readonly #connected = new Map<FrameworkId, ConnectedFramework>();
  #touched = new Set<FrameworkId>();
  /** Frameworks for which a paused cycle may still plan offers by their former tier. */
  readonly #retiered = new Set<FrameworkId>();

  /** Frameworks that connected, changed or left since the last call. */
  takeTouched(): ReadonlySet<FrameworkId> {
    const touched = this.#touched;
    this.#touched = new Set();
    this.#retiered.clear();
    return touched;
  }

  /** Marks a framework as changed when a fact that the allocator needs has changed elsewhere. */
  touch(framework: FrameworkId): void {
    this.#touched.add(framework);
  }

  add(registration: FrameworkRegistration, callbacks: FrameworkCallbacks): void {
    const open = { closed: [], tolerations: [], tier: 'production' } as const;
    this.#connected.set(registration.id, { ...registered(registration), callbacks, ...open });
    this.touch(registration.id);
  }

  /**
   * Replaces a framework's registration. Returns the roles that are no longer suppressed, or
   * undefined if the framework is not connected.
   */
  replace(registration: FrameworkRegistration): ReadonlySet<RolePath> | undefined {
    const found = this.#connected.get(registration.id);
    if (found === undefined) return undefined;
    const before = [...found.suppressed];
    Object.assign(found, registered(registration));
    this.touch(registration.id);
    return new Set(before.filter((role) => !found.suppressed.has(role)));
  }

  change(
    framework: FrameworkId,
    terms: Partial<Pick<ConnectedFramework, 'tolerations' | 'closed'>>,
  ) {
    const found = this.#connected.get(framework);
    if (found === undefined) return;
    Object.assign(found, terms);
    this.touch(framework);
  }

  /** Returns true if the tier has changed. */
  setTier(framework: FrameworkId, tier: FrameworkTier): boolean {
    const found = this.#connected.get(framework);
    if (found === undefined || found.tier === tier) return false;
    found.tier = tier;
    this.#retiered.add(framework);
    this.touch(framework);
    return true;
  }

  remove(framework: FrameworkId): void {
    this.#connected.delete(framework);
    this.touch(framework);
  }

  callbacks(framework: FrameworkId): FrameworkCallbacks | undefined {
    return this.#connected.get(framework)?.callbacks;
  }

  suppress(framework: FrameworkId, roles: readonly RolePath[]): void {
    const suppressed = this.#connected.get(framework)?.suppressed;
    if (suppressed === undefined) return;
    const before = suppressed.size;
    for (const role of this.#rolesMeant(framework, roles)) suppressed.add(role);
    if (suppressed.size > before) this.touch(framework);
  }

  /** Ends the suppression of roles. Returns the roles that get offers again. */
  revive(framework: FrameworkId, roles: readonly RolePath[]): ReadonlySet<RolePath> {
    const revived = new Set(this.#rolesMeant(framework, roles));
    for (const role of revived) this.#connected.get(framework)?.suppressed.delete(role);
    this.touch(framework);
    return revived;
  }

  /** False when the framework has left, has just changed its tier, or wants no offers in the role. */
  wants(framework: FrameworkId, role: RolePath): boolean {
    const found = this.#connected.get(framework);
    if (found === undefined || this.#retiered.has(framework)) return false;
    return (
      found.subscribed.has(role) && !found.closed.includes(role) && !found.suppressed.has(role)
    );
  }

  /** True if the framework wants offers in some role. */
  wantsAny(framework: FrameworkId): boolean {
    const roles = this.#connected.get(framework)?.registration.roles ?? [];
    return roles.some((role) => this.wants(framework, role));
  }

  /**
   * Returns the framework's subscribed roles and which of them are closed. Undefined if it is not
   * connected.
   */
  rolesFor(framework: FrameworkId): Pick<OfferReasonsInput, 'roles' | 'closed'> | undefined {
    const found = this.#connected.get(framework);
    if (found === undefined) return undefined;
    return { roles: found.registration.roles, closed: found.closed };
  }

  ids(): Iterable<FrameworkId> {
    return this.#connected.keys();
  }

  /**
   * Returns the framework as the allocator sees it, or undefined if it is not connected. The
   * framework is inactive while its offers are withheld.
   */
  forAllocator(id: FrameworkId, isWithheld: boolean): AllocatorFramework | undefined {
    const found = this.#connected.get(id);
    if (found === undefined) return undefined;
    const { capabilities, minAllocatableByRole, constraints } = found.registration;
    const tolerations = capabilities.gpu ? [...found.tolerations, ANY_DEVICE] : found.tolerations;
    return {
      id,
      roles: rolesOf(found),
      suppressedRoles: [...found.suppressed],
      active: !isWithheld,
      capabilities,
      tiers: TIERS_OF_FRAMEWORKS[found.tier],
      ...(minAllocatableByRole && { minAllocatableByRole }),
      ...(tolerations.length > 0 && { tolerations }),
      ...(constraints && { constraints }),
    };
  }

  /**
   * Returns the roles that a call applies to. If the framework lacks any of the named roles, the
   * whole call is ignored.
   * Source: Mesos `Master::suppress`.
   */
  #rolesMeant(framework: FrameworkId, roles: readonly RolePath[]): readonly RolePath[] {
    const found = this.#connected.get(framework);
    if (found === undefined || roles.some((role) => !found.subscribed.has(role))) return [];
    return roles.length === 0 ? found.registration.roles : roles;
  }
}

const registered = (registration: FrameworkRegistration) => ({
  registration,
  subscribed: new Set(registration.roles),
  suppressed: new Set(registration.suppressedRoles),
});

const rolesOf = ({ registration, closed }: ConnectedFramework): readonly RolePath[] =>
  closed.length === 0
    ? registration.roles
    : registration.roles.filter((role) => !closed.includes(role));
