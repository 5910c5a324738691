import { setTimeout as sleep } from 'node:timers/promises';
import { LABEL } from '../../../common/model/labels.ts';
import type { KubeApi, WatchEvent } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { heldCpuMillis, isEvicted } from '../guests/podHistory.ts';
import type { Fact, PodFacts } from './observation.ts';

function factsOf(pod: Pod): PodFacts {
  const { uid = '', name, labels = {}, deletionTimestamp } = pod.metadata;
  const [container] = pod.status?.containerStatuses ?? [];
  return {
    uid,
    name,
    job: labels[LABEL.job] ?? labels['app'] ?? '',
    instance: labels[LABEL.instance],
    role: labels['payer'] ?? '',
    node: pod.spec?.nodeName,
    version: Number(labels['version']),
    heldMillis: heldCpuMillis([pod]),
    phase: pod.status?.phase ?? 'Pending',
    isDeleted: deletionTimestamp !== undefined,
    isEvicted: isEvicted(pod),
    restarts: container?.restartCount ?? 0,
    hasStartError: container?.state?.terminated?.reason === 'StartError',
  };
}

/**
 * Records every change of a Pod. The list after an outage is one observation: a cache would report
 * it Pod by Pod, and so show states that the cluster never had.
 */
export async function watchPods(
  kube: KubeApi,
  record: (fact: Fact) => void,
  signal: AbortSignal,
): Promise<void> {
  const see = (event: WatchEvent<Pod>): void => {
    if (event.kind !== 'bookmark')
      record({ kind: event.kind === 'deleted' ? 'gone' : 'pod', pod: factsOf(event.object) });
  };
  while (!signal.aborted)
    try {
      const { items, resourceVersion } = await kube.list<Pod>(PODS, {}, signal);
      record({ kind: 'list', pods: items.map(factsOf) });
      await kube.watch(PODS, { resourceVersion, timeoutSeconds: 600 }, see, signal);
    } catch {
      // The API server is down.
      await sleep(250);
    }
}
