import { equalJson } from '../../../common/model/hash.ts';
import { type Hold, isUsable } from '../capacity/hold.ts';
import type { World } from '../runtime/world.ts';
import { agentOfPod } from '../tasks/agentOfPod.ts';

type HoldsByAgent = ReadonlyMap<string, readonly Hold[]>;

/**
 * Finds the holds whose room must be offered again although their framework has declined it.
 * Decline filters compare only amounts, and held room can become usable while its amounts stay the
 * same.
 */
export class HoldWatch {
  #holds: HoldsByAgent = new Map();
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

  /** Returns the usable holds on each agent on which a hold or a Pod has changed since the last call. */
  takeDue(now: HoldsByAgent): readonly Hold[] {
    const due = [...now]
      .filter(([, holds]) => holds.some(({ framework }) => framework !== undefined))
      .filter(
        ([agent, holds]) => this.#touched.has(agent) || !equalJson(this.#holds.get(agent), holds),
      )
      .flatMap(([, holds]) => holds.filter(isUsable));
    this.#holds = now;
    this.#touched.clear();
    return due;
  }
}
