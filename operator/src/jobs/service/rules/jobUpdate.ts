import type { TaskState } from '../../../../../common/model/taskState.ts';

/** The live Pod of one instance. Instances without one start from the target template. */
export interface UpdateInstance {
  readonly instance: number;
  readonly state: TaskState;
  readonly templateHash: string;
  readonly ready: boolean;
  /** Since when it has been RUNNING and ready; ignored otherwise. */
  readonly sinceMs: number;
}

export interface UpdateInput {
  /** Numbers of the job's desired instances, ascending. */
  readonly wanted: readonly number[];
  /** Those of them that have a live Pod. */
  readonly instances: readonly UpdateInstance[];
  readonly targetHash: string;
  /** How many instances may change to the new template at the same time. */
  readonly batchSize: number;
  /** True: no working instance is stopped before all instances of the last batch have been ready for long enough. */
  readonly waitForBatch?: boolean | undefined;
  /** How many working instances may be stopped now; absent: as many as `batchSize` allows. */
  readonly disruptionsAllowed?: number;
  /** How many instances may have the target template, those included that change to it; absent: all. */
  readonly limit?: number | undefined;
  /** How long an updated instance must have been ready before it counts as updated. */
  readonly watchMs: number;
  /** The results of the previous decision; empty when an update begins. */
  readonly before: Absences;
  /** Instances without a Pod that failed on the target template and wait for their back-off. */
  readonly throttled: ReadonlySet<number>;
  /** Instances whose failure on the target template is tolerated: the update continues without them. */
  readonly tolerated?: ReadonlySet<number>;
  /** Instances without a Pod that restart with their old template until it is their turn. */
  readonly behind?: ReadonlySet<number>;
  /** True: no Pod of the target template can be created for now. */
  readonly isTargetBlocked?: boolean | undefined;
  /** Chooses the working instances that may be stopped, since their successors find room. */
  readonly replaceable: (wish: {
    /** The candidates, in order of their turn. */
    readonly inTurn: readonly number[];
    readonly count: number;
    /** Instances stopped earlier, whose successors need room as well. */
    readonly stopped: readonly number[];
  }) => readonly number[];
  readonly nowMs: number;
}

/** Why instances have no Pod of the target template. Must be recorded, since no Pod shows it. */
export interface Absences {
  /** Stopped by the update, without a successor yet. */
  readonly replaced: ReadonlySet<number>;
  /** Without a Pod for any other reason, mostly lack of room. */
  readonly waiting: ReadonlySet<number>;
}

interface Figures {
  /** Instances already on the target template. */
  readonly updated: number;
  /** Those of them that have been ready for long enough. */
  readonly arrived: number;
  /** Instances that do not work, as is tolerated. */
  readonly failed: number;
}

/** Every instance has been ready on the target template for long enough, except those whose failure is tolerated. */
interface RolledForward extends Figures {
  readonly kind: 'RolledForward';
}

interface Rolling extends Figures {
  readonly kind: 'Rolling';
  /** Instances to stop now; their replacements use the target template. Add them to `replaced`. */
  readonly restart: readonly number[];
  /** Those of `behind` whose turn has come: they start from the target template. */
  readonly catchUp: readonly number[];
  /** Instances that are changing, which delay the working ones. */
  readonly waitingFor: readonly number[];
  readonly absences: Absences;
  /** When the next updated instance has been ready for long enough; absent when only an event can change the decision. */
  readonly nextWakeMs?: number;
}

export type UpdateDecision = RolledForward | Rolling;

/** The progress of one instance. */
type Standing =
  /** On the target template, and ready for long enough. */
  | 'Arrived'
  /** On the target template: starting, not ready for long enough, or failed. */
  | 'Arriving'
  /** Failed on the target template, as is tolerated. */
  | 'Failed'
  /** Stopped, without a successor yet. */
  | 'Replaced'
  /** Has no Pod, but not because of the update. */
  | 'Waiting'
  /** Has no Pod, and restarts with its old template. */
  | 'Behind'
  /** Works, on an old template. */
  | 'Outdated'
  /** Does not work, on an old template. */
  | 'Broken';

/**
 * Decides which instances a rolling update stops next. Rules for each instance:
 * 1. A working instance is stopped only while fewer than `batchSize` are changing, or with `waitForBatch` none; the lowest
 *    number first.
 * 2. A broken instance is stopped at once, since nothing is lost and the update may repair it. It waits for its turn
 *    only while the target template has been started and never became ready, so that a bad template does not spread to
 *    every instance that is briefly not ready. The same is true of an instance without a Pod: until then it restarts
 *    with its old template. Both also wait while the target template is blocked.
 * 3. Never stops more working instances than `disruptionsAllowed`.
 * 4. An instance is not stopped when its successor would find no room, even in the place it frees.
 * 5. An instance that waits for room delays no other, since the update may make that room. When it takes the room of a
 *    replaced instance, the replaced one waits for room instead.
 * 6. No more than `limit` instances change to the target template, whatever their state.
 * 7. An instance in `tolerated` delays no other, and the update ends without it.
 * Does not: create or replace anything (`decideSlots` does), nor check whether the new template fails
 * (`decideUpdateVerdict` does).
 * Source: Aurora `InstanceUpdater`; Kubernetes Deployment, `cleanupUnhealthyReplicas`.
 */
export function decideJobUpdate(input: UpdateInput): UpdateDecision {
  const live = new Map(input.instances.map((one) => [one.instance, one]));
  const absences = absencesOf(input, live);
  const standings = new Map(
    input.wanted.map((instance) => [
      instance,
      standingOf(input, absences, instance, live.get(instance)),
    ]),
  );
  const having = (...kinds: readonly Standing[]): readonly number[] =>
    input.wanted.filter((instance) => kinds.includes(standings.get(instance) as Standing));
  const onTarget = input.instances.filter((one) => one.templateHash === input.targetHash);
  const updated = onTarget.filter((one) => standings.has(one.instance)).length;
  const figures = { updated, arrived: having('Arrived').length, failed: having('Failed').length };
  const done = figures.arrived + figures.failed;
  if (done === input.wanted.length) return { kind: 'RolledForward', ...figures };

  const onTheirWay = having('Arriving', 'Replaced');
  const isUnproven =
    input.isTargetBlocked === true ||
    (having('Arriving', 'Failed').length > 0 && !onTarget.some(isWorking));
  const open = Math.max(
    (input.limit ?? input.wanted.length) - done - onTheirWay.length - having('Waiting').length,
    0,
  );
  const free = isUnproven ? [] : having('Broken').slice(0, open);
  const catchUp = isUnproven ? [] : having('Behind').slice(0, open - free.length);
  const isMidBatch = input.waitForBatch === true && onTheirWay.length > 0;
  const inTurn = [...(isUnproven ? having('Broken') : []), ...having('Outdated')].filter(
    // An instance whose stop failed still belongs to its batch.
    (instance) => !isMidBatch || input.before.replaced.has(instance),
  );
  const room = Math.max(
    Math.min(
      input.batchSize - onTheirWay.length - free.length,
      input.disruptionsAllowed ?? input.batchSize,
      open - free.length - catchUp.length,
    ),
    0,
  );
  const stopped = [...having('Replaced'), ...free];
  const replaceable =
    room === 0 || inTurn.length === 0 ? [] : input.replaceable({ inTurn, count: room, stopped });
  const nextWakeMs = firstWatchEnd(input);
  return {
    kind: 'Rolling',
    ...figures,
    restart: [...free, ...replaceable],
    catchUp,
    waitingFor: onTheirWay,
    absences,
    ...(nextWakeMs === undefined ? {} : { nextWakeMs }),
  };
}

function absencesOf(
  { wanted, before, tolerated, isTargetBlocked, targetHash }: UpdateInput,
  live: ReadonlyMap<number, UpdateInstance>,
): Absences {
  const stopped = wanted.filter((instance) => before.replaced.has(instance));
  const leaving = stopped.filter((instance) => isLeaving(live.get(instance)?.state));
  const gone = stopped.filter((instance) => !live.has(instance));
  // An instance that failed returns to its own room, and so does one that restarts with its old
  // template while the target is blocked.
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

function standingOf(
  input: UpdateInput,
  { replaced }: Absences,
  instance: number,
  one: UpdateInstance | undefined,
): Standing {
  const isTolerated = input.tolerated?.has(instance) === true;
  if (one === undefined) {
    if (input.behind?.has(instance) === true) return 'Behind';
    if (replaced.has(instance) && !input.throttled.has(instance)) return 'Replaced';
    if (isTolerated) return 'Failed';
    return input.throttled.has(instance) ? 'Arriving' : 'Waiting';
  }
  if (one.templateHash === input.targetHash) {
    if (!isWorking(one)) return isTolerated ? 'Failed' : 'Arriving';
    return input.nowMs - one.sinceMs >= input.watchMs ? 'Arrived' : 'Arriving';
  }
  if (isLeaving(one.state)) return 'Replaced';
  return isWorking(one) ? 'Outdated' : 'Broken';
}

const isWorking = (one: UpdateInstance): boolean => one.state === 'RUNNING' && one.ready;

function isLeaving(state: TaskState | undefined): boolean {
  return (
    state === 'KILLING' || state === 'RESTARTING' || state === 'DRAINING' || state === 'PREEMPTING'
  );
}

function firstWatchEnd(input: UpdateInput): number | undefined {
  const ends = input.instances
    .filter((one) => isWorking(one) && one.templateHash === input.targetHash)
    .map((one) => one.sinceMs + input.watchMs)
    .filter((endMs) => endMs > input.nowMs);
  return ends.length === 0 ? undefined : Math.min(...ends);
}
