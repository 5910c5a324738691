import { podKey } from '../podFacts.ts';
import { type Books, type Check, isLaunch } from './check.ts';
import { namesIn, readAmounts, show, sum } from './facts/amounts.ts';
import { REACTION_MS } from './facts/facts.ts';
import { borrowedBy, isBestEffort } from './facts/podRecord.ts';
import { totalOf } from './facts/reservations.ts';

/** No launch takes more than its node has or lends, room that is reserved for another role, or a node in maintenance. A borrower that is not BestEffort needs an actuator. */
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
    const needsActuator = launched.tier === 'revocable' && !isBestEffort(launched);
    if (needsActuator && !facts.limitsBorrowersOn(launched.node, seenMs).includes(true))
      yield { kind: 'a borrower starts on a node that cannot limit it', message: subject };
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
