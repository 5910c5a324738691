import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { isOpen } from '../../scheduler/records/preemptionRecords.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { firstNumbers } from '../shared/rules/slots.ts';
import { hasWorked, isStopped, ownUpdate } from './currentUpdate.ts';
import { extraForMoves, maxExtraInstances } from './extraInstances.ts';
import { decideInstanceNumbers, type NumberedPod } from './rules/instanceNumbers.ts';
import { givenUp } from './slowStops.ts';
import type { JobNumbers, ServiceJobFacts } from './types.ts';
import { isWorking } from './updateAttempts.ts';
import { surgeOf } from './updateInstances.ts';
import { instancesOnProbation } from './updateProbation.ts';
import { stepLimit } from './updateSteps.ts';

/**
 * Decides a job's instance numbers. During an update the job keeps its own numbers, and extra
 * instances get other numbers. An extra instance stays until the instance that it substitutes for is
 * ready. `forDrain` is the number of extra instances that a drain needs.
 */
export function decideJobNumbers(facts: ServiceJobFacts, forDrain: number): JobNumbers {
  const { spec, status, tasks, templateHash, perAgent, part } = facts;
  const { instances: desired = 1 } = spec;
  if ((part ?? perAgent) !== undefined || spec.strictNumbers === true) {
    const instances = part?.instances ?? perAgent?.numbers ?? firstNumbers(desired);
    return { own: new Set(instances), instances, surge: 0 };
  }
  const live = tasks.filter((task) => !task.terminal);
  const before = decodeIndexRanges(status.numbers ?? '');
  const kept = keptNumbers(facts);
  if (kept !== undefined || live.some((task) => task.templateHash !== templateHash))
    return duringUpdate(facts, { live, before, kept, forDrain });
  const forMoves = extraForMoves(facts);
  const excluded = new Set([...givenUp(facts), ...forMoves]);
  const input = { before, givenUp: excluded, live: live.map((task) => numbered(task)) };
  const instances = decideInstanceNumbers({ ...input, count: desired + forDrain });
  const own = forDrain === 0 ? instances : decideInstanceNumbers({ ...input, count: desired });
  const all = [...instances, ...forMoves].sort((left, right) => left - right);
  return { own: new Set(own), instances: all, surge: 0 };
}

interface UpdateNumbers {
  readonly live: readonly TaskView[];
  readonly before: ReadonlySet<number>;
  readonly kept: ReadonlySet<number> | undefined;
  readonly forDrain: number;
}

function duringUpdate(facts: ServiceJobFacts, input: UpdateNumbers): JobNumbers {
  const { before, kept, forDrain } = input;
  const { instances: desired = 1 } = facts.spec;
  const verified = verifiedTasks(facts, input.live);
  const live = input.live.map((task) =>
    numbered(task, !verified.has(task) && isDoubtful(facts, task)),
  );
  const known = kept ?? before;
  const onProbation = instancesOnProbation(facts);
  const own =
    known.size === desired
      ? withPreemptingExtras(facts, known, input)
      : afterScaling(facts, { known, live, onProbation, verified });
  const stuck = givenUp(facts);
  const usable = [...own].filter((instance) => !stuck.has(instance));
  const surge = surgeOf(facts, own);
  const substitutes = countSubstitutes(facts, own, new Set(onProbation));
  const isExtra = (instance: number): boolean => !own.has(instance);
  // A scale-down may lower the surge. To stop an extra instance would free a place in the batch.
  const tried = [
    ...neededByStep(facts, verified).filter(isExtra).slice(0, surge),
    ...onProbation.filter(isExtra),
  ].slice(0, surge === 0 ? 0 : maxExtraInstances(facts));
  const count = Math.max(
    Math.max(surge, forDrain) + desired - usable.length,
    substitutes.working,
    substitutes.proven + tried.length,
  );
  const working = new Set(input.live.filter(isWorking).map(({ instance }) => instance));
  const extras = decideInstanceNumbers({
    count,
    needed: tried.filter(
      (instance, at) => working.has(instance) || at < count - substitutes.working,
    ),
    before,
    givenUp: new Set([...own, ...stuck]),
    live,
  });
  return { own, surge, instances: [...usable, ...extras].toSorted((left, right) => left - right) };
}

/**
 * An extra instance becomes needless if a missing instance switches to the new template. If it is
 * preempting by then, it replaces the missing instance, so that its victims do not stop in vain.
 */
function withPreemptingExtras(
  facts: ServiceJobFacts,
  own: ReadonlySet<number>,
  { live, before }: UpdateNumbers,
): ReadonlySet<number> {
  const open = facts.status.preemptions?.filter(isOpen) ?? [];
  if (open.length === 0) return own;
  const placed = new Set(live.map(({ instance }) => instance));
  const preempting = new Set(open.map(({ instance }) => instance));
  const extras = [...before].filter((instance) => !own.has(instance));
  const needless = extras
    .filter((instance) => preempting.has(instance) && !placed.has(instance))
    .slice(0, Math.max(0, extras.length - surgeOf(facts, own)));
  const isMissing = (instance: number) => !placed.has(instance) && !preempting.has(instance);
  return new Set(
    Array.from(own, (instance) => (isMissing(instance) ? (needless.pop() ?? instance) : instance)),
  );
}

/** The numbers of working instances that must stay beside the job's own. */
interface Substitutes {
  /** One instance stays for each own instance that does not work. */
  readonly working: number;
  /** An instance of a revision that has worked also stays for one that is still on probation. */
  readonly proven: number;
}

function countSubstitutes(
  facts: ServiceJobFacts,
  own: ReadonlySet<number>,
  onProbation: ReadonlySet<number>,
): Substitutes {
  const { inside = [], outside = [] } = Object.groupBy(facts.tasks.filter(isWorking), (task) =>
    own.has(task.instance) ? 'inside' : 'outside',
  );
  const missing = own.size - inside.length;
  const watched = inside.filter(({ instance }) => onProbation.has(instance)).length;
  const proven = outside.filter(
    ({ templateHash }) => templateHash !== facts.templateHash && hasWorked(facts, templateHash),
  );
  return {
    working: Math.min(outside.length, missing),
    proven: Math.min(proven.length, missing + watched),
  };
}

interface Scaling {
  /** The job's own numbers before it was scaled. */
  readonly known: ReadonlySet<number>;
  readonly live: readonly NumberedPod[];
  readonly onProbation: readonly number[];
  readonly verified: ReadonlySet<TaskView>;
}

/**
 * Returns the own numbers of a job that is scaled during an update. They keep the batch on probation,
 * unless enough instances have passed their watch.
 */
function afterScaling(
  facts: ServiceJobFacts,
  { known, live, onProbation, verified }: Scaling,
): ReadonlySet<number> {
  const { instances: count = 1, update } = facts.spec;
  // Until the template has passed a watch, an extra instance is no part of the job's capacity.
  const extra = verified.size > 0 ? [] : onProbation.filter((instance) => !known.has(instance));
  const staysExtra = new Set(extra.slice(0, surgeOf(facts, known)));
  const maxKept = Math.min(update?.batchSize ?? 1, (stepLimit(facts) ?? count) - verified.size);
  const batch = onProbation
    .filter((instance) => !staysExtra.has(instance))
    .slice(0, Math.max(maxKept, 0));
  const needed = [
    ...neededByStep(facts, verified).filter((instance) => known.has(instance)),
    ...batch,
  ];
  return new Set(
    decideInstanceNumbers({ count, before: known, live, givenUp: staysExtra, needed }),
  );
}

/** The own numbers that the update under way has recorded. */
function keptNumbers({ status }: ServiceJobFacts): ReadonlySet<number> | undefined {
  const { numbers, finishedAt } = status.update ?? {};
  return numbers === undefined || finishedAt !== undefined ? undefined : decodeIndexRanges(numbers);
}

const numbered = (task: TaskView, extra = false): NumberedPod => ({
  instance: task.instance,
  state: task.state.state,
  ready: task.readySinceMs !== undefined,
  extra,
});

/** The new tasks that have passed their watch, as many as the current step of the update needs. */
function verifiedTasks(facts: ServiceJobFacts, live: readonly TaskView[]): ReadonlySet<TaskView> {
  const update = ownUpdate(facts);
  if (update === undefined || update.failedAt !== undefined || isStopped(facts)) return new Set();
  const isStepDone = (update.approval ?? update.asks) !== undefined;
  const passed = live.filter(
    (task) =>
      task.templateHash === facts.templateHash && (isStepDone || facts.readinessOf(task).hasPassed),
  );
  return new Set(
    passed.toSorted((left, right) => left.instance - right.instance).slice(0, stepLimit(facts)),
  );
}

/** Returns the verified instances without which the current step would begin again. */
const neededByStep = (
  facts: ServiceJobFacts,
  verified: ReadonlySet<TaskView>,
): readonly number[] =>
  stepLimit(facts) === undefined
    ? []
    : [...verified].filter(isWorking).map(({ instance }) => instance);

/** True if the task's revision may not last, so that scaling down keeps other tasks first. */
const isDoubtful = (facts: ServiceJobFacts, { templateHash }: TaskView): boolean =>
  (templateHash === facts.templateHash && isStopped(facts)) || !hasWorked(facts, templateHash);
