import { amountsText } from '../../../common/explain/phrases.ts';
import {
  amountOf,
  isEmpty,
  min,
  type Resources,
  shortfall,
  subtract,
} from '../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../common/model/result.ts';
import { taintText, untolerated } from '../../../common/model/taints.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import type { Allocation, AllocatorAgent } from '../allocator/types.ts';
import type { Overrun } from '../capacity/limits.ts';
import { freeParts, isTaken, roomBeside } from '../capacity/roomFor.ts';
import { taintsOf } from '../capacity/taintsOf.ts';
import { selectsNode } from '../placement/podRules/nodeSelector.ts';
import { readPlacement } from '../placement/podRules/placementOf.ts';
import type { AdmissionEffect } from '../tasks/admissionEffects.ts';
import type { LaunchFailure } from '../tasks/launchFailure.ts';
import { splitRevocable, type TaskView } from '../tasks/taskView.ts';

/** Returns why the admitted Pod of a framework's task may not run on the node, if it may not. */
export function decideNodeFault({ rules }: AdmissionEffect, node: Node): LaunchFailure | undefined {
  const { name, labels = {} } = node.metadata;
  const placement = readPlacement({ spec: rules }, '');
  const ofDevices = taintsOf(node).filter(({ isDevice }) => isDevice === true);
  const taint = untolerated(placement.tolerations, ofDevices);
  if (taint !== undefined)
    return unfit(
      `${name} has the taint ${taintText(taint)}, which admits only tasks that use this device; launch the task on another agent, or add spec.podTemplate.tolerations to the Framework`,
    );
  if (selectsNode(placement, { name, labels })) return undefined;
  const unmet = Object.entries(placement.nodeSelector).find(([key, text]) => labels[key] !== text);
  const rule = unmet === undefined ? 'a node affinity' : `the node selector ${unmet.join('=')}`;
  return unfit(
    `admission adds ${rule} to the task's Pod, which ${name} does not match; launch the task on an agent that does`,
  );
}

export interface AdditionInput {
  readonly task: Pick<TaskView, 'role' | 'reserved'>;
  readonly added: Resources;
  readonly agent: AllocatorAgent;
  /** The agent's allocations. They include the task as it was written. */
  readonly allocations: readonly Allocation[];
  /** Returns the limit that the task's role would exceed with more unreserved resources. */
  readonly overrunOf: (more: Resources) => Overrun | undefined;
}

/**
 * Finds room for the resources that admission adds to a task. Offered resources count as free,
 * because offers that no longer fit are rescinded. A task that runs in a reservation may use more
 * of it if unreserved resources do not suffice.
 * Output: the part of the addition that comes from reservations.
 */
export function decideAddition(input: AdditionInput): Result<Resources, LaunchFailure> {
  const { task, agent } = input;
  const { resources: added, revocable } = splitRevocable(input.added);
  const taken = input.allocations.filter(isTaken);
  const unlent = shortfall(revocable, roomBeside(agent, taken).revocable);
  if (!isEmpty(unlent)) return refuse(lackFault(input, `revocable ${amountsText(unlent)}`));
  const free = freeParts(agent, task.role, taken);
  if (unreservedFault(input, added, free.unreserved) === undefined) return ok({});
  const fromReserved = isEmpty(task.reserved) ? {} : min(added, free.reserved);
  const fault = unreservedFault(input, subtract(added, fromReserved), free.unreserved);
  return fault === undefined ? ok(fromReserved) : refuse(fault);
}

const lackFault = ({ added, agent }: AdditionInput, lacking: string): LaunchFailure =>
  unfit(
    `${additionText(added)}, and ${agent.id} lacks ${lacking} for it; leave that much of the offer unused for each task`,
  );

function unreservedFault(
  input: AdditionInput,
  needed: Resources,
  free: Resources,
): LaunchFailure | undefined {
  const lacking = shortfall(needed, free);
  if (!isEmpty(lacking)) return lackFault(input, amountsText(lacking));
  const { added, overrunOf } = input;
  const overrun = isEmpty(needed) ? undefined : overrunOf(needed);
  if (overrun === undefined) return undefined;
  const [{ resource }, { role, pool, amounts }] = [overrun, overrun.limit];
  const where = pool === undefined ? '' : ` in pool ${pool}`;
  return {
    reason: 'QuotaExceeded',
    message: `${additionText(added)}, which would exceed the limit of ${formatQuantity(resource, amountOf(amounts, resource))} ${resource} of role ${role}${where}; launch fewer or smaller tasks, or raise the Quota`,
  };
}

export const unfit = (message: string): LaunchFailure => ({ reason: 'AgentUnfit', message });

export const additionText = (added: Resources): string =>
  `admission (a webhook or a default of the namespace) adds ${amountsText(added)} to the task's Pod`;
