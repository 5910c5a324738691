import type { SchedulerClient } from '../schedulerClient.ts';
import type { AttributeConstraint, FrameworkInfo, OfferConstraints } from '../wire.ts';

/**
 * Adds excluded hosts to the program's offer constraints, and sends them with the capabilities that
 * its tasks need by now. Both last over reconnections.
 */
export class Exclusion {
  readonly #client: SchedulerClient;
  readonly #framework: () => FrameworkInfo;
  readonly #own: OfferConstraints;
  /** Undefined while the master's state is unknown. */
  #sent: string | undefined;

  constructor(client: SchedulerClient, framework: () => FrameworkInfo, own?: OfferConstraints) {
    this.#client = client;
    this.#framework = framework;
    this.#own = own ?? { role_constraints: {} };
    this.#sent = this.#textOf([]);
  }

  /** Returns true if it has sent a change, which also ends a suppression. */
  async set(hostnames: readonly string[]): Promise<boolean> {
    const text = this.#textOf(hostnames);
    if (text === this.#sent) return false;
    this.#sent = undefined;
    await this.#client.updateFramework(this.#framework(), [], this.#without(hostnames));
    this.#sent = text;
    return true;
  }

  #textOf(hostnames: readonly string[]): string {
    return JSON.stringify([hostnames.toSorted(), this.#framework().capabilities]);
  }

  #without(hostnames: readonly string[]): OfferConstraints {
    if (hostnames.length === 0) return this.#own;
    const { role = '*' } = this.#framework();
    const added = hostnames.map(
      (value): AttributeConstraint => ({
        selector: { pseudoattribute_type: 'HOSTNAME' },
        predicate: { text_not_equals: { value } },
      }),
    );
    const groups = (
      this.#own.role_constraints[role]?.groups ?? [{ attribute_constraints: [] }]
    ).map((group) => ({ attribute_constraints: [...group.attribute_constraints, ...added] }));
    return { role_constraints: { [role]: { groups } } };
  }
}
