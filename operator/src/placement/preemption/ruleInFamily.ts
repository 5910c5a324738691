import type { TaskView } from '../../tasks/taskView.ts';
import type { PreemptionRule } from './rules.ts';
import type { PreemptionState } from './state.ts';

type RuleAlone = (task: TaskView) => PreemptionRule | undefined;

const isReclaim = (rule: PreemptionRule | undefined) => rule?.startsWith('Reclaim') === true;

/**
 * Returns the rule by which a task may be taken, given the rule for each task by itself. A parent
 * counts before its children: if it is beyond a bound only because of them, they are reclaimed in its
 * place. Otherwise they would all end with it, and the role could reclaim their room again.
 */
export function ruleInFamily(
  state: PreemptionState,
  task: TaskView,
  ruleAlone: RuleAlone,
): PreemptionRule | undefined {
  const { families } = state.forecast.index;
  const own = ruleAlone(task);
  if (task.pod.guest === undefined || families.isEmpty) return own;
  if (own !== undefined) return isReclaim(own) ? ruleWithoutChildren(state, task, ruleAlone) : own;
  for (const parent of families.parentsOf(task)) {
    const rule = countsBeside(state, parent, task) ? ruleAlone(parent) : undefined;
    if (isReclaim(rule) && ruleWithoutChildren(state, parent, ruleAlone) === undefined)
      return families.childrenOf(task).some((child) => countsBeside(state, child, task))
        ? undefined
        : rule;
  }
  return undefined;
}

/**
 * Whether two relatives compete for the same place in their role's share. They do if the relative is
 * no victim yet, and both have the same role, tier, priority and pool. Members of a gang never do,
 * because `ruleForMember` orders them.
 */
function countsBeside({ forecast, order }: PreemptionState, relative: TaskView, task: TaskView) {
  const [left, right] = [forecast.index.classOf(relative), forecast.index.classOf(task)];
  return (
    relative !== task &&
    !forecast.isGone(relative) &&
    (['role', 'tier', 'priority', 'pool'] as const).every((key) => left[key] === right[key]) &&
    [relative, task].every((each) => order.standingOf(each).gang === undefined)
  );
}

function ruleWithoutChildren(state: PreemptionState, parent: TaskView, ruleAlone: RuleAlone) {
  const { forecast } = state;
  const children = forecast.index.families
    .childrenOf(parent)
    .filter((child) => countsBeside(state, child, parent));
  return forecast.withoutSharesOf(children, () => ruleAlone(parent));
}
