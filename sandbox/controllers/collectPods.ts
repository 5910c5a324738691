import { PODS } from '../../common/schema/kubeKinds.ts';
import type { MemoryApiServer } from '../fakeApi/memoryApiServer.ts';

/** Removes the Pods of a deleted node, as the Pod garbage collector of Kubernetes does. */
export function collectPods(api: MemoryApiServer, node: string): void {
  const conditions = [{ type: 'DisruptionTarget', status: 'True', reason: 'DeletionByPodGC' }];
  const failed = { status: { phase: 'Failed', conditions } };
  const fieldSelector = `spec.nodeName=${node},status.phase!=Succeeded,status.phase!=Failed`;
  for (const { metadata } of api.list(PODS, { fieldSelector }).items) {
    api.patch(PODS, metadata, 'merge', failed, { subresource: 'status' });
    api.delete(PODS, metadata, { gracePeriodSeconds: 0 });
  }
}
