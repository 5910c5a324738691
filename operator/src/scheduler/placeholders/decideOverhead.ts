import { minTogetherOf } from '../../../../common/model/gang.ts';
import { isWritten } from '../../../../common/model/job.ts';
import {
  amountOf,
  fits,
  isDevice,
  max,
  type Resources,
  subtract,
  times,
} from '../../../../common/model/resources.ts';
import { brokenConstraint } from '../../placement/constraints.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { HOSTNAME_LABEL, labelFor } from '../../placement/nodeTerms.ts';
import { nodeFaultFor } from '../../placement/podRules/placementRules.ts';
import type { SeenNode } from '../../placement/podRules/seen.ts';
import type { NodeDemand } from './decideNodeDemand.ts';

/** Agents that have the same room for tasks, and lose the same part of it to `perAgent` jobs. */
export interface AgentSize {
  readonly room: Resources;
  readonly perAgent: Resources;
  readonly agents: readonly {
    readonly node: SeenNode;
    readonly attributes: Parameters<typeof brokenConstraint>[1];
  }[];
}

/**
 * Returns what each placeholder must request beyond its task. An autoscaler leaves room on a new node
 * only for DaemonSets. If `perAgent` jobs make that node too small, it adds such nodes for ever.
 *
 * Example: a task needs 7 CPUs, a node has 8, and `perAgent` jobs take 2. The placeholder asks for 9.
 *
 * The overhead is added only if an existing agent shows that this happens. Otherwise it would be too
 * much, because many small tasks share one node, and the `perAgent` jobs of a future node are
 * unknown.
 */
export function decideOverhead(
  { group, count }: NodeDemand,
  sizes: readonly AgentSize[],
): Resources {
  // The members of a gang that must share one node also share its overhead.
  const together =
    labelFor(group.gang?.topologyKey ?? '') === HOSTNAME_LABEL
      ? Math.min(count, minTogetherOf(group))
      : 1;
  const needed = times(group.resources, together);
  // Only the user's own constraints count, not those derived from claims or earlier failures.
  const constraints = group.constraints.filter(isWritten);
  const taken = sizes
    .filter(({ room, perAgent }) => fits(needed, room) && !fits(needed, subtract(room, perAgent)))
    .filter(({ agents }) =>
      agents.some(
        ({ node, attributes }) =>
          nodeFaultFor(groupPlacement(group), node) === undefined &&
          brokenConstraint(constraints, attributes) === undefined,
      ),
    )
    .reduce<Resources>((largest, { perAgent }) => max(largest, perAgent), {});
  return Object.fromEntries(
    Object.entries(taken)
      .filter(([name]) => amountOf(needed, name) > 0)
      // A device cannot be divided.
      .map(([name, amount]) => [name, isDevice(name) ? amount : Math.ceil(amount / together)]),
  );
}
