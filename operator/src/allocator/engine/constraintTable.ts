import type { RoleConstraints } from '../../../../common/model/offerConstraints.ts';
import { meetsConstraints } from '../offerConstraints.ts';
import type { AllocatorAgent } from '../types.ts';
import type { AgentTable } from './agentTable.ts';

const UNKNOWN = 0;
const ADMITTED = 1;
const REFUSED = 2;

/**
 * Caches which agents satisfy each framework's offer constraints. An agent's result is valid until
 * the agent's attributes change.
 */
export class ConstraintTable {
  readonly #agents: AgentTable;
  /**
   * Cached results, by constraints and then by agent. An entry is dropped together with its
   * framework.
   */
  readonly #verdicts = new Map<RoleConstraints, Uint8Array>();

  constructor(agents: AgentTable) {
    this.#agents = agents;
  }

  admits(constraints: RoleConstraints, agent: number): boolean {
    let verdicts = this.#verdicts.get(constraints);
    if (verdicts === undefined || agent >= verdicts.length) {
      const grown = new Uint8Array(Math.max(agent + 1, this.#agents.rowCount));
      if (verdicts !== undefined) grown.set(verdicts);
      verdicts = grown;
      this.#verdicts.set(constraints, verdicts);
    }
    const known = verdicts[agent] as number;
    if (known !== UNKNOWN) return known === ADMITTED;
    const isAdmitted = meetsConstraints(this.#agents.facts[agent] as AllocatorAgent, constraints);
    verdicts[agent] = isAdmitted ? ADMITTED : REFUSED;
    return isAdmitted;
  }

  /** Call this when an agent's attributes change, or when its row is reused for another agent. */
  forgetAgent(agent: number): void {
    for (const verdicts of this.#verdicts.values())
      if (agent < verdicts.length) verdicts[agent] = UNKNOWN;
  }

  forget(constraints: RoleConstraints): void {
    this.#verdicts.delete(constraints);
  }
}
