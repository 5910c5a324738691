import { namesIn, readAmounts, show, sum } from '../model/facts/amounts.ts';
import { type Facts, REACTION_MS } from '../model/facts/facts.ts';
import { borrowedBy, type PodRecord } from '../model/facts/podRecord.ts';
import { totalOf } from '../model/facts/reservations.ts';
import { podKey } from '../podFacts.ts';
import { type Books, type Check, isLaunch } from './check.ts';

/**
 * Source: docs/guide/oversubscription.md. A container that Mezzo builds is limited to the memory
 * that it is charged. Without an actuator, the CPU limits of a borrower add up to at most what it
 * borrows. A task's node must have the actuator. For a guest the chart must, which shows on any node.
 */
function whyUnlimited(facts: Facts, launched: PodRecord, seenMs: number): string | undefined {
  if (borrowedBy(launched) === 0) return undefined;
  const { containers } = launched.pod.spec;
  const limits = containers.map(({ resources }) => readAmounts(resources?.limits));
  const isBuilt = launched.kind !== 'guest' && containers.every(({ name }) => /^task\b/.test(name));
  if (isBuilt && sum(limits, ({ mem }) => mem) < (launched.amounts.mem ?? 0))
    return 'its memory is not limited to what it is charged';
  const mayBurst =
    launched.kind === 'guest'
      ? facts.hasHadActuator
      : facts.limitsBorrowersOn(launched.node, seenMs).includes(true);
  const mostMillis = sum(limits, ({ cpus }) => cpus || Infinity);
  return mayBurst || mostMillis <= borrowedBy(launched)
    ? undefined
    : `it borrows ${borrowedBy(launched)}m, and may use ${mostMillis}m`;
}

/** No launch takes more than its node has or lends, room that is reserved for another role, or a node in maintenance. A borrower has its limits. */
export const capacity = ({ facts, reservations }: Books): Check => ({
  *onPod(change) {
    const { after: launched, by } = change;
    const node = facts.node(launched.node);
    if (!isLaunch(change) || node === undefined) return;
    const pods = facts.knownTo(by).filter((record) => record.node === launched.node);
    const subject = `${by} put ${podKey(launched.pod)} on ${launched.node}`;
    const seenMs = facts.seenUntilMs(by) - REACTION_MS;
    const aheadMs =
      (facts.operatorClocks.get(by) ?? facts.api.clock).nowMs() - facts.api.clock.nowMs();
    const soonMs = facts.nowMs + Math.max(0, aheadMs) + REACTION_MS;
    const begunMs = seenMs + Math.min(0, aheadMs);
    if (facts.windows.on(node).some(({ fromMs, untilMs }) => fromMs < begunMs && soonMs < untilMs))
      yield { kind: 'a task starts on a node in maintenance', message: subject };
    const [borrowed, lent] = [
      sum(pods, borrowedBy),
      Math.max(...facts.lentOn(launched.node, seenMs)),
    ];
    if (borrowedBy(launched) > 0 && borrowed > lent)
      yield {
        kind: 'more is borrowed than is lent',
        message: `${subject}: ${borrowed}m of ${lent}m`,
      };
    const unlimited = whyUnlimited(facts, launched, seenMs);
    if (unlimited !== undefined)
      yield { kind: 'a borrower starts without its limit', message: `${subject}: ${unlimited}` };
    const slots = Number(node.status?.allocatable?.['pods'] ?? Infinity);
    if (pods.length > slots)
      yield {
        kind: 'a node has too many Pods',
        message: `${subject}: ${pods.length} of ${slots} Pods`,
      };
    for (const name of namesIn(launched.amounts)) {
      const allocatable = readAmounts(node.status?.allocatable)[name] ?? 0;
      const used = sum(pods, ({ amounts }) => amounts[name]);
      const message = `${subject}: ${show(name, used)} of ${show(name, allocatable)}`;
      const idle =
        totalOf(reservations.certainOn(launched.node), name) -
        sum(pods, ({ reserved }) => reserved[name]);
      const isUnreserved = (launched.reserved[name] ?? 0) < (launched.amounts[name] ?? 0);
      if (used > allocatable) yield { kind: 'a node is above its capacity', message };
      else if (isUnreserved && used + idle > allocatable)
        yield {
          kind: 'a task takes reserved room',
          message: `${message}, beside ${show(name, idle)} of unused reservations`,
        };
    }
  },
});
