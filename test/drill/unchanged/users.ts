import { setTimeout as sleep } from 'node:timers/promises';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, DISRUPTION_BUDGETS, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import type { ClusterWatch } from '../clusterWatch.ts';
import { isRunning } from '../guests/podHistory.ts';
import { ABSENT, type OwnerStatus, type Statuses } from './chapter.ts';
import {
  firstRevision,
  namespaceOf,
  nodeOf,
  type Revision,
  refOf,
  specOf,
  templateOf,
} from './manifests.ts';
import { jobsStatus, type Owner, serviceStatus } from './ownerStatus.ts';
import { PodProgram } from './podProgram.ts';
import {
  type Change,
  isService,
  isUndone,
  type Roll,
  type Step,
  type Story,
  type Workload,
} from './story.ts';
import { ignoreNotFound, type StoryCluster, until } from './storyCluster.ts';

const CHANGES: Record<Change, (revision: Revision) => Partial<Revision>> = {
  image: ({ image }) => ({ image: image + 1 }),
  moreCpu: ({ cpuMillis }) => ({ cpuMillis: cpuMillis + 10 }),
  moreUnits: ({ size }) => ({ size: size + 1 }),
  unknownNode: () => ({ nodes: 'unknown' }),
  tooLarge: () => ({ size: 100 }),
};

/** Does what the users of a story and their programs do, and reads the statuses of their work. */
export class Users {
  readonly #kube: KubeApi;
  readonly #watch: ClusterWatch;
  readonly #story: Story;
  readonly #cluster: StoryCluster;
  readonly #workloads = new Map<string, Workload>();
  readonly #revisions = new Map<string, Revision>();
  readonly #programs = new Map<string, PodProgram>();
  #mayFinish = false;
  #drainedNode: string | undefined;

  constructor(kube: KubeApi, watch: ClusterWatch, story: Story, cluster: StoryCluster) {
    this.#kube = kube;
    this.#watch = watch;
    this.#story = story;
    this.#cluster = cluster;
  }

  get statuses(): Statuses {
    return Object.fromEntries(
      [...this.#workloads].map(([name, workload]) => [name, this.#statusOf(workload)]),
    );
  }

  /** The most units that the Job of `home` has on one open node. */
  get spareUnits(): number {
    const nodes = [...this.#workloads.values()]
      .flatMap((workload) =>
        workload.kind === 'Job' ? this.#podsOf(workload).filter(isRunning) : [],
      )
      .map(({ spec }) => spec.nodeName)
      .filter((node) => node !== this.#drainedNode);
    return Math.max(0, ...nodes.map((node) => nodes.filter((other) => other === node).length));
  }

  async take(step: Step): Promise<void> {
    switch (step.kind) {
      case 'create':
        return await this.#arrive(step.workloads, step.isBeforeLabel === true);
      case 'roll':
        return await this.#roll(step);
      case 'scale':
        return await this.#patch(step.name, { replicas: step.scaleTo });
      case 'crash':
        return await this.#crash(this.#workload(step.name));
      case 'drain':
      case 'uncordon': {
        const [{ metadata }, unschedulable] = [
          nodeOf(this.#story, step.node),
          step.kind === 'drain',
        ];
        await this.#kube.patch(NODES, metadata, 'merge', { spec: { unschedulable } });
        this.#drainedNode = unschedulable ? metadata.name : undefined;
        return;
      }
      case 'relief': {
        const home = namespaceOf(this.#story, 'home');
        await this.#cluster.remove((ref, namespace = home) => ref === QUOTAS || namespace !== home);
        this.#mayFinish = true;
      }
    }
  }

  /** Lets the programs create their missing Pods. After the relief, running batch work succeeds. */
  async work(): Promise<void> {
    await this.#drain();
    for (const [app, program] of this.#programs) {
      const name = await program.createNext();
      if (name === undefined) continue;
      const pods = () => this.#podsOf(this.#workload(app));
      await until(`Pod ${name}`, () => pods().some(({ metadata }) => metadata.name === name));
      program.adopt(name);
    }
    if (!this.#mayFinish) return;
    for (const workload of this.#workloads.values()) {
      const { kind, traits, replicas } = workload;
      if (isService(workload) || kind === 'CronJob') continue;
      const pods = this.#podsOf(workload);
      const running = pods.filter(isRunning);
      const done = pods.filter(({ status }) => status?.phase === 'Succeeded');
      const needsAll = kind === 'Driver' || traits.includes('gang');
      if (needsAll && running.length + done.length < replicas) continue;
      for (const pod of running) await this.#report(pod, { phase: 'Succeeded' });
    }
  }

  /** Batch work stays, because it would count the eviction as a failure without Mezzo too. */
  async #drain(): Promise<void> {
    for (const workload of [...this.#workloads.values()].filter(isService))
      for (const { metadata, spec } of this.#podsOf(workload).filter(isRunning))
        if (spec.nodeName === this.#drainedNode)
          await this.#kube
            .evict(metadata)
            .catch(
              (error: unknown) =>
                isKubeError(error, 'disruptionForbidden') || ignoreNotFound(error),
            );
  }

  async #arrive(workloads: readonly Workload[], isBeforeLabel: boolean): Promise<void> {
    const [first] = workloads as [Workload];
    if (first.team !== 'outside' && !isBeforeLabel) await this.#cluster.admit(first.team);
    for (const workload of workloads) await this.#create(workload);
    if (!isBeforeLabel) return;
    await until('the pending Pods', () => this.#podsOf(first).length >= first.replicas);
    await this.#cluster.admit(first.team);
  }

  async #create(workload: Workload): Promise<void> {
    const { name, team, traits } = workload;
    const metadata = { name, namespace: namespaceOf(this.#story, team), labels: { app: name } };
    this.#workloads.set(name, workload);
    if (traits.includes('budget')) {
      const spec = { maxUnavailable: 1, selector: { matchLabels: metadata.labels } };
      await this.#cluster.create(DISRUPTION_BUDGETS, { metadata, spec });
    }
    const ref = refOf(workload);
    const pods = () => this.#podsOf(workload);
    if (ref) await this.#cluster.create(ref, { metadata, spec: specOf(this.#story, workload) });
    else this.#programs.set(name, new PodProgram(this.#kube, this.#story, workload, pods));
  }

  async #roll({ name, change, afterSeconds, scaleTo }: Roll): Promise<void> {
    const former = this.#revisions.get(name) ?? firstRevision(this.#story, this.#workload(name));
    const write = async (revision: Revision): Promise<void> => {
      this.#revisions.set(name, revision);
      await this.#patch(name, {
        template: templateOf(this.#story, this.#workload(name), revision),
      });
    };
    await write({ ...former, ...CHANGES[change](former) });
    await sleep(afterSeconds * 1_000);
    if (isUndone(change)) await write(former);
    if (scaleTo !== undefined) await this.#patch(name, { replicas: scaleTo });
  }

  /** Changes a spec, and waits until the owner's status belongs to the new spec. */
  async #patch(name: string, spec: object): Promise<void> {
    const workload = this.#workload(name);
    const [ref, owner] = [refOf(workload), this.#ownersOf(workload)[0]];
    if (!ref || !owner) throw new Error(`${name} has no object to change`);
    const { generation = 0 } = (await this.#kube.patch(ref, owner.metadata, 'merge', { spec }))
      .metadata;
    const observed = () => this.#ownersOf(workload)[0]?.status?.observedGeneration ?? 0;
    await until(`the controller of ${name}`, () => observed() >= generation);
  }

  async #crash(workload: Workload): Promise<void> {
    const isDriver = ({ metadata }: Pod) => workload.kind === 'Driver' && !metadata.ownerReferences;
    const pod = this.#podsOf(workload).findLast((each) => isRunning(each) && !isDriver(each));
    if (pod === undefined) return;
    if (isService(workload))
      return await this.#kube.delete(PODS, pod.metadata).catch(ignoreNotFound);
    if (!workload.traits.includes('onFailure')) return await this.#report(pod, { phase: 'Failed' });
    const containerStatuses = pod.status?.containerStatuses?.map((container) => ({
      ...container,
      restartCount: (container.restartCount ?? 0) + 1,
    }));
    await this.#report(pod, { containerStatuses });
  }

  /** Writes a status as a kubelet does, unless the Pod has changed meanwhile. */
  async #report({ metadata }: Pod, status: object): Promise<void> {
    const body = { metadata: { resourceVersion: metadata.resourceVersion }, status };
    await this.#kube
      .patch(PODS, metadata, 'merge', body, { subresource: 'status' })
      .catch((error: unknown) => isKubeError(error, 'conflict') || ignoreNotFound(error));
  }

  #statusOf(workload: Workload): OwnerStatus {
    const program = this.#programs.get(workload.name);
    if (program !== undefined) return program.status;
    const owners = this.#ownersOf(workload);
    if (!isService(workload)) return jobsStatus(owners);
    return owners[0] === undefined ? ABSENT : serviceStatus(owners[0]);
  }

  /** Returns the objects that own the workload's Pods. For a CronJob these are its Jobs. */
  #ownersOf(workload: Workload): readonly Owner[] {
    const ref = (isService(workload) && refOf(workload)) || BATCH_JOBS;
    const owners = this.#watch.list(
      ref,
      namespaceOf(this.#story, workload.team),
    ) as readonly Owner[];
    return owners.filter(({ metadata }) => metadata.labels?.['app'] === workload.name);
  }

  #podsOf({ name, team }: Workload): readonly Pod[] {
    return this.#watch
      .podsIn(namespaceOf(this.#story, team))
      .filter(({ metadata }) => metadata.labels?.['app'] === name);
  }

  #workload(name: string): Workload {
    return this.#workloads.get(name) as Workload;
  }
}
