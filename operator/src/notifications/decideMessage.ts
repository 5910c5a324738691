import { FORMATS } from './rules/formats.ts';
import type { Address, Notification } from './types.ts';

/** A receiver in the queue of its address. */
export interface Candidate {
  readonly key: string;
  readonly namespace: string;
  readonly address: Address;
  readonly format: keyof typeof FORMATS;
  /** Number of its requests that were refused for their content since the last success. */
  readonly refusals: number;
  readonly unsent: (count: number) => readonly Notification[];
  readonly repeats: (count: number) => readonly Notification[];
}

/** The notifications of one receiver in a message. */
export interface Part {
  readonly unsent: Notification[];
  readonly repeats: Notification[];
}

/**
 * After a refusal a receiver shares messages only within its namespace, and after a second one not
 * at all. A notification that the server refuses therefore cannot block those of other receivers.
 */
const scopeOf = ({ refusals, namespace, key }: Candidate): string =>
  ['*', namespace][refusals] ?? key;

const mayShare = (left: Candidate, right: Candidate): boolean =>
  left.format === right.format &&
  left.address.authorization === right.address.authorization &&
  scopeOf(left) === scopeOf(right);

/**
 * Fills the message of `first` from all candidates that may share it, in their order.
 * Guarantees: new notifications precede repeats, and a notification for several receivers appears
 * once.
 */
export function decideMessage<T extends Candidate>(first: T, candidates: readonly T[]) {
  const { batchSize } = FORMATS[first.format];
  const sharing = candidates.filter((candidate) => mayShare(first, candidate));
  const notifications = new Map<string, Notification>();
  const parts = new Map<T, Part>();
  for (const sort of ['unsent', 'repeats'] as const)
    for (const candidate of sharing)
      for (const notification of candidate[sort](batchSize)) {
        if (!notifications.has(notification.id) && notifications.size === batchSize) continue;
        const part = parts.get(candidate) ?? { unsent: [], repeats: [] };
        part[sort].push(notification);
        parts.set(candidate, part);
        notifications.set(notification.id, notifications.get(notification.id) ?? notification);
      }
  return { notifications: [...notifications.values()], parts };
}
