import type { FrameworkId } from '../../../common/model/ids.ts';
import type { AgentBook } from './agentBook.ts';

export interface InverseOffer {
  readonly framework: FrameworkId;
  readonly agent: AgentBook['id'];
}

/** Tracks which frameworks have received an inverse offer for which agent. */
export class InverseOffers {
  readonly #asked = new Map<AgentBook['id'], Set<FrameworkId>>();

  /**
   * Clears an agent's record, so that its frameworks get new inverse offers. Called when the agent
   * is removed or its maintenance window changes.
   */
  forget(agent: AgentBook['id']): void {
    this.#asked.delete(agent);
  }

  /**
   * If the agent has scheduled unavailability, creates one inverse offer for each active framework
   * that has resources there.
   */
  ask(book: AgentBook, active: ReadonlySet<FrameworkId>): readonly InverseOffer[] {
    if (book.unavailability === undefined) return [];
    const asked = this.#asked.get(book.id) ?? new Set();
    this.#asked.set(book.id, asked);
    const there = new Set(book.rows().map((row) => row.framework));
    return [...there].flatMap((framework) => {
      if (!active.has(framework) || asked.has(framework)) return [];
      asked.add(framework);
      return [{ framework, agent: book.id }];
    });
  }
}
