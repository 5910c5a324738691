import { selects } from '../../common/model/labelSelector.ts';
import type { LabelSelector } from '../../common/model/podPlacement.ts';
import type {
  BindOptions,
  DeleteOptions,
  KubeObject,
  ObjectKey,
} from '../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { kubeError } from './errors.ts';
import type { MemoryApiServer, Sent } from './memoryApiServer.ts';
import { timestamp } from './objectRules.ts';

interface DisruptionBudget extends KubeObject {
  readonly spec?: {
    readonly selector?: LabelSelector;
    readonly unhealthyPodEvictionPolicy?: string;
  };
  readonly status?: {
    readonly observedGeneration?: number;
    readonly disruptionsAllowed?: number;
    readonly disruptedPods?: { readonly [pod: string]: string };
  };
}

/**
 * Implements `pods/eviction`: checks the disruption budgets, adds the DisruptionTarget condition,
 * and deletes the Pod.
 * Source: Kubernetes `pkg/registry/core/pod/storage/eviction.go`.
 * Does not: support the policy `IfHealthyBudget` for unready Pods.
 */
export function evictPod(
  api: MemoryApiServer,
  key: ObjectKey,
  options: DeleteOptions & Sent,
): void {
  const pod = api.get(PODS, key) as Pod;
  checkPreconditions(pod, options);
  if (!isFreeOfBudgets(pod)) spendBudget(api, pod, options);
  if (options.dryRun === true) return;
  const by = options.by ?? 'server';
  const conditions = conditionsWith(pod, api.clock.nowMs(), {
    type: 'DisruptionTarget',
    status: 'True',
    reason: 'EvictionByEvictionAPI',
    message: 'Eviction API: evicting',
  });
  api.patch(PODS, key, 'merge', { status: { conditions } }, { subresource: 'status', by });
  // Adding the condition changed the resource version, so drop that precondition.
  const { resourceVersion: _seen, ...deletion } = options;
  api.delete(PODS, key, deletion);
}

type PodCondition = NonNullable<NonNullable<Pod['status']>['conditions']>[number];

/** Returns the Pod's conditions with one set. Its time changes only if its status does. */
export function conditionsWith(pod: Pod, nowMs: number, next: PodCondition): PodCondition[] {
  const conditions = pod.status?.conditions ?? [];
  const same = conditions.find(({ type, status }) => type === next.type && status === next.status);
  return [
    ...conditions.filter(({ type }) => type !== next.type),
    { ...next, lastTransitionTime: same?.lastTransitionTime ?? timestamp(nowMs) },
  ];
}

function checkPreconditions({ metadata }: Pod, asked: DeleteOptions): void {
  if (asked.uid !== undefined && asked.uid !== metadata.uid)
    throw kubeError(
      'conflict',
      `Precondition failed: UID in precondition: ${asked.uid}, UID in object meta: ${metadata.uid}`,
    );
  if (asked.resourceVersion !== undefined && asked.resourceVersion !== metadata.resourceVersion)
    throw kubeError(
      'conflict',
      `Precondition failed: ResourceVersion in precondition: ${asked.resourceVersion}, ResourceVersion in object meta: ${metadata.resourceVersion}`,
    );
}

/**
 * Whether the Pod is exempt from disruption budgets, because it is not running or is already
 * terminating.
 */
function isFreeOfBudgets({ metadata, status }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined || status?.phase !== 'Running';
}

function spendBudget(
  api: MemoryApiServer,
  pod: Pod,
  { by = 'server', dryRun = false }: Sent,
): void {
  const budgets = [...(api.all(DISRUPTION_BUDGETS) as Iterable<DisruptionBudget>)].filter(
    (budget) => budget.metadata.namespace === pod.metadata.namespace && covers(budget, pod),
  );
  const [budget, ...more] = budgets;
  if (budget === undefined) return;
  if (more.length > 0)
    throw kubeError(
      'disruptionForbidden',
      'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.',
      { status: 500 },
    );
  const isReady = pod.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
  if (!isReady && budget.spec?.unhealthyPodEvictionPolicy === 'AlwaysAllow') return;
  const { status = {}, metadata } = budget;
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0))
    throw refused(`The disruption budget ${metadata.name} is still being processed by the server.`);
  const allowed = status.disruptionsAllowed ?? 0;
  if (allowed <= 0)
    throw refused("Cannot evict pod as it would violate the pod's disruption budget.");
  if (dryRun) return;
  const disruptedPods = {
    ...status.disruptedPods,
    [pod.metadata.name]: timestamp(api.clock.nowMs()),
  };
  const key = { name: metadata.name, namespace: metadata.namespace ?? '' };
  api.patch(
    DISRUPTION_BUDGETS,
    key,
    'merge',
    { status: { disruptionsAllowed: allowed - 1, disruptedPods } },
    { subresource: 'status', by },
  );
}

function covers({ spec }: DisruptionBudget, { metadata }: Pod): boolean {
  return selects(spec?.selector, metadata.labels ?? {});
}

function refused(message: string): Error {
  return kubeError('disruptionForbidden', message, { retryAfterMs: 10_000 });
}

/**
 * `pods/binding`: the one way to give a Pod a node after its creation.
 * Source: Kubernetes `pkg/registry/core/pod/storage/storage.go`, BindingREST.
 */
export function bindPod(
  api: MemoryApiServer,
  key: ObjectKey,
  nodeName: string,
  options: BindOptions & Sent,
): void {
  const pod = api.get(PODS, key) as Pod;
  checkPreconditions(pod, options);
  const { name } = pod.metadata;
  if (pod.metadata.deletionTimestamp !== undefined)
    throw kubeError('conflict', `pod ${name} is being deleted, cannot be assigned to a host`);
  if (pod.spec.nodeName !== undefined && pod.spec.nodeName !== '')
    throw kubeError('conflict', `pod ${name} is already assigned to node "${pod.spec.nodeName}"`);
  if ((pod.spec.schedulingGates ?? []).length > 0)
    throw kubeError('conflict', `pod ${name} has non-empty .spec.schedulingGates`);
  if (options.dryRun === true) return;
  const { nominatedNodeName: _cleared, ...cleared } = pod.status ?? {};
  const status = api.clearsNominations ? cleared : pod.status;
  const conditions = conditionsWith(pod, api.clock.nowMs(), {
    type: 'PodScheduled',
    status: 'True',
  });
  api.forceSpec(
    PODS,
    key,
    { ...pod.spec, nodeName },
    { ...options, status: { ...status, conditions } },
  );
}
