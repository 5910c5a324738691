import { equalJson } from '../../../common/model/hash.ts';
import type { RolePath } from '../../../common/model/ids.ts';
import { type Hold, isUsable } from '../capacity/hold.ts';
import type { World } from '../runtime/world.ts';
import { agentOfPod } from '../tasks/agentOfPod.ts';

type HoldsByAgent = ReadonlyMap<string, readonly Hold[]>;

/**
 * Finds the holds whose room must be offered again although the job scheduler has declined it.
 * Decline filters compare only amounts, and held room can become usable while its amounts stay the
 * same.
 */
export class HoldWatch {
  #holds: HoldsByAgent = new Map();
  #roles: ReadonlySet<RolePath> = new Set();
  readonly #nudged = new Set<RolePath>();
  /** Agents with holds on which a Pod has changed. The Pod may have freed a port or a Pod slot. */
  readonly #touched = new Set<string>();

  constructor(pods: World['pods']) {
    pods.subscribe(({ object }) => {
      const agent = agentOfPod(object);
      if (agent !== undefined && this.#holds.has(agent)) this.#touched.add(agent);
    });
  }

  /** Whether the last cycle knew any hold. */
  get hasHolds(): boolean {
    return this.#holds.size > 0;
  }

  /** Makes the holds of a role due. Returns false if the role has none. */
  nudge(role: RolePath): boolean {
    if (!this.#roles.has(role)) return false;
    this.#nudged.add(role);
    return true;
  }

  /**
   * Returns the holds that are due since the last call: those of nudged roles, and all former and
   * present holds of each agent on which a hold or a Pod has changed.
   */
  takeDue(now: HoldsByAgent): readonly Hold[] {
    const before = this.#holds;
    const due = [...new Set([...before.keys(), ...now.keys()])].flatMap((agent) => {
      const [former = [], holds = []] = [before.get(agent), now.get(agent)];
      return this.#touched.has(agent) || !equalJson(former, holds)
        ? [...former, ...holds]
        : holds.filter(({ role }) => this.#nudged.has(role));
    });
    this.#holds = now;
    this.#roles = new Set([...now.values()].flat().map(({ role }) => role));
    this.#nudged.clear();
    this.#touched.clear();
    // The filters of an external framework yield only to room that is ready for it.
    return due.filter(
      (hold) =>
        hold.framework === undefined || (isUsable(hold) && now.get(hold.agent)?.includes(hold)),
    );
  }
}
