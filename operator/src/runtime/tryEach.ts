import { isKubeError } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { toOperatorError } from '../../../common/system/errors.ts';

/**
 * Runs `work` for each item, `concurrency` at a time, and continues if some fail: a Pod that a
 * webhook protects must not block the others. When the API server is overloaded, the remaining
 * items are left to the next reconcile.
 * Errors: throws the overload error, else the result of `worstOf`.
 */
export async function tryEach<T>(
  items: Iterable<T>,
  work: (item: T) => Promise<void>,
  concurrency = 1,
): Promise<void> {
  const errors: unknown[] = [];
  let refusal: unknown;
  const left = items[Symbol.iterator]();
  const workers = Array.isArray(items) ? Math.min(concurrency, items.length) : concurrency;
  const worker = async (): Promise<void> => {
    for (let next = left.next(); next.done !== true; next = left.next()) {
      if (refusal !== undefined) return;
      await work(next.value).catch((error: unknown) => {
        if (isKubeError(error, 'tooManyRequests')) refusal ??= error;
        errors.push(error);
      });
    }
  };
  await Promise.all(Array.from({ length: workers }, worker));
  if (errors.length > 0) throw refusal ?? worstOf(errors);
}

const isBug = (error: unknown): boolean => toOperatorError(error).code === 'bug';

/** Returns the first bug, else the first retryable error, else the first error. */
export const worstOf = (errors: readonly unknown[]): unknown =>
  errors.find(isBug) ?? errors.find((error) => toOperatorError(error).retryable) ?? errors[0];

/** Returns a handler for work whose failure is repeated or harmless. A bug is still logged. */
export const logIfBug =
  (log: Logger) =>
  (error: unknown): undefined => {
    if (isBug(error)) log.error('background work failed with an unexpected error', { error });
  };
