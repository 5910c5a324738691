import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isRunning } from '../guests/podHistory.ts';
import type { OwnerStatus } from './chapter.ts';
import { namespaceOf, templateOf } from './manifests.ts';
import type { Story, Workload } from './story.ts';

type Fate = 'active' | 'succeeded' | 'lost';

function fateOf(pod: Pod | undefined): Fate {
  if (pod?.status?.phase === 'Succeeded') return 'succeeded';
  const isLost = !pod || pod.status?.phase === 'Failed' || pod.metadata.deletionTimestamp;
  return isLost ? 'lost' : 'active';
}

/**
 * Plays a program that creates Pods itself, and reports as an owner does. A CI system replaces a
 * lost build and counts it as failed. A driver replaces its children, and fails only if it is lost.
 */
export class PodProgram {
  readonly #kube: KubeApi;
  readonly #story: Story;
  readonly #workload: Workload;
  readonly #pods: () => readonly Pod[];
  /** The names of all Pods so far. The first is that of the driver. */
  readonly #created: string[] = [];

  constructor(kube: KubeApi, story: Story, workload: Workload, pods: () => readonly Pod[]) {
    this.#kube = kube;
    this.#story = story;
    this.#workload = workload;
    this.#pods = pods;
  }

  get status(): OwnerStatus {
    const { kind, replicas } = this.#workload;
    const ready = this.#pods().filter(isRunning).length;
    const essential = kind === 'Driver' ? this.#fates.slice(0, 1) : this.#fates;
    const failures = essential.filter((fate) => fate === 'lost').length;
    const succeeded = this.#fates.filter((fate) => fate === 'succeeded').length;
    const status = { ready, isWhole: ready === replicas, failures };
    if (kind === 'Driver' && failures > 0) return { ...status, result: 'Failed' };
    const isComplete = kind === 'Driver' ? essential[0] === 'succeeded' : succeeded === replicas;
    return isComplete ? { ...status, result: 'Complete' } : status;
  }

  /** Creates the next missing Pod, if there is one, and returns its name. */
  async createNext(): Promise<string | undefined> {
    const { name: app, kind, team, replicas, traits } = this.#workload;
    if (this.#fates.filter((fate) => fate !== 'lost').length >= replicas) return undefined;
    const driver = kind === 'Driver' ? this.#find(this.#created[0]) : undefined;
    const isChild = kind === 'Driver' && this.#created.length > 0;
    if (isChild && !(driver && isRunning(driver))) return undefined;
    const name = `${app}-${this.#created.length}`;
    const { metadata, spec } = templateOf(this.#story, this.#workload);
    const children = !isChild &&
      traits.includes('gang') && { 'mezzo.dev/children': `${replicas - 1}` };
    const { name: parent = '', uid = '' } = driver?.metadata ?? {};
    const owner = { apiVersion: 'v1', kind: 'Pod', name: parent, uid, controller: true };
    // By Spark's label, Mezzo knows that a driver replaces its children.
    const ofSpark = kind === 'Driver' && { 'spark-app-selector': app };
    await this.#kube.create(PODS, {
      metadata: {
        name,
        namespace: namespaceOf(this.#story, team),
        labels: { ...metadata.labels, ...ofSpark },
        annotations: { ...metadata.annotations, ...children },
        ownerReferences: isChild ? [owner] : [],
      },
      spec,
    });
    return name;
  }

  /** Counts a Pod from now on. Call this once the watch has shown it, or it would count as lost. */
  adopt(name: string): void {
    this.#created.push(name);
  }

  get #fates(): readonly Fate[] {
    return this.#created.map((name) => fateOf(this.#find(name)));
  }

  #find(name: string | undefined): Pod | undefined {
    return this.#pods().find(({ metadata }) => metadata.name === name);
  }
}
