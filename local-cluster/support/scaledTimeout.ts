/** A shorter timeout may be expected to pass. One of this length only ends what hangs. */
const HANG_MS = 60_000;

/** Lengthens a timeout for hung work while several test clusters share the machine. */
export const scaledTimeout = (ms: number): number =>
  ms < HANG_MS ? ms : ms * Number(process.env['MEZZO_TEST_TIMEOUT_SCALE'] ?? 1);
