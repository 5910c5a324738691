import type { PendingTask } from '../../../common/model/job.ts';
import { keyOf, parseJobKey } from '../../../common/model/keys.ts';
import { fits, sumOf } from '../../../common/model/resources.ts';
import { ignoring, type KubeObject } from '../../../common/ports/kubeApi.ts';
import { DEPLOYMENTS } from '../../../common/schema/kubeKinds.ts';
import { OperatorError } from '../../../common/system/errors.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { decideReplaceable } from '../placement/decideReplaceable.ts';
import { Budgets } from '../placement/preemption/budgets.ts';
import { explainWaiting } from '../scheduler/answers/explainWaiting.ts';
import { roomForUpdate } from '../scheduler/answers/roomForUpdate.ts';
import type { SuccessorHolds } from '../scheduler/holds/successorHolds.ts';
import type { Vacancy } from '../scheduler/holds/vacancy.ts';
import type { ClusterSources } from '../scheduler/obstacles/simulate.ts';
import type { PreemptionAnswers } from '../scheduler/passes/preemptionController.ts';
import { withPoolWait } from '../scheduler/queue/poolWaits.ts';
import { killTask } from '../tasks/killTask.ts';
import { ownerKeyOfPod } from '../tasks/shownJob.ts';
import { type TaskView, taskViewOf } from '../tasks/taskView.ts';
import {
  decideRolloutStep,
  isOwedPod,
  type Progress,
  progressOf,
  type RolloutFacts,
} from './decideRolloutStep.ts';
import { type Rollout, replicaSetOf } from './decideSuccession.ts';
import { replicasOf } from './guestBook.ts';
import type { GuestDemand } from './guestDemand.ts';
import type { GuestTools } from './guestTools.ts';
import { newPodSet, savePodSet } from './podSetObjects.ts';
import type { PodSetQueue } from './podSetQueues.ts';
import type { GuestPod } from './rules/members.ts';

export interface RolloutOptions extends GuestTools, Omit<ClusterSources, 'nowMs'> {
  readonly successors: SuccessorHolds;
  readonly preemption: Pick<PreemptionAnswers, 'poolWaits'>;
  readonly protectHolds: (agent: string) => Promise<void>;
}

/** An old Pod, and the agent on which the new Pod can start once the old Pod has ended. */
interface Predecessor extends Pick<TaskView, 'agent'> {
  readonly task: TaskView;
  /** The vacancies whose room or quota the new Pod needs as well. */
  readonly joined: readonly Vacancy[];
}

/** The state of a rollout just after an old Pod was evicted for a new one. */
interface AfterEviction extends Pick<Progress, 'renewed'> {
  /** The uids of the Deployment's remaining Pods. */
  readonly others: readonly string[];
}

/** A new Pod waits this long for other room, and a PodSet is examined at most this often. */
export const PATIENCE_MS = 3_000;
/** If a new Pod did not take the room that was made for it, no Pod is evicted for it for this long. */
const REPEAT_MS = 600_000;
/** A *note* says why a rollout stands still. It expires after this time, unless a Pod still waits. */
const NOTE_MS = 30_000;
/** The most vacancies that are joined for one Pod. */
const MAX_JOINED = 8;
const MAX_SETS = 10_000;

/**
 * A Deployment of two or three replicas stops no old Pod before a new one is ready, because its
 * default `maxUnavailable` of 25 % is rounded down. On a full cluster, or at its role's limit, such a
 * rollout would never start. Nor would that of a Deployment whose waiting replicas use up its
 * `maxUnavailable`. So Mezzo evicts one old Pod, and holds its room for the new Pod. Such
 * held room is a *vacancy*. `decideRolloutStep` has the conditions.
 */
export class StuckRollouts {
  readonly #options: RolloutOptions;
  readonly #justTried: ExpiringCache<true>;
  /** By the uid of the new Pod. It shows whether the eviction for that Pod was in vain. */
  readonly #afterEviction: ExpiringCache<AfterEviction>;
  /** By `attemptOf`. It shows whether a Pod has made up for the last eviction yet. */
  readonly #beforeEviction: ExpiringCache<Progress | undefined>;
  readonly #notes: ExpiringCache<string | undefined>;

  constructor(options: RolloutOptions) {
    this.#options = options;
    this.#justTried = new ExpiringCache(options.clock, MAX_SETS);
    this.#afterEviction = new ExpiringCache(options.clock, MAX_SETS);
    this.#beforeEviction = new ExpiringCache(options.clock, MAX_SETS);
    this.#notes = new ExpiringCache(options.clock, MAX_SETS);
  }

  readonly noteOn = ({ deployment }: Rollout): string | undefined =>
    this.#notes.get(attemptOf(deployment));

  /** A step of a PodSet's reconcile. It acts for the first Pod of the new template that has waited. */
  readonly makeRoom = async ({ key, rollout, pending, entries }: PodSetQueue): Promise<void> => {
    if (rollout === undefined) return;
    const nowMs = this.#options.clock.nowMs();
    const due = pending.filter(
      ({ task }) => nowMs - (entries.get(task.gatedUid ?? '')?.seenMs ?? nowMs) >= PATIENCE_MS,
    );
    if (due.length === 0 || this.#justTried.get(key)) return;
    this.#justTried.set(key, true, PATIENCE_MS);
    const demand = due.find(({ pod }) => replicaSetOf(pod) === rollout.deployment.current);
    if (demand === undefined) return;
    const note = await this.#advance(rollout, demand);
    this.#notes.set(attemptOf(rollout.deployment), note, NOTE_MS);
  };

  #gather({ deployment, vacancies }: Rollout, pod: GuestPod): RolloutFacts {
    return {
      deployment,
      hasVacancy: vacancies.some(({ isUnusable }) => !isUnusable),
      taken: this.#options.successors.replacements.taken.get(ownerKeyOfPod(pod) ?? '') ?? 0,
      ofOwner: replicasOf(this.#options.world, ownerKeyOfPod(pod)),
      current: replicaSetOf(pod),
      beforeEviction: this.#beforeEviction.get(attemptOf(deployment)),
      nowMs: this.#options.clock.nowMs(),
    };
  }

  /** Evicts an old Pod if that is allowed and helps. Returns the note for the waiting Pods. */
  async #advance(rollout: Rollout, demand: GuestDemand): Promise<string | undefined> {
    const { pod } = demand;
    const facts = this.#gather(rollout, pod);
    const step = decideRolloutStep(facts);
    // The last eviction is remembered until a Pod has made up for it. While its room is held, the
    // cache may still show the evicted Pod as serving.
    const isUnsettled = facts.hasVacancy || isOwedPod(facts);
    const remembered = isUnsettled ? facts.beforeEviction : undefined;
    this.#beforeEviction.set(attemptOf(rollout.deployment), remembered, REPEAT_MS);
    // Several small vacancies may make one that fits. Then no further Pod is evicted.
    const joinable = joinableVacancies(rollout, demand);
    if (joinable !== undefined) {
      this.#options.successors.join(joinable, replicaSetOf(pod));
      return undefined;
    }
    if (step.kind === 'wait') return step.note;
    if (!facts.ofOwner.gated.includes(pod)) return undefined;
    if (this.#wasEvictionInVain(pod, facts))
      return `the rollout evicts no further Pod for up to ten minutes, because Pod ${pod.metadata.name} did not start in the capacity that was freed for it`;
    const { group, sinceMs } = demand.task;
    const wait = this.#options.preemption.poolWaits.waitOf(group, sinceMs);
    const findFor = (wanted: typeof group) =>
      this.#findPredecessor(step.candidates, { group: wanted, sinceMs }, rollout);
    // A Pod that still waits for its preferred pools tries those first.
    const inPreferredPools = wait && findFor(withPoolWait(group, wait.pools));
    const found = inPreferredPools ?? findFor(group);
    if (found) return await this.#evict(rollout, demand, found);
    const isNewPodLarger = Boolean(rollout.growsTo);
    if (!isNewPodLarger) return undefined;
    return 'the rollout evicts no old Pod, because the larger new Pod would not fit in its place; free the rest on the node of an old Pod, add capacity, or request less';
  }

  /** True if an old Pod was evicted for this new Pod recently, and the rollout has gained nothing. */
  #wasEvictionInVain(pod: GuestPod, facts: RolloutFacts): boolean {
    const last = this.#afterEviction.get(pod.metadata.uid ?? '');
    if (last === undefined) return false;
    // A service that has lost all its other Pods meanwhile has rightly used the room for an old one.
    const { others, renewed: newPodsServingThen } = last;
    const wasDown = others.length > 0 && !uidsIn(facts).some((uid) => others.includes(uid));
    // Another new Pod may have taken the room, which is progress too.
    return !wasDown && progressOf(facts).renewed <= newPodsServingThen;
  }

  /** Holds the room of an old Pod for the new one, and evicts it. Returns a note if that is refused. */
  async #evict(
    rollout: Rollout,
    { pod, task }: GuestDemand,
    found: Predecessor,
  ): Promise<string | undefined> {
    const { world, clock, recorder, successors } = this.#options;
    const terms = { cause: 'update', heir: replicaSetOf(pod) } as const;
    const successor = { ...task.group, agent: found.agent };
    // Hold the room before the eviction frees it, and keep kube-scheduler out of it too.
    const vacancy = successors.replacements.addGuest(found.task, terms, successor);
    await this.#options.protectHolds(found.agent);
    const why = `the rollout of its Deployment has no other capacity for Pod ${pod.metadata.name}`;
    const outcome = await killTask(this.#options, found.task, {
      cause: 'rollout',
      why,
      nowMs: clock.nowMs(),
      onAllowed: async () => {
        await this.#storeVacancies(vacancy.jobKey, found.task.pod as GuestPod);
        const facts = await this.#confirm(rollout, pod, found.task);
        this.#beforeEviction.set(attemptOf(rollout.deployment), progressOf(facts), REPEAT_MS);
      },
    });
    if (outcome.kind === 'stopped') {
      for (const joined of found.joined) successors.release(joined);
      const facts = this.#gather(rollout, pod);
      const others = uidsIn(facts).filter((uid) => uid !== found.task.pod.metadata.uid);
      this.#afterEviction.set(pod.metadata.uid ?? '', { ...progressOf(facts), others }, REPEAT_MS);
      return undefined;
    }
    successors.release(vacancy);
    const { cause } = new Budgets(world.budgets.list(), new Map()).limitOf(found.task.pod) ?? {};
    const message = `the rollout needs the capacity of Pod ${found.task.pod.metadata.name}, but its eviction is blocked ${cause ?? `by the API server: ${outcome.message}`}`;
    recorder.event(pod, 'Warning', 'RolloutBlocked', message);
    return message;
  }

  /** Without this record, a new leader would assume that the Pod was evicted for other work. */
  async #storeVacancies(key: string, old: GuestPod): Promise<void> {
    const { world, kube, successors } = this.#options;
    const object = world.podSets.get(parseJobKey(key)) ?? newPodSet(key, old);
    const status = { successors: successors.storedFor(key) };
    await savePodSet(kube, object, status).catch(ignoring('forbidden', 'notFound'));
  }

  /**
   * Throws a conflict if the Deployment or its Pods have changed since the decision. After a
   * scale-down, the eviction could take the last replica.
   */
  async #confirm(rollout: Rollout, pod: GuestPod, victim: TaskView): Promise<RolloutFacts> {
    const before = rollout.deployment;
    const now = await this.#options.kube.get<KubeObject>(DEPLOYMENTS, keyOf(before));
    const facts = this.#gather(rollout, pod);
    const step = decideRolloutStep(facts);
    const isUnchanged =
      now?.metadata.generation === before.metadata.generation &&
      facts.ofOwner.gated.includes(pod) &&
      step.kind === 'evict' &&
      step.candidates.some(({ metadata }) => metadata.uid === victim.pod.metadata.uid);
    if (isUnchanged) return facts;
    throw new OperatorError('conflict', `the rollout of ${ownerKeyOfPod(pod)} has changed`);
  }

  /** Returns an old Pod in whose room or quota the new Pod can start, unless it can start anyway. */
  #findPredecessor(
    old: readonly GuestPod[],
    { group, sinceMs }: Pick<PendingTask, 'group' | 'sinceMs'>,
    { vacancies }: Rollout,
  ): Predecessor | undefined {
    const cluster = { ...this.#options, preemption: undefined, nowMs: this.#options.clock.nowMs() };
    if (explainWaiting(cluster, { group, sinceMs, preemptions: [] }).fits) return undefined;
    const isEvictable = (task: TaskView): boolean =>
      !task.deleting && task.pod.guest?.isEvictable === true;
    const candidates = old.map(taskViewOf).filter(isEvictable);
    const oneReplacement = { candidates, count: 1, leaving: [], owed: 0 };
    // Ask as a job's update would: after which candidate's end does one successor fit? It may need
    // vacancies too (`served`), and tries the oldest, then the oldest two, and so on.
    const choices = vacancies.length === 0 ? [[]] : prefixesOf(vacancies);
    for (const joined of choices) {
      const served = new Set(joined.map(({ instance }) => instance));
      const { tasks, agents } = roomForUpdate(
        { ...cluster, currentSnapshot: cluster.snapshot },
        { ...oneReplacement, group, sinceMs, ...(served.size > 0 && { served }) },
        (simulation) => decideReplaceable(simulation, group, oneReplacement),
      );
      const [task] = tasks;
      if (task) return { task, agent: agents?.get(task) ?? task.agent, joined };
    }
    return undefined;
  }
}

/** Returns vacancies of one agent if the new Pod is too large for each, but fits in them together. */
function joinableVacancies({ vacancies }: Rollout, { task: { group } }: GuestDemand) {
  const small = vacancies.filter(
    ({ old, isUnusable, isRoomless }) =>
      isUnusable &&
      !isRoomless &&
      old.role === group.role &&
      old.tier === group.tier &&
      !fits(group.resources, old.resources),
  );
  return [...Map.groupBy(small, ({ old }) => old.agent).values()]
    .flatMap(prefixesOf)
    .find((some) => fits(group.resources, sumOf(some.map(({ old }) => old.resources))));
}

/** Each edit of a Deployment begins a new attempt to roll it out. */
const attemptOf = ({ metadata }: KubeObject): string => `${metadata.uid}/${metadata.generation}`;

const uidsIn = ({ ofOwner }: RolloutFacts) => ofOwner.staying.map((pod) => pod.metadata.uid ?? '');

const prefixesOf = (vacancies: readonly Vacancy[]) =>
  vacancies.slice(0, MAX_JOINED).map((_vacancy, at) => vacancies.slice(0, at + 1));
