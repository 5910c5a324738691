import { amountOf, type Resources } from '../../../../common/model/resources.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { isLendingLimit, type LendingLimit } from '../../../../common/schema/lendingLimit.ts';
import type { AgentObject } from '../../../../common/schema/mezzoKinds.ts';
import { isRecent, revocableTarget } from '../../capacity/agents.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/** Messages that explain why no CPU is lent, with the remedy if something is wrong. */
const LIMIT_MESSAGES = {
  noData: 'the node agent has just started',
  staleData:
    "the node agent cannot measure the Pods of the node; see its log, and agent.cgroupRoot in the chart's values",
  missedSample: 'the node agent has just missed a measurement',
  warmingUp: 'the node agent is warming up: it measures usage for a minute before lending CPU',
  slack:
    'the Pods need the CPU that they requested; unrequested CPU is already offered to all tiers',
  machine: 'the node is busy: all its CPU is in use or held back for load spikes',
  ceiling: 'the node agent is configured to lend no CPU (--max-revocable-percent)',
  growth: 'CPU has just become idle; some will be lent if it stays idle',
  pressure: 'the node is under CPU pressure: a Pod is waiting for CPU',
  actuator: 'the actuator does not allow lending; see its log',
  noActuator: "the actuator is not reporting; check the actuator container in the node agent's Pod",
  noCgroups:
    "the actuator cannot find the revocable Pods; set agent.cgroupRoot in the chart's values to the cgroupRoot of the kubelet",
  notBestEffort:
    'a webhook has added requests to a revocable Pod, so it competes with non-revocable Pods; exclude Pods with the label mezzo.dev/tier=revocable from the webhook',
  noSignal:
    'the kernel does not report CPU pressure (PSI), so the actuator cannot protect non-revocable Pods; boot the kernel with psi=1',
  noOperator:
    'the actuator cannot reach the operator to get the list of revocable Pods; see the log of the actuator',
  secondAgent: 'two actuators run on the node; remove one',
  cannotLimit:
    "the actuator is not permitted to write CPU limits; see its log, and agent.actuator.hostCgroups in the chart's values",
  memoryShort: 'the node is short of memory',
  ownersNeedCpu: 'owners need their CPU, so the revocable Pods are limited',
  stopped: 'the actuator is being stopped',
  limitsLeft:
    'Pods still have the CPU limits of an actuator that was removed; enable it again, or run it once with --lift-limits',
} as const satisfies Record<LendingLimit, string>;

export interface LendingFacts {
  readonly node: Node;
  readonly agent: AgentObject;
  /** Revocable resources that tasks on the node have borrowed. */
  readonly borrowed: Resources;
  readonly nowMs: number;
}

/** Returns the Lending condition: how much idle CPU the node lends, or why it lends none. */
export function lendingCondition(facts: LendingFacts): ConditionValue {
  const { node, agent, borrowed, nowMs } = facts;
  const { cpuMillis, memoryBytes } = revocableTarget(node, agent, nowMs);
  const borrowedMillis = amountOf(borrowed, 'cpus');
  const inUse = borrowedMillis > 0 ? `; tasks have borrowed ${borrowedMillis}m` : '';
  if (cpuMillis > 0) {
    const memory = memoryBytes > 0 ? ` and ${Math.floor(memoryBytes / 2 ** 20)} MiB of memory` : '';
    const message = `${cpuMillis}m of idle CPU${memory} may be lent${inUse}`;
    return { type: 'Lending', status: 'True', reason: 'IdleCpu', message };
  }
  const { reason, message } = refusalOf(facts);
  return { type: 'Lending', status: 'False', reason, message: `${message}${inUse}` };
}

function refusalOf({ agent: { spec, status }, nowMs }: LendingFacts): {
  readonly reason: string;
  readonly message: string;
} {
  if (spec?.overcommit?.enabled === false || spec?.overcommit?.maxRevocableCpuPercent === 0)
    return { reason: 'Disabled', message: 'lending is disabled by spec.overcommit' };
  const observedMs = timeOf(status?.revocable?.observedAt);
  if (observedMs === undefined)
    return {
      reason: 'NoNodeAgent',
      message:
        "no node agent has reported from the node; check its Pod on that node, and agent.enabled in the chart's values",
    };
  if (!isRecent(observedMs, nowMs))
    return observedMs > nowMs
      ? {
          reason: 'ClockAhead',
          message: 'the clock of the node is more than 2 minutes ahead; synchronize it',
        }
      : {
          reason: 'NoRecentReport',
          message: 'the node agent has not reported for 2 minutes; see the log of its Pod',
        };
  const limit = status?.revocable?.limitedBy ?? '';
  return isLendingLimit(limit)
    ? {
        reason: `${limit.charAt(0).toUpperCase()}${limit.slice(1)}`,
        message: LIMIT_MESSAGES[limit],
      }
    : { reason: 'NothingIdle', message: 'the node agent reports no CPU to lend; see its log' };
}
