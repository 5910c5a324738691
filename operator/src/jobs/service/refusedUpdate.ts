import { explainUpdate } from '../../../../common/explain/updates.ts';
import { isSameRevision } from '../../../../common/model/templateHash.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { lastCrashOf } from '../../tasks/crashes.ts';
import { STUCK_REASONS } from '../../tasks/rules/podState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { askedHashOf } from './currentUpdate.ts';
import { isUpdateTo } from './rules/requests.ts';
import type { ServiceJobFacts, UpdateFacts, UpdateStatus } from './types.ts';
import { deadlineMsOf } from './updateAttempts.ts';
import { withEvents } from './updateEvents.ts';

/**
 * Returns the facts by which instances are replaced. While the requested template is refused,
 * normally none is. But the revision that runs in its place becomes the request if:
 * - that revision was restarted, or its config changed;
 * - a rollback or an update to that revision is under way;
 * - an earlier update has left broken instances.
 */
export function factsForRolling<Facts extends UpdateFacts>(facts: Facts): Facts {
  const { refusal, templates, templateHash: hash, tasks, status } = facts;
  if (refusal === undefined || templates === undefined) return facts;
  const { update } = status;
  const isUnderWay =
    update?.finishedAt === undefined &&
    (update?.state === 'ROLLING_BACK' || isUpdateTo(update, hash));
  const isDue = tasks.some(
    (task) =>
      !task.terminal &&
      task.templateHash !== hash &&
      (isSameRevision(task.templateHash, hash) || isLeftBroken(facts, task)),
  );
  if (!isUnderWay && !isDue) return facts;
  const revision = templates.revisions?.find((entry) => entry.hash === hash)?.revision;
  const asked = { hash, ...(revision === undefined ? {} : { revision }) };
  return { ...facts, refusal: undefined, templates: { ...templates, asked } };
}

const isLeftBroken = (facts: UpdateFacts, task: TaskView): boolean =>
  task.templateHash !== askedHashOf(facts) &&
  task.readySinceMs === undefined &&
  (STUCK_REASONS.has(task.state.reason) ||
    lastCrashOf(task.pod) !== undefined ||
    facts.nowMs - task.createdAtMs >= deadlineMsOf(facts));

/**
 * Replaces the record of a successful update while a later template cannot start, because programs
 * that wait for ROLLED_FORWARD would take it for the outcome of that template. The new record is
 * closed, so the template gets an update of its own once it can start.
 */
export function withRefusal(
  facts: ServiceJobFacts,
  update: UpdateStatus | undefined,
): UpdateStatus | undefined {
  const fault = facts.refusal ?? facts.fault;
  if (update?.state !== 'ROLLED_FORWARD' || fault === undefined || !facts.templates) return update;
  const { hash, revision } = facts.templates.asked;
  if (hash === update.targetHash) return update;
  const now = isoTime(facts.nowMs);
  return withEvents(facts, update, {
    state: 'ABORTED',
    ...explainUpdate({ code: 'NeverBegan', fault: fault.message }),
    ...(revision === undefined ? {} : { revision }),
    targetHash: hash,
    previousHash: update.targetHash,
    updatedInstances: 0,
    startedAt: now,
    finishedAt: now,
    supersededAt: now,
  });
}
