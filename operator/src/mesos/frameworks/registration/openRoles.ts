import { equalJson } from '../../../../../common/model/hash.ts';
import type { FrameworkId, RolePath } from '../../../../../common/model/ids.ts';
import type { Tier } from '../../../../../common/model/job.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { CancelTimer, Clock } from '../../../../../common/ports/clock.ts';
import type { Allowance } from '../../../../../common/schema/crd/allowance.ts';
import { decideAccess, type Tenancy } from '../../../../../common/schema/roleAccess.ts';
import { allowsTierOf, recordedIn } from '../../../capacity/allowance.ts';
import {
  type AccessChange,
  accessChanges,
  deletedRoleEvents,
  gatherNamespaceRole,
  gatherTenancy,
  type RoleSources,
} from '../../../capacity/namespaceRoles.ts';
import { allowsTier } from '../../../capacity/rolePermissions.ts';
import { DEFAULT_ROLE } from '../../../capacity/roleTable.ts';
import type { Scheduling } from '../../../offers/frameworkCalls.ts';
import { isMadeBy } from '../../../reservations/operationRecords.ts';
import { isSpecChange } from '../../../runtime/controller.ts';
import type { World } from '../../../runtime/world.ts';
import { chargedTaskOf, recordedRoleOf } from '../../../tasks/taskView.ts';
import type { Tasks } from '../status/tasks.ts';
import { decideAllowance, idleReservations } from './decideAllowance.ts';
import { roleRefusal } from './decideSubscription.ts';
import type { FrameworkSaves } from './frameworkSaves.ts';
import { chargedRole, membershipOf } from './inheritedRole.ts';
import type { Registration } from './registration.ts';

/**
 * An offer comes before its task, so only a refused launch shows that the unused allowance is too small.
 * The closed role then makes no offers, but only for this long, because the framework may have no other
 * role with quota.
 */
export const OUTGROWN_MS = 30_000;

export interface OpenRolesOptions {
  readonly world: RoleSources & Pick<World, 'pods' | 'reservations'>;
  readonly clock: Clock;
  readonly tasks: Pick<Tasks, 'countIn'>;
  readonly scheduling: Pick<Scheduling, 'closeRoles' | 'setTier' | 'update'>;
  readonly saves: Pick<FrameworkSaves, 'now' | 'soon'>;
  readonly connected: () => readonly Registration[];
}

/** Stops offers for roles that the framework's namespace or tier may no longer use. */
export class OpenRoles {
  readonly #options: OpenRolesOptions;
  readonly #stops: readonly (() => void)[];
  /** By framework id and role. */
  readonly #outgrown = new Map<string, CancelTimer>();

  constructor(options: OpenRolesOptions) {
    this.#options = options;
    const applyTo = (concerns: AccessChange): void => {
      for (const registration of options.connected())
        if (registration.profile.roles.some((role) => concerns(registration.place.namespace, role)))
          this.apply(registration);
    };
    this.#stops = [
      ...[options.world.roles, deletedRoleEvents(options.world)].map((source) =>
        source.subscribe((event) => {
          if (isSpecChange(event))
            applyTo((_namespace, role) => role === event.object.spec.path || role === DEFAULT_ROLE);
        }),
      ),
      accessChanges(options.world).subscribe(applyTo),
    ];
  }

  tenancy(): Tenancy {
    return gatherTenancy(this.#options.world);
  }

  /** Sets the allowances, and the role that the framework inherits now. Returns true if that has changed. */
  inherit(registration: Registration): boolean {
    const { place, profile, inheritedRole: former } = registration;
    const role = gatherNamespaceRole(this.#options.world, place.namespace);
    registration.allowances = this.#allowancesOf(registration, role);
    const inherits =
      role !== DEFAULT_ROLE &&
      profile.roles.includes(DEFAULT_ROLE) &&
      !profile.roles.includes(role) &&
      !this.#hasUnusedAllowance(registration, DEFAULT_ROLE);
    registration.inheritedRole = inherits ? role : undefined;
    return registration.inheritedRole !== former;
  }

  /** Call this when a framework has subscribed, or changed its roles or its tier. */
  apply(registration: Registration): void {
    const { scheduling, saves } = this.#options;
    const { place, profile, tier, allowances: former } = registration;
    if (this.inherit(registration)) {
      scheduling.update(membershipOf(registration));
      if (former.get(DEFAULT_ROLE)?.tasks) saves.soon(place.id);
      else saves.now(place.id);
    }
    if (!equalJson([...registration.allowances], [...former])) saves.now(place.id);
    const facts = { namespace: place.namespace, tenancy: this.tenancy(), keptRoles: profile.roles };
    // A framework that names no tier keeps its offers in the roles for which it was authorized.
    const forbidsTier = (role: RolePath): boolean =>
      (tier !== undefined || role === registration.inheritedRole) &&
      !allowsTier(facts.tenancy.roles.get(role), tier ?? 'production');
    const isUsedUp = (role: RolePath): boolean =>
      registration.allowances.has(role) && !this.#hasUnusedAllowance(registration, role);
    scheduling.setTier(place.id, tier ?? 'production');
    scheduling.closeRoles(
      place.id,
      profile.roles
        .map((role) => chargedRole(registration, role))
        .filter(
          (role) => roleRefusal(role, facts) !== undefined || forbidsTier(role) || isUsedUp(role),
        ),
    );
  }

  /** Call this when the framework's number of tasks may have changed. */
  recount(registration: Registration | undefined): void {
    if (
      registration?.presence.kind === 'connected' &&
      [...registration.allowances.values()].some(({ tasks }) => tasks > 0)
    )
      this.apply(registration);
  }

  /** Call this after an ACCEPT with a launch that the allowance in the role did not cover. */
  outgrow(registration: Registration, role: RolePath): void {
    if (this.#hasUnusedAllowance(registration, role)) {
      const key = `${registration.place.id} ${role}`;
      const cancel = this.#options.clock.setTimer(OUTGROWN_MS, () => {
        this.#outgrown.delete(key);
        this.recount(registration);
      });
      this.#outgrown.set(key, cancel);
    }
    this.recount(registration);
  }

  #hasUnusedAllowance(
    { allowances, place, tier = 'production' }: Registration,
    role: RolePath,
  ): boolean {
    const allowance = allowances.get(role);
    return (
      allowance !== undefined &&
      allowsTierOf(allowance, tier) &&
      !this.#outgrown.has(`${place.id} ${role}`) &&
      this.#options.tasks.countIn(place.id, role) < allowance.tasks
    );
  }

  /**
   * A framework may always subscribe to `*` again. So if it gives that role up, it keeps an empty
   * allowance there, and gets no second one.
   */
  #allowancesOf(
    { allowances, place, profile, tier = 'production' }: Registration,
    own: RolePath,
  ): Registration['allowances'] {
    const tenancy = this.tenancy();
    const isOpen = (role: RolePath): boolean =>
      role === DEFAULT_ROLE
        ? own === role
        : decideAccess(tenancy, place.namespace, role) === 'open';
    const kept = new Map(
      profile.roles
        .filter((role) => !isOpen(role))
        .map((role) => [role, allowances.get(role) ?? this.#grant(place.id, role, tier)]),
    );
    const givenUp =
      kept.has(DEFAULT_ROLE) || isOpen(DEFAULT_ROLE) ? undefined : allowances.get(DEFAULT_ROLE);
    return givenUp ? kept.set(DEFAULT_ROLE, { since: givenUp.since, tasks: 0 }) : kept;
  }

  #grant(id: FrameworkId, role: RolePath, tier: Tier): Allowance {
    const { world, clock, tasks } = this.#options;
    const pods = world.pods
      .list()
      .flatMap((pod) => chargedTaskOf(pod) ?? [])
      .filter((task) => task.framework === id && recordedRoleOf(task.pod) === role);
    const own = world.reservations
      .list()
      .filter((each) => each.spec.role === role && isMadeBy(each, id));
    const idle = idleReservations(own, pods, tier);
    const size = decideAllowance([...pods, ...idle], tasks.countIn(id, role) + idle.length);
    return recordedIn(role, isoTime(clock.nowMs()), size);
  }

  stop(): void {
    for (const cancel of this.#outgrown.values()) cancel();
    for (const stop of this.#stops) stop();
  }
}
