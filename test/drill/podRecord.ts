import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import { createSeededRng } from '../../common/model/seededRng.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { Cache } from '../../operator/src/runtime/cache.ts';
import { Reflector } from '../../operator/src/runtime/reflector.ts';
import { clock, MemoryLog } from '../integration/kube/harness.ts';

/** Identifies the job instance or framework task that a Pod runs. */
export const taskOf = ({ metadata: { labels, annotations } }: Pod): string =>
  annotations?.[ANNOTATION.taskId] ?? `${labels?.[LABEL.job]}#${labels?.[LABEL.instance]}`;

const isRunning = ({ status, metadata }: Pod): boolean =>
  status?.phase === 'Running' && metadata.deletionTimestamp === undefined;

/** Watches every Pod change and records the facts that the drill checks at the end. */
export class PodRecord {
  /** Tasks that ran in two Pods at the same time. */
  readonly doubled = new Set<string>();
  /** Pods that were asked to stop while running. */
  readonly stopped = new Set<string>();
  /** Last seen state of each task's newest Pod. */
  readonly #newest = new Map<string, Pod>();
  /** The Pods that have run each task. */
  readonly #ran = new Map<string, Set<string>>();
  /** Last seen state of every Pod, by uid. */
  readonly #all = new Map<string, Pod>();
  readonly #cache = new Cache<Pod>({ log: new MemoryLog() });
  readonly #reflector: Reflector<Pod>;

  constructor(api: KubeApi, namespace: string) {
    const rng = createSeededRng('drill');
    const log = new MemoryLog();
    this.#cache.subscribe((event) => this.#see(event.object, event.kind === 'deleted'));
    this.#reflector = new Reflector({
      api,
      ref: PODS,
      cache: this.#cache,
      clock,
      rng,
      log,
      namespace,
    });
    this.#reflector.start();
  }

  /** Every Pod that has existed, in the order of creation. */
  get all(): readonly Pod[] {
    return [...this.#all.values()];
  }

  get running(): readonly Pod[] {
    return this.#cache.list().filter(isRunning);
  }

  /** Tasks that have run in more than one Pod, sequentially or concurrently. */
  get restarted(): readonly string[] {
    return [...this.#ran].filter(([, uids]) => uids.size > 1).map(([task]) => task);
  }

  /** Describes what happened to a task that is not running. */
  fateOf(task: string): string {
    const pod = this.#newest.get(task);
    if (pod === undefined) return `${task} (no Pod was ever seen)`;
    const { annotations = {}, deletionTimestamp } = pod.metadata;
    const why = annotations[ANNOTATION.killReason] ?? annotations[ANNOTATION.intent] ?? '';
    return `${task} (${pod.status?.phase}${deletionTimestamp ? ', deleted' : ''} ${why})`;
  }

  async stop(): Promise<void> {
    await this.#reflector.stop();
  }

  #see(pod: Pod, isGone: boolean): void {
    const { uid = '', name, deletionTimestamp } = pod.metadata;
    const task = taskOf(pod);
    this.#all.set(uid, pod);
    this.#newest.set(task, pod);
    const ran = this.#ran.get(task) ?? new Set();
    if (ran.has(uid) && (isGone || deletionTimestamp !== undefined)) this.stopped.add(name);
    if (isGone || !isRunning(pod)) return;
    this.#ran.set(task, ran.add(uid));
    if (this.running.some((other) => taskOf(other) === task && other.metadata.uid !== uid))
      this.doubled.add(task);
  }
}
