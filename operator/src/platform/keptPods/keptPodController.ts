import { IndexRanges } from '../../../../common/model/indexRanges.ts';
import { parseKey } from '../../../../common/model/keys.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type Controller, type Watch, watch } from '../../runtime/controller.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import { ownerOf } from '../../tasks/jobOfPod.ts';
import { hasFailed, isOfRun, ownerKeyOf } from '../../tasks/keptPod.ts';
import { deleteKeptPod } from '../../tasks/keptPodWrites.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { decideSurplus } from './decideSurplus.ts';
import { gatherBlocking } from './gatherBlocking.ts';

interface Options {
  readonly world: Pick<World, 'keptPods' | 'adhocJobs' | 'frameworks'>;
  readonly kube: Pick<KubeApi, 'list' | 'delete'>;
  readonly clock: Clock;
  readonly maxPods: number;
}

const CLUSTER = 'cluster';
const NAMESPACE = 'namespace';
/** Minimum time between two decisions about the whole cluster. */
const CLUSTER_MS = 1_000;
/** The operator watches neither claims nor ResourceQuotas, so it reads them this often. */
const NAMESPACE_MS = 15_000;
const CONCURRENT_DELETES = 16;
const DONE: WorkResult = { kind: 'awaitChange' };

/**
 * Deletes the kept Pods that pass a bound or block something. Kubernetes deletes those of a deleted
 * job. Keys are `NAMESPACE/UID` of an owner, `NAMESPACE/namespace`, and `cluster`.
 */
export class KeptPodController implements Controller {
  readonly name = 'keptPods';
  readonly watches: readonly Watch[];
  readonly #options: Options;
  /** Deleted Pods that the cache still shows. */
  readonly #deleted = new WeakSet<Pod>();
  /** The monotonic time of the next round of each repeated key. */
  readonly #dueMs = new Map<string, number>();

  constructor(options: Options) {
    this.#options = options;
    const { keptPods, adhocJobs, frameworks } = options.world;
    this.watches = [
      watch(keptPods, ({ kind, object }) =>
        kind === 'deleted'
          ? []
          : [ownerKeyOf(object), `${object.metadata.namespace}/${NAMESPACE}`, CLUSTER],
      ),
      watch(adhocJobs, ({ object: { metadata, status } }) =>
        status?.retry === undefined ? [] : [`${metadata.namespace}/${metadata.uid}`],
      ),
      watch(frameworks, ({ object: { metadata, status } }) =>
        status?.completed === true ? [`${metadata.namespace}/${metadata.uid}`] : [],
      ),
    ];
  }

  async reconcile(key: string): Promise<WorkResult> {
    const { world, kube, clock, maxPods } = this.#options;
    const delayMs = (this.#dueMs.get(key) ?? -Infinity) - clock.monotonicMs();
    if (delayMs > 0) return { kind: 'requeueAfter', delayMs: Math.ceil(delayMs) };
    this.#dueMs.delete(key);
    if (key === CLUSTER) {
      if (world.keptPods.size <= maxPods) return DONE;
      await this.#delete(this.#surplus(world.keptPods.list()));
      return this.#repeat(key, CLUSTER_MS);
    }
    const { namespace, name } = parseKey(key);
    if (name === NAMESPACE) {
      const pods = world.keptPods.byIndex('namespace', namespace);
      if (pods.length === 0) return DONE;
      const blocking = await gatherBlocking(kube, namespace, pods);
      await this.#delete(blocking);
      // The next Pod probably blocks too, so it must not wait for a round.
      return blocking.length === pods.length ? DONE : this.#repeat(key, NAMESPACE_MS);
    }
    const pods = world.keptPods.byIndex('owner', key);
    await this.#delete(pods.filter((pod) => this.#runsAgain(pod) || this.#isTornDown(pod)));
    await this.#delete(this.#surplus(pods));
    return DONE;
  }

  #repeat(key: string, delayMs: number): WorkResult {
    this.#dueMs.set(key, this.#options.clock.monotonicMs() + delayMs);
    return { kind: 'requeueAfter', delayMs };
  }

  /** After a rollback, the operator would take this Pod's end for the result of the job's retry. */
  #runsAgain(pod: Pod): boolean {
    const { namespace = '', labels } = pod.metadata;
    const { name = '', uid } = ownerOf(pod) ?? {};
    const job = this.#options.world.adhocJobs.get({ namespace, name });
    const { retry, finished = '' } = job?.status ?? {};
    return (
      job?.metadata.uid === uid &&
      (retry?.count ?? 0) > Number(labels?.[LABEL.kept]) &&
      !new IndexRanges(finished).has(taskViewOf(pod).instance)
    );
  }

  /** The object of a framework outlives its teardown. */
  #isTornDown({ metadata: { namespace = '', ownerReferences } }: Pod): boolean {
    const { name = '' } = ownerReferences?.find(({ kind }) => kind === 'Framework') ?? {};
    return this.#options.world.frameworks.get({ namespace, name })?.status?.completed === true;
  }

  #surplus(pods: readonly Pod[]): readonly Pod[] {
    const kept = pods.filter((pod) => !this.#deleted.has(pod)).map(keptPodOf);
    return decideSurplus(kept, this.#options.maxPods).map(({ pod }) => pod);
  }

  async #delete(pods: readonly Pod[]): Promise<void> {
    const remove = async (pod: Pod): Promise<void> => {
      if (!this.#deleted.has(pod)) await deleteKeptPod(this.#options.kube, pod);
      this.#deleted.add(pod);
    };
    await tryEach(pods, remove, CONCURRENT_DELETES);
  }
}

const keptPodOf = (pod: Pod) => ({
  pod,
  name: taskViewOf(pod).key,
  namespace: pod.metadata.namespace ?? '',
  owner: ownerKeyOf(pod),
  isOfRun: isOfRun(pod),
  hasFailed: hasFailed(pod),
  endedAtMs: taskViewOf(pod).terminalAtMs ?? 0,
});
