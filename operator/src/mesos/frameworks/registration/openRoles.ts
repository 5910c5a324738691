import type { RolePath } from '../../../../../common/model/ids.ts';
import {
  gatherNamespaceRole,
  gatherRoles,
  isNamedRoleChange,
  type RoleSources,
} from '../../../capacity/namespaceRoles.ts';
import { DEFAULT_ROLE } from '../../../capacity/roleTable.ts';
import type { Scheduling } from '../../../offers/types.ts';
import { isSpecChange } from '../../../runtime/controller.ts';
import { closedRoles, type RoleRule } from './decideSubscription.ts';
import type { FrameworkSaves } from './frameworkSaves.ts';
import { chargedRole, membershipOf } from './inheritedRole.ts';
import type { Registration } from './registration.ts';

export interface OpenRolesOptions {
  readonly world: RoleSources;
  readonly scheduling: Pick<Scheduling, 'closeRoles' | 'setTier' | 'update'>;
  readonly saves: Pick<FrameworkSaves, 'now'>;
  readonly connected: () => readonly Registration[];
}

/** Stops offers for roles that the framework's namespace or tier may no longer use. */
export class OpenRoles {
  readonly #options: OpenRolesOptions;
  readonly #stops: readonly (() => void)[];

  constructor(options: OpenRolesOptions) {
    this.#options = options;
    const applyTo = (...paths: readonly string[]): void => {
      for (const registration of options.connected())
        if (registration.profile.roles.some((role) => paths.includes(role)))
          this.apply(registration);
    };
    this.#stops = [
      options.world.roles.subscribe((event) => {
        if (isSpecChange(event)) applyTo(event.object.spec.path, DEFAULT_ROLE);
      }),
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

  /** Sets the role that the framework inherits now. Returns true if it has changed. */
  inherit(registration: Registration): boolean {
    const { place, profile, inheritedRole: former } = registration;
    const role = gatherNamespaceRole(this.#options.world, place.namespace);
    const inherits = profile.roles.includes(DEFAULT_ROLE) && !profile.roles.includes(role);
    registration.inheritedRole = inherits ? role : undefined;
    return registration.inheritedRole !== former;
  }

  /** Call this when a framework has subscribed, or changed its roles or its tier. */
  apply(registration: Registration): void {
    const { world, scheduling, saves } = this.#options;
    const { place, profile, tier } = registration;
    if (this.inherit(registration)) {
      scheduling.update(membershipOf(registration));
      saves.now(place.id);
    }
    const roles = profile.roles.map((role) => chargedRole(registration, role));
    const roleOf = gatherRoles(world);
    // A framework that names no tier keeps its offers in the roles for which it was authorized.
    const forbidding = roles.filter(
      (role) =>
        (tier !== undefined || role === registration.inheritedRole) &&
        roleOf.get(role)?.spec.tiers?.includes(tier ?? 'production') === false,
    );
    const hasOwnRole = gatherNamespaceRole(world, place.namespace) !== DEFAULT_ROLE;
    scheduling.setTier(place.id, tier ?? 'production');
    scheduling.closeRoles(place.id, [
      ...closedRoles(roles, { namespace: place.namespace, roles: this.rules() }),
      ...forbidding,
      ...roles.filter((role) => role === DEFAULT_ROLE && hasOwnRole),
    ]);
  }

  stop(): void {
    for (const stop of this.#stops) stop();
  }
}
