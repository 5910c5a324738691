import { LABEL } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { cacheKey, ObjectIndex } from '../runtime/objectIndex.ts';
import { agentOfPod } from './agentOfPod.ts';

export const jobUidOf = ({ metadata }: Pod): string => metadata.labels?.[LABEL.jobUid] ?? '';

/**
 * Pods that are being created, by name. They are indexed, because each accepted offer looks up one
 * agent among thousands, and each reconcile one job.
 */
export class AssumedPods {
  readonly #pods = new ObjectIndex<Pod>({
    agent: (pod) => [agentOfPod(pod) ?? ''],
    job: (pod) => [jobUidOf(pod)],
  });

  /** They are called with the agent of each Pod that is added or deleted. */
  readonly followers = new Set<(agent: string) => void>();

  /** Adds a Pod, replacing any Pod with the same name. */
  add(pod: Pod): void {
    this.delete(pod);
    this.#pods.set(cacheKey(pod.metadata), pod);
  }

  /** Deletes the Pod of this name. */
  delete(pod: Pod): void {
    const key = cacheKey(pod.metadata);
    for (const changed of [pod, this.#pods.get(key) ?? pod])
      for (const follower of this.followers) follower(agentOfPod(changed) ?? '');
    this.#pods.delete(key);
  }

  /** Lists all assumed Pods, or only the given agent's. */
  list(agent?: string): readonly Pod[] {
    return agent === undefined ? [...this.#pods.values()] : this.#pods.byIndex('agent', agent);
  }

  ofJob(uid: string): readonly Pod[] {
    return this.#pods.byIndex('job', uid);
  }
}
