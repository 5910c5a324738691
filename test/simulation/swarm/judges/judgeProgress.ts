import { DISRUPTION_BUDGETS } from '../../../../common/schema/kubeKinds.ts';
import { NAMESPACE } from '../../jobs.ts';
import { copiesIn, perResource, readAmounts, sum } from '../../safety/facts/amounts.ts';
import { waitersSince } from '../../safety/facts/demand.ts';
import type { Facts } from '../../safety/facts/facts.ts';
import { readGang } from '../../safety/facts/gang.ts';
import type { MoveClaim } from '../../safety/facts/moveClaims.ts';
import {
  deploymentOf,
  isServing,
  type PodRecord,
  stopIntent,
} from '../../safety/facts/podRecord.ts';
import { GangController } from '../../training/story/gangController.ts';
import type { BudgetObject } from '../../untidy/disruptionController.ts';
import type { Finding } from '../../untidy/finding.ts';

/** The first part of a gang starts, and the late part is created and released, within this time. */
const START_MS = 10_000;

/** Judges a move that begins now: the waiting task must fit once the moving and ending tasks are gone. */
export function judgePlan(facts: Facts, { waiter, tasks }: MoveClaim): readonly Finding[] {
  const node = tasks[0]?.from ?? '';
  const moving = facts.moves.since(facts.nowMs).flatMap((claim) => claim.tasks);
  const staying = facts.live
    .filter((record) => record.node === node && record.stopped === undefined)
    .filter(({ pod }) => moving.every(({ uid }) => uid !== pod.metadata.uid));
  const allocatable = readAmounts(facts.node(node)?.status?.allocatable);
  const room = perResource(
    (name) => (allocatable[name] ?? 0) - sum(staying, ({ amounts }) => amounts[name]),
  );
  const sizes = waitersSince(facts, facts.nowMs)
    .filter(({ owner = '', isMoving }) =>
      waiter.kind === 'PodSet'
        ? !isMoving && !facts.jobs.has(owner)
        : owner === waiter.metadata.uid,
    )
    .flatMap((work) => work.sizes);
  if (sizes.some((size) => copiesIn(room, size) > 0)) return [];
  const message = `${waiter.metadata.name} would not fit on ${node} after the move that begins at ${facts.nowMs / 1000} s`;
  return [{ oracle: 'moves', kind: 'a move would free too little', message }];
}

/** Returns how many ready instances a service must keep when this one stops. */
function promisedCount(facts: Facts, old: PodRecord): number {
  const job = facts.jobs.get(old.owner ?? '')?.latest;
  if (!facts.moveOf(old)) {
    // No story scales a service down, so such a stop can only remove the extra instance of a move.
    const isCleanUp =
      job?.kind === 'ServiceJob' && stopIntent(old) === 'kill' && !readGang(facts, old);
    return isCleanUp ? (job.spec.instances ?? 1) : 0;
  }
  if (job !== undefined) return ('sla' in job.spec && job.spec.sla?.minAvailable) || 0;
  const key = { namespace: NAMESPACE, name: deploymentOf(old) ?? '' };
  const budget = facts.api.peek(DISRUPTION_BUDGETS, key) as BudgetObject | undefined;
  return budget?.spec.minAvailable ?? 0;
}

/** Judges the stop of a Pod that was ready. */
export function judgeStop(facts: Facts, old: PodRecord): readonly Finding[] {
  const ready = facts.podsOf(old.owner ?? '').filter(isServing).length;
  const promised = promisedCount(facts, old);
  if (ready >= promised) return [];
  const message = `${old.pod.metadata.name} is stopped, which leaves ${ready} of ${promised} ready instances`;
  return [{ oracle: 'availability', kind: 'a move takes a service below its minimum', message }];
}

/** Finds a gang whose first members have started, while the others do not follow. */
export function judgeStart(facts: Facts, gang: GangController): readonly Finding[] {
  const members = gang.placed.flatMap((pod) => facts.recordOf(pod) ?? []);
  const [first] = members;
  const startMs = Math.min(...members.map(({ placed }) => placed?.atMs ?? 0));
  if (!first || gang.missing.length === 0 || !facts.hasHad(START_MS, startMs)) return [];
  const hasLostAMember = facts
    .podsOf(first.owner ?? '')
    .some(({ stopped, endedMs = -1 }) => (stopped?.atMs ?? endedMs) >= startMs);
  // More important work may take the room that is held for a late part.
  const isOutranked =
    first.tier !== 'production' &&
    facts.pods.some(({ tier, placed }) => tier === 'production' && (placed?.atMs ?? -1) >= startMs);
  if (hasLostAMember || isOutranked) return [];
  const message = `${gang.name} started at ${startMs / 1000} s, and lacks ${gang.missing.map(({ name }) => name).join(', ')}`;
  return [{ oracle: 'gangs', kind: 'a part of a gang does not follow', message }];
}
