import type { FrameworkId } from '../../../common/model/ids.ts';
import type { AgentBook } from './agentBook.ts';

export interface InverseOffer {
  readonly framework: FrameworkId;
  readonly agent: AgentBook['id'];
}

/** Who was asked to leave which agent. */
export class InverseOffers {
  readonly #asked = new Map<AgentBook['id'], Set<FrameworkId>>();

  /** The agent's window changed, or it is gone: whoever is there is asked anew. */
  forget(agent: AgentBook['id']): void {
    this.#asked.delete(agent);
  }

  /** Asks every active framework that has something on an agent which will be unavailable to leave it, once. */
  ask(book: AgentBook, active: ReadonlySet<FrameworkId>): readonly InverseOffer[] {
    if (book.unavailability === undefined) return [];
    const asked = this.#asked.get(book.id) ?? new Set();
    this.#asked.set(book.id, asked);
    const there = new Set(book.rows().map((one) => one.framework));
    return [...there].flatMap((framework) => {
      if (!active.has(framework) || asked.has(framework)) return [];
      asked.add(framework);
      return [{ framework, agent: book.id }];
    });
  }
}
