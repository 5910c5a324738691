import type { Clock } from '../../../common/ports/clock.ts';
import type { LogFields, Logger } from '../../../common/ports/logger.ts';
import { type ExpectedError, judgeLogEntry } from './judgeLogEntry.ts';
import { failRun, worldOf } from './runFailure.ts';

const expected = new WeakMap<Clock, readonly ExpectedError[]>();
const expectedOn = (clock: Clock): readonly ExpectedError[] => expected.get(worldOf(clock)) ?? [];

/** From now on, the operators of this run may log these errors. */
export function allowErrors(clock: Clock, ...errors: readonly ExpectedError[]): void {
  expected.set(worldOf(clock), [...expectedOn(clock), ...errors]);
}

/** Returns a log that fails the run on an unexpected error, and passes all entries to `next`. */
export function judgedLog(clock: Clock, next?: Logger): Logger {
  const at =
    (level: Exclude<keyof Logger, 'child'>) =>
    (message: string, fields?: LogFields): void => {
      next?.[level](message, fields);
      const problem = judgeLogEntry({ level, message, fields: fields ?? {} }, expectedOn(clock));
      if (problem !== undefined) failRun(clock, 'crash', `the operator logged: ${problem}`);
    };
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => judgedLog(clock, next?.child(fields)),
  };
}
