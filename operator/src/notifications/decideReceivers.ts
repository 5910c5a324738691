import type { ConditionValue } from '../runtime/rules/conditions.ts';
import type { Receiver, ReceiverReport, ReceiverStatus } from './types.ts';

export const RECEIVERS_READY = 'ReceiversReady';

/** Returns an entry of `status.receivers`. Without a report, the stored problem stays. */
export function decideReceiver(
  { spec: { name }, since }: Receiver,
  stored: ReceiverStatus | undefined,
  report: ReceiverReport | undefined,
): ReceiverStatus {
  const problem = (report ?? stored)?.problem;
  const deliveredAt = report?.deliveredAt ?? stored?.deliveredAt;
  const dropped = (stored?.dropped ?? 0) + (report?.dropped ?? 0);
  return {
    name,
    since,
    ...(deliveredAt !== undefined && { deliveredAt }),
    ...(problem !== undefined && { problem }),
    ...(dropped > 0 && { dropped }),
  };
}

export function receiversCondition(receivers: readonly ReceiverStatus[]): ConditionValue {
  const problems = receivers.flatMap(({ name, problem }) =>
    problem === undefined ? [] : `receiver ${name}: ${problem}`,
  );
  const losses = receivers.flatMap(({ name, dropped }) =>
    dropped === undefined ? [] : `${droppedNote(name, dropped)} so far`,
  );
  const isReady = problems.length === 0;
  return {
    type: RECEIVERS_READY,
    status: isReady ? 'True' : 'False',
    reason: isReady ? 'NoKnownProblem' : 'ReceiverFailing',
    message: [...losses, ...(isReady ? ['no receiver has a known problem'] : problems)].join('; '),
  };
}

export const droppedNote = (name: string, count: number): string =>
  `${count} ${count === 1 ? 'notification' : 'notifications'} for receiver ${name} ${count === 1 ? 'was' : 'were'} dropped`;
