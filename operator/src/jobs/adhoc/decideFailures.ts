import { IndexRanges } from '../../../../common/model/indexRanges.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { decodeRetrying, encodeRetrying } from '../shared/rules/retrying.ts';

type Status = NonNullable<AdhocJobObject['status']>;

interface Facts {
  readonly tasks: readonly TaskView[];
  readonly status: Status;
}

/**
 * Returns how often each instance without a recorded result has failed, if it has. Both its Pods
 * and the status hold that number, because a Pod can be deleted before the retry starts.
 */
export function failuresByInstance({ tasks, status }: Facts): ReadonlyMap<number, number> {
  const ended = new IndexRanges(status.finished ?? '', status.failed ?? '');
  const counts = new Map<number, number>();
  const raise = (instance: number, failures: number): void => {
    if (failures > (counts.get(instance) ?? 0) && !ended.has(instance))
      counts.set(instance, failures);
  };
  for (const [instance, failures] of decodeRetrying(status.retrying)) raise(instance, failures);
  for (const { instance, failures, state } of tasks)
    raise(instance, failures + (state.state === 'FAILED' ? 1 : 0));
  return counts;
}

/**
 * Counts the failed attempts of all instances. The status write that records an instance's result
 * also moves its count from `retrying` to `settledFailures`.
 */
export function decideFailures(
  facts: Facts,
  { finished = '', failed = '' }: Pick<Status, 'finished' | 'failed'>,
): Pick<Status, 'failures' | 'settledFailures' | 'retrying'> {
  const ended = new IndexRanges(finished, failed);
  const { settled = [], open = [] } = Object.groupBy(failuresByInstance(facts), ([instance]) =>
    ended.has(instance) ? 'settled' : 'open',
  );
  const settledFailures = (facts.status.settledFailures ?? 0) + sum(settled);
  return {
    failures: Math.max(facts.status.failures ?? 0, settledFailures + sum(open)),
    settledFailures,
    ...(open.length > 0 && { retrying: encodeRetrying(open) }),
  };
}

type Counts = readonly (readonly [instance: number, failures: number])[];

const sum = (counts: Counts): number => counts.reduce((total, [, count]) => total + count, 0);
