import type { TaskId } from '../../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../../common/model/labels.ts';
import {
  add,
  amountOf,
  isEmpty,
  min,
  NO_RESOURCES,
  type Resources,
  subtract,
} from '../../../../../common/model/resources.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { amountsFromMesos } from '../../../../../common/schema/mesos/resource.ts';
import type { ExecutorInfo, TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import {
  formatQuantity,
  formatResources,
  parseResources,
  resourcesFromKube,
} from '../../../../../common/schema/quantity.ts';
import { specOf, statusOf, TASK_CONTAINER } from '../../../tasks/containerFacts.ts';
import { annotatedResources } from '../../../tasks/taskView.ts';
import {
  type ExecutorView,
  hasTaskEnded,
  parsedAmounts,
  type StoredTask,
} from './executorRecord.ts';

/** Resources of an executor's Pod while its tasks start and end. */

/**
 * Resources that can be resized while a container runs. Source: Kubernetes, "Resize CPU and Memory
 * Resources".
 */
export const RESIZED = { cpus: 'cpu', mem: 'memory' } as const;
/**
 * Minimum requests. Removing a request would change the Pod's QoS class, which Kubernetes forbids.
 */
const MIN_REQUESTS: Resources = { cpus: 10, mem: 32 * 1_048_576 };
/** The resource that only Mezzo accounts for, because Kubernetes cannot resize it. */
export const COUNTED = 'disk';

/**
 * Returns the scalar resources, excluding ports (which have no amount) and volumes (which are
 * counted per Pod).
 */
const scalarsOf = ({ resources }: Pick<ExecutorInfo | TaskInfo, 'resources'>): Resources => {
  const amounts = amountsFromMesos(
    resources.filter(
      (resource) => resource.name !== 'ports' && resource.disk?.persistence === undefined,
    ),
  );
  return amounts.ok ? amounts.value.resources : NO_RESOURCES;
};

/** The data that determines the size of an executor's Pod. */
type Holdings = Pick<ExecutorView, 'info' | 'tasks' | 'volumes'>;

/** Resources of the executor, of its live tasks and of the volumes in its Pod. */
export function wantedAmounts({ info, tasks, volumes }: Holdings): Resources {
  let wanted = add(scalarsOf(info), volumes);
  for (const task of tasks.values())
    if (!hasTaskEnded(task)) wanted = add(wanted, scalarsOf(task.info));
  return wanted;
}

/** Returns the resources that the recorded tasks need beyond the Pod's present size. */
export function missingAmounts(pod: Pod, view: Holdings): Resources {
  const requests = resourcesFromKube(specOf(pod, TASK_CONTAINER)?.resources?.requests);
  return subtract(wantedAmounts(view), add(requests, annotatedResources(pod)));
}

/**
 * Returns the JSON patch that resizes the Pod to the needs of its tasks, or undefined if it has the
 * right size.
 * `keeps` lists the resources that cannot shrink in this cluster.
 */
export function resizePatch(
  pod: Pod,
  view: ExecutorView,
  keeps: ReadonlySet<string>,
): readonly object[] | undefined {
  const index = pod.spec.containers.findIndex((container) => container.name === TASK_CONTAINER);
  const requests = pod.spec.containers[index]?.resources?.requests;
  if (requests === undefined) return undefined;
  const now = resourcesFromKube(requests);
  const wanted = wantedAmounts(view);
  const operations: object[] = [];
  for (const [name, kubeName] of Object.entries(RESIZED)) {
    const current = amountOf(now, name);
    if (current === 0) continue;
    const minimum = keeps.has(name) ? current : Math.min(current, amountOf(MIN_REQUESTS, name));
    const target = Math.max(amountOf(wanted, name), minimum);
    if (target === current || (target < current && mayStillGrow(pod, name, current))) continue;
    const value = formatQuantity(name, target);
    for (const kind of ['requests', 'limits'])
      operations.push({
        op: 'add',
        path: `/spec/containers/${index}/resources/${kind}/${kubeName}`,
        value,
      });
  }
  if (operations.length === 0) return undefined;
  return [{ op: 'test', path: '/metadata/uid', value: pod.metadata.uid }, ...operations];
}

/** Kubernetes 1.33 cannot lower the memory limit of a running container. */
export const isShrinkRefused = (message: string): boolean =>
  message.includes('memory limits cannot be decreased');

/**
 * Returns the annotations for the ledger. They list resources that Pod requests cannot express, and
 * resources charged to reservations.
 */
export function ledgerAnnotations(
  pod: Pod,
  view: Holdings,
): { readonly [key: string]: string | null } {
  return { ...countedAnnotation(pod, view), ...reservedAnnotations(pod, view) };
}

/** The part of a Pod that is charged to reservations, as quantities. */
export const reservedOf = (
  annotations: { readonly [key: string]: string } | undefined,
): { readonly [name: string]: string } =>
  formatResources(parsedAmounts(annotations?.[ANNOTATION.reserved]));

/**
 * Computes the annotations for reserved resources. The Pod starts with its first task's reserved
 * resources. Each later task's reserved resources are added when the task starts and removed when
 * it ends.
 */
function reservedAnnotations(
  pod: Pod,
  { info, tasks, volumes }: Holdings,
): { readonly [key: string]: string | null } {
  const stored = pod.metadata.annotations ?? {};
  const firstText = stored[ANNOTATION.executorReserved] ?? stored[ANNOTATION.reserved];
  const all = [...tasks.values()].filter((task) => !hasTaskEnded(task));
  const joined = all.filter((task) => task.reserved !== undefined);
  if (
    firstText === undefined &&
    joined.every((task) => Object.keys(task.reserved ?? {}).length === 0)
  )
    return {};
  const first = new Map([...tasks].filter(([, task]) => task.reserved === undefined));
  const total = joined.reduce(
    (sum, task) => add(sum, parseResources(task.reserved ?? {})),
    min(parsedAmounts(firstText), wantedAmounts({ info, tasks: first, volumes })),
  );
  const text = JSON.stringify(formatResources(total));
  if (text === (stored[ANNOTATION.reserved] ?? '{}')) return {};
  return {
    [ANNOTATION.reserved]: isEmpty(total) ? null : text,
    [ANNOTATION.executorReserved]: firstText ?? '{}',
  };
}

/**
 * Returns the patch for the annotation that lists resources that Pod requests cannot express.
 * Returns undefined if the annotation is up to date.
 */
function countedAnnotation(
  pod: Pod,
  view: Holdings,
): { readonly [key: string]: string | null } | undefined {
  const requested = amountOf(
    resourcesFromKube(specOf(pod, TASK_CONTAINER)?.resources?.requests),
    COUNTED,
  );
  const beyond = Math.max(0, amountOf(wantedAmounts(view), COUNTED) - requested);
  const text = beyond === 0 ? null : JSON.stringify(formatResources({ [COUNTED]: beyond }));
  const stored = pod.metadata.annotations?.[ANNOTATION.resources] ?? null;
  return text === stored ? undefined : { [ANNOTATION.resources]: text };
}

export type ResizeState =
  | { readonly kind: 'done' }
  | { readonly kind: 'waiting' }
  /** The kubelet will never apply the resize. */
  | { readonly kind: 'refused'; readonly message: string };

/**
 * Whether the resize of the Pod has been applied. Source: Kubernetes KEP-1287, conditions of a
 * Pod's resize.
 */
export function resizeStateOf(pod: Pod): ResizeState {
  const pending = pod.status?.conditions?.find(
    (condition) => condition.type === 'PodResizePending' && condition.status === 'True',
  );
  if (pending?.reason === 'Infeasible')
    return {
      kind: 'refused',
      message: pending.message ?? 'the node has too little capacity for the resize',
    };
  return pending === undefined && hasKubeletSeen(pod) ? { kind: 'done' } : { kind: 'waiting' };
}

/**
 * True while the kubelet may still report that the container has grown to `requested`. If the Pod
 * were shrunk during that time, it would appear to take back resources that were already offered to
 * other frameworks.
 */
function mayStillGrow(pod: Pod, name: string, requested: number): boolean {
  if (!hasKubeletSeen(pod)) return true;
  const reported = resourcesFromKube(statusOf(pod, TASK_CONTAINER)?.resources?.requests)[name];
  const isStuck = pod.status?.conditions?.some(
    ({ type, status, reason }) =>
      status === 'True' &&
      (type === 'PodResizePending' || (type === 'PodResizeInProgress' && reason === 'Error')),
  );
  return reported !== undefined && reported < requested && !isStuck;
}

function hasKubeletSeen({ metadata: { generation }, status }: Pod): boolean {
  const observed = status?.observedGeneration;
  return generation === undefined || observed === undefined || observed >= generation;
}

/**
 * Returns the unsent tasks that do not fit into the Pod, or all unsent tasks if they all appear to
 * fit.
 */
export function tasksBeyond(
  pod: Pod,
  view: ExecutorView,
  unsent: readonly (readonly [TaskId, StoredTask])[],
): readonly TaskId[] {
  const allocated = statusOf(pod, TASK_CONTAINER)?.allocatedResources;
  const room = resourcesFromKube(allocated ?? specOf(pod, TASK_CONTAINER)?.resources?.requests);
  const tasks = new Map(view.tasks);
  for (const [task] of unsent) tasks.delete(task);
  const beyond: TaskId[] = [];
  for (const [task, stored] of unsent) {
    tasks.set(task, stored);
    const wanted = wantedAmounts({ ...view, tasks });
    const hasRoom = Object.keys(RESIZED).every(
      (name) => amountOf(wanted, name) <= amountOf(room, name),
    );
    if (hasRoom) continue;
    tasks.delete(task);
    beyond.push(task);
  }
  return beyond.length === 0 ? unsent.map(([task]) => task) : beyond;
}

/** Why resources are not valid for a custom executor. */
export function amountsFault(info: TaskInfo, executor: ExecutorInfo): string | undefined {
  for (const [field, list] of [
    ['resources', info.resources],
    ['executor.resources', executor.resources],
  ] as const) {
    const amounts = amountsFromMesos(list.filter((resource) => resource.name !== 'ports'));
    if (!amounts.ok) return `${field === 'resources' ? '' : 'executor.'}${amounts.refusal}`;
    if (!isEmpty(amounts.value.revocable))
      return `${field}: a custom executor and its tasks cannot use revocable resources`;
  }
  return info.resources.length === 0
    ? 'resources: the task uses no resources; name at least one'
    : undefined;
}
