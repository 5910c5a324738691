import { equalJson } from '../../../common/model/hash.ts';
import type { RolloutState } from './decideRolloutState.ts';
import { replicasOf } from './guestBook.ts';
import type { ReadTools } from './guestTools.ts';

export interface RolloutEntry extends RolloutState {
  /** The result of `whyNoTurn` at the last update. */
  readonly why: string | undefined;
}

/** The `RolloutState` of each service that rolls out, and whose turn it is in each role. */
export class RolloutTurns {
  readonly #options: ReadTools;
  /** By the key of the owner. */
  readonly #states = new Map<string, RolloutEntry>();
  /** By role. */
  readonly #pauses = new Map<RolloutState['role'], RolloutState['pause']>();

  constructor(options: ReadTools) {
    this.#options = options;
  }

  stateOf(service: string): RolloutEntry | undefined {
    return this.#states.get(service);
  }

  /**
   * Returns true if the rights of the service have changed. A service that waits is updated every few
   * seconds, so it also notices here that a turn or a pause has ended.
   */
  update(service: string, state: RolloutState): boolean {
    const { role } = state;
    const rights = () => {
      const { size, stalledReplicas, why } = this.#states.get(service) ?? {};
      return [size, stalledReplicas, why === undefined];
    };
    const before = rights();
    if (state.pause && state.pause.untilMs > (this.#pauses.get(role)?.untilMs ?? 0))
      this.#pauses.set(role, state.pause);
    const why = state.needsTurn ? this.#waitIn(role, service) : undefined;
    if (state.size === 0) this.#states.delete(service);
    else this.#states.set(service, { ...state, why });
    return !equalJson(before, rights());
  }

  /** Says why the extra Pod of a service may not exceed its role's share now. */
  whyNoTurn(service: string): string | undefined {
    const state = this.#states.get(service);
    return state?.needsTurn ? this.#waitIn(state.role, service) : undefined;
  }

  /** Counts the Pods itself, because the state of a service is older than the start of its extra Pod. */
  #waitIn(role: RolloutState['role'], service: string): string | undefined {
    const { world, clock } = this.#options;
    const pause = this.#pauses.get(role);
    if (pause && pause.untilMs > clock.nowMs()) return pause.why;
    this.#pauses.delete(role);
    for (const [key, { role: other, mayHaveTurn, size }] of this.#states) {
      if (other !== role || key === service || !mayHaveTurn) continue;
      if (replicasOf(world, key).staying.length === size)
        return `only one rollout at a time may exceed the fair share of role ${role}, and ${key} has the turn`;
    }
    return undefined;
  }
}
