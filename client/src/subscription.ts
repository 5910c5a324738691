import { SchedulerError } from './schedulerError.ts';
import type { FrameworkInfo, OfferConstraints } from './wire.ts';

/** Node runs TypeScript unchecked, and a Framework object lists its capabilities as strings. */
function checkCapabilities({ capabilities }: FrameworkInfo): void {
  const name = capabilities?.find((capability: unknown) => typeof capability === 'string');
  if (name !== undefined)
    throw new SchedulerError(
      'badCall',
      `framework.capabilities is a list of objects; write { type: ${JSON.stringify(name)} } instead of the string`,
    );
}

/** The framework's current settings, which each SUBSCRIBE sends again. */
export class Subscription {
  #framework: FrameworkInfo;
  #suppressed: readonly string[];
  /** The value of `#suppressed` at the last SUBSCRIBE. */
  #suppressedBefore: readonly string[] = [];
  readonly #alwaysSuppressed: readonly string[] | undefined;
  #constraints: OfferConstraints | undefined;

  constructor(first: {
    readonly framework: FrameworkInfo;
    readonly suppressedRoles?: readonly string[];
    readonly resubscribesSuppressed?: boolean;
    readonly offerConstraints?: OfferConstraints;
  }) {
    checkCapabilities(first.framework);
    this.#framework = first.framework;
    this.#suppressed = first.suppressedRoles ?? [];
    this.#alwaysSuppressed = first.resubscribesSuppressed ? first.suppressedRoles : undefined;
    this.#constraints = first.offerConstraints;
  }

  get offerConstraints(): OfferConstraints | undefined {
    return this.#constraints;
  }

  suppress(roles: readonly string[]): void {
    // A SUBSCRIBE that suppresses a foreign role would be refused.
    const { capabilities = [], roles: several = [], role: single = '*' } = this.#framework;
    const own = capabilities.some(({ type }) => type === 'MULTI_ROLE') ? several : [single];
    const named = new Set([...this.#suppressed, ...roles]);
    this.#suppressed = own.filter((role) => roles.length === 0 || named.has(role));
  }

  revive(roles: readonly string[]): void {
    this.#suppressed = this.#suppressed.filter((role) => roles.length > 0 && !roles.includes(role));
  }

  update(
    framework: FrameworkInfo,
    suppressed: readonly string[],
    constraints: OfferConstraints | undefined,
  ): void {
    this.#framework = framework;
    this.#suppressed = suppressed;
    this.#constraints = constraints;
  }

  /** Returns the calls that came too late for the last SUBSCRIBE, each with its roles. */
  missedCalls(): readonly (readonly [type: string, roles: readonly string[]])[] {
    const [before, now] = [this.#suppressedBefore, this.#suppressed];
    const calls = [
      ['SUPPRESS', now.filter((role) => !before.includes(role))],
      ['REVIVE', before.filter((role) => !now.includes(role))],
    ] as const;
    return calls.filter(([, roles]) => roles.length > 0);
  }

  call(frameworkId: string | undefined): object {
    this.#suppressedBefore = this.#suppressed;
    const id = frameworkId === undefined ? undefined : { value: frameworkId };
    return {
      type: 'SUBSCRIBE',
      ...(id && { framework_id: id }),
      subscribe: {
        framework_info: { ...this.#framework, ...(id && { id }) },
        suppressed_roles: this.#alwaysSuppressed ?? this.#suppressed,
        ...(this.#constraints && { offer_constraints: this.#constraints }),
      },
    };
  }
}
