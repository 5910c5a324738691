import { keyOf } from '../../../common/model/keys.ts';
import type { KubeApi, KubeObject } from '../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isHolding, isRunning } from '../guests/podHistory.ts';
import { FIRST_STEP, GPU, type Work } from './works.ts';

const WORK_SECONDS = 20;
const CRASH_SECONDS = 3;

const gpusOf = ({ spec }: Pod): number => Number(spec.containers[0]?.resources?.limits?.[GPU] ?? 0);

/** Plays the programs of one work on simulated nodes, and measures what its Pods hold. */
export class Run {
  readonly work: Work;
  readonly key: { readonly name: string; readonly namespace: string };
  hasLostNode = false;
  gpus = 0;
  workedSeconds = 0;
  /** The longest time for which it held GPUs while a member did not run. */
  longestPartialSeconds = 0;
  hasCrashed = false;
  hasEnded = false;
  #partialSeconds = 0;
  /** The nodes that it must keep. The retry of a crashed worker prefers another node. */
  #nodes: readonly (string | undefined)[] = [];
  readonly #kube: KubeApi;

  constructor(kube: KubeApi, work: Work, namespace: string) {
    this.#kube = kube;
    this.work = work;
    this.key = { name: work.name, namespace };
  }

  get title(): string {
    return `${this.key.namespace}/${this.key.name}`;
  }

  get isDone(): boolean {
    return this.workedSeconds >= WORK_SECONDS;
  }

  /** Takes the Pods of the cluster, and the time since the last call. */
  async advance(all: readonly Pod[], seconds: number): Promise<void> {
    const { name, namespace } = this.key;
    const pods = all.filter(
      ({ metadata }) => metadata.namespace === namespace && metadata.name.startsWith(`${name}-`),
    );
    const running = pods.filter(isRunning);
    this.gpus = pods.filter(isHolding).reduce((sum, pod) => sum + gpusOf(pod), 0);
    if (this.isDone) {
      this.hasEnded ||= !pods.some(isHolding) && (await this.#hasSucceeded());
      return;
    }
    for (const pod of running)
      if (pod.metadata.name.includes(FIRST_STEP)) await this.#end(pod, 'Succeeded');
    const isWhole = running.length >= this.work.size;
    this.#partialSeconds = isWhole || this.gpus === 0 ? 0 : this.#partialSeconds + seconds;
    this.longestPartialSeconds = Math.max(this.longestPartialSeconds, this.#partialSeconds);
    if (isWhole) await this.#work(running, seconds);
  }

  async #work(running: readonly Pod[], seconds: number): Promise<void> {
    const { recovers, success, manifest } = this.work;
    const workers = running.filter((pod) => gpusOf(pod) > 0);
    const nodes = workers.map(({ spec }) => spec.nodeName);
    this.hasLostNode ||= this.#nodes.some((node) => !nodes.includes(node));
    this.#nodes = nodes;
    if (recovers && !this.hasCrashed && this.workedSeconds >= CRASH_SECONDS) {
      this.hasCrashed = true;
      this.#nodes = nodes.slice(0, -1);
      return await this.#end(workers.at(-1) as Pod, 'Failed');
    }
    this.workedSeconds += seconds;
    if (!this.isDone) return;
    if (success === undefined)
      await this.#kube.delete(manifest.ref, this.key, { propagationPolicy: 'Background' });
    for (const pod of running)
      if (controllerOf(pod)?.kind === 'Job') await this.#end(pod, 'Succeeded');
  }

  async #end(pod: Pod, phase: 'Succeeded' | 'Failed'): Promise<void> {
    await this.#kube.patch(
      PODS,
      keyOf(pod),
      'merge',
      { status: { phase } },
      { subresource: 'status' },
    );
  }

  async #hasSucceeded(): Promise<boolean> {
    const { success, manifest } = this.work;
    if (success === undefined) return true;
    const { status = {} } = await this.#kube.get<KubeObject & { status?: object }>(
      manifest.ref,
      this.key,
    );
    return success.test(JSON.stringify(status));
  }
}
