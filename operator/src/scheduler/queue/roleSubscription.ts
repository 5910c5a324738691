import { JOBS_FRAMEWORK, type RolePath } from '../../../../common/model/ids.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { FrameworkCallbacks, Scheduling } from '../../offers/types.ts';
import { OfferPace } from './offerPace.ts';
import type { RoleQueues } from './roleQueues.ts';

export interface SubscriptionOptions {
  readonly scheduling: Scheduling;
  readonly clock: Clock;
  /** Asks the allocator to offer only the agents on which the role has holds. */
  readonly offerHolds?: (role: RolePath) => void;
}

/**
 * Maximum number of roles that stay subscribed without pending tasks. The limit keeps `revive`
 * cheap: on every call, the allocator reads all subscribed roles.
 */
const MAX_IDLE_ROLES = 32;
const NO_TOLERATIONS = JSON.stringify([]);

type Queues = Pick<RoleQueues, 'roles' | 'has' | 'tolerations'>;

/**
 * Tells the allocator in which roles the scheduler wants offers. The scheduler subscribes to a role
 * when the role gets a pending task. *Reviving* a role makes the allocator offer declined agents
 * again. *Suppressing* a role stops its offers; the scheduler does so when no pending task is left.
 */
export class RoleSubscription {
  readonly pace: OfferPace;
  readonly #options: SubscriptionOptions;
  readonly #queues: Queues;
  readonly #framework: FrameworkCallbacks;
  #subscribed: ReadonlySet<RolePath> = new Set();
  /** The tolerations that the allocator has received, as JSON so that they are easy to compare. */
  #sentTolerations = NO_TOLERATIONS;

  constructor(options: SubscriptionOptions, queues: Queues, framework: FrameworkCallbacks) {
    this.#options = options;
    this.#queues = queues;
    this.#framework = framework;
    this.pace = new OfferPace(options.clock, (roles) => {
      // `OfferPace` may delay a request for offers, and the role may lose its last pending task
      // meanwhile. Do not turn offers back on for such a role.
      const waiting = roles.filter((role) => queues.has(role));
      if (waiting.length > 0) options.scheduling.revive(JOBS_FRAMEWORK, waiting);
    });
  }

  /** Sends the allocator the roles and tolerations of the pending tasks, if they have changed. */
  update(): void {
    const wanted = this.#queues.roles();
    if (wanted.some((role) => !this.#subscribed.has(role))) this.#subscribe(wanted);
    this.#sendTolerations();
  }

  requestOffers(roles: Iterable<RolePath>): void {
    for (const role of roles) {
      if (!this.#subscribed.has(role)) continue;
      // Ask at once for the agents on which the role has holds. These agents are few, so this
      // request is cheap and needs no rate limit.
      this.#options.offerHolds?.(role);
      this.pace.ask(role);
    }
  }

  /** Suppresses offers for each of these roles that has no pending tasks. */
  suppressIdle(roles: readonly RolePath[]): void {
    const idle = roles.filter((role) => !this.#queues.has(role) && this.#subscribed.has(role));
    if (idle.length > 0) this.#options.scheduling.suppress(JOBS_FRAMEWORK, idle);
  }

  #subscribe(wanted: readonly RolePath[]): void {
    const { scheduling } = this.#options;
    const idle = [...this.#subscribed]
      .filter((role) => !this.#queues.has(role))
      .slice(0, MAX_IDLE_ROLES);
    const roles = [...idle, ...wanted].toSorted();
    this.#subscribed = new Set(roles);
    const registration = {
      id: JOBS_FRAMEWORK,
      roles,
      suppressedRoles: idle,
      capabilities: { revocable: true, gpu: true },
    };
    if (idle.length === 0) {
      scheduling.register(registration, this.#framework);
      this.#sentTolerations = NO_TOLERATIONS;
    } else scheduling.update(registration);
  }

  /**
   * The allocator offers a tainted agent to a role if any pending workload of that role tolerates
   * the taints. The scheduler later checks each task's own tolerations against the offer.
   */
  #sendTolerations(): void {
    const tolerations = this.#queues.tolerations();
    const json = JSON.stringify([...tolerations.keys()].toSorted());
    if (json === this.#sentTolerations) return;
    this.#sentTolerations = json;
    this.#options.scheduling.tolerate(JOBS_FRAMEWORK, [...tolerations.values()]);
  }
}
