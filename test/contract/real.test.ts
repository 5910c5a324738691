import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createKubeApi } from '../../common/kube/createKubeApi.ts';
import type { Logger } from '../../common/ports/logger.ts';
import { NAMESPACES } from '../../common/schema/kubeKinds.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { startTestCluster } from '../../local-cluster/testCluster.ts';
import { type ContractEnv, eventually, jobRef } from './fixtures.ts';
import { kubeApiContract } from './kubeApi.contract.ts';

const NAMESPACE = 'contract';
const CRDS = join(import.meta.dirname, '../../crds');

const silent: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => silent,
};

/** Starts a real API server without controllers or kubelets, so only the server changes objects. */
async function startReal(): Promise<ContractEnv> {
  const cluster = await startTestCluster({
    controllerManager: false,
    // No controller creates service accounts here, and the suite's Pods do not need them.
    apiServerArgs: ['--disable-admission-plugins=ServiceAccount'],
  });
  const kube = createKubeApi({
    source: { kind: 'file', path: cluster.kubeconfigPath },
    clock: createSystemClock(),
    log: silent,
  });
  const files = (await readdir(CRDS)).filter((name) => name.endsWith('.yaml'));
  for (const file of files) await cluster.apply(await readFile(join(CRDS, file), 'utf8'));
  await kube.create(NAMESPACES, { metadata: { name: NAMESPACE } });
  const isServed = (): Promise<boolean> =>
    kube.list(jobRef, { namespace: NAMESPACE }).then(
      () => true,
      () => false,
    );
  await eventually(isServed, () => 'the custom kinds to be served', 30_000);
  return {
    kube,
    namespace: NAMESPACE,
    compact: async () => {
      await cluster.compactEtcd();
      // Restart the server, because its watch cache still holds the revisions that etcd compacted.
      await cluster.restartApiServer();
      await eventually(isServed, () => 'the restarted API server', 30_000);
    },
    stop: async () => {
      await kube.close();
      await cluster.stop();
    },
  };
}

kubeApiContract('real', startReal);
