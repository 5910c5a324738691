import type { RolePath } from '../../../../../common/model/ids.ts';
import type { QuotaObject, RoleObject } from '../../../../../common/schema/mezzoKinds.ts';
import { roleTableOf } from '../../../capacity/roleTable.ts';
import type { Scheduling } from '../../../offers/types.ts';
import type { CacheReader } from '../../../runtime/cache.ts';
import { closedRoles, type RoleRule } from './decideSubscription.ts';
import type { Registration } from './registration.ts';

export interface OpenRolesOptions {
  readonly roles: CacheReader<RoleObject>;
  readonly scheduling: Pick<Scheduling, 'closeRoles'>;
  readonly connected: () => readonly Registration[];
}

const NO_QUOTAS: readonly QuotaObject[] = [];

/** Stops offers for roles whose Role objects no longer allow the framework's namespace. */
export class OpenRoles {
  readonly #options: OpenRolesOptions;
  readonly #unsubscribe: () => void;

  constructor(options: OpenRolesOptions) {
    this.#options = options;
    this.#unsubscribe = options.roles.subscribe(({ object }) => {
      const path = object.spec.path as RolePath;
      for (const registration of options.connected())
        if (registration.profile.roles.includes(path)) this.apply(registration);
    });
  }

  rules(): ReadonlyMap<RolePath, RoleRule> {
    const { roleOf } = roleTableOf(this.#options.roles.list(), NO_QUOTAS);
    return new Map(
      [...roleOf].map(([path, { spec }]) => [path, { namespaces: spec.namespaces ?? [] }]),
    );
  }

  /** Call this when a framework has subscribed or changed its roles. */
  apply({ place, profile }: Registration): void {
    const where = { namespace: place.namespace, roles: this.rules() };
    this.#options.scheduling.closeRoles(place.id, closedRoles(profile.roles, where));
  }

  stop(): void {
    this.#unsubscribe();
  }
}
