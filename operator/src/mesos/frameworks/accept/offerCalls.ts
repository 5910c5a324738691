import { type FrameworkId, offerId, rolePath } from '../../../../../common/model/ids.ts';
import type { Privilege } from '../../../../../common/model/privileges.ts';
import { type CallOf, refuseMsOf } from '../../../../../common/schema/mesos/call.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { executorAsTask } from '../executor/executorPod.ts';
import type { Executors } from '../executor/executors.ts';
import { principalNamed, privilegesAsked } from '../pod/askedPrivileges.ts';
import type { Privileges } from '../pod/privileges.ts';
import { chargedRole } from '../registration/inheritedRole.ts';
import type { OpenRoles } from '../registration/openRoles.ts';
import type { Registration } from '../registration/registration.ts';
import type { FrameworkHubOptions } from '../types.ts';
import { tasksOf } from './decideOperations.ts';
import type { Launches } from './launches.ts';

export interface OfferCallsOptions
  extends Pick<FrameworkHubOptions, 'authorizer' | 'log' | 'scheduling'> {
  /** Undefined for a completed framework. */
  readonly frameworkOf: (id: FrameworkId) => Registration | undefined;
  readonly launches: Pick<Launches, 'accept'>;
  readonly executors: Pick<Executors, 'arrivalsFor'>;
  readonly openRoles: Pick<OpenRoles, 'recount' | 'outgrow'>;
  /** Called when a counter in the framework's status has changed. */
  readonly onCounted: (id: FrameworkId) => void;
}

/** Handles the offer-related calls of subscribed frameworks. */
export class OfferCalls {
  readonly #options: OfferCallsOptions;
  /** The last ACCEPT of each framework that still waits, and the call that follows it. */
  readonly #waiting = new Map<FrameworkId, WaitingAccept>();

  constructor(options: OfferCallsOptions) {
    this.#options = options;
  }

  accept(id: FrameworkId, body: CallOf<'ACCEPT'>['body']): void {
    const { executors, frameworkOf, log } = this.#options;
    const registration = frameworkOf(id);
    if (registration === undefined) return;
    registration.offers.accepted += this.#ownOffers(id, body.offer_ids);
    const asked = privilegesAsked(tasksOf(body.operations).map(asPod));
    const alone = tasksOf(body.operations.filter((operation) => operation.type === 'LAUNCH'));
    const arrivals = executors.arrivalsFor(alone);
    if (asked.size === 0 && arrivals.length === 0) {
      this.#launch(id, body, new Set());
      return;
    }
    // Wait until the permissions are known and the required agents are connected. The offers stay
    // valid meanwhile.
    const launched = Promise.all([this.#grantedPrivileges(registration, asked), ...arrivals])
      .then(([held]) => this.#launch(id, body, held))
      .catch((error: unknown) => log.warn('accept failed', { framework: id, error }));
    void this.#track(id, launched);
  }

  /**
   * Applies a REQUEST after the earlier ACCEPT calls, or their launches would be subtracted from it.
   * A later REQUEST replaces one that still waits.
   */
  afterAccepts(id: FrameworkId, request: () => void): void {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) request();
    else waiting.next = request;
  }

  async #track(id: FrameworkId, launched: Promise<void>): Promise<void> {
    const waiting: WaitingAccept = { done: Promise.all([this.#waiting.get(id)?.done, launched]) };
    this.#waiting.set(id, waiting);
    await waiting.done;
    if (this.#waiting.get(id) === waiting) this.#waiting.delete(id);
    waiting.next?.();
  }

  decline(id: FrameworkId, body: CallOf<'DECLINE'>['body']): void {
    const { frameworkOf, onCounted, scheduling } = this.#options;
    const registration = frameworkOf(id);
    if (registration !== undefined)
      registration.offers.declined += this.#ownOffers(id, body.offer_ids);
    const offers = body.offer_ids.map((wireId) => offerId(wireId.value));
    scheduling.decline(id, offers, refuseMsOf(body.filters));
    onCounted(id);
  }

  revive(id: FrameworkId, roles: readonly string[]): void {
    this.#switchOffers('revive', id, roles);
  }

  suppress(id: FrameworkId, roles: readonly string[]): void {
    this.#switchOffers('suppress', id, roles);
  }

  answerInverseOffers(
    id: FrameworkId,
    body: CallOf<'ACCEPT_INVERSE_OFFERS'>['body'],
    answer: 'accepted' | 'declined',
  ): void {
    const offers = body.inverse_offer_ids.map((wireId) => offerId(wireId.value));
    this.#options.scheduling.answerInverseOffers(id, offers, answer, refuseMsOf(body.filters));
  }

  #launch(id: FrameworkId, body: CallOf<'ACCEPT'>['body'], privileges: Privileges): void {
    const { frameworkOf, launches, onCounted, openRoles } = this.#options;
    const registration = frameworkOf(id);
    if (registration === undefined) return;
    const { place, profile, podTemplate, templates, tier, inheritedRole, allowances } =
      registration;
    const { principal, roles } = profile;
    const seesShared = profile.capabilities.has('SHARED_RESOURCES');
    const { outgrownRole } = launches.accept(
      {
        place,
        principal,
        roles,
        seesShared,
        podTemplate,
        templates,
        tier,
        privileges,
        inheritedRole,
        allowances,
      },
      body,
    );
    if (outgrownRole) openRoles.outgrow(registration, outgrownRole);
    else openRoles.recount(registration);
    onCounted(id);
  }

  /**
   * Returns the requested privileges that the principal has. A privilege that cannot be checked is
   * denied.
   */
  async #grantedPrivileges(
    { place, profile }: Registration,
    asked: ReadonlySet<Privilege>,
  ): Promise<ReadonlySet<Privilege>> {
    const { authorizer } = this.#options;
    const principal = principalNamed(profile.principal);
    const held = new Set<Privilege>();
    for (const privilege of asked) {
      const verdict = await authorizer.mayUse(principal, privilege, place.namespace);
      if (verdict.kind === 'allowed') held.add(privilege);
    }
    return held;
  }

  /** Counts the named offers that are valid and belong to the framework. */
  #ownOffers(id: FrameworkId, named: readonly { readonly value: string }[]): number {
    const { scheduling } = this.#options;
    const asked = new Set(named.map((wireId) => offerId(wireId.value)));
    let own = 0;
    for (const offer of asked) if (scheduling.offered(id, offer) !== undefined) own += 1;
    return own;
  }

  /**
   * A call is ignored if it names any role that the framework is not subscribed to. Source: Mesos
   * `Master::suppress`.
   */
  #switchOffers(call: 'suppress' | 'revive', id: FrameworkId, roles: readonly string[]): void {
    const registration = this.#options.frameworkOf(id);
    if (registration === undefined) return;
    const { profile, suppressedRoles } = registration;
    if (!roles.every((role) => profile.roles.includes(rolePath(role)))) return;
    registration.suppressedRoles = profile.roles.filter((role) =>
      roles.length === 0 || roles.includes(role)
        ? call === 'suppress'
        : suppressedRoles.includes(role),
    );
    const charged = roles.map((role) => chargedRole(registration, role));
    this.#options.scheduling[call](id, charged);
  }
}

/**
 * Returns the info from which the task's Pod is built. A task of a custom executor needs no
 * privileges itself, because the Pod belongs to the executor.
 */
const asPod = (info: TaskInfo): TaskInfo =>
  info.executor === undefined || info.executor.type === 'DEFAULT'
    ? info
    : executorAsTask(info, info.executor);

interface WaitingAccept {
  readonly done: Promise<unknown>;
  next?: () => void;
}
