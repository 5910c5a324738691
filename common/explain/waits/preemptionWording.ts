import type { EvictionRuleName } from '../../model/causes/evictionRule.ts';
import type {
  EvictionBlocker,
  MoveHindrance,
  PreemptionCause,
  WaitCauseOf,
} from '../../model/causes/waitCause.ts';
import { NAMESPACE_TIER } from '../../model/guest.ts';
import { isoTime } from '../../model/timestamps.ts';
import { MAX_MOVED, MAX_MOVED_PER_INSTANCE } from '../../schema/crd/moves.ts';
import { formatResources } from '../../schema/quantity.ts';
import { nameRules } from '../evictionRules.ts';
import { inPool, LIMIT_PRODUCTION, MAX_NAMED, shortList } from '../phrases.ts';
import { describeRefusingNodes } from '../vetoes.ts';
import type { Wording } from '../wording.ts';
import type { Context } from './context.ts';

const NO_HELP = 'preemption would not help';
const MIGHT_FREE = 'other tasks might free capacity, but';

export const PREEMPTION_WORDING: Wording<PreemptionCause, Context> = {
  StoppingVictims({ count, later, nodes, untilMs, rules }) {
    const grace = untilMs === undefined ? '' : `, with a grace period until ${isoTime(untilMs)}`;
    const more = later === 0 ? '' : `, and ${later} more later`;
    return `${tasksAre(count)} being stopped to free capacity on ${nodes.join(', ')}${grace}${more}${byRules(rules)}`;
  },
  MovingTasks: ({ count, nodes }) =>
    `${tasksAre(count)} being moved to free capacity on ${nodes.join(', ')}`,
  ReservingCapacity({ nodes, untilMs }) {
    const when =
      untilMs === undefined
        ? ''
        : `, for a start by ${isoTime(untilMs)} at the latest unless more important work takes it`;
    return `capacity is being reserved on ${nameNodes(nodes)} as other tasks end${when}`;
  },
  ReservedForGang: ({ nodes }) => `capacity for the gang is reserved on ${nameNodes(nodes)}`,
  OnlySomeServed: ({ count, total }) =>
    `Mezzo is freeing capacity for only ${count} of the ${total} waiting instances`,
  RoleMayNotPreempt: ({ role, untilMs }) =>
    untilMs === undefined
      ? `${MIGHT_FREE} role ${role} may not preempt (spec.preemption.enabled of its Role)`
      : `${MIGHT_FREE} role ${role} may not preempt until ${isoTime(untilMs)} (spec.preemption.delaySeconds of its Role)`,
  TaskNeverPreempts: ({ message }) => `${MIGHT_FREE} ${message}`,
  PreemptionBlocked: ({ blocker, isFurther, rules }) =>
    `${isFurther ? 'it is also' : 'preemption is'} blocked ${describeBlocker(blocker)}${byRules(rules)}`,
  NoVictimsInBudgets({ blocker, rules }) {
    const limited = blocker === undefined ? '' : `: it is limited ${describeBlocker(blocker)}`;
    return `preemption has found no victims within the disruption budgets${limited}${byRules(rules)}`;
  },
  VictimsLeaveGuarantee: ({ veto }) =>
    `other evictions would leave too little for the guarantee of role ${veto.detail}`,
  PreemptionPaused: ({ untilMs, count, lastEnd }) =>
    `preemption pauses until ${isoTime(untilMs)} after ${count} attempts; the last one ended because ${lastEnd}`,
  NoNodeEvenWhenEmpty: () =>
    `${NO_HELP}: no node could run the task even if all tasks of Mezzo were stopped`,
  ObstaclesRemain({ obstacles }, { subject }) {
    const texts = obstacles.map((nodes) => describeRefusingNodes(nodes, subject));
    return `${NO_HELP}: even without the tasks that it may preempt, ${texts.join(' and ')}`;
  },
  TooLittleWouldComeFree: () => `${NO_HELP}: too little capacity would come free`,
  NoLowerRank: ({ role }) =>
    `${NO_HELP}: no running task has a lower tier, or a lower priority in role ${role}${byRules(['HigherTier', 'HigherPriority'])}`,
  LowerPrioritiesProtected: ({ role }, { task }) =>
    `tasks of role ${role} with a lower priority are not preempted while they are within its guarantee, base share or fair share and this ${task} would be beyond it; make the ${task} smaller, or stop those tasks${byRules(['HigherPriority'])}`,
  ReclaimPaced: () =>
    'reclaim for fair shares has reached its limit of tasks per minute, and continues after a pause',
  ReclaimAwaitsFrameworks: () =>
    'reclaim for fair shares pauses for up to a minute, until the frameworks have told the new leader what they wait for',
  GangWaits(cause, context) {
    const { count, hasRunningMembers, onePool, topologyKey } = cause;
    const instances = `${count}${hasRunningMembers ? ' more' : ''} ${count === 1 ? 'instance' : 'instances'}`;
    const bounds = [onePool && ONE_POOL[onePool], topologyKey].filter(Boolean);
    const where = bounds.length === 0 ? '' : ` within one ${bounds.join(' and one ')}`;
    return `the gang waits until there is enough capacity and quota for ${instances}${where}${describeGangLack(cause, context)}`;
  },
  NoMoveHelps: ({ hindrance: { kind, detail = '' } }, context) => HINDRANCES[kind](detail, context),
  MovesPaused: ({ untilMs, lastEnd }) =>
    `moves pause until ${isoTime(untilMs)}; the last one ended because ${lastEnd}`,
};

const tasksAre = (count: number): string => `${count} ${count === 1 ? 'task is' : 'tasks are'}`;

const nameNodes = (nodes: readonly string[]): string =>
  shortList(nodes, MAX_NAMED) + (nodes.length > MAX_NAMED ? ' nodes' : '');

const byRules = (rules: readonly EvictionRuleName[]): string =>
  rules.length === 0 ? '' : ` (${nameRules(rules)})`;

/** Completes "preemption is blocked …" with the cause and the remedy. */
function describeBlocker(blocker: EvictionBlocker): string {
  switch (blocker.kind) {
    case 'DisruptionBudget':
      return blocker.message;
    case 'Rollout':
      return `by the rollout of ${blocker.service}, whose extra Pod ${blocker.extraPod} keeps its capacity until it has replaced an old Pod, or has run for minRunSeconds`;
    case 'Contest':
      return `until ${isoTime(blocker.untilMs)} by Pod ${blocker.pod}, whose workload has lost and reclaimed its capacity in turn since ${isoTime(blocker.sinceMs)}; give role ${blocker.waitingRole} a guarantee, or add capacity`;
    case 'EssentialPods': {
      const { pod, namespace, why, withinShare } = blocker;
      const share = withinShare ? ` and is within the fair share of role ${withinShare.role}` : '';
      const guarantee = withinShare ? `give role ${withinShare.waitingRole} a guarantee, ` : '';
      const remedy = {
        limitProduction: `${LIMIT_PRODUCTION},`,
        relaxBudget: 'relax that budget',
        labelNamespace: `allow their eviction with the label ${NAMESPACE_TIER}=preemptible on namespace ${namespace},`,
      }[blocker.remedy];
      return `by Pods that are essential, such as ${pod}, which ${why}${share}; ${guarantee}${remedy} or add capacity`;
    }
  }
}

const ONE_POOL = { gang: 'pool', part: 'pool per part' } as const;

function describeGangLack({ limit, obstacle }: WaitCauseOf<'GangWaits'>, context: Context): string {
  if (limit !== undefined)
    return `, and the Quota of role ${limit.role} leaves too little ${limit.resource}${inPool(limit.pool)} now`;
  if (obstacle === undefined) return '';
  const size = Object.entries(formatResources(obstacle.member ?? {})).map((pair) => pair.join(' '));
  const member = obstacle.member ? ` for a member of ${size.join(', ') || 'no requests'}` : '';
  return `: beside the instances that fit, ${describeRefusingNodes(obstacle, context.subject)}${member}`;
}

const NO_MOVE_HELPS = 'moving tasks would not help';

const HINDRANCES: Record<MoveHindrance['kind'], (detail: string, context: Context) => string> = {
  noRoom: () => `${NO_MOVE_HELPS}: too little capacity would come free`,
  fixed: (cause) => `${NO_MOVE_HELPS}: ${cause}`,
  tooMany: (_detail, { task }) =>
    `${NO_MOVE_HELPS}: at most ${MAX_MOVED_PER_INSTANCE} tasks move for one ${task}, and ${MAX_MOVED} for a gang`,
  noPlace: (pod) => `${NO_MOVE_HELPS}: no other node of its pool has capacity and quota for ${pod}`,
  budget: (cause) => `moving tasks is blocked ${cause}`,
  limit: (cause) => `moving tasks is blocked: the replacement of ${cause}`,
  oneAgent: (pod) =>
    `moving tasks is blocked: a move of ${pod} would leave its service on a single node; add a node`,
  tooLong: () => 'the search for tasks to move has reached its limit, and found none',
};
