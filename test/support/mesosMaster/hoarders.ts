import type { FrameworkId, RolePath } from '../../../common/model/ids.ts';
import { isEmpty } from '../../../common/model/resources.ts';
import type { AgentBook } from './agentBook.ts';

/** Tracks the frameworks that have left an offer unanswered for too long, and in which roles. */
export class Hoarders {
  #roles: ReadonlyMap<FrameworkId, readonly RolePath[]> = new Map();

  rolesOf(framework: FrameworkId): readonly RolePath[] {
    return this.#roles.get(framework) ?? [];
  }

  /** Recomputes the hoarders from the outstanding offers made before `limitMs`. */
  update(agents: readonly AgentBook[], limitMs: number): void {
    const old = agents
      .flatMap((book) => book.rows())
      .filter((row) => !isEmpty(row.offered) && row.offeredAtMs < limitMs);
    const byFramework = [...Map.groupBy(old, (row) => row.framework)];
    this.#roles = new Map(byFramework.map(([id, rows]) => [id, rows.map((row) => row.role)]));
  }
}
