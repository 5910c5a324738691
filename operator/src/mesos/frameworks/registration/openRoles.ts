import type { RolePath } from '../../../../../common/model/ids.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { CancelTimer, Clock } from '../../../../../common/ports/clock.ts';
import type { Allowance } from '../../../../../common/schema/crd/allowance.ts';
import { allowsTierOf } from '../../../capacity/allowance.ts';
import {
  deletedRoleEvents,
  gatherNamespaceRole,
  gatherRoles,
  isNamedRoleChange,
  type RoleSources,
} from '../../../capacity/namespaceRoles.ts';
import { DEFAULT_ROLE } from '../../../capacity/roleTable.ts';
import type { Scheduling } from '../../../offers/types.ts';
import { isSpecChange } from '../../../runtime/controller.ts';
import type { World } from '../../../runtime/world.ts';
import { chargedTaskOf } from '../../../tasks/taskView.ts';
import type { Tasks } from '../status/tasks.ts';
import { decideAllowance } from './decideAllowance.ts';
import { closedRoles, type RoleRule } from './decideSubscription.ts';
import type { FrameworkSaves } from './frameworkSaves.ts';
import { chargedRole, membershipOf } from './inheritedRole.ts';
import type { Registration } from './registration.ts';

/**
 * An offer comes before its task, so only a refused launch shows that the unused allowance is too small.
 * The namespace's role then pays for offers, but only for this long, because it may have no quota.
 */
export const OUTGROWN_MS = 30_000;

export interface OpenRolesOptions {
  readonly world: RoleSources & Pick<World, 'pods'>;
  readonly clock: Clock;
  readonly tasks: Pick<Tasks, 'countInDefaultRole'>;
  readonly scheduling: Pick<Scheduling, 'closeRoles' | 'setTier' | 'update'>;
  readonly saves: Pick<FrameworkSaves, 'now' | 'soon'>;
  readonly connected: () => readonly Registration[];
}

/** Stops offers for roles that the framework's namespace or tier may no longer use. */
export class OpenRoles {
  readonly #options: OpenRolesOptions;
  readonly #stops: readonly (() => void)[];
  readonly #outgrown = new Map<Registration, CancelTimer>();

  constructor(options: OpenRolesOptions) {
    this.#options = options;
    const applyTo = (...paths: readonly string[]): void => {
      for (const registration of options.connected())
        if (registration.profile.roles.some((role) => paths.includes(role)))
          this.apply(registration);
    };
    this.#stops = [
      ...[options.world.roles, deletedRoleEvents(options.world)].map((source) =>
        source.subscribe((event) => {
          if (isSpecChange(event)) applyTo(event.object.spec.path, DEFAULT_ROLE);
        }),
      ),
      options.world.namespaces.subscribe((event) => {
        if (isNamedRoleChange(event)) applyTo(DEFAULT_ROLE);
      }),
    ];
  }

  rules(): ReadonlyMap<RolePath, RoleRule> {
    const roleOf = gatherRoles(this.#options.world);
    return new Map(
      [...roleOf].map(([path, { spec }]) => [path, { namespaces: spec.namespaces ?? [] }]),
    );
  }

  /** Sets the allowance, and the role that the framework inherits now. Returns true if that has changed. */
  inherit(registration: Registration): boolean {
    const { place, profile, inheritedRole: former } = registration;
    const role = gatherNamespaceRole(this.#options.world, place.namespace);
    registration.allowance = role === DEFAULT_ROLE ? undefined : this.#allowanceOf(registration);
    const inherits =
      profile.roles.includes(DEFAULT_ROLE) &&
      !profile.roles.includes(role) &&
      !this.#hasUnusedAllowance(registration);
    registration.inheritedRole = inherits ? role : undefined;
    return registration.inheritedRole !== former;
  }

  /** Call this when a framework has subscribed, or changed its roles or its tier. */
  apply(registration: Registration): void {
    const { world, scheduling, saves } = this.#options;
    const { place, profile, tier, allowance: former } = registration;
    if (this.inherit(registration)) {
      scheduling.update(membershipOf(registration));
      if (former?.tasks) saves.soon(place.id);
      else saves.now(place.id);
    }
    if (registration.allowance !== former) saves.now(place.id);
    const roles = profile.roles.map((role) => chargedRole(registration, role));
    const roleOf = gatherRoles(world);
    // A framework that names no tier keeps its offers in the roles for which it was authorized.
    const forbidding = roles.filter(
      (role) =>
        (tier !== undefined || role === registration.inheritedRole) &&
        roleOf.get(role)?.spec.tiers?.includes(tier ?? 'production') === false,
    );
    const isUsedUp = registration.allowance && !this.#hasUnusedAllowance(registration);
    scheduling.setTier(place.id, tier ?? 'production');
    scheduling.closeRoles(place.id, [
      ...closedRoles(roles, { namespace: place.namespace, roles: this.rules() }),
      ...forbidding,
      ...roles.filter((role) => role === DEFAULT_ROLE && isUsedUp),
    ]);
  }

  /** Call this when the framework's number of tasks may have changed. */
  recount(registration: Registration | undefined): void {
    if (registration?.allowance?.tasks && registration.presence.kind === 'connected')
      this.apply(registration);
  }

  /** Call this after an ACCEPT with a launch that the allowance did not cover. */
  outgrow(registration: Registration): void {
    if (this.#hasUnusedAllowance(registration)) {
      const cancel = this.#options.clock.setTimer(OUTGROWN_MS, () => {
        this.#outgrown.delete(registration);
        this.recount(registration);
      });
      this.#outgrown.set(registration, cancel);
    }
    this.recount(registration);
  }

  #hasUnusedAllowance(registration: Registration): boolean {
    const { allowance, place, tier = 'production' } = registration;
    return (
      allowance !== undefined &&
      allowsTierOf(allowance, tier) &&
      !this.#outgrown.has(registration) &&
      this.#options.tasks.countInDefaultRole(place.id) < allowance.tasks
    );
  }

  /** A framework that gives up `*` keeps an empty allowance, so that it gets no second one. */
  #allowanceOf({ allowance, place, profile }: Registration): Allowance | undefined {
    const { world, clock, tasks } = this.#options;
    if (!profile.roles.includes(DEFAULT_ROLE))
      return allowance?.tasks ? { since: allowance.since, tasks: 0 } : allowance;
    if (allowance !== undefined) return allowance;
    const pods = world.pods
      .list()
      .flatMap((pod) => chargedTaskOf(pod) ?? [])
      .filter((task) => task.framework === place.id && task.role === DEFAULT_ROLE);
    return decideAllowance(pods, tasks.countInDefaultRole(place.id), isoTime(clock.nowMs()));
  }

  stop(): void {
    for (const cancel of this.#outgrown.values()) cancel();
    for (const stop of this.#stops) stop();
  }
}
