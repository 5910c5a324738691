import type { LogFields, Logger } from '../../../common/ports/logger.ts';

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

/** Writes JSON lines to the standard output, like the operator. */
export function createJsonLogger(minLevel: LogLevel, bound: LogFields = {}): Logger {
  const at =
    (level: LogLevel) =>
    (message: string, fields?: LogFields): void => {
      if (LOG_LEVELS.indexOf(level) < LOG_LEVELS.indexOf(minLevel)) return;
      const time = new Date().toISOString();
      const line = { level, time, ...bound, ...withError(fields), msg: message };
      process.stdout.write(`${JSON.stringify(line)}\n`);
    };
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => createJsonLogger(minLevel, { ...bound, ...withError(fields) }),
  };
}

/**
 * Reduces an error to its message. Errors usually go away by the next interval, so stack traces
 * would be noise.
 */
function withError(fields: LogFields = {}): LogFields {
  const { error, ...rest } = fields;
  return error === undefined
    ? rest
    : { ...rest, error: error instanceof Error ? error.message : JSON.stringify(error) };
}
