import { ANNOTATION } from '../../common/model/labels.ts';
import type { KubeApi, WatchEvent } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';

/** Counts the running Pods of a cluster with one watch, which costs every leg the same. */
export class RunningPods {
  readonly #running = new Set<string | undefined>();
  readonly #acknowledged = new Set<string | undefined>();
  readonly #stopped = new AbortController();
  #resourceVersion = '0';
  failure: Error | undefined;
  /** When the latest Pod was first seen running. */
  lastRunningMs = 0;
  lastAcknowledgedMs = 0;

  constructor(kube: KubeApi) {
    this.#follow(kube).catch((cause: unknown) => {
      this.failure = new Error('the watch of the running Pods failed', { cause });
    });
  }

  get count(): number {
    return this.#running.size;
  }

  /** Number of Pods that store the acknowledgement of TASK_RUNNING. */
  get acknowledged(): number {
    return this.#acknowledged.size;
  }

  stop(): void {
    this.#stopped.abort();
  }

  async #follow(kube: KubeApi): Promise<void> {
    const { signal } = this.#stopped;
    const options = { fieldSelector: 'status.phase=Running', timeoutSeconds: 600 };
    while (!signal.aborted) {
      const from = { ...options, resourceVersion: this.#resourceVersion };
      await kube.watch<Pod>(PODS, from, (event) => this.#onEvent(event), signal);
    }
  }

  #onEvent(event: WatchEvent<Pod>): void {
    if (event.kind === 'bookmark') return;
    const { uid, annotations, resourceVersion = '0' } = event.object.metadata;
    this.#resourceVersion = resourceVersion;
    if (!this.#running.has(uid)) this.lastRunningMs = performance.now();
    this.#running.add(uid);
    if (annotations?.[ANNOTATION.acknowledged] !== 'running') return;
    this.#acknowledged.add(uid);
    this.lastAcknowledgedMs = performance.now();
  }
}
