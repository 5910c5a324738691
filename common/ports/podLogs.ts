import type { ObjectKey } from './kubeApi.ts';

/** Reads the logs of containers. */
export interface PodLogs {
  /** Returns the last lines. Errors: `KubeApiError`, also if the kubelet takes several seconds. */
  tail(pod: ObjectKey, container: string, lines: number): Promise<readonly string[]>;
}
