import type { QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { copiesIn, isWithin, namesIn, readAmounts } from '../model/facts/amounts.ts';
import { largest, ranksOf, type Waiter, waitersSince } from '../model/facts/demand.ts';
import { type Edit, type Facts, isOpen, REACTION_MS } from '../model/facts/facts.ts';
import type { PodRecord } from '../model/facts/podRecord.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isLaunch } from './check.ts';

// A blocked workload keeps its place in the queue: when a limit rises or a Role is created, no task
// starts in the place of a higher priority of its role that was blocked with it.
// Source: docs/concepts/roles-and-quotas.md.

/** A start is judged if it follows the edit within this time. */
const AFTER_EDIT_MS = 10_000;

/** The settings by which work can wait for more than room and quota. */
const OTHER_OBSTACLES =
  /ffinity|[sS]elector|[cC]onstraints|hostPort|[cC]laim|pools|gang|group|schedulerName|perAgent|"after"|suspend|queue|"revocable"/;

/** Returns when the role came to exist, or its limit came to allow the Pod, if that was just now. */
function unblockedMs({ edits, nowMs }: Facts, { role, amounts }: PodRecord): number | undefined {
  const forbids = ({ type, object }: Edit): boolean => {
    const { spec } = object as QuotaObject;
    const limits = readAmounts(spec.limits);
    const isBelow = namesIn(amounts).some(
      (name) => (amounts[name] ?? 0) > (limits[name] ?? Infinity),
    );
    return type !== 'deleted' && isWithin(role, spec.role) && isBelow;
  };
  const unblocks = (edit: Edit): boolean => {
    const { plural, type, object, atMs } = edit;
    if (plural === 'roles') return type === 'added' && (object as RoleObject).spec.path === role;
    const before = edits.findLast(
      (other) => other.atMs < atMs && other.object.metadata.uid === object.metadata.uid,
    );
    return plural === 'quotas' && before !== undefined && forbids(before) && !forbids(edit);
  };
  return edits.findLast((edit) => edit.atMs >= nowMs - AFTER_EDIT_MS && unblocks(edit))?.atMs;
}

/** Whether the waiter has never started, and could have taken the Pod's place. */
function isAhead(facts: Facts, waiter: Waiter, started: PodRecord): boolean {
  const [own] = ranksOf(facts, started, facts.nowMs);
  const pods = facts.podsOf(waiter.owner ?? '');
  const object = facts.jobs.get(waiter.owner ?? '')?.latest ?? pods[0]?.pod;
  const { namespace, labels, annotations } = object?.metadata ?? {};
  const gates = pods.flatMap(({ pod }) => pod.spec.schedulingGates ?? []);
  return (
    namespace === started.pod.metadata.namespace &&
    !OTHER_OBSTACLES.test(JSON.stringify([labels, annotations, object?.spec])) &&
    gates.length === pods.length &&
    pods.every(({ tier, placed, endedMs }) => tier === own?.tier && !placed && !endedMs) &&
    waiter.ranks.every(
      ({ role, tier, priority }) =>
        role === own?.role && tier === own.tier && priority > own.priority,
    ) &&
    copiesIn(started.amounts, largest(waiter)) > 0
  );
}

export function order({ facts }: Books): Check {
  /** The writes of one round arrive in any order, so the waiter may still start. */
  let passed: { owner: string; by: PodRecord; dueMs: number }[] = [];
  return {
    onPod(change) {
      const { after } = change;
      const isJudged = isLaunch(change) && facts.lagMs === 0 && isOpen(facts.node(after.node));
      const editMs = isJudged ? unblockedMs(facts, after) : undefined;
      if (editMs === undefined) return [];
      const knownMs = editMs - REACTION_MS;
      if ((facts.leader?.sinceMs ?? Infinity) > knownMs) return [];
      for (const waiter of waitersSince(facts, facts.nowMs))
        if (waiter.createdMs < knownMs && isAhead(facts, waiter, after))
          passed.push({ owner: waiter.owner ?? '', by: after, dueMs: facts.nowMs + REACTION_MS });
      return [];
    },
    *overdue() {
      const due = passed.filter(({ dueMs }) => dueMs < facts.nowMs);
      passed = passed.filter((entry) => !due.includes(entry));
      for (const { owner, by, dueMs } of due) {
        const sinceMs = dueMs - REACTION_MS;
        const isDisturbed =
          facts.edits.some(({ atMs }) => atMs >= sinceMs && atMs <= dueMs) ||
          facts.failedCreations.some(({ atMs }) => atMs >= sinceMs - AFTER_EDIT_MS);
        const hasStarted = facts.podsOf(owner).some(({ placed }) => placed && placed.atMs <= dueMs);
        const kind = 'a task passes a higher priority that was unblocked with it';
        if (!hasStarted && !isDisturbed)
          yield { kind, message: `${kind}: ${podKey(by.pod)} before ${owner}` };
      }
    },
  };
}
