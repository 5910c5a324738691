import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { sleep } from '../../../../common/ports/clock.ts';
import { LEASES } from '../../../../common/schema/kubeKinds.ts';
import type { Lease } from '../../runtime/lease.ts';
import type { Namespaces } from '../objects.ts';
import type { CommandTools } from '../tools.ts';
import { ungatePods } from './ungatePods.ts';

export interface WatchdogOptions {
  readonly afterSeconds: number;
  readonly namespaces?: Namespaces;
}

const POLL_MS = 5_000;
const LEASES_OF_ALL_RELEASES = { fieldSelector: 'metadata.name=mezzo-operator' };

/** Lets gated Pods through whenever no operator has led for a time. Runs until `signal` aborts. */
export async function runWatchdog(
  tools: CommandTools,
  { afterSeconds, namespaces }: WatchdogOptions,
  signal: AbortSignal,
): Promise<void> {
  const { clock, log } = tools;
  const readSilenceMs = createSilenceMeter(tools);
  const isAway = async () => (await readSilenceMs()) >= afterSeconds * 1000;
  const cause = `No Mezzo operator has led for ${afterSeconds} seconds`;
  const check = async (): Promise<void> => {
    if (!(await isAway())) return;
    const options = { namespaces, cause, isStillWanted: isAway };
    const { ungated, failures } = await ungatePods(tools, options);
    if (ungated > 0) log.warn('no operator leads; gated Pods were let through', { ungated });
    if (failures.length > 0)
      log.error('some Pods stay gated', { count: failures.length, first: failures[0] });
  };
  log.info("watching the operator's lease", { afterSeconds });
  while (!signal.aborted) {
    await check().catch((error: unknown) =>
      log.error('check failed; retrying', { error: errorMessage(error) }),
    );
    await sleep(clock, Math.min(POLL_MS, afterSeconds * 500), signal).catch(() => undefined);
  }
}

/**
 * Returns a function that reads the leases, and returns for how long none has changed. It uses only
 * this process's clock. The time around a failed read does not count: an operator cannot renew its
 * lease either while the API server is down.
 */
function createSilenceMeter({ api, clock }: CommandTools): () => Promise<number> {
  let renewals: string | undefined;
  let silenceMs = 0;
  let lastReadMs: number | undefined;
  return async () => {
    const sinceMs = lastReadMs;
    lastReadMs = undefined;
    const startMs = clock.monotonicMs();
    const { items } = await api.list<Lease>(LEASES, LEASES_OF_ALL_RELEASES);
    const seen = items.map(({ spec }) => spec?.renewTime).join();
    silenceMs = seen === renewals ? silenceMs + startMs - (sinceMs ?? startMs) : 0;
    renewals = seen;
    lastReadMs = clock.monotonicMs();
    return silenceMs;
  };
}
