import type { TaskState } from '../../../../../common/model/taskState.ts';

/** The live Pod of one instance. Instances without one start from the target template. */
export interface UpdateInstance {
  readonly instance: number;
  readonly state: TaskState;
  readonly templateHash: string;
  readonly ready: boolean;
  /** When the instance became RUNNING and ready. Ignored if it is not. */
  readonly sinceMs: number;
  /** True if the instance has been ready for the whole watch before. */
  readonly hasPassed?: boolean;
  /** True if the instance was started with its old template during this update. */
  readonly isRestored?: boolean;
}

/** The evidence for and against a template that is tried for the first time. */
export interface Probation {
  /** True if an agent has died under the target template, and no person has accepted that. */
  readonly isSuspect: boolean;
  /** True if a Pod was preempted during the update. It may have been the one that tried the template. */
  readonly wasPreempted?: boolean;
  /** True if the instance does not work because its agent has died. */
  readonly hasLostAgent: (instance: number) => boolean;
  /** True if the instance's program has exited, so that the update may repair it. */
  readonly hasCrashed: (instance: number) => boolean;
}

export interface UpdateInput {
  /** Numbers of the job's desired instances, ascending. */
  readonly wanted: readonly number[];
  /** The desired instances that have a live Pod. */
  readonly instances: readonly UpdateInstance[];
  readonly targetHash: string;
  /** How many instances may change to the new template at the same time. */
  readonly batchSize: number;
  /**
   * If true, no healthy instance is stopped until all instances of the previous batch have been
   * ready for `watchMs`.
   */
  readonly waitForBatch?: boolean | undefined;
  /**
   * Number of healthy instances that may be stopped at this time. If absent, only `batchSize`
   * limits it.
   */
  readonly disruptionsAllowed?: number;
  /**
   * Maximum number of instances that have or are moving to the target template. If absent, there is
   * no limit.
   */
  readonly limit?: number | undefined;
  /** How long an updated instance must have been ready before it counts as updated. */
  readonly watchMs: number;
  /** The absences that the previous decision returned; empty when an update begins. */
  readonly before: Absences;
  /** Instances without a Pod that failed on the target template and wait for their back-off. */
  readonly throttled: ReadonlySet<number>;
  /**
   * Instances whose failure on the target template is tolerated: the update continues without them.
   */
  readonly tolerated?: ReadonlySet<number>;
  /** Instances without a Pod that restart with their old template until it is their turn. */
  readonly behind?: ReadonlySet<number>;
  /** True if some instance without a Pod has long been waiting for capacity. */
  readonly isShortOfRoom?: boolean;
  /** True if that is so for this instance's successor, whose wait began when its old Pod was gone. */
  readonly isSuccessorOverdue?: (instance: number) => boolean;
  /** True if a broken instance may recover, so that it is stopped only if its successor fits. */
  readonly mayRecover?: (instance: number) => boolean;
  /** Set if the former template has worked, and the target template never has. */
  readonly probation?: Probation | undefined;
  /** True while no Pod of the target template can be created. */
  readonly isTargetBlocked?: boolean | undefined;
  /** Instances that preempt for less room than the target template needs. They stay behind. */
  readonly preemptingForLess?: ReadonlySet<number>;
  /**
   * Selects the instances that can be stopped because there is capacity for their
   * successors.
   */
  readonly replaceable: (wish: {
    /** The candidates, in the order in which they should be updated. */
    readonly inTurn: readonly number[];
    readonly count: number;
    /** Instances stopped earlier, whose successors also need capacity. */
    readonly stopped: readonly number[];
    /** True if the candidates do not work, so that stopping them costs no availability. */
    readonly areBroken?: boolean;
  }) => readonly number[];
  readonly nowMs: number;
}

/**
 * Tracks why instances have no Pod of the target template. It must be recorded, because it cannot
 * be derived from Pods.
 */
export interface Absences {
  /** Instances that the update stopped and that have no successor yet. */
  readonly replaced: ReadonlySet<number>;
  /** Instances without a Pod for any other reason, usually a lack of capacity. */
  readonly waiting: ReadonlySet<number>;
}

interface UpdateCounts {
  /** Instances already on the target template. */
  readonly updated: number;
  /** Updated instances that have been ready for `watchMs`. */
  readonly arrived: number;
  /** Failed instances whose failure is tolerated. */
  readonly failed: number;
}

/**
 * Every instance has been ready on the target template for long enough, except those whose failure
 * is tolerated and those that find no room.
 */
interface RolledForward extends UpdateCounts {
  readonly kind: 'RolledForward';
}

interface Rolling extends UpdateCounts {
  readonly kind: 'Rolling';
  /** Instances to stop now; their replacements use the target template. Add them to `replaced`. */
  readonly restart: readonly number[];
  /**
   * Healthy instances that this step still has to stop. Empty until the template has passed a watch,
   * and with `waitForBatch`, where `replaced` must name only the current batch.
   */
  readonly upcoming: readonly number[];
  /** Instances from `behind` that are due to be updated. They start from the target template. */
  readonly catchUp: readonly number[];
  /** Instances being updated, which delay the update of healthy instances. */
  readonly waitingFor: readonly number[];
  readonly absences: Absences;
  /**
   * The next time at which an updated instance will have been ready for long enough. Absent if only
   * an event can change the decision.
   */
  readonly nextWakeMs?: number;
}

export type UpdateDecision = RolledForward | Rolling;

/** The progress of one instance. */
type InstanceProgress =
  /** On the target template, and ready for long enough. */
  | 'Arrived'
  /** On the target template: starting, not ready for long enough, or failed. */
  | 'Arriving'
  /** Failed on the target template, and the failure is tolerated. */
  | 'Failed'
  /** Stopped, without a successor yet. */
  | 'Replaced'
  /** Has no Pod, but not because of the update. */
  | 'Waiting'
  /** Has no Pod, and restarts with its old template. */
  | 'Behind'
  /** Healthy, on an old template. */
  | 'Outdated'
  /** Unhealthy, on an old template. */
  | 'Broken';

/**
 * Decides which instances a rolling update stops next. The rules are:
 * 1. A healthy instance is stopped only while fewer than `batchSize` instances are being updated
 *    (none with `waitForBatch`), lowest number first.
 * 2. A broken instance is stopped immediately, because nothing is lost and the update may repair
 *    it. It waits for its turn only while the target template has been started but never became
 *    ready, so that a bad template does not spread to every instance that is briefly unready. The
 *    same applies to an instance without a Pod, which restarts with its old template until then.
 *    Both also wait while the target template is blocked.
 * 3. At most `disruptionsAllowed` healthy instances are stopped.
 * 4. An instance is not stopped if its successor would not fit, even with the capacity that it
 *    frees. If the successor finds no room after all, the caller lists the instance in `behind`,
 *    and it restarts with its old template.
 * 5. An instance that waits for capacity delays no other, because the update may free that
 *    capacity. If it takes the capacity of a replaced instance, the replaced instance waits
 *    instead.
 * 6. At most `limit` instances move to the target template, regardless of their state.
 * 7. An instance in `tolerated` delays no other, and the update ends without it.
 * 8. The update also ends without instances that find no room, once all others have arrived.
 * 9. During a probation, lost and added instances move to the target template only within the batch:
 *    see `probationBatch`.
 * Does not: create or replace Pods (see `decideSlots`), or check whether the new template fails
 * (see `decideUpdateVerdict`).
 * Source: Aurora `InstanceUpdater`; Kubernetes Deployment, `cleanupUnhealthyReplicas`.
 */
export function decideJobUpdate(input: UpdateInput): UpdateDecision {
  const live = new Map(input.instances.map((item) => [item.instance, item]));
  const absences = absencesOf(input, live);
  const progressByInstance = new Map(
    input.wanted.map((instance) => [
      instance,
      progressOf(input, absences, instance, live.get(instance)),
    ]),
  );
  const having = (...kinds: readonly InstanceProgress[]): readonly number[] =>
    input.wanted.filter((instance) =>
      kinds.includes(progressByInstance.get(instance) as InstanceProgress),
    );
  const onTarget = input.instances.filter((item) => item.templateHash === input.targetHash);
  const updated = onTarget.filter((item) => progressByInstance.has(item.instance)).length;
  const figures = { updated, arrived: having('Arrived').length, failed: having('Failed').length };
  const done = figures.arrived + figures.failed;
  const isOverdue = (instance: number) =>
    !live.has(instance) && input.isSuccessorOverdue?.(instance) === true;
  const unplaced =
    input.isShortOfRoom === true && figures.arrived > 0
      ? having('Waiting').length + having('Replaced').filter(isOverdue).length
      : 0;
  if (done + unplaced === input.wanted.length) return { kind: 'RolledForward', ...figures };

  const inProgress = having('Arriving', 'Replaced');
  const isUnproven =
    input.isTargetBlocked === true ||
    (having('Arriving', 'Failed').length > 0 && !onTarget.some(isWorking));
  const open = Math.max(
    (input.limit ?? input.wanted.length) - done - inProgress.length - having('Waiting').length,
    0,
  );
  const batch = probationBatch(input, having);
  const mayMove = (instance: number): boolean => !isUnproven && !batch.excluded.has(instance);
  const free = stoppable(
    input,
    having('Broken').filter(mayMove).slice(0, open),
    having('Replaced'),
  );
  const catchUp = having('Behind')
    .filter((instance) => mayMove(instance) && !input.preemptingForLess?.has(instance))
    .slice(0, open - free.length);
  const isMidBatch = input.waitForBatch === true && inProgress.length > 0;
  const inTurn = [...(isUnproven ? having('Broken') : []), ...having('Outdated')].filter(
    // An instance whose stop failed still belongs to its batch.
    (instance) => !isMidBatch || input.before.replaced.has(instance),
  );
  // The rest of a batch has its places, although a new leader watches the earlier batches again.
  const places =
    isMidBatch && input.probation?.isSuspect !== true
      ? input.batchSize - having('Replaced').length
      : Math.min(input.batchSize - inProgress.length, batch.places - catchUp.length);
  const moves = Math.min(places, open - catchUp.length) - free.length;
  const room = Math.max(Math.min(moves, input.disruptionsAllowed ?? input.batchSize), 0);
  const stopped = [...having('Replaced'), ...free];
  const replaceable =
    room === 0 || inTurn.length === 0 ? [] : input.replaceable({ inTurn, count: room, stopped });
  const nextWakeMs = firstWatchEnd(input);
  return {
    kind: 'Rolling',
    ...figures,
    restart: [...free, ...replaceable],
    upcoming: figures.arrived === 0 || input.waitForBatch ? [] : having('Outdated').slice(0, open),
    catchUp,
    waitingFor: inProgress,
    absences,
    ...(nextWakeMs === undefined ? {} : { nextWakeMs }),
  };
}

/**
 * Returns the free places in the batch of a probation, and the broken or missing instances that get none.
 * Until an instance has passed its watch, those that the former template could serve need a free
 * place in the batch. All need one while the target template is suspected of killing agents.
 */
function probationBatch(
  { probation, batchSize, isShortOfRoom }: UpdateInput,
  having: (...kinds: readonly InstanceProgress[]) => readonly number[],
): { readonly places: number; readonly excluded: ReadonlySet<number> } {
  if (probation === undefined || (!probation.isSuspect && having('Arrived').length > 0))
    return { places: Number.POSITIVE_INFINITY, excluded: new Set() };
  const starting = isShortOfRoom === true && !probation.wasPreempted ? [] : having('Waiting');
  const taken = having('Replaced', 'Arriving').length + starting.length;
  // Instances that are broken or missing when the update begins may be its very reason.
  const needsPlace = (instance: number): boolean =>
    probation.isSuspect ||
    probation.hasLostAgent(instance) ||
    (taken > 0 && !probation.hasCrashed(instance));
  const queue = having('Broken', 'Behind').filter(needsPlace);
  const places = Math.max(batchSize - taken, 0);
  return { places, excluded: new Set(queue.slice(places)) };
}

/**
 * Selects the broken instances to stop. Room is checked only until the target template works, and
 * for restored instances, which would otherwise be stopped again before they are ready.
 */
function stoppable(
  { instances, targetHash, mayRecover, replaceable }: UpdateInput,
  broken: readonly number[],
  stopped: readonly number[],
): readonly number[] {
  const works = instances.some((pod) => pod.templateHash === targetHash && isWorking(pod));
  const restored = new Set(
    instances.flatMap((pod) => (pod.isRestored === true ? pod.instance : [])),
  );
  const inTurn = broken.filter(
    (instance) => restored.has(instance) || (!works && mayRecover?.(instance) === true),
  );
  if (inTurn.length === 0) return broken;
  const checked = new Set(inTurn);
  const fitting = new Set(replaceable({ inTurn, count: inTurn.length, stopped, areBroken: true }));
  return broken.filter((instance) => !checked.has(instance) || fitting.has(instance));
}

function absencesOf(
  { wanted, before, tolerated, isTargetBlocked, targetHash }: UpdateInput,
  live: ReadonlyMap<number, UpdateInstance>,
): Absences {
  const stopped = wanted.filter((instance) => before.replaced.has(instance));
  const leaving = stopped.filter((instance) => isLeaving(live.get(instance)?.state));
  const gone = stopped.filter((instance) => !live.has(instance));
  // A failed instance reuses its own capacity when it restarts. So does an instance that restarts
  // with its old template while the target is blocked.
  const isBack = (instance: number): boolean =>
    tolerated?.has(instance) === true ||
    (isTargetBlocked === true && live.get(instance)?.templateHash !== targetHash);
  const tookTheirRoom = [...before.waiting].filter(
    (instance) => live.has(instance) && !isBack(instance),
  ).length;
  const replaced = new Set([...leaving, ...gone.slice(tookTheirRoom)]);
  return {
    replaced,
    waiting: new Set(wanted.filter((instance) => !live.has(instance) && !replaced.has(instance))),
  };
}

function progressOf(
  input: UpdateInput,
  { replaced }: Absences,
  instance: number,
  pod: UpdateInstance | undefined,
): InstanceProgress {
  const isTolerated = input.tolerated?.has(instance) === true;
  if (pod === undefined) {
    if (input.behind?.has(instance) === true) return replaced.has(instance) ? 'Replaced' : 'Behind';
    if (replaced.has(instance) && !input.throttled.has(instance)) return 'Replaced';
    if (isTolerated) return 'Failed';
    return input.throttled.has(instance) ? 'Arriving' : 'Waiting';
  }
  if (pod.templateHash === input.targetHash) {
    if (!isWorking(pod)) return isTolerated ? 'Failed' : 'Arriving';
    return pod.hasPassed === true || input.nowMs - pod.sinceMs >= input.watchMs
      ? 'Arrived'
      : 'Arriving';
  }
  if (isLeaving(pod.state)) return 'Replaced';
  return isWorking(pod) ? 'Outdated' : 'Broken';
}

const isWorking = (pod: UpdateInstance): boolean => pod.state === 'RUNNING' && pod.ready;

function isLeaving(state: TaskState | undefined): boolean {
  return (
    state === 'KILLING' || state === 'RESTARTING' || state === 'DRAINING' || state === 'PREEMPTING'
  );
}

function firstWatchEnd(input: UpdateInput): number | undefined {
  const ends = input.instances
    .filter((pod) => isWorking(pod) && pod.templateHash === input.targetHash)
    .map((pod) => pod.sinceMs + input.watchMs)
    .filter((endMs) => endMs > input.nowMs);
  return ends.length === 0 ? undefined : Math.min(...ends);
}
