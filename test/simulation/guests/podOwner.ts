import { isKubeError, type KubeObject, type ResourceRef } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { evictPod } from '../../support/fakeApi/podSubresources.ts';
import { type FakeApiServer, tolerant } from '../../support/fakeApiServer.ts';
import { keyOf } from '../jobs.ts';
import { isActive, isGated, isRunning } from './guestFacts.ts';

export interface OwnerOptions {
  readonly api: FakeApiServer;
  readonly name: string;
  readonly namespace: string;
  readonly template: PodTemplateSpec;
  readonly replicas: number;
}

interface Fields {
  readonly metadata?: object;
  readonly spec?: object;
  readonly status?: object;
}

const SYNC_DELAY_MS = 20;
/** The pause after admission has refused a Pod. */
const RETRY_MS = 2_000;

/** A pretend controller. It syncs shortly after each change of one of its Pods. */
export abstract class PodOwner {
  readonly name: string;
  readonly namespace: string;
  template: PodTemplateSpec;
  replicas: number;
  /** The number of Pods that it has ever created. */
  created = 0;
  isRemoved = false;
  protected readonly restartPolicy: string = 'Never';
  /** The finalizers of its new Pods. */
  protected readonly finalizers: readonly string[] | undefined;
  protected readonly api: FakeApiServer;
  readonly #pods = new Map<string, Pod>();
  readonly #succeeded = new Set<string>();
  #isDue = false;
  #published: { readonly ref: ResourceRef; readonly fields: string } | undefined;

  constructor({ api, name, namespace, template, replicas }: OwnerOptions) {
    this.api = api;
    this.name = name;
    this.namespace = namespace;
    this.template = template;
    this.replicas = replicas;
    api.onCommit(({ change }) => {
      const pod = change.object as Pod;
      const { uid = '', deletionTimestamp } = pod.metadata;
      if (!this.#pods.has(uid)) return;
      if (change.type === 'deleted') this.#pods.delete(uid);
      else this.#pods.set(uid, pod);
      if (pod.status?.phase === 'Succeeded' && !deletionTimestamp) this.#succeeded.add(uid);
      this.syncSoon();
    });
    this.syncSoon();
  }

  /** Its Pods that exist, the oldest first. */
  get pods(): readonly Pod[] {
    return [...this.#pods.values()];
  }

  get running(): readonly Pod[] {
    return this.pods.filter(isRunning);
  }

  get gated(): readonly Pod[] {
    return this.pods.filter(isGated);
  }

  /** The number of its Pods that have run to their end. */
  get succeeded(): number {
    return this.#succeeded.size;
  }

  scale(replicas: number): void {
    this.replicas = replicas;
    this.syncSoon();
  }

  /** Stops the controller, and deletes its object and its Pods. */
  remove(): void {
    const { api, name, namespace } = this;
    const { ref } = this.#published ?? {};
    this.isRemoved = true;
    if (ref !== undefined) tolerant(() => api.delete(ref, { name, namespace }));
    for (const pod of this.pods) this.deletePod(pod);
  }

  deletePod(pod: Pod): void {
    tolerant(() => this.api.delete(PODS, keyOf(pod), { by: `controller of ${this.name}` }));
  }

  /** Evicts a Pod, as `kubectl drain` does. */
  evictPod(pod: Pod): void {
    tolerant(() => evictPod(this.api, keyOf(pod), { by: 'drain' }));
  }

  protected abstract sync(): void;

  protected syncSoon(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.api.clock.setTimer(SYNC_DELAY_MS, () => {
      this.#isDue = false;
      try {
        if (!this.isRemoved) this.sync();
      } catch (error) {
        if (!isKubeError(error, 'forbidden')) throw error;
        this.api.clock.setTimer(RETRY_MS, () => this.syncSoon());
      }
    });
  }

  /** Returns the object that owns the Pods, and creates it on first use. */
  protected ownerObject(ref: ResourceRef, name: string, fields: Fields = {}): KubeObject {
    const key = { name, namespace: this.namespace };
    const metadata = { ...fields.metadata, ...key };
    return this.api.peek(ref, key) ?? this.api.create(ref, { ...fields, metadata });
  }

  /** Keeps the owner's own object up to date, and returns it. */
  protected publish(ref: ResourceRef, name: string, fields: Fields): KubeObject {
    const [object, text] = [this.ownerObject(ref, name, fields), JSON.stringify(fields)];
    const isChanged = this.#published !== undefined && this.#published.fields !== text;
    this.#published = { ref, fields: text };
    const key = { name, namespace: this.namespace };
    if (!isChanged) return object;
    if (ref === BATCH_JOBS)
      this.api.patch(ref, key, 'merge', JSON.parse(text), { subresource: 'status' });
    return this.api.patch(ref, key, 'merge', JSON.parse(text));
  }

  protected createPod(
    name: string,
    owner: KubeObject | undefined,
    labels: { readonly [name: string]: string } = {},
    template = this.template,
  ): void {
    const ownerReferences = (owner === undefined ? [] : [owner]).map(
      ({ apiVersion = '', kind = '', metadata }) => ({
        apiVersion,
        kind,
        name: metadata.name,
        uid: metadata.uid ?? '',
        controller: true,
      }),
    );
    const metadata = {
      ...template.metadata,
      name,
      namespace: this.namespace,
      labels: { ...template.metadata?.labels, ...labels },
      ownerReferences,
      ...(this.finalizers && { finalizers: [...this.finalizers] }),
    };
    const asked: Pod = { metadata, spec: { restartPolicy: this.restartPolicy, ...template.spec } };
    const pod = this.api.create(PODS, asked, { by: `controller of ${this.name}` }) as Pod;
    this.created += 1;
    this.#pods.set(pod.metadata.uid ?? '', pod);
  }

  /** Keeps `wanted` of the Pods active. Unbound Pods are deleted first, then the youngest. */
  protected keepActive(pods: readonly Pod[], wanted: number, create: () => void): void {
    const progress = (pod: Pod): number =>
      Number(pod.spec.nodeName !== undefined) + Number(isRunning(pod));
    const active = pods.filter(isActive);
    for (let count = active.length; count < wanted; count += 1) create();
    if (active.length <= wanted) return;
    for (const pod of active
      .toSorted((left, right) => progress(right) - progress(left))
      .slice(Math.max(0, wanted)))
      this.deletePod(pod);
  }
}
