import { LENDING_FAULTS } from '../../../../common/model/agentMessages.ts';
import { amountOf, max, type Resources, resources } from '../../../../common/model/resources.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { isLendingLimit, type LendingLimit } from '../../../../common/schema/lendingLimit.ts';
import type { AgentObject } from '../../../../common/schema/mezzoKinds.ts';
import { isRecent, revocableTarget } from '../../capacity/agents.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { timeOf } from '../../tasks/podTimes.ts';

export interface LendingFacts {
  readonly node: Node;
  readonly agent: AgentObject;
  /** Revocable resources that tasks on the node have borrowed. */
  readonly borrowed: Resources;
  readonly nowMs: number;
}

export interface Lending {
  /**
   * The revocable capacity that the node publishes: what it may lend or what tasks have borrowed,
   * whichever is larger. A restarted kubelet re-admits running Pods against the published amount,
   * and would fail the newest Pods if they had borrowed more.
   */
  readonly published: Resources;
  /** How much idle CPU the node lends, or why it lends none. */
  readonly condition: ConditionValue;
}

/** Decides what a node lends, from the node agent's estimate and the Agent's spec. */
export function decideLending(facts: LendingFacts): Lending {
  const { cpuMillis, memoryBytes } = revocableTarget(facts.node, facts.agent, facts.nowMs);
  const target = resources({ cpus: cpuMillis, mem: memoryBytes });
  return { published: max(target, facts.borrowed), condition: conditionOf(facts, target) };
}

function conditionOf(facts: LendingFacts, target: Resources): ConditionValue {
  const [cpuMillis, memoryBytes] = [amountOf(target, 'cpus'), amountOf(target, 'mem')];
  const borrowedMillis = amountOf(facts.borrowed, 'cpus');
  const inUse = borrowedMillis > 0 ? `; revocable Pods have requested ${borrowedMillis}m` : '';
  if (cpuMillis > 0) {
    const memory = memoryBytes > 0 ? ` and ${Math.floor(memoryBytes / 2 ** 20)} MiB of memory` : '';
    const message = `${cpuMillis}m of idle CPU${memory} may be offered${inUse}`;
    return { type: 'Lending', status: 'True', reason: 'IdleCpu', message };
  }
  const reason = refusalOf(facts);
  return { type: 'Lending', status: 'False', reason, message: `${LENDING_FAULTS[reason]}${inUse}` };
}

function refusalOf({ agent: { spec, status }, nowMs }: LendingFacts): keyof typeof LENDING_FAULTS {
  if (spec?.overcommit?.enabled === false || spec?.overcommit?.maxRevocableCpuPercent === 0)
    return 'Disabled';
  const observedMs = timeOf(status?.revocable?.observedAt);
  if (observedMs === undefined) return 'NoNodeAgent';
  if (!isRecent(observedMs, nowMs)) return observedMs > nowMs ? 'ClockAhead' : 'NoRecentReport';
  const limit = status?.revocable?.limitedBy ?? '';
  return isLendingLimit(limit)
    ? (`${limit.charAt(0).toUpperCase()}${limit.slice(1)}` as Capitalize<LendingLimit>)
    : 'NothingIdle';
}
