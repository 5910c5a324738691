import { type BackOff, backOffMs } from '../../../common/model/backOff.ts';
import type { TaskId } from '../../../common/model/ids.ts';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { add, isEmpty, type Resources } from '../../../common/model/resources.ts';
import type { Result } from '../../../common/model/result.ts';
import { type Clock, sleep } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import { toOperatorError } from '../../../common/system/errors.ts';
import { FairSemaphore } from '../../../common/system/fairSemaphore.ts';
import type { Inherited } from '../allocator/types.ts';
import { type AdmissionEffect, AdmissionEffects } from './admissionEffects.ts';
import { admitGuest, type HandOver } from './admitGuest.ts';
import { AssumedPods, jobUidOf } from './assumedPods.ts';
import { dryRunPod } from './dryRunPod.ts';
import { isNodeRefused } from './isNodeRefused.ts';
import { jobOfPod } from './jobOfPod.ts';
import { type LaunchFailure, refusalOfCreate } from './launchFailure.ts';
import { annotatedResources } from './taskView.ts';

type Judge = (pod: Pod, effect: AdmissionEffect) => Result<Pod, LaunchFailure>;

export interface Launch {
  readonly task: TaskId;
  /** The complete Pod, including `spec.nodeName`. A guest exists already, and is admitted. */
  readonly pod: Pod;
  /**
   * Resources that defaults and webhooks will add to the Pod's requests. The ledger counts them
   * until the Pod exists.
   */
  readonly added?: Resources | undefined;
  /**
   * Set if `added` is not known yet. It is called with the effect of admission on the Pod, and
   * returns the Pod to create or why the task may not start.
   */
  readonly judge?: Judge | Promise<Judge> | undefined;
  /** Set if overhead comes out of the task's resources. Returns a Pod with the same total requests. */
  readonly withOverhead?:
    | ((pod: Pod, overhead: NonNullable<Pod['spec']['overhead']>) => Result<Pod, string>)
    | undefined;
  /** Set if the task is a successor that takes over the quota of its old task. */
  readonly inherits?: Inherited | undefined;
  /** User to impersonate when creating the Pod. Defaults to the operator, as for Mezzo's own jobs. */
  readonly impersonate?: string | undefined;
  /**
   * Called instead of creating the Pod, for a task that joins an existing Pod. Resolves with the
   * failure, if any. `placed` is the Pod that would have been created; the ledger counts that
   * Pod until the call resolves. Meanwhile `assume` replaces it with a smaller one of the same name.
   */
  readonly instead?:
    | ((placed: Pod, assume: (rest: Pod) => void) => Promise<LaunchFailure | undefined>)
    | undefined;
}

export type LaunchResult =
  | { readonly kind: 'created'; readonly pod: Pod }
  | { readonly kind: 'failed'; readonly failure: LaunchFailure }
  /** This process may no longer write; the next leader finds out whether the Pod exists. */
  | { readonly kind: 'stopped' };

export interface Launcher {
  /** Every task starts here. A launch that would pass a limit fails, whatever was checked before. */
  launch(launch: Launch, done: (result: LaunchResult) => void): void;
  /**
   * Returns the Pods that are being created or whose creation has no known result yet. If `agent`
   * is given, returns only that agent's Pods. The ledger counts these Pods.
   */
  assumed(agent?: string): readonly Pod[];
  /** Calls `follower` whenever the assumed Pods of an agent change. It must only note the agent. */
  follow(follower: (agent: string) => void): void;
  /** Number of queued creations. Callers should defer other writes while it is not zero. */
  waiting(): number;
}

/** A launcher that remembers its unanswered requests. */
export interface LaunchQueue extends Launcher {
  /**
   * Returns the assumed Pods, plus Pods whose create request got no response and may still take
   * effect. If `jobUid` is given, returns only that job's Pods.
   */
  coming(jobUid?: string): readonly Pod[];
}

export interface LauncherOptions {
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly epoch: () => number;
  readonly signal: AbortSignal;
  /** Says which limit the Pod would pass beside the live and assumed Pods and the Reservations. */
  readonly whyOverLimit: (pod: Pod, inherits: Inherited | undefined) => string | undefined;
  /**
   * Caches a Pod that turned out to exist already. The cached Pod then counts instead of the
   * assumed Pod.
   */
  readonly observe: (pod: Pod) => void;
  /** True if other Pods have taken the room of a placed guest. */
  readonly hasLostRoom?: (placed: Pod) => boolean;
  /** Asked before each write, because the Pod's agent may close while the launch waits. */
  readonly whyClosed?: (placed: Pod) => LaunchFailure | undefined;
  /** Returns the cached Pod with the same name. */
  readonly cached: (pod: Pod) => Pod | undefined;
  /**
   * How long to remember an unanswered create request. Must exceed the longest possible request.
   */
  readonly retentionMs: number;
  /** Called when a guest was admitted, with the time since its launch. */
  readonly onAdmitted?: (tookMs: number) => void;
  readonly blockingPods?: HandOver | undefined;
  /** Returns the Pod to create or admit, once it may start. The ledger counts it meanwhile. */
  readonly prepare?: ((pod: Pod) => Promise<Pod>) | undefined;
}

const RETRY: BackOff = { firstMs: 200, longestMs: 5_000 };
/**
 * Maximum number of concurrent creations in a namespace, well below the transport's limit. Further
 * creations queue here. If they queued in the transport, they would delay other requests and time
 * out, so a burst of thousands of launches would fail.
 */
export const CONCURRENT_CREATIONS = 24;
/**
 * After the API server answers a write with an internal error, the write either takes effect within
 * this time or never does. The server aborts a write after 34 s and sends its response at that
 * point.
 */
const WRITE_LIMIT_MS = 15_000;
/**
 * A launch fails if the API server does not answer for this long. The launch's resources are then
 * offered again.
 */
const UNAVAILABLE_LIMIT_MS = 30_000;

/**
 * Creates task Pods. Their names are deterministic, so a retry after a lost response cannot create
 * a second Pod. The result is always checked, never assumed.
 */
export function createLauncher(options: LauncherOptions): LaunchQueue {
  const assumed = new AssumedPods();
  const unanswered = new UnansweredCreates(options);
  const places = new FairSemaphore(CONCURRENT_CREATIONS);
  const queue = { assumed, places, effects: new AdmissionEffects(options.clock) };
  return {
    launch(launch, done) {
      const pod = stamped(launch.pod, options.epoch());
      const key = `${pod.metadata.namespace ?? ''}/${pod.metadata.name}`;
      const counted = withAdded(pod, launch.added);
      // The next check must count this launch, so nothing is awaited before it is assumed.
      const message = options.whyOverLimit(counted, launch.inherits);
      if (message !== undefined) {
        const failure = { reason: 'QuotaExceeded', message } as const;
        return queueMicrotask(() => done({ kind: 'failed', failure }));
      }
      assumed.add(counted);
      const finish = (result: LaunchResult): void => {
        if (result.kind !== 'stopped') assumed.delete(pod);
        done(result);
      };
      judged({ ...options, onDoubt: () => unanswered.add(pod) }, { ...launch, pod }, queue)
        .then((result) => withNodeRefusalFlag(options.kube, pod, result))
        .then(finish, (error: unknown) => {
          options.log.error('launch failed with an unexpected error', { pod: key, error });
          finish({ kind: 'failed', failure: { reason: 'Unavailable', message: String(error) } });
        });
    },
    assumed: (agent) => assumed.list(agent),
    coming: (jobUid) =>
      jobUid === undefined
        ? [...assumed.list(), ...unanswered.pods()]
        : [
            ...assumed.ofJob(jobUid),
            ...unanswered.pods().filter((pod) => jobUidOf(pod) === jobUid),
          ],
    waiting: () => places.waiting,
    follow: (follower) => void assumed.followers.add(follower),
  };
}

/**
 * Marks a failure that was caused by setting `nodeName`. Only the Pods of jobs can be launched
 * without `nodeName`, because an external framework has accepted an offer for that specific node.
 */
async function withNodeRefusalFlag(
  kube: KubeApi,
  pod: Pod,
  result: LaunchResult,
): Promise<LaunchResult> {
  const mayBeNode =
    result.kind === 'failed' && ['Forbidden', 'Invalid'].includes(result.failure.reason);
  const isOfJob = pod.guest === undefined && jobOfPod(pod) !== undefined;
  if (!mayBeNode || !isOfJob || !(await isNodeRefused(kube, pod))) return result;
  return { kind: 'failed', failure: { ...result.failure, isForNode: true } };
}

const stamped = (pod: Pod, epoch: number): Pod =>
  annotated(pod, { [ANNOTATION.epoch]: String(epoch) });

function withAdded(pod: Pod, added: Resources = {}): Pod {
  if (isEmpty(added)) return pod;
  const amounts = formatResources(add(annotatedResources(pod), added));
  return annotated(pod, { [ANNOTATION.resources]: JSON.stringify(amounts) });
}

function annotated(pod: Pod, more: Readonly<Record<string, string>>): Pod {
  const annotations = { ...pod.metadata.annotations, ...more };
  return { ...pod, metadata: { ...pod.metadata, annotations } };
}

interface Queue {
  readonly assumed: AssumedPods;
  readonly places: FairSemaphore;
  readonly effects: AdmissionEffects;
}

/** Starts the launch if its `judge` accepts the Pod as admission will change it. */
async function judged(
  options: AttemptOptions,
  launch: Launch,
  queue: Queue,
): Promise<LaunchResult> {
  const { assumed, places, effects } = queue;
  const { pod, impersonate, withOverhead } = launch;
  if (launch.judge === undefined) return await started(options, launch, queue);
  const judge = await launch.judge;
  const effect = await effects
    .of(pod, async () => {
      const release = await places.acquire(launch.pod.metadata.namespace);
      return await dryRunPod(options.kube, pod, impersonate).finally(release);
    })
    .catch((error: unknown) => {
      if (toOperatorError(error).code !== 'notLeader') throw error;
      return undefined;
    });
  if (effect === undefined) return { kind: 'stopped' };
  if (!effect.ok) return { kind: 'failed', failure: effect.refusal };
  const { overhead } = effect.value;
  if (withOverhead && overhead) {
    const whole = withOverhead(pod, overhead);
    if (!whole.ok)
      return { kind: 'failed', failure: { reason: 'Invalid', message: whole.refusal } };
    const again = { ...launch, pod: whole.value, withOverhead: undefined };
    return await judged(options, again, queue);
  }
  // The ledger must show this verdict before the next launch is judged, so nothing is awaited here.
  const verdict = judge(pod, effect.value);
  if (!verdict.ok) {
    assumed.delete(pod);
    return { kind: 'failed', failure: verdict.refusal };
  }
  assumed.add(withAdded(verdict.value, effect.value.added));
  const result = await started(options, { ...launch, pod: verdict.value }, queue);
  if (result.kind === 'created') effects.learn(pod, result.pod);
  return result;
}

async function started(
  options: AttemptOptions,
  given: Launch,
  { assumed, places }: Queue,
): Promise<LaunchResult> {
  const launch = options.prepare ? { ...given, pod: await options.prepare(given.pod) } : given;
  if (launch.pod.guest !== undefined) return await launchGuest(options, launch.pod, places);
  if (launch.instead === undefined) return await attempt(options, launch, places);
  const failure = await launch.instead(launch.pod, (rest) => assumed.add(rest));
  return failure === undefined ? { kind: 'created', pod: launch.pod } : { kind: 'failed', failure };
}

async function launchGuest(
  options: LauncherOptions,
  pod: Pod,
  places: FairSemaphore,
): Promise<LaunchResult> {
  const startedMs = options.clock.monotonicMs();
  const outcome = await admitGuest(options, pod, places);
  if (outcome === 'stopped') return { kind: 'stopped' };
  if (outcome !== 'admitted') return { kind: 'failed', failure: outcome };
  options.onAdmitted?.(options.clock.monotonicMs() - startedMs);
  return { kind: 'created', pod };
}

interface AttemptOptions extends LauncherOptions {
  /** Called when a request without a reply may still take effect. */
  readonly onDoubt: () => void;
}

/**
 * Remembers Pods whose create request got no reply, for as long as the request may still take
 * effect.
 */
class UnansweredCreates {
  readonly #options: Pick<LauncherOptions, 'clock' | 'retentionMs'>;
  readonly #pods: { readonly pod: Pod; readonly untilMs: number }[] = [];

  constructor(options: Pick<LauncherOptions, 'clock' | 'retentionMs'>) {
    this.#options = options;
  }

  add(pod: Pod): void {
    const { clock, retentionMs } = this.#options;
    this.#pods.push({ pod, untilMs: clock.monotonicMs() + retentionMs });
  }

  pods(): readonly Pod[] {
    const nowMs = this.#options.clock.monotonicMs();
    while ((this.#pods[0]?.untilMs ?? Number.POSITIVE_INFINITY) <= nowMs) this.#pods.shift();
    return this.#pods.map(({ pod }) => pod);
  }
}

async function attempt(
  options: AttemptOptions,
  launch: Launch,
  places: FairSemaphore,
): Promise<LaunchResult> {
  let release = await places.acquire(launch.pod.metadata.namespace);
  const startedMs = options.clock.monotonicMs();
  let inDoubt = false;
  let fault: ServerFault | undefined;
  for (let tries = 1; ; tries += 1) {
    const trying: Promise<Attempt> =
      fault === undefined
        ? createOrFind(options, launch, inDoubt)
        : findAfterFault(options, launch, fault);
    const outcome = await trying.finally(release);
    if (outcome.kind !== 'again') return outcome;
    inDoubt ||= outcome.inDoubt;
    fault ??= outcome.fault;
    if (outcome.inDoubt) options.onDoubt();
    const waitedMs = options.clock.monotonicMs() - startedMs;
    if (!inDoubt && waitedMs > UNAVAILABLE_LIMIT_MS) {
      return { kind: 'failed', failure: { reason: 'Unavailable', message: outcome.message } };
    }
    try {
      const pauseMs = Math.max(backOffMs(RETRY, tries), outcome.retryAfterMs ?? 0);
      await sleep(options.clock, pauseMs, options.signal);
    } catch {
      return { kind: 'stopped' };
    }
    release = await places.acquire(launch.pod.metadata.namespace);
  }
}

/** Creates the Pod once, or finds it. The caller holds a slot of the semaphore. */
async function createOrFind(
  options: LauncherOptions,
  launch: Launch,
  inDoubt: boolean,
): Promise<Attempt> {
  // Once the Pod has been seen, the launch is complete. Otherwise the Pod could end and disappear
  // before the next attempt, and that attempt would create it again.
  const seen = options.cached(launch.pod);
  if (seen !== undefined && isSameSlot(seen, launch.pod)) return { kind: 'created', pod: seen };
  // A request without a reply may still create the Pod, so only a repeat can settle that launch.
  const failure = inDoubt ? undefined : options.whyClosed?.(launch.pod);
  if (failure !== undefined) return { kind: 'failed', failure };
  const tried = await tryOnce(options, launch);
  // A refusal after a lost reply does not prove that the first attempt failed, because the API
  // server checks quotas before name conflicts.
  return tried.kind === 'failed' && inDoubt ? await findOut(options, launch, tried) : tried;
}

type Attempt =
  | LaunchResult
  | {
      readonly kind: 'again';
      readonly inDoubt: boolean;
      readonly message: string;
      /** The delay requested by the API server. */
      readonly retryAfterMs?: number | undefined;
      readonly fault?: ServerFault | undefined;
    };

/** The API server reported an internal error, so it is unknown whether the Pod was created. */
interface ServerFault {
  readonly atMs: number;
  readonly message: string;
}

/**
 * Looks up the Pod instead of creating it again, until it is certain that the Pod was not created.
 */
async function findAfterFault(
  options: LauncherOptions,
  launch: Launch,
  fault: ServerFault,
): Promise<Attempt> {
  const { message } = fault;
  const isCertain = options.clock.monotonicMs() - fault.atMs >= WRITE_LIMIT_MS;
  const nothing: Attempt = isCertain
    ? { kind: 'failed', failure: { reason: 'Unavailable', message } }
    : { kind: 'again', inDoubt: false, message };
  const seen = options.cached(launch.pod);
  if (seen !== undefined && isSameSlot(seen, launch.pod)) return { kind: 'created', pod: seen };
  try {
    const { isOurs, pod } = await find(options, launch);
    return isOurs ? { kind: 'created', pod } : nothing;
  } catch (error) {
    return isKubeError(error, 'notFound') ? nothing : { kind: 'again', inDoubt: false, message };
  }
}

async function tryOnce(options: LauncherOptions, launch: Launch): Promise<Attempt> {
  const { kube, signal } = options;
  if (signal.aborted) return { kind: 'stopped' };
  try {
    const impersonate =
      launch.impersonate === undefined ? {} : { impersonate: { user: launch.impersonate } };
    return { kind: 'created', pod: await kube.create(PODS, launch.pod, impersonate) };
  } catch (error) {
    if (isKubeError(error, 'alreadyExists')) return await adopt(options, launch);
    const verdict = verdictOf(error);
    const isFault = isKubeError(error, 'unknownOutcome') && error.status >= 500;
    if (verdict.kind !== 'again' || !isFault) return verdict;
    return { ...verdict, fault: { atMs: options.clock.monotonicMs(), message: verdict.message } };
  }
}

/**
 * Handles a name that is already taken. A Pod of the same slot is adopted (it results from a lost
 * response or a previous leader). Any other Pod blocks the launch.
 */
async function adopt(options: LauncherOptions, launch: Launch): Promise<Attempt> {
  try {
    const found = await find(options, launch);
    if (found.isOurs) return { kind: 'created', pod: found.pod };
    const { namespace, name } = launch.pod.metadata;
    if (isFormerTask(found.pod, launch.pod)) {
      const message = `the Pod ${name} of an earlier launch is still there`;
      return { kind: 'again', inDoubt: false, message };
    }
    const message = `a Pod named ${name} exists in namespace ${namespace} and does not belong to this task; delete or rename it`;
    return { kind: 'failed', failure: { reason: 'AlreadyExists', message } };
  } catch (error) {
    if (isKubeError(error, 'notFound'))
      return { kind: 'again', inDoubt: true, message: error.message };
    return verdictOf(error);
  }
}

/** After a refused attempt, checks whether an earlier attempt created the Pod. */
async function findOut(
  options: LauncherOptions,
  launch: Launch,
  refused: LaunchResult,
): Promise<Attempt> {
  try {
    const { isOurs, pod } = await find(options, launch);
    return isOurs ? { kind: 'created', pod } : refused;
  } catch (error) {
    if (isKubeError(error, 'notFound')) return refused;
    const verdict = verdictOf(error);
    return verdict.kind === 'failed' ? refused : verdict;
  }
}

/** Gets the Pod with the launch's name. Errors: the same as `KubeApi.get`. */
async function find(
  { kube, observe }: LauncherOptions,
  launch: Launch,
): Promise<{ readonly pod: Pod; readonly isOurs: boolean }> {
  const { namespace, name } = launch.pod.metadata;
  const key = { name, ...(namespace === undefined ? {} : { namespace }) };
  const pod = await kube.get<Pod>(PODS, key);
  const isOurs = isSameSlot(pod, launch.pod);
  if (isOurs) observe(pod);
  return { pod, isOurs };
}

function isSameSlot(found: Pod, wanted: Pod): boolean {
  const of = (pod: Pod): string => {
    const { labels = {}, annotations = {} } = pod.metadata;
    const job = jobOfPod(pod);
    // Pods of executors have a generation but no job.
    const whose =
      job === undefined
        ? [labels[LABEL.framework], labels[LABEL.generation]]
        : [job.uid, job.instance, job.generation];
    return JSON.stringify([
      ...whose,
      annotations[ANNOTATION.taskId],
      annotations[ANNOTATION.launch],
    ]);
  };
  return of(found) === of(wanted);
}

/**
 * True if the Pod belongs to an earlier task with the same id; that Pod will be deleted soon.
 * External frameworks may reuse an id after its task has ended.
 */
function isFormerTask(found: Pod, wanted: Pod): boolean {
  const framework = wanted.metadata.annotations?.[ANNOTATION.frameworkId];
  return (
    framework !== undefined && found.metadata.annotations?.[ANNOTATION.frameworkId] === framework
  );
}

function verdictOf(error: unknown): Attempt {
  const known = toOperatorError(error);
  if (known.code === 'notLeader') return { kind: 'stopped' };
  if (known.code === 'bug') throw error;
  if (!isKubeError(error)) {
    return { kind: 'failed', failure: { reason: 'Unavailable', message: known.message } };
  }
  const failure = refusalOfCreate(error);
  if (failure !== undefined) return { kind: 'failed', failure };
  const { code, message, retryAfterMs } = error;
  return code === 'unknownOutcome'
    ? { kind: 'again', inDoubt: true, message }
    : { kind: 'again', inDoubt: false, message, retryAfterMs };
}
