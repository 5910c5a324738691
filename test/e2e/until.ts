import { waitFor } from '../../local-cluster/support/waitFor.ts';

/** Polls until the check is true, for one minute by default. */
export const until = (
  what: string,
  check: () => Promise<boolean> | boolean,
  timeoutMs = 60_000,
): Promise<unknown> =>
  waitFor(what, async () => ((await check()) ? true : undefined), { timeoutMs });
