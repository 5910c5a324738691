/**
 * Translates what an external framework waits for into task groups, so that passes can make room for
 * it as for a job. A *need* describes one waiting task. It comes from an entry of the framework's
 * call REQUEST (`readRequested`), or Mezzo assumes it. `groupOfNeed` turns it into a `TaskGroup`.
 */

import { frameworkId, type RolePath } from '../../../../common/model/ids.ts';
import type {
  FrameworkTier,
  PlacementConstraint,
  TaskGroup,
} from '../../../../common/model/job.ts';
import { selects } from '../../../../common/model/labelSelector.ts';
import { LABEL, TASK_LABEL_PREFIX } from '../../../../common/model/labels.ts';
import { memoize } from '../../../../common/model/memo.ts';
import type { LabelSelector, PodPlacement } from '../../../../common/model/podPlacement.ts';
import { POOL_ATTRIBUTE } from '../../../../common/model/pools.ts';
import {
  add,
  amountOf,
  equal,
  fits,
  isDevice,
  isEmpty,
  max,
  type Resources,
} from '../../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../../common/model/result.ts';
import { roleLabel } from '../../../../common/model/rolePaths.ts';
import { ANY_DEVICE } from '../../../../common/model/taints.ts';
import {
  FRAMEWORKS,
  type FrameworkObject,
  frameworkIdOf,
} from '../../../../common/schema/mezzoKinds.ts';
import { FROM_KUBE, parseResources } from '../../../../common/schema/quantity.ts';
import type { AllocatorFramework } from '../../allocator/types.ts';
import { readPlacement } from '../../placement/podRules/placementOf.ts';
import { blockingBudgets } from '../../placement/protectingBudget.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import { templateFor } from '../../tasks/templateFor.ts';

/** One entry of a REQUEST call. */
export interface RequestedTask {
  /** Default: the framework's first role. */
  readonly role: string | undefined;
  readonly resources: Resources;
  readonly revocable: Resources;
  /** The only agent on which the task may run. */
  readonly agent?: string | undefined;
  /** The name of its entry in `spec.templates`. */
  readonly template?: string | undefined;
}

/** What equal waiting tasks of a framework need. */
export interface Need extends RequestedTask {
  readonly role: RolePath;
  /**
   * - `requested`: an entry of a REQUEST.
   * - `stated`: the framework sends no REQUEST, and may want a task of its `spec.taskSize`.
   * - `lastTask`: it states no size either, and may want another task like its last one.
   */
  readonly source: 'requested' | 'stated' | 'lastTask';
  readonly pools?: readonly string[];
}

/** A Framework, and the allocator's view of it while it is connected. */
export interface Subscriber {
  readonly object: FrameworkObject;
  readonly member: AllocatorFramework | undefined;
}

export const frameworkKey = (object: FrameworkObject): string =>
  `${FRAMEWORKS.kind}/${cacheKey(object.metadata)}`;
export const subscriberId = (object: FrameworkObject) => frameworkId(frameworkIdOf(object) ?? '');
export const frameworkTierOf = ({ spec }: FrameworkObject): FrameworkTier =>
  spec.tier ?? 'production';
const parseSize = memoize((amounts: NonNullable<FrameworkObject['spec']['taskSize']>) =>
  parseResources(amounts),
);
export const statedSizeOf = ({ spec }: FrameworkObject): Resources | undefined =>
  spec.taskSize && parseSize(spec.taskSize);

/**
 * Returns the need of a task with held room, given the present `spec.taskSize` (`size`). Returns
 * undefined if the room is now too small: the framework would decline it, and be backed off.
 */
export function restated(need: Need, size: Resources | undefined): Need | undefined {
  if (need.source === 'requested') return need;
  if (size === undefined) return need.source === 'stated' ? { ...need, source: 'lastTask' } : need;
  if (need.source === 'stated' && equal(need.resources, size)) return need;
  return fits(size, need.resources) ? { ...need, resources: size, source: 'stated' } : undefined;
}

/** The spec may change while a task waits, so its template is looked up at each use. */
export const templateOf = ({ spec }: FrameworkObject, task: Pick<RequestedTask, 'template'>) =>
  templateFor(spec.templates, task);

/** Returns the need of an entry, or why the framework can never get an offer for it. */
export function readRequested(
  task: RequestedTask,
  object: FrameworkObject,
  { roles, capabilities }: AllocatorFramework,
): Result<Need, string> {
  const { resources, revocable } = task;
  const template = templateOf(object, task);
  const role = roles.find((own) => own === (task.role ?? roles[0]));
  if (isEmpty(resources) && isEmpty(revocable))
    return refuse('it has no valid scalar resources; name at least cpus and mem');
  // A role's limits use the Mesos names, so a placeholder could request any amount of `cpu`.
  for (const [kube, mesos] of FROM_KUBE)
    if (amountOf(resources, kube) > 0)
      return refuse(`it uses a resource name of Kubernetes; write ${mesos} instead of ${kube}`);
  if (role === undefined)
    return refuse(
      'the framework does not have the role in allocation_info.role; name one of its roles',
    );
  if (amountOf(resources, 'gpus') > 0 && !capabilities.gpu)
    return refuse('it asks for gpus; subscribe with the capability GPU_RESOURCES');
  if (!isEmpty(revocable) && !capabilities.revocable)
    return refuse('it is revocable; subscribe with the capability REVOCABLE_RESOURCES');
  if (template !== undefined && templatePlacement(object, template) === undefined)
    return refuse('its template is missing or invalid; see spec.templates of the Framework');
  return ok({ ...task, role, source: 'requested' });
}

/**
 * Describes a need as a task group. `added` is what admission adds to the framework's Pods. `claims`
 * has the placement rules of its template's volumes, and is undefined while those cannot be used.
 */
export function groupOfNeed(
  world: Pick<World, 'budgets'>,
  { object, member }: Subscriber,
  { role, revocable, agent, pools, source, ...need }: Need,
  { added, claims }: { added: Resources; claims: TaskGroup['constraints'] | undefined },
): TaskGroup {
  const tier = isEmpty(revocable) ? frameworkTierOf(object) : 'revocable';
  const placement = (templatePlacement(object, templateOf(object, need)) ??
    templatePlacement(object, undefined)) as PodPlacement;
  const size = add(need.resources, added);
  // A framework can set minimum sizes for its offers. Less room would be held, but never offered.
  const minimums = tier === 'revocable' ? [] : (member?.minAllocatableByRole?.[role] ?? []);
  const minimum = minimums.find((least) => fits(least, size)) ?? minimums[0] ?? {};
  const devices = Object.keys(size).some(isDevice) ? [ANY_DEVICE] : [];
  const isGuess = source === 'lastTask';
  const seesGpus = member?.capabilities.gpu ?? true;
  return {
    jobKey: frameworkKey(object),
    jobUid: object.metadata.uid ?? '',
    role,
    tier,
    priority: 0,
    resources: max(size, minimum),
    revocable,
    constraints: [
      ...onlyIn('hostname', agent === undefined ? agent : [agent]),
      ...onlyIn(POOL_ATTRIBUTE, pools),
      ...(claims ?? []),
    ],
    needsLinux: true,
    placement: {
      ...placement,
      labels: { ...placement.labels, ...labelsOf(object, role) },
      tolerations: [...placement.tolerations, ...devices],
    },
    // A framework preempts lower tiers only if its spec names the tier, although the default is
    // `production`. Nothing is preempted for a size that is only guessed from its last task.
    onlyReclaims: isGuess || object.spec.tier === undefined,
    ...(!claims && { neverPreempts: 'a claim of its template is missing, not bound or in use' }),
    protectedBy: budgetOver(world, object, role),
    offer: {
      framework: subscriberId(object),
      constraints: member?.constraints?.[role],
      seesGpus,
      isAssumed: source !== 'requested',
      isGuess,
    },
  };
}

/**
 * Returns the placement rules of the tasks that name a template of the Framework, or that name none.
 * Returns undefined if there is no such template, or if it cannot be read.
 * Does not: read where the template's claims can be mounted.
 */
export function templatePlacement(
  { metadata, spec }: Pick<FrameworkObject, 'metadata' | 'spec'>,
  name: string | undefined,
): PodPlacement | undefined {
  const named = spec.templates?.find((template) => template.name === name);
  const pod = named && podTemplateOf(named);
  if (name !== undefined && pod?.spec.containers[0] === undefined) return undefined;
  const tolerations = [...(spec.podTemplate?.tolerations ?? []), ...(pod?.spec.tolerations ?? [])];
  return readPlacement({ ...pod, spec: { ...pod?.spec, tolerations } }, metadata.namespace ?? '');
}

const onlyIn = (attribute: string, values: readonly string[] | undefined): PlacementConstraint[] =>
  values === undefined ? [] : [{ attribute, operator: 'In', values }];

const labelsOf = (object: FrameworkObject, role: RolePath) => ({
  [LABEL.framework]: subscriberId(object),
  [LABEL.role]: roleLabel(role),
  [LABEL.tier]: frameworkTierOf(object),
});

/**
 * Names a PodDisruptionBudget that could protect a preemptible task of the framework. An offer comes
 * before the task, so the task may have any template, and any labels of its own.
 */
export function budgetOver(
  world: Pick<World, 'budgets'>,
  object: FrameworkObject,
  role: RolePath,
): string | undefined {
  if (object.spec.tier !== 'preemptible') return undefined;
  const templates = [undefined, ...(object.spec.templates ?? []).map(({ name }) => name)];
  const maySelect = (selector: LabelSelector): boolean =>
    templates.some((name) =>
      selects(withoutTaskLabels(selector), {
        ...templatePlacement(object, name)?.labels,
        ...labelsOf(object, role),
      }),
    );
  return blockingBudgets(world, object.metadata.namespace ?? '').find(
    ({ spec }) => spec?.selector && maySelect(spec.selector),
  )?.metadata.name;
}

function withoutTaskLabels({
  matchLabels = {},
  matchExpressions = [],
}: LabelSelector): LabelSelector {
  const isKnown = (key: string): boolean => !key.startsWith(TASK_LABEL_PREFIX);
  return {
    matchLabels: Object.fromEntries(Object.entries(matchLabels).filter(([key]) => isKnown(key))),
    matchExpressions: matchExpressions.filter(({ key }) => isKnown(key)),
  };
}
