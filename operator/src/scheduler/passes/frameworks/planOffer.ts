import type { Resources } from '../../../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../../../common/model/rolePaths.ts';
import type { Sharing } from '../../../../../common/model/sharing.ts';
import { sharingAt } from '../../../allocator/sharingAt.ts';
import { decidePreemption } from '../../../placement/preemption/decidePreemption.ts';
import { hasVictims, type Terms } from '../../../placement/preemption/rights.ts';
import type { QuotaUse } from '../../../placement/quotaChecks.ts';
import { useIn } from '../../../placement/quotaUse.ts';
import { type Cover, ownPath } from '../../../sharing/decideEntitlements.ts';
import type { ShareBooks } from '../../../sharing/shareBooks.ts';
import { boundAfter } from '../../../sharing/taskClasses.ts';
import type { PlannedTask, PlanTools } from '../applyPlans.ts';
import { splitGatherers } from '../gathering/splitGatherers.ts';
import type { GatheredState } from '../gatherPreemption.ts';
import { gatherYielding, sparesVictims } from '../yieldingHolds.ts';
import { decideSizes } from './decideSizes.ts';
import type { Want } from './frameworkWants.ts';
import { standInOf, tierOf } from './frameworkWorkloads.ts';

/** Returns the sharing settings of the role, of each of its ancestors, and of the cluster. */
export const sharingsOf = ({ roles }: ShareBooks, role: string): readonly Sharing[] =>
  [...pathAndAncestors(role), undefined].map((path) => sharingAt(roles, path));

/**
 * Returns the offer sizes that the framework's role is owed. Try the sizes in the returned order.
 * If `quota` is given, the role's limits cap the sizes.
 */
export function sizesOwed(
  want: Want,
  books: ShareBooks,
  {
    quota,
    taskCpuMillis = 0,
  }: { readonly quota?: QuotaUse | undefined; readonly taskCpuMillis?: number } = {},
): readonly Resources[] {
  const { role, object, reach, unused, minimums } = want;
  const book = books.in(want.pool);
  const tier = tierOf(object);
  const unusedPart = (cover: Cover) =>
    boundAfter(
      book.entitlements.ofTasks[cover].get(ownPath(role)) ?? {},
      book.keptBy(ownPath(role)),
    );
  const isFair = sharingsOf(books, role).some(({ reclaim }) => reclaim === 'FairShare');
  const limitsIn = (use: QuotaUse) =>
    use.roles
      .filter(({ path }) => isWithin(role, path))
      .flatMap((spec) => [
        boundAfter(spec.limits, use.consumed.get(spec.path) ?? {}),
        boundAfter(spec.tierLimits?.[tier] ?? {}, use.tierUse?.get(spec.path)?.[tier] ?? {}),
      ]);
  // Ignore the entitlement if its unused CPU is too little for one task of the framework. The offer
  // includes all freed room, so the framework could still start that task. But the task would count
  // as borrowed, and the victims' role would reclaim the room.
  const entitlement = unusedPart('entitled');
  const coversTask = (entitlement['cpus'] ?? taskCpuMillis) >= taskCpuMillis;
  return decideSizes({
    unit: reach.unit,
    guarantee: unusedPart('guaranteed'),
    entitlement: isFair && coversTask ? entitlement : {},
    limits: [quota, quota && useIn(quota, want.pool)].flatMap((use) => (use ? limitsIn(use) : [])),
    unused,
    minimums,
  });
}

/**
 * Plans which tasks to preempt so that the framework can get an offer of this size, and records the
 * plan in the forecast. Returns `'free'` if the room is already free, in which case the allocator
 * offers it without a hold. Returns undefined if no room can be made.
 */
export function planOffer(
  tools: PlanTools,
  state: GatheredState,
  want: Want,
  { size, terms }: { readonly size: Resources; readonly terms: Terms },
): (PlannedTask & { readonly displace?: () => Promise<void> }) | 'free' | undefined {
  const task = standInOf(want.object, want.role, size);
  const wanted = { ...terms, tasks: 1, agents: want.reach.agents };
  const planIn = (view: GatheredState, { kept } = splitGatherers(tools, view, task.group)) =>
    view.gathered.beside(kept, () => decidePreemption(view, task.group, wanted)).plans[0];
  const gatherers = splitGatherers(tools, state, task.group);
  const isWorthIt = gatherers.usable.length > 0 || hasVictims(state, task.group, terms).now;
  const plan = isWorthIt ? planIn(state, gatherers) : undefined;
  const insteadOf = plan?.victims;
  if (insteadOf?.length !== 0) {
    const { without, displace } = gatherYielding(tools, state, task.group, { ...terms, insteadOf });
    const held = without && (isWorthIt || !planIn(state)) ? planIn(without) : undefined;
    if (held && displace && (!insteadOf || sparesVictims(held.victims, insteadOf)))
      return { task, plan: held, displace: () => displace([held.agent.id]) };
  }
  if (plan === undefined) return undefined;
  const inTheWay = plan.victims.length + plan.rescind.length + gatherers.usable.length;
  return inTheWay > 0 || plan.awaitsTasks ? { task, plan } : 'free';
}
