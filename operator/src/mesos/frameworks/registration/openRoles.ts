import type { RolePath } from '../../../../../common/model/ids.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type { Allowance } from '../../../../../common/schema/crd/allowance.ts';
import {
  closesDefaultRole,
  gatherGivenRoles,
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
import type { Registration } from './registration.ts';

export interface OpenRolesOptions {
  readonly world: RoleSources & Pick<World, 'pods'>;
  readonly clock: Clock;
  readonly scheduling: Pick<Scheduling, 'closeRoles' | 'setTier'>;
  readonly tasks: Pick<Tasks, 'countLive'>;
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

  givenRoles(namespace: string): readonly RolePath[] {
    return gatherGivenRoles(this.#options.world, namespace);
  }

  /**
   * Call this when a framework has subscribed, or changed its roles or its tier, and when the tasks
   * of a framework with an allowance have changed.
   */
  apply(registration: Registration): void {
    const { place, profile, tier } = registration;
    const where = { namespace: place.namespace, roles: this.rules() };
    const { world, scheduling, tasks } = this.#options;
    const roleOf = gatherRoles(world);
    // A framework that names no tier keeps its offers, whatever tiers its roles allow.
    const forbidding = profile.roles.filter(
      (role) => tier !== undefined && roleOf.get(role)?.spec.tiers?.includes(tier) === false,
    );
    this.#updateClosure(registration);
    const { closure } = registration;
    const isUsedUp = closure !== undefined && tasks.countLive(place.id) >= closure.allowance.tasks;
    scheduling.setTier(place.id, tier ?? 'production');
    scheduling.closeRoles(place.id, [
      ...closedRoles(profile.roles, where),
      ...forbidding,
      ...(isUsedUp ? [DEFAULT_ROLE] : []),
    ]);
  }

  #updateClosure(registration: Registration): void {
    const { place, profile, closure: former } = registration;
    const { namespace } = place;
    const given = this.givenRoles(namespace);
    registration.closure =
      profile.roles.includes(DEFAULT_ROLE) && closesDefaultRole(given)
        ? { namespace, given, allowance: former?.allowance ?? this.#presentSize(registration) }
        : undefined;
    if (registration.closure?.allowance !== former?.allowance) this.#options.saves.now(place.id);
  }

  #presentSize({ place }: Registration): Allowance {
    const { world, clock, tasks } = this.#options;
    const inRole = world.pods
      .list()
      .flatMap((pod) => chargedTaskOf(pod) ?? [])
      .filter((task) => task.framework === place.id && task.role === DEFAULT_ROLE);
    return decideAllowance(inRole, tasks.countLive(place.id), isoTime(clock.nowMs()));
  }

  stop(): void {
    for (const stop of this.#stops) stop();
  }
}
