import { STOP_WORDS, type Stop } from '../../../common/explain/stops.ts';
import type { KillCause, StopCause } from '../../../common/model/causes/stopCause.ts';
import { keyOf, parseJobKey } from '../../../common/model/keys.ts';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { type DeleteOptions, isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { missingRight } from '../runtime/missingRight.ts';
import type { Recorder } from '../runtime/recorder.ts';
import type { World } from '../runtime/world.ts';
import { STOP_DEADLINE_SECONDS } from './containerFacts.ts';
import { isEvicted } from './endCause.ts';
import { type EvictionApi, evictPod } from './evictPod.ts';
import {
  readJobOf,
  trackAgain,
  trackedAgainAtMs,
  untrack,
  whyJobWouldFail,
} from './jobTracking.ts';
import type { Intent } from './rules/podState.ts';
import { heeds, STOP_CAUSES } from './rules/stopCauses.ts';
import type { TaskView } from './taskView.ts';
import { clearKillReason, isGoneOrReplaced, UNTRACKED } from './taskWrites.ts';

export interface KillTools {
  readonly kube: EvictionApi & Pick<KubeApi, 'patch'>;
  readonly world: Pick<World, 'serviceJobs' | 'adhocJobs' | 'evictions' | 'pods'>;
  readonly recorder: Recorder;
}

/**
 * The one way in which Mezzo stops a running Pod by its own decision. The order's reason goes into
 * an event, and into the state of the task, where statuses and the journal read it.
 *
 * For one of Mezzo's own Pods, it writes the kill reason on its Pod, then deletes the Pod. The writes succeed only on
 * the Pod version that the decision was based on. A Pod that is gone counts as stopped.
 * Guarantees: if a Pod has a kill reason and is being deleted, it was still alive at the deletion,
 * so it does not count as exiting on its own. Timestamps cannot show this, because the operator's
 * and the node's clocks differ.
 * Preemptions and drains respect the PodDisruptionBudgets of users, and are retried by the next
 * reconcile. Only drains respect the budget of `sla.minAvailable`. Kills by the owning job ignore
 * all budgets.
 * Errors: `conflict` when the Pod has changed; the next reconcile decides again.
 */
export async function killTask(
  tools: KillTools,
  task: TaskView,
  order: KillTaskOrder,
): Promise<KillOutcome> {
  const stop = IS_EVICTION[STOP_CAUSES[order.cause].intent] ? evictTask : deleteTask;
  try {
    return await (task.pod.guest === undefined ? stop : evictGuest)(tools, task, order);
  } catch (error) {
    if (!isGoneOrReplaced(error)) throw error;
    return { kind: 'stopped' };
  }
}

export interface KillTaskOrder {
  readonly cause: StopCause;
  /** The cause in this case, for users. */
  readonly why: string;
  /** Stored on one of Mezzo's own Pods, for later decisions. */
  readonly killCause?: KillCause | undefined;
  /** The `rule` of a preemption, as `status.preempted` has it. */
  readonly rule?: string;
  readonly nowMs: number;
  readonly annotations?: { readonly [key: string]: string };
  readonly graceSeconds?: number;
  /**
   * Stops a started task through its Pod's deadline instead of deleting the Pod. The logs then stay
   * available for as long as the Pod exists.
   */
  readonly keepsLogs?: boolean;
  /**
   * Only writes the kill reason and removes the task from its job's Services. A later order stops
   * the task.
   */
  readonly leavesFirst?: boolean;
  /** Lets a drain take the task's job below `sla.minAvailable`. A preemption always may. */
  readonly overridesSla?: boolean;
  /** Skips the dry run of an eviction, because the caller has asked `evictionRefusal`. */
  readonly hasPassedDryRun?: boolean;
  /** Asked before each write of an eviction. If true, the task stays and earlier writes are undone. */
  readonly isWithdrawn?: (() => boolean) | undefined;
  /** Called when the task may be stopped, before any change. */
  readonly onAllowed?: () => Promise<void> | void;
  /** Called with the Pod that has the kill reason, before it is deleted. Evictions do not call it. */
  readonly beforeDeletion?: (pod: Pod) => Promise<void>;
}

const WITHDRAWN = { kind: 'withdrawn', message: 'the eviction is no longer needed' } as const;

export type KillOutcome =
  | { readonly kind: 'stopped' }
  | typeof WITHDRAWN
  /**
   * A PodDisruptionBudget, a webhook or a missing permission currently prevents the eviction.
   * Nothing was changed.
   */
  | { readonly kind: 'blocked'; readonly message: string };

/**
 * Whether each intent uses the eviction API. An intent uses it if the task is stopped for the
 * benefit of something other than its own job.
 */
const IS_EVICTION = {
  kill: false,
  restart: false,
  preempt: true,
  drain: true,
} as const satisfies Record<Intent, boolean>;

type Fate = Stop['fate'];

/** Records the event of an order, if this is the time for it. An event of a job's task goes to the job. */
export function announce(
  { world, recorder }: Pick<KillTools, 'world' | 'recorder'>,
  task: TaskView,
  { cause, why }: Pick<KillTaskOrder, 'cause' | 'why'>,
  { timing, fate }: { readonly timing: 'before' | 'after'; readonly fate?: Fate | undefined },
): void {
  const rule = STOP_CAUSES[cause];
  if (rule.timing !== timing) return;
  const { kind, ...key } = parseJobKey(task.jobKey ?? '');
  const jobs = kind === 'ServiceJob' ? world.serviceJobs : world.adhocJobs;
  const isAboutPod = task.pod.guest || task.jobKey === undefined || rule.regarding === 'pod';
  const job = isAboutPod ? undefined : jobs.get(key);
  const note = STOP_WORDS[cause]({
    pod: task.pod.metadata.name,
    instance: job && task.instance,
    agent: task.agent,
    fate: fate ?? (task.pod.guest ? 'evicted' : 'stopped'),
    why,
  });
  recorder.event(job ?? task.pod, rule.type, rule.event, note);
}

/** The last step before the first write. */
async function begin(tools: KillTools, task: TaskView, order: KillTaskOrder): Promise<void> {
  await order.onAllowed?.();
  announce(tools, task, order, { timing: 'before' });
}

function end(tools: KillTools, task: TaskView, order: KillTaskOrder, fate?: Fate): KillOutcome {
  if (order.leavesFirst !== true) announce(tools, task, order, { timing: 'after', fate });
  return { kind: 'stopped' };
}

/**
 * After a lost reply, the Pod may keep running. Or it is evicted, and then no next try would record
 * the event. So the event waits until the Pod's deletion shows which it was.
 */
function endIfEvicted(tools: KillTools, task: TaskView, order: KillTaskOrder): void {
  const isByOrder = (pod: Pod): boolean =>
    pod.guest === undefined
      ? pod.metadata.annotations?.[ANNOTATION.killReason] === order.why
      : isEvicted(pod) || !heeds(order.cause, 'budget');
  tools.world.evictions.awaitDeletion(tools.world.pods, task.pod, (pod) => {
    if (pod === undefined || isByOrder(pod)) end(tools, task, order);
  });
}

async function deleteTask(
  tools: KillTools,
  task: TaskView,
  order: KillTaskOrder,
): Promise<KillOutcome> {
  const { kube } = tools;
  await begin(tools, task, order);
  if (order.keepsLogs === true && task.startedAtMs !== undefined) {
    await writeKillReason(kube, task, order, {
      spec: { activeDeadlineSeconds: STOP_DEADLINE_SECONDS },
    });
    return end(tools, task, order);
  }
  const pod = await writeKillReason(kube, task, order);
  if (order.leavesFirst === true) return { kind: 'stopped' };
  await order.beforeDeletion?.(pod);
  await kube.delete(PODS, keyOf(task.pod), deletionOf(pod, order));
  return end(tools, task, order);
}

async function evictTask(
  tools: KillTools,
  task: TaskView,
  order: KillTaskOrder,
): Promise<KillOutcome> {
  const { kube } = tools;
  // The Pod may still have a kill reason from an earlier attempt that was interrupted before
  // clearing it.
  let marked =
    task.pod.metadata.annotations?.[ANNOTATION.intent] === undefined ? undefined : task.pod;
  const overridesSla = STOP_CAUSES[order.cause].intent === 'preempt' || order.overridesSla === true;
  try {
    // Do a dry run first. If the eviction were refused after the kill reason was written, the
    // running Pod would look as if it were stopping.
    if (!order.hasPassedDryRun)
      await evictPod(kube, task.pod, {
        ...deletionOf(task.pod, order),
        overridesSla,
        dryRun: true,
      });
    confirmOrder(order);
    await begin(tools, task, order);
    const pod = await writeKillReason(kube, task, order);
    marked = pod;
    const options = { ...deletionOf(pod, order), overridesSla, confirm: () => confirmOrder(order) };
    const request = () => evictPod(kube, pod, options);
    if (order.leavesFirst !== true)
      await tools.world.evictions.send(pod.metadata.uid ?? '', order, request).catch((error) => {
        if (isKubeError(error, 'unknownOutcome')) endIfEvicted(tools, task, order);
        throw error;
      });
    return end(tools, task, order);
  } catch (error) {
    const outcome = outcomeOfFailure(error);
    if (marked !== undefined) await clearKillReason(kube, marked);
    return outcome;
  }
}

/** Evicts a guest. If the cause heeds its Job, that does not count the eviction as a failure. */
async function evictGuest(
  tools: KillTools,
  task: TaskView,
  order: KillTaskOrder,
): Promise<KillOutcome> {
  const { kube, world } = tools;
  const { cause } = order;
  const sparesJob = heeds(cause, 'job');
  // Only `untrack` needs a dry run before it.
  if (sparesJob && !order.hasPassedDryRun) {
    const message = await (heeds(cause, 'tier') ? evictionRefusal : dryRunRefusal)(kube, task);
    if (message !== undefined) return { kind: 'blocked', message };
  }
  if (order.isWithdrawn?.()) return WITHDRAWN;
  await begin(tools, task, order);
  let { pod } = task;
  try {
    if (sparesJob) pod = await untrack(kube, pod, order.nowMs);
    const { resourceVersion: _version, ...anyVersion } = deletionOf(pod, order);
    // A Pod that an earlier attempt has untracked may get its finalizer back at any moment.
    const isRetried = sparesJob && trackedAgainAtMs(task.pod) !== undefined;
    const options = isRetried ? deletionOf(pod, order) : anyVersion;
    confirmOrder(order);
    // An order for a Pod that is already stopping only shortens its grace period.
    const remembered = task.deleting ? undefined : order;
    const request = () => requestEviction(kube, pod, options, cause);
    return end(
      tools,
      task,
      order,
      await world.evictions.send(pod.metadata.uid ?? '', remembered, request),
    );
  } catch (error) {
    if (isKubeError(error, 'unknownOutcome')) endIfEvicted(tools, task, order);
    const outcome = outcomeOfFailure(error);
    if (sparesJob) await trackAgain(kube, pod);
    return outcome;
  }
}

/** Returns the fate of the Pod if it had to be deleted instead. */
async function requestEviction(
  kube: EvictionApi,
  pod: Pod,
  options: DeleteOptions,
  cause: StopCause,
): Promise<Fate | undefined> {
  try {
    await kube.evict(keyOf(pod), options);
    return undefined;
  } catch (error) {
    if (heeds(cause, 'budget') || !isKubeError(error, 'disruptionForbidden')) throw error;
    await kube.delete(PODS, keyOf(pod), options);
    return 'deleted';
  }
}

class OrderWithdrawn extends Error {}

function confirmOrder({ isWithdrawn }: KillTaskOrder): void {
  if (isWithdrawn?.()) throw new OrderWithdrawn();
}

/** Returns why a Pod was certainly not evicted. Throws any other error again. */
function outcomeOfFailure(error: unknown): KillOutcome {
  if (isEvictionRefused(error)) return { kind: 'blocked', message: missingRight(error.message) };
  if (error instanceof OrderWithdrawn) return WITHDRAWN;
  throw error;
}

const NOT_EVICTABLE =
  'Mezzo evicts no Pod that is only counted, has no node yet, is protected as stateful, or is production without a controller';

/** Tries a preemption in a dry run. Returns the answer of the API server if it is a refusal. */
export async function evictionRefusal(
  ...[kube, task, jobOf]: Parameters<typeof dryRunRefusal>
): Promise<string | undefined> {
  const { pod } = task;
  return pod.guest?.isEvictable === false ? NOT_EVICTABLE : await dryRunRefusal(kube, task, jobOf);
}

async function dryRunRefusal(
  kube: EvictionApi,
  { pod }: TaskView,
  jobOf = (guest: Pod) => readJobOf(kube, guest),
): Promise<string | undefined> {
  const harm = pod.guest && whyJobWouldFail(await jobOf(pod));
  if (harm !== undefined) return harm;
  try {
    await evictPod(kube, pod, { overridesSla: pod.guest === undefined, dryRun: true });
    return undefined;
  } catch (error) {
    if (isEvictionRefused(error)) return missingRight(error.message);
    if (isGoneOrReplaced(error)) return undefined;
    throw error;
  }
}

const isEvictionRefused = (error: unknown): error is Error =>
  isKubeError(error, 'disruptionForbidden', 'forbidden', 'undecided');

function deletionOf({ metadata }: Pod, { graceSeconds }: KillTaskOrder): DeleteOptions {
  const { uid, resourceVersion } = metadata;
  return {
    ...(uid === undefined ? {} : { uid }),
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
    ...(graceSeconds === undefined ? {} : { gracePeriodSeconds: graceSeconds }),
  };
}

async function writeKillReason(
  kube: Pick<KubeApi, 'patch'>,
  task: TaskView,
  order: KillTaskOrder,
  more: object = {},
): Promise<Pod> {
  const { uid, resourceVersion } = task.pod.metadata;
  const annotations = {
    [ANNOTATION.intent]: STOP_CAUSES[order.cause].intent,
    [ANNOTATION.killReason]: order.why,
    // An interrupted stop may have left another cause.
    [ANNOTATION.killCause]: order.killCause ?? null,
    [ANNOTATION.killedAt]: isoTime(order.nowMs),
    ...order.annotations,
  };
  return await kube.patch<Pod>(PODS, keyOf(task.pod), 'merge', {
    ...more,
    metadata: {
      uid,
      resourceVersion,
      annotations,
      ...(order.leavesFirst === true ? { labels: { [LABEL.jobUid]: null } } : {}),
      managedFields: UNTRACKED,
    },
  });
}
