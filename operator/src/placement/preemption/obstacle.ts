import type { TaskGroup } from '../../../../common/model/job.ts';
import { amountOf, type Resources } from '../../../../common/model/resources.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { checksReading, failedCheck } from '../fitChecks.ts';
import { type QuotaVeto, quotaVeto, requestOn } from '../quotaChecks.ts';
import { seenPodOf } from '../seenPod.ts';
import { type Sentence, sentenceOf, type Veto, type VetoCode, vetoText } from '../vetoes.ts';
import type { Forecast } from './forecast.ts';

/**
 * The first check that a task fails on an agent, and the running tasks whose end can change that.
 */
export interface Obstacle {
  readonly veto: Veto;
  /** True if victims could remove the obstacle, but more of them than one task may have. */
  readonly needsTooMany?: boolean;
  /** If two obstacles have the same id, the same victims on other agents help to remove them. */
  readonly id: string;
  readonly sentence: Sentence;
  /** The role whose limit is in the way. On other agents, only tasks within that role can help. */
  readonly limitOf?: string | undefined;
  /** Whether the end of the task helps to remove the obstacle. */
  readonly isEasedBy: (task: TaskView) => boolean;
  /** Whether stopping the task is useless, because its room would be kept for a guarantee. */
  readonly isFutile?: (task: TaskView) => boolean;
  /** The missing resources. The search prefers victims that free more of them. */
  readonly lacks: Resources;
  /**
   * Where helpful victims can be: on the agent, anywhere, or on agents with the same value of a
   * label.
   */
  readonly reach: 'agent' | 'cluster' | { readonly label: string };
}

const CHECKS = checksReading('agent', 'resources', 'podCount', 'otherPods');

/** The vetoes that other Pods cause in a topology domain. Their detail is the topology key. */
const IN_DOMAIN: ReadonlySet<VetoCode> = new Set([
  'PodAntiAffinity',
  'AvoidedByPods',
  'TopologySpread',
]);

/**
 * Returns the first obstacle for one more task of the group on the agent, or undefined if the task
 * fits. With `ignoresSpread`, a broken topology spread constraint is no obstacle.
 */
export function obstacleOn(
  forecast: Forecast,
  group: TaskGroup,
  agent: AllocatorAgent,
  { ignoresSpread = false } = {},
): Obstacle | undefined {
  const context = forecast.contextOf(group);
  const host = forecast.hostFor(agent, group);
  const check = failedCheck(host, context, CHECKS);
  const failed = check?.veto(host, context);
  if (
    check === undefined ||
    failed === undefined ||
    (ignoresSpread && failed.code === 'TopologySpread')
  ) {
    const veto = quotaVeto(forecast.quota, requestOn(host, group));
    if (veto === undefined) return undefined;
    const sentence = veto.summary === undefined ? sentenceOf(veto) : atLimit(veto, group);
    // If a victim frees reserved resources on this agent, the new task can use them. That helps,
    // because the use of reserved resources needs no further quota.
    const freesReserved = (task: TaskView): boolean =>
      task.agent === agent.id && amountOf(task.reserved, veto.resource) > 0;
    return {
      veto,
      limitOf: veto.limitOf,
      id: `${vetoText(veto)} ${veto.limitOf} ${veto.resource}`,
      sentence,
      isEasedBy: (task) => freesReserved(task) || veto.isEasedBy(forecast.charged(task)),
      isFutile: (task) => !freesReserved(task) && veto.isFutile?.(task) === true,
      lacks: { [veto.resource]: amountOf(group.resources, veto.resource) },
      reach: 'cluster',
    };
  }
  const { code, detail = '' } = failed;
  const lacks = check.lacks?.(host, group) ?? {};
  const easing = {
    agent: () => false,
    podCount: () => true,
    resources: (task: TaskView) => amountOf(task.resources, detail) > 0,
    otherPods: (task: TaskView) =>
      (code === 'HostPort' || IN_DOMAIN.has(code)) &&
      context.rules?.conflictsWith(seenPodOf(task.pod)) === true,
  }[check.reads];
  const reach = IN_DOMAIN.has(code) ? { label: detail } : 'agent';
  return {
    veto: failed,
    id: vetoText(failed),
    sentence: sentenceOf(failed),
    isEasedBy: easing,
    lacks,
    reach,
  };
}

function atLimit({ code, limitOf, resource }: QuotaVeto, { tier }: TaskGroup): Sentence {
  const limit = `the ${resource} limit of role ${limitOf}${code === 'TierLimit' ? ` for tier ${tier}` : ''}`;
  return [`has room only beyond ${limit}`, `have room only beyond ${limit}`];
}

/** Whether removing a victim can create this obstacle. If so, other victims may avoid it. */
export const mayBeCausedByVictims = ({ veto: { code } }: Obstacle): boolean =>
  code === 'PodAffinity' || code === 'TopologySpread' || code === 'HeldForGuarantee';

/** The part of an obstacle that is reported if no victim removes it. */
export type Failure = Pick<Obstacle, 'veto' | 'sentence' | 'needsTooMany'>;
