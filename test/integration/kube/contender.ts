/**
 * A process that contends for leadership and, while it leads, repeatedly writes its epoch to a
 * ConfigMap.
 * Arguments: kubeconfig, namespace, identity. Prints one JSON line per event.
 */

import { createKubeApi } from '../../../common/kube/createKubeApi.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { CONFIG_MAPS } from '../../../common/schema/kubeKinds.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { createGuardedApi } from '../../../operator/src/runtime/guardedApi.ts';
import { LeaderElection } from '../../../operator/src/runtime/leaderElection.ts';

interface Stamp extends KubeObject {
  readonly data: { readonly epoch: string; readonly count: string };
}

const [kubeconfigPath = '', namespace = '', identity = ''] = process.argv.slice(2);
const say = (what: string, fields: object = {}): void => {
  process.stdout.write(`${JSON.stringify({ what, identity, ...fields })}\n`);
};
const log = {
  debug: () => undefined,
  info: (message: string, fields?: object) => say('info', { message, ...fields }),
  warn: (message: string, fields?: object) => say('warn', { message, ...fields }),
  error: (message: string, fields?: object) => say('error', { message, ...fields }),
  child: () => log,
};

const clock = createSystemClock();
const api = createKubeApi({ source: { kind: 'file', path: kubeconfigPath }, clock, log });
const election = new LeaderElection({
  api,
  clock,
  rng: createSeededRng(identity),
  log,
  leaseName: 'contended',
  namespace,
  identity,
  leaseDurationMs: 6_000,
  renewDeadlineMs: 4_500,
  retryPeriodMs: 500,
  onStartedLeading: (epoch) => {
    say('leading', { epoch });
    void stampForEver();
  },
  onLost: (reason) => {
    say('lost', { reason });
    // Delay the exit, so that a buggy program would have time to keep writing.
    setTimeout(() => process.exit(3), 300);
  },
});
const guarded = createGuardedApi({ api, leadership: election, observe: () => undefined });

async function stampForEver(): Promise<void> {
  const epoch = String(election.epoch());
  for (let count = 0; ; count += 1) {
    await new Promise((resolve) => setTimeout(resolve, 10));
    const data = { data: { epoch, count: String(count) } };
    try {
      await guarded.patch<Stamp>(CONFIG_MAPS, { namespace, name: 'stamp' }, 'merge', data);
    } catch (error) {
      say('refused', { code: (error as { code?: string }).code ?? String(error) });
    }
  }
}

process.on('SIGTERM', () => {
  void election.stop().then(() => {
    say('stopped');
    process.exit(0);
  });
});
election.start();
say('started');
