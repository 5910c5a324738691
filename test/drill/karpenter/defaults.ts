import { setTimeout as sleep } from 'node:timers/promises';
import { atMost, equal, type Finding } from '../drill.ts';
import type { ScaledCluster } from './scaledCluster.ts';
import { NODE_CPUS, QUIET_MS, ZONE } from './startKarpenter.ts';

const NAMESPACE = 'plain';

function deployment(name: string, replicas: number, cpu: number, annotations = {}): string {
  const labels = { app: name };
  const containers = [{ name, image: 'busybox', resources: { requests: { cpu, memory: '64Mi' } } }];
  const template = { metadata: { labels, annotations }, spec: { containers } };
  return JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: NAMESPACE },
    spec: { replicas, selector: { matchLabels: labels }, template },
  });
}

/** Under the chart's default values, managed Pods bring their nodes, and Mezzo's jobs bring none. */
export async function defaults(scaled: ScaledCluster, before: number): Promise<readonly Finding[]> {
  await scaled.put('Role', NAMESPACE, { path: NAMESPACE });
  await scaled.put('Quota', NAMESPACE, { role: NAMESPACE, limits: { cpus: '100' } });
  await scaled.kubectl(`create namespace ${NAMESPACE}`);
  await scaled.kubectl(
    `label namespace ${NAMESPACE} mezzo.dev/role=${NAMESPACE} mezzo.dev/admit=true`,
  );
  const made = async (): Promise<number> => {
    await sleep(QUIET_MS);
    return (await scaled.ordered()) - before;
  };
  const gang = { 'mezzo.dev/gang-size': '4', 'mezzo.dev/topology-key': ZONE };
  await scaled.cluster.apply(deployment('train', 4, NODE_CPUS / 2, gang));
  const gangSeconds = await scaled.until('running', 4);
  const forGang = await made();
  await scaled.cluster.apply(deployment('shop', 120, 1));
  const seconds = await scaled.until('running', 4 + 80);
  const forAll = await made();
  const template = { image: 'busybox', resources: { cpus: '5', mem: '64Mi' } };
  await scaled.put('ServiceJob', 'own', { role: '*', instances: 4, template });
  return [
    atMost('time from 0 nodes to a managed gang in one zone', gangSeconds, 60, 's'),
    equal('nodes made for that gang of 20 CPUs', forGang, 20 / NODE_CPUS),
    atMost('time to the 80 replicas that the limit leaves', seconds, 120, 's'),
    equal('nodes made for a limit of 100 CPUs', forAll, 100 / NODE_CPUS),
    equal("nodes made for one of Mezzo's jobs", (await made()) - forAll, 0),
    equal('placeholders that are left', (await scaled.placeholders()).length, 0),
  ];
}
