import type { Node } from '../../../../common/schema/kubeObjects.ts';
import type { AgentObject } from '../../../../common/schema/mezzoKinds.ts';
import {
  isRecent,
  limitsBorrowers,
  notReadySinceMs,
  REVOCABLE_MAX_AGE_MS,
} from '../../capacity/agents.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/**
 * Follows the nodes that have borrowers, but no actuator that can limit them.
 *
 * A borrower with requests starts only beside an actuator, which may later be removed or break. The
 * owners must not pay for that for long. But an actuator is also away while its Pod is replaced, and
 * its reports are old after an outage of the API server, so each leader waits two minutes itself.
 */
export class MissingActuators {
  readonly #sinceMs = new Map<string, number>();

  /** Records how a node with borrowers stands. Returns true once its actuator has been away too long. */
  observe(node: Node, agent: AgentObject, nowMs: number): boolean {
    const { name } = node.metadata;
    const reportedMs = timeOf(agent.status?.revocable?.observedAt) ?? -Infinity;
    // The tasks of a node that is not ready follow the rules for lost nodes.
    if (
      (limitsBorrowers(agent) && isRecent(reportedMs, nowMs)) ||
      notReadySinceMs(node) !== undefined
    ) {
      this.forget(name);
      return false;
    }
    const sinceMs = this.#sinceMs.get(name) ?? nowMs;
    this.#sinceMs.set(name, sinceMs);
    return nowMs - sinceMs >= REVOCABLE_MAX_AGE_MS;
  }

  forget(name: string): void {
    this.#sinceMs.delete(name);
  }
}
