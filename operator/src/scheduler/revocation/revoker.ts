import { isEssential } from '../../../../common/model/grade.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { add, amountOf } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { sleep } from '../../../../common/ports/clock.ts';
import { ignoring, isKubeError } from '../../../../common/ports/kubeApi.ts';
import type { LendingAnswer, LendingReport } from '../../../../common/schema/http/lendingReport.ts';
import { MAX_REPORTED_PODS } from '../../../../common/schema/http/reportBounds.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { UsageBoard } from '../../capacity/usage.ts';
import { Budgets, refusalCause } from '../../placement/preemption/budgets.ts';
import { Essentials } from '../../placement/preemption/essentials.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { isBestEffort } from '../../tasks/borrowerShape.ts';
import { type KillOutcome, killTask } from '../../tasks/killTask.ts';
import { hasHealthCheck } from '../../tasks/starved.ts';
import { chargedTaskOf, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { recordLoss } from '../records/recordLoss.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import { ownerTermsOf } from '../workload.ts';
import { type BorrowingTask, decideRevocation } from './decideRevocation.ts';

export interface RevokerOptions extends Omit<SchedulerTools, 'metrics'> {
  readonly usage: UsageBoard;
}

type Need = NonNullable<LendingReport['need']> | { readonly kind: 'idleCpu' };
interface Cause {
  /** The job or Pod that gets the resource back, or else the agent. */
  readonly by: string;
  readonly lack: keyof typeof LACKS;
  readonly why: string;
}

/** What a node can lack: the rule in the victim's status, and the words in a message. */
const LACKS = {
  cpu: { rule: 'OwnerNeedsCpu', words: 'CPU' },
  memory: { rule: 'NodeLacksMemory', words: 'memory' },
  idleCpu: { rule: 'OwnerNeedsCpu', words: 'idle CPU' },
} as const;

/** The grace period under memory pressure. It is short, or the kernel would kill processes. */
export const MEMORY_GRACE_SECONDS = 2;
const MAX_TRIES = 10;
const STATIC_POD_HASH = 'kubernetes.io/config.hash';
const RETRY_MS = 200;

/**
 * Tells each node which of its Pods borrow revocable capacity, and evicts one of them when the node
 * asks for that. An *owner* is a Pod whose idle CPU they borrow. There are two ways to ask:
 * - An *actuator*, the optional program on a node that throttles borrowers, reports that throttling
 *   has not freed enough CPU, or that memory is short (`answer`).
 * - On a node without an actuator, the node agent reports that no CPU is idle (`relieve`).
 */
export class Revoker {
  readonly #options: RevokerOptions;
  /** The actions that run in the background, as "ACTION NODE". */
  readonly #busy = new Set<string>();
  /** The nodes on which a borrower was being evicted at their last report. See `relieve`. */
  readonly #awaitsStaleReport = new Set<string>();
  /** Cached Pods whose eviction has begun. The entry ends when the cache gets a newer version. */
  readonly #chosen = new WeakSet<Pod>();

  constructor(options: RevokerOptions) {
    this.#options = options;
  }

  answer({ node, need, isLimiting }: LendingReport): LendingAnswer {
    if (need !== undefined) this.#begin('revocation', node, () => this.#revoke(node, need));
    if (isLimiting === true)
      this.#begin('annotating CPU-limited tasks', node, () => this.#annotateThrottled(node));
    return { borrowers: this.borrowersOn(node) };
  }

  /** Names the node's borrowers, for its node agent and its actuator. */
  borrowersOn(node: string): LendingAnswer['borrowers'] {
    return this.#borrowingOn(node)
      .slice(0, MAX_REPORTED_PODS)
      .map(({ pod, deleting, revocable }) => ({
        uid: pod.metadata.uid ?? '',
        terminating: deleting,
        cpuMillis: amountOf(revocable, 'cpus'),
      }));
  }

  /**
   * Evicts one borrower from a node that reports no idle CPU. A report is an average since the one
   * before, so the first after an eviction still counts the evicted Pod, and is skipped. So is the
   * first that a new leader gets, because the former leader may just have evicted a Pod.
   */
  relieve(node: string): void {
    const { world, usage } = this.#options;
    for (const name of this.#awaitsStaleReport)
      if (!world.nodes.get({ name })) this.#awaitsStaleReport.delete(name);
    const isEvicting =
      this.#borrowingOn(node).some((task) => task.deleting || this.#isChosen(task)) ||
      this.#busy.has(`revocation ${node}`);
    if (!isEvicting) {
      const isStale = this.#awaitsStaleReport.has(node) || usage.latest(node)?.isFirst;
      this.#awaitsStaleReport.delete(node);
      if (isStale) return;
    }
    this.#awaitsStaleReport.add(node);
    this.#begin('revocation', node, () => this.#revoke(node, { kind: 'idleCpu' }));
  }

  /** Starts an action in the background, unless it is already running for this node. */
  #begin(what: string, node: string, run: () => Promise<void>): void {
    const key = `${what} ${node}`;
    if (this.#busy.has(key)) return;
    this.#busy.add(key);
    run()
      .catch((error: unknown) => this.#options.log.warn(`${what} failed`, { node, error }))
      .finally(() => this.#busy.delete(key));
  }

  /**
   * While the actuator throttles borrowers (`isLimiting`), they may fail their health checks for
   * lack of CPU. This annotates those of Mezzo's jobs, so that it does not count as their failure.
   */
  async #annotateThrottled(node: string): Promise<void> {
    const { kube, clock } = this.#options;
    const annotations = { [ANNOTATION.cpuLimited]: isoTime(clock.nowMs()) };
    const unannotated = this.#borrowingOn(node).filter(({ pod, jobKey }) => {
      const isNoted = pod.metadata.annotations?.[ANNOTATION.cpuLimited] !== undefined;
      return jobKey !== undefined && pod.guest === undefined && hasHealthCheck(pod) && !isNoted;
    });
    await tryEach(unannotated, async ({ pod }) => {
      const { uid, resourceVersion } = pod.metadata;
      // `resourceVersion` makes the patch fail if the Pod has changed, so a task that has just
      // ended is never annotated. The actuator's next report retries a failed patch.
      const metadata = { uid, resourceVersion, annotations };
      await kube
        .patch(PODS, keyOf(pod), 'merge', { metadata })
        .catch(ignoring('conflict', 'notFound'));
    });
  }

  #isChosen({ pod }: TaskView): boolean {
    return this.#chosen.has(pod) || pod.metadata.annotations?.[ANNOTATION.intent] === 'preempt';
  }

  #isEssential(task: TaskView): boolean {
    const { world, workloads } = this.#options;
    const workload = workloads.get(task.jobKey ?? '');
    const siblings = world.pods.byIndex('jobUid', task.jobUid ?? '').map(taskViewOf);
    const essentials = Essentials.among(siblings, () => workload && ownerTermsOf(workload));
    return isEssential(essentials.judge(task).grade);
  }

  #borrowingOn(node: string): readonly TaskView[] {
    return this.#options.world.pods
      .byIndex('borrowerOn', node)
      .filter(hasNode)
      .flatMap((pod) => chargedTaskOf(pod) ?? [])
      .filter((task) => !task.terminal);
  }

  #withUsage(task: TaskView): BorrowingTask {
    const used = this.#options.usage.usedBy(task);
    const usedBytes = used?.['mem'] ?? 0;
    return {
      task,
      usedMillis: used?.['cpus'] ?? 0,
      usedBytes,
      isGreedy: usedBytes > amountOf(add(task.resources, task.revocable), 'mem'),
      isEssential: this.#isEssential(task),
      isChosen: this.#isChosen(task),
    };
  }

  /**
   * Evicts one borrowing Pod. If the eviction is refused, for example by a PodDisruptionBudget,
   * tries the next Pod. Any other error ends the attempt, because the eviction may have taken
   * effect anyway. The node asks again if it still lacks CPU or memory.
   */
  async #revoke(node: string, need: Need): Promise<void> {
    const { log, world, recorder } = this.#options;
    const owner = this.#ownerOf(node, need);
    // Only an actuator can tell whether a BestEffort borrower disturbs an owner.
    const borrowers = this.#borrowingOn(node)
      .filter(({ pod }) => need.kind !== 'idleCpu' || !isBestEffort(pod.spec))
      .map((task) => this.#withUsage(task));
    const needOfOwner = { ...need, owner };
    const revocation = decideRevocation(needOfOwner, borrowers);
    if (revocation === undefined) return;
    const { victims, why } = revocation;
    const cause = { by: owner ?? `Agent/${node}`, lack: need.kind, why };
    let firstBlocked: string | undefined;
    for (const { task } of victims) {
      const outcome = await this.#evictWithRetry(task, cause);
      if (outcome.kind === 'stopped')
        log.info('revocable task evicted', { node, pod: task.key, why });
      if (outcome.kind !== 'blocked') return;
      const refusal = outcome.message;
      log.info('eviction of revocable task refused', { node, pod: task.key, refusal });
      firstBlocked ??= this.#reportRefusal(task, cause, refusal);
    }
    const agent = world.agents.get({ name: node });
    if (agent !== undefined && firstBlocked !== undefined)
      recorder.event(agent, 'Warning', 'RevocationBlocked', firstBlocked);
  }

  /**
   * Emits an event on the borrower's job or Pod that names the obstacle, and returns its text. The
   * message of the API server does not name a PodDisruptionBudget.
   */
  #reportRefusal({ pod, key, jobKey, agent }: TaskView, { lack }: Cause, refusal: string): string {
    const { world, workloads, recorder } = this.#options;
    const limit = new Budgets(world.budgets.list(), new Map()).limitOf(pod);
    const cause = limit?.left === 0 ? limit.cause : refusalCause(pod, refusal);
    const note = `the eviction of revocable Pod ${key} from ${agent}, which lacks ${LACKS[lack].words}, is blocked ${cause}`;
    const job = pod.guest || jobKey === undefined ? undefined : workloads.get(jobKey)?.object;
    recorder.event(job ?? pod, 'Warning', 'RevocationBlocked', note);
    return note;
  }

  /** Retries on a conflict, because the failed try may have recorded the eviction in the job. */
  async #evictWithRetry(task: TaskView, cause: Cause): Promise<KillOutcome> {
    const { world, clock } = this.#options;
    const { namespace = '', name, uid } = task.pod.metadata;
    for (let tries = 1; ; tries += 1) {
      const pod = world.pods.get({ namespace, name });
      if (!pod || pod.metadata.uid !== uid || pod.metadata.deletionTimestamp)
        return { kind: 'stopped' };
      try {
        return await this.#evict(taskViewOf(pod), cause);
      } catch (error) {
        if (!isKubeError(error, 'conflict') || tries === MAX_TRIES) throw error;
        await sleep(clock, RETRY_MS);
      }
    }
  }

  async #evict(task: TaskView, { by, lack, why }: Cause): Promise<KillOutcome> {
    const { clock, usage } = this.#options;
    const nowMs = clock.nowMs();
    const record = {
      id: `revoked.${task.pod.metadata.uid}`,
      by,
      rule: LACKS[lack].rule,
      cause: { code: 'Revocation' } as const,
      at: isoTime(nowMs),
      message: why,
    };
    const { terminationGracePeriodSeconds: own = MEMORY_GRACE_SECONDS } = task.pod.spec;
    return await killTask(this.#options, task, {
      cause: 'revocation',
      why,
      nowMs,
      ...(lack === 'memory' ? { graceSeconds: Math.min(own, MEMORY_GRACE_SECONDS) } : {}),
      // The eviction is called off if the node has idle CPU again.
      isWithdrawn: () => lack === 'idleCpu' && !usage.latest(task.agent)?.isFull,
      onAllowed: () => {
        this.#chosen.add(task.pod);
        return recordLoss(this.#options, { task, record });
      },
    });
  }

  /** Returns the job, or the non-Mezzo Pod, that needs its CPU back. */
  #ownerOf(node: string, need: Need): string | undefined {
    const uid = need.kind === 'cpu' ? need.ownerUid : undefined;
    if (uid === undefined) return undefined;
    // The actuator has read `uid` from the name of a cgroup. The cgroup of a static Pod is named
    // after the hash of the Pod's manifest, not after the Pod's uid.
    const isOwner = ({ metadata }: Pod): boolean =>
      metadata.uid === uid || metadata.annotations?.[STATIC_POD_HASH] === uid;
    const pod = this.#options.world.pods.byIndex('node', node).find(isOwner);
    if (pod === undefined) return undefined;
    const { namespace = '', name } = pod.metadata;
    return chargedTaskOf(pod)?.jobKey ?? `Pod/${namespace}/${name}`;
  }
}
