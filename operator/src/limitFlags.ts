import type { GivenFlags } from '../../common/system/givenFlags.ts';
import { type ApiLimits, DEFAULT_LIMITS } from './api/context.ts';

/** A flag that limits the resources that HTTP API clients may use. */

interface LimitFlag {
  readonly field: keyof ApiLimits;
  /** Factor that converts the flag's value to the field's unit. */
  readonly unit: number;
  readonly least: number;
  readonly most: number;
  readonly help: string;
}

/**
 * Upper bound of the stream flags. Connections are limited too (`server.ts`), so more streams could
 * not be opened.
 */
const MAX_STREAMS = 9_000;

const LIMIT_FLAGS: { readonly [flag: string]: LimitFlag } = {
  'max-streams': {
    field: 'maxStreams',
    unit: 1,
    least: 1,
    most: MAX_STREAMS,
    help: 'maximum connected frameworks',
  },
  'max-streams-per-principal': {
    field: 'maxStreamsPerPrincipal',
    unit: 1,
    least: 1,
    most: MAX_STREAMS,
    help: 'maximum connected frameworks per principal',
  },
  'stream-records': {
    field: 'streamRecords',
    unit: 1,
    least: 1_000,
    most: 1_000_000,
    help: 'records or offers queued for one reader before it is disconnected',
  },
  'stream-buffer-kb': {
    field: 'streamBufferBytes',
    unit: 1_024,
    least: 64,
    most: 65_536,
    help: 'data buffered per connection before further records are queued',
  },
  'calls-per-second': {
    field: 'callsPerSecond',
    unit: 1,
    least: 1,
    most: 1_000_000,
    help: 'rate limit per principal and per framework; the burst is twice this',
  },
  'body-max-kb': {
    field: 'bodyBytes',
    unit: 1_024,
    least: 16,
    most: 65_536,
    help: 'maximum request body size',
  },
};

/** Lines of the usage text. */
export const LIMIT_USAGE = Object.entries(LIMIT_FLAGS)
  .map(
    ([flag, { field, unit, help }]) =>
      `  ${`--${flag} N`.padEnd(29)} ${help} (default ${DEFAULT_LIMITS[field] / unit})`,
  )
  .join('\n');

/** The limits that were given. */
export function limitsOf(given: GivenFlags): Partial<ApiLimits> {
  const limits: { -readonly [field in keyof ApiLimits]?: number } = {};
  for (const [flag, { field, unit, least, most }] of Object.entries(LIMIT_FLAGS)) {
    const value = given.number(flag, least, most);
    if (value !== undefined) limits[field] = value * unit;
  }
  if (limits.callsPerSecond !== undefined) limits.burst = 2 * limits.callsPerSecond;
  return limits;
}
