import { type FrameworkId, type RolePath } from '../../../common/model/ids.ts';
import {
  amountOf,
  fits,
  isEmpty,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Offer } from './types.ts';

/** Unused room is remembered for as long as the framework's filter lasts, within these bounds. */
const REMEMBER = { minMs: 300_000, maxMs: 3_600_000 };
/** Maximum number of unused sizes per framework, role and pool. Those with the most CPU are kept. */
const MAX_UNUSED = 16;

interface RoleAnswers {
  /** By pool, because a framework may decline one kind of node and need another. */
  unused: Map<string, readonly { readonly resources: Resources; readonly untilMs: number }[]>;
  revivedAtMs?: number;
  /** The resources that the framework used of the last offer of held room. */
  usedOfHold?: Resources | undefined;
}

/** Remembers how external frameworks answered their offers, which is all that shows their demand. */
export class OfferAnswers {
  readonly #clock: Clock;
  readonly #poolOf: (agent: string) => string;
  readonly #answers = new Map<FrameworkId, Map<RolePath, RoleAnswers>>();

  constructor(clock: Clock, poolOf: (agent: string) => string) {
    this.#clock = clock;
    this.#poolOf = poolOf;
  }

  /** Notes that offers of one agent and role were answered or timed out, with `left` unused. */
  note(offers: readonly Offer[], left: Resources, refuseMs = 0): void {
    const { framework, role, agent } = offers[0] as Offer;
    const answers = this.#entry(framework, role);
    if (offers.some(({ fromHold }) => !isEmpty(fromHold)))
      answers.usedOfHold = subtract(sumOf(offers.map(({ resources }) => resources)), left);
    const nowMs = this.#clock.nowMs();
    const untilMs = nowMs + Math.min(Math.max(refuseMs, REMEMBER.minMs), REMEMBER.maxMs);
    const pool = this.#poolOf(agent);
    const known = answers.unused.get(pool) ?? [];
    if (known.some((offer) => offer.untilMs >= untilMs && fits(left, offer.resources))) return;
    const unused = known
      .filter((offer) => offer.untilMs > (fits(offer.resources, left) ? untilMs : nowMs))
      .concat({ resources: left, untilMs })
      .sort((first, other) => amountOf(other.resources, 'cpus') - amountOf(first.resources, 'cpus'))
      .slice(0, MAX_UNUSED);
    answers.unused.set(pool, unused);
  }

  /** Room in which no Pod could be created counts as unused. */
  launchFailed(framework: FrameworkId, resources: Resources): void {
    for (const answers of this.#answers.get(framework)?.values() ?? [])
      answers.usedOfHold &&= subtract(answers.usedOfHold, resources);
  }

  revived(framework: FrameworkId, roles: Iterable<RolePath>): void {
    for (const role of roles)
      Object.assign(this.#entry(framework, role), {
        unused: new Map(),
        revivedAtMs: this.#clock.nowMs(),
      });
  }

  /** Forgets the answers in all roles but `kept`. */
  forget(framework: FrameworkId, kept: readonly RolePath[] = []): void {
    const byRole = this.#answers.get(framework);
    const keptRoles = new Set(kept);
    for (const role of byRole?.keys() ?? []) if (!keptRoles.has(role)) byRole?.delete(role);
    if (byRole?.size === 0) this.#answers.delete(framework);
  }

  /** Forgets the answer to the last held room. Call it before further room is held. */
  expectHold(framework: FrameworkId, role: RolePath): void {
    const answers = this.#answers.get(framework)?.get(role);
    if (answers !== undefined) answers.usedOfHold = undefined;
  }

  of(framework: FrameworkId, role: RolePath): Readonly<Omit<RoleAnswers, 'unused'>> {
    return this.#answers.get(framework)?.get(role) ?? {};
  }

  /** Returns the sizes that the framework has recently left unused in a pool. */
  unusedIn(framework: FrameworkId, role: RolePath, pool: string): readonly Resources[] {
    const unused = this.#answers.get(framework)?.get(role)?.unused.get(pool) ?? [];
    const nowMs = this.#clock.nowMs();
    return unused.filter((offer) => offer.untilMs > nowMs).map((offer) => offer.resources);
  }

  #entry(framework: FrameworkId, role: RolePath): RoleAnswers {
    const byRole = this.#answers.get(framework) ?? new Map<RolePath, RoleAnswers>();
    const answers: RoleAnswers = byRole.get(role) ?? { unused: new Map() };
    this.#answers.set(framework, byRole.set(role, answers));
    return answers;
  }
}
