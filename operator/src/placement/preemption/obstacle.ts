import type { TaskGroup } from '../../../../common/model/job.ts';
import { amountOf, type Resources } from '../../../../common/model/resources.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { checksReading, failedCheck, type Sentence, sentenceOf } from '../fitChecks.ts';
import { type QuotaVeto, quotaVeto, requestOn } from '../quotaChecks.ts';
import { seenPodOf } from '../seenPod.ts';
import type { Forecast } from './forecast.ts';

/** The first check that keeps a task from an agent, and the tasks whose end can change that. */
export interface Obstacle {
  /** The veto of the check. */
  readonly code: string;
  /** Obstacles with the same id are eased by the same tasks on other agents. */
  readonly id: string;
  readonly sentence: Sentence;
  /** Set if only tasks of this role and its sub-roles can help from other agents. */
  readonly limitOf?: string | undefined;
  readonly isEasedBy: (task: TaskView) => boolean;
  readonly isFutile?: (task: TaskView) => boolean;
  /** The amounts by which a victim's help is measured. */
  readonly lacks: Resources;
  /** Where such tasks are: on the agent, anywhere, or on the agents that share a node label. */
  readonly reach: 'agent' | 'cluster' | { readonly label: string };
}

const CHECKS = checksReading('agent', 'resources', 'podCount', 'otherPods');

/** The vetoes that other Pods cause in a topology domain. Their detail is the topology key. */
const IN_DOMAIN: ReadonlySet<string> = new Set([
  'PodAntiAffinity',
  'AvoidedByPods',
  'TopologySpread',
]);

/** Returns what keeps one more task of the group from the agent, or undefined if it fits. */
export function obstacleOn(
  forecast: Forecast,
  group: TaskGroup,
  agent: AllocatorAgent,
  { ignoresSpread = false } = {},
): Obstacle | undefined {
  const context = forecast.contextOf(group);
  const host = forecast.hostFor(agent, group);
  const check = failedCheck(host, context, CHECKS);
  const code = check?.veto(host, context);
  if (
    check === undefined ||
    code === undefined ||
    (ignoresSpread && code.startsWith('TopologySpread'))
  ) {
    const veto = quotaVeto(forecast.quota, requestOn(host, group));
    if (veto === undefined) return undefined;
    const sentence = 'sentence' in veto ? veto.sentence : atLimit(veto, group);
    // A task that leaves a reservation here lets the new task use it, which no quota is charged for.
    const freesReserved = (task: TaskView): boolean =>
      task.agent === agent.id && amountOf(task.reserved, veto.resource) > 0;
    return {
      code: veto.code,
      limitOf: veto.limitOf,
      id: `${veto.code} ${veto.limitOf} ${veto.resource}`,
      sentence,
      isEasedBy: (task) => freesReserved(task) || veto.isEasedBy(forecast.charged(task)),
      isFutile: (task) => !freesReserved(task) && veto.isFutile?.(task) === true,
      lacks: { [veto.resource]: amountOf(group.resources, veto.resource) },
      reach: 'cluster',
    };
  }
  const [name = '', detail = ''] = code.split(':');
  const lacks = check.lacks?.(host, group) ?? {};
  const easing = {
    agent: () => false,
    podCount: () => true,
    resources: (task: TaskView) => amountOf(task.resources, detail) > 0,
    otherPods: (task: TaskView) =>
      (name === 'HostPort' || IN_DOMAIN.has(name)) &&
      context.rules?.conflictsWith(seenPodOf(task.pod)) === true,
  }[check.reads];
  const reach = IN_DOMAIN.has(name) ? { label: detail } : 'agent';
  return { code, id: code, sentence: sentenceOf(code), isEasedBy: easing, lacks, reach };
}

function atLimit({ code, limitOf, resource }: QuotaVeto, { tier }: TaskGroup): Sentence {
  const limit = `the ${resource} limit of role ${limitOf}${code === 'TierLimit' ? ` for tier ${tier}` : ''}`;
  return [`has room only beyond ${limit}`, `have room only beyond ${limit}`];
}

/** Whether stopping a task can cause the obstacle, so that fewer victims may avoid it. */
export const mayBeCausedByVictims = ({ code }: Obstacle): boolean =>
  /^(PodAffinity|TopologySpread|HeldForGuarantee)/.test(code);
