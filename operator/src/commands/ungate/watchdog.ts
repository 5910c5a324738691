import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { sleep } from '../../../../common/ports/clock.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { listMezzoLeases } from '../../runtime/otherMezzo.ts';
import { listAll, type Namespaces } from '../objects.ts';
import type { CommandTools } from '../tools.ts';
import { OperatorRescue } from './operatorRescue.ts';
import { type UngateReport, ungatePods } from './ungatePods.ts';

export interface WatchdogOptions {
  readonly afterSeconds: number;
  readonly releaseNamespace?: string | undefined;
  readonly namespaces?: Namespaces;
}

const POLL_MS = 5_000;
const LEASES_OF_ALL_RELEASES = { fieldSelector: 'metadata.name=mezzo-operator' };
/** The Pods that can remove a gate. The binding of the chart's gate policy selects them too. */
const GATE_REMOVERS = 'app.kubernetes.io/component in (operator,watchdog)';
/** Time for a ReplicaSet to replace this Pod, or for a deletion to reach the operator's Pods. */
const REPLACEMENT_MS = 3_000;

/**
 * Whenever no operator has led for a time, lets gated Pods through, and helps an operator that finds
 * no room. Runs until `signal` aborts.
 */
export async function runWatchdog(
  tools: CommandTools,
  { afterSeconds, releaseNamespace, namespaces }: WatchdogOptions,
  signal: AbortSignal,
): Promise<void> {
  const { clock, log } = tools;
  const readSilenceMs = createSilenceMeter(tools, releaseNamespace);
  const isAway = async () => (await readSilenceMs()) >= afterSeconds * 1000;
  const cause = `No Mezzo operator has led for ${afterSeconds} seconds`;
  const rescue =
    releaseNamespace === undefined ? undefined : new OperatorRescue(tools, releaseNamespace);
  const check = async (): Promise<void> => {
    const hasNoLeader = await isAway();
    await rescue?.step(hasNoLeader).catch((error: unknown) =>
      log.error(
        'an operator cannot be resized; if none finds a node, add one or delete other Pods',
        {
          error: errorMessage(error),
        },
      ),
    );
    if (!hasNoLeader) return;
    const options = { namespaces, cause, isStillWanted: isAway };
    logReport(log, await ungatePods(tools, options));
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
 * The watchdog's last act. If Mezzo's namespace or Deployments are being deleted, nothing would
 * remove the remaining gates later. The operator of another release would, so its lease prevents this.
 */
export async function ungateIfRemoved(
  tools: CommandTools,
  options: { readonly releaseNamespace: string; readonly namespaces?: Namespaces },
): Promise<void> {
  const { api, clock, log } = tools;
  const { releaseNamespace, namespaces } = options;
  await sleep(clock, REPLACEMENT_MS);
  const pods = await listAll<Pod>(api, PODS, GATE_REMOVERS, releaseNamespace);
  if (pods.some(({ metadata }) => metadata.deletionTimestamp === undefined)) return;
  const leases = await listMezzoLeases(api, {
    all: LEASES_OF_ALL_RELEASES,
    namespace: releaseNamespace,
  });
  if (leases.some(({ metadata }) => metadata.namespace !== releaseNamespace)) return;
  const cause = "Mezzo's operator and watchdog were removed";
  logReport(log, await ungatePods(tools, { namespaces, cause }));
}

function logReport(log: Logger, { ungated, failures }: UngateReport): void {
  if (ungated > 0) log.warn('no operator leads; gated Pods were let through', { ungated });
  if (failures.length > 0)
    log.error('some Pods stay gated', { count: failures.length, first: failures[0] });
}

/**
 * Returns a function that reads the leases, and returns for how long none has changed. It uses only
 * this process's clock. The time around a failed read does not count: an operator cannot renew its
 * lease either while the API server is down.
 */
function createSilenceMeter(
  { api, clock }: CommandTools,
  namespace: string | undefined,
): () => Promise<number> {
  let renewals: string | undefined;
  let silenceMs = 0;
  let lastReadMs: number | undefined;
  return async () => {
    const sinceMs = lastReadMs;
    lastReadMs = undefined;
    const startMs = clock.monotonicMs();
    const leases = await listMezzoLeases(api, { all: LEASES_OF_ALL_RELEASES, namespace });
    const seen = leases.map(({ spec }) => spec?.renewTime).join();
    silenceMs = seen === renewals ? silenceMs + startMs - (sinceMs ?? startMs) : 0;
    renewals = seen;
    lastReadMs = clock.monotonicMs();
    return silenceMs;
  };
}
