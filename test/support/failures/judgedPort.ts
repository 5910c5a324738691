import type { Clock } from '../../../common/ports/clock.ts';
import { describeThrown } from './judgeLogEntry.ts';
import { failRun } from './runFailure.ts';

/**
 * Wraps a port of the operator, so that the run fails if a judge or a fake behind it throws. The
 * operator would take that for a failed call, and often retry without a log entry.
 * Guarantees: callers get the original promise, so the order of events does not change.
 */
export function judgedPort<Port extends object>(
  clock: Clock,
  port: Port,
  isInjected: (error: unknown) => boolean,
): Port {
  return new Proxy(port, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      const judge = (error: unknown): void => {
        if (!isInjected(error))
          failRun(clock, 'harness', `a call of ${String(name)} threw: ${describeThrown(error)}`);
      };
      return (...args: unknown[]): unknown => {
        try {
          const result: unknown = Reflect.apply(member, target, args);
          if (result instanceof Promise) result.catch(judge);
          return result;
        } catch (error) {
          judge(error);
          throw error;
        }
      };
    },
  });
}
