import { keyOf } from '../../../../common/model/keys.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { ignoring, isKubeError, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { PODS, PRIORITY_CLASSES } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { rememberFor } from '../../runtime/rememberFor.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import {
  isPlaceholder,
  PLACEHOLDER_FOR,
  type PlaceholderSettings,
} from './rules/placeholderPod.ts';

interface Options extends Pick<SchedulerTools, 'world' | 'kube' | 'clock'> {
  readonly settings: PlaceholderSettings;
}

/** The placeholders' PriorityClass is cached only briefly, because its uid changes if it is recreated. */
const OWNER_TTL_MS = 10_000;

/** Returns the key of the workload or framework that a placeholder belongs to. */
export const ownerKeyOf = ({ metadata }: Pod): string =>
  metadata.annotations?.[PLACEHOLDER_FOR] ?? '';

/** Creates and deletes placeholder Pods, and knows which of them exist. */
export class PlaceholderWriter {
  readonly #options: Options;
  readonly #pods = new Map<string, Pod>();
  /** The names of the Pods that are still in the cache although their deletion was requested. */
  readonly #leaving = new Set<string>();
  readonly #priorityClass: () => Promise<KubeObject>;

  constructor(options: Options) {
    const { world, kube, clock, settings } = options;
    this.#options = options;
    this.#priorityClass = rememberFor(clock, OWNER_TTL_MS, () =>
      kube.get(PRIORITY_CLASSES, { name: settings.priorityClass }),
    );
    world.pods.subscribe(({ kind, object }) => {
      const { name, namespace } = object.metadata;
      if (namespace !== settings.namespace || !isPlaceholder(object)) return;
      if (kind === 'deleted') {
        this.#pods.delete(name);
        this.#leaving.delete(name);
      } else this.#pods.set(name, object);
    });
  }

  list(): readonly Pod[] {
    return [...this.#pods.values()].filter(({ metadata }) => !this.#leaving.has(metadata.name));
  }

  /** True if the Pod exists and has the `Unschedulable` condition, which autoscalers look for. */
  isPublished({ metadata }: Pod): boolean {
    return (
      this.#pods
        .get(metadata.name)
        ?.status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true
    );
  }

  /** Creates the Pod if it is missing, and then marks it as unschedulable if it is still wanted. */
  async publish(pod: Pod, isWanted: () => boolean): Promise<void> {
    const { kube, clock } = this.#options;
    const condition = {
      type: 'PodScheduled',
      status: 'False',
      reason: 'Unschedulable',
      message: `this Pod never runs; it asks a node autoscaler for capacity for ${ownerKeyOf(pod)}`,
      lastTransitionTime: isoTime(clock.nowMs()),
    };
    if (!this.#pods.has(pod.metadata.name)) await this.#create(pod);
    if (!isWanted()) return;
    const status = { conditions: [condition] };
    await kube
      .patch(PODS, keyOf(pod), 'merge', { status }, { subresource: 'status' })
      .catch(ignoring('notFound'));
  }

  async withdraw(pod: Pod): Promise<void> {
    const { name, uid = '' } = pod.metadata;
    if (!this.#pods.has(name)) return;
    this.#leaving.add(name);
    try {
      await this.#options.kube.delete(PODS, keyOf(pod), { uid, gracePeriodSeconds: 0 });
    } catch (error) {
      this.#leaving.delete(name);
      if (!isKubeError(error, 'notFound', 'conflict')) throw error;
    }
  }

  /**
   * Creates the Pod with the PriorityClass as its owner. Turning placeholders off or uninstalling
   * the chart deletes the PriorityClass, and Kubernetes then deletes all placeholders.
   */
  async #create(pod: Pod): Promise<void> {
    const { name, uid = '' } = (await this.#priorityClass()).metadata;
    const ownerReferences = [
      { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', name, uid },
    ];
    const metadata = { ...pod.metadata, ownerReferences };
    await this.#options.kube.create(PODS, { ...pod, metadata }).catch(ignoring('alreadyExists'));
  }
}
