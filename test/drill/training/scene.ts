import { setTimeout as sleep } from 'node:timers/promises';
import { keyOf } from '../../../common/model/keys.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { eventually, type OperatorCluster } from '../../integration/operator/operatorCluster.ts';
import { jobSet, objectOf, replicatedJob } from '../../support/trainingManifests.ts';
import { isHolding, isRunning, type PodFilter } from '../guests/podHistory.ts';
import { GPU, ONCE, template } from './works.ts';

interface Plan {
  readonly team: string;
  readonly app: string;
  readonly seconds: number;
  readonly gpus?: number;
  readonly annotations?: Readonly<Record<string, string>>;
}

const templateOf = ({ app, seconds, gpus = 8, annotations }: Plan): PodTemplateSpec => ({
  ...template({ cpu: '1', memory: '1Gi', [GPU]: `${gpus}` }, ONCE),
  metadata: {
    labels: { app },
    annotations: { 'mezzo.dev/fake-run': `${seconds}s`, ...annotations },
  },
});

const isOf =
  (app: string): PodFilter =>
  ({ metadata }) =>
    metadata.labels?.['app'] === app;

/** Submits work to an empty cluster, and follows its Pods. */
export class Scene {
  readonly all: OperatorCluster;
  /** Returns the status that a faulty node reports for a live Pod. */
  faultOf: (pod: Pod) => object | undefined = () => undefined;
  #pods: readonly Pod[] = [];
  /** The last version of each Pod that has had a node, by uid. */
  readonly #bound = new Map<string | undefined, Pod>();
  #jobs = 0;

  constructor(all: OperatorCluster) {
    this.all = all;
  }

  async job(plan: Plan, more: object = {}): Promise<void> {
    const spec = { backoffLimit: 0, template: templateOf(plan), ...more };
    const key = { name: `${plan.app}-${++this.#jobs}`, namespace: plan.team };
    await this.all.kube.create(BATCH_JOBS, objectOf({ ref: BATCH_JOBS, spec }, key));
  }

  /** Submits a JobSet that fails with its first failed Pod. */
  async gang(size: number, plan: Plan): Promise<void> {
    const manifest = jobSet([replicatedJob('train', size, templateOf(plan))], {
      failurePolicy: {},
    });
    const object = objectOf(manifest, { name: plan.app, namespace: plan.team });
    await eventually(`JobSet ${plan.app} to be accepted`, () =>
      this.all.kube.create(manifest.ref, object),
    );
  }

  running(app: string): readonly Pod[] {
    return this.#pods.filter(isOf(app)).filter(isRunning);
  }

  /** Returns the Pods that have had a node, or those of them that reached the phase. */
  bound(app: string, phase?: 'Succeeded' | 'Failed'): readonly Pod[] {
    return [...this.#bound.values()]
      .filter(isOf(app))
      .filter(({ status }) => !phase || status?.phase === phase);
  }

  /** Returns the seconds until the condition holds, or Infinity. */
  async until(isDone: () => boolean, maxSeconds: number): Promise<number> {
    const startMs = performance.now();
    while (performance.now() - startMs < maxSeconds * 1000) {
      await sleep(500);
      this.#pods = (await this.all.kube.list<Pod>(PODS, {})).items;
      for (const pod of this.#pods) if (pod.spec.nodeName) await this.#see(pod);
      if (isDone()) return Math.round((performance.now() - startMs) / 1000);
    }
    return Infinity;
  }

  async clear(): Promise<void> {
    await this.all.cluster.kubectl(['delete', 'jobsets,jobs.batch', '--all', '-A', '--wait=false']);
    await this.until(() => !this.#pods.some((pod) => isHolding(pod) || !pod.spec.nodeName), 60);
  }

  async #see(pod: Pod): Promise<void> {
    const { uid, resourceVersion, deletionTimestamp } = pod.metadata;
    this.#bound.set(uid, pod);
    const status = isHolding(pod) && !deletionTimestamp && this.faultOf(pod);
    if (!status) return;
    await this.all.kube
      .patch(
        PODS,
        keyOf(pod),
        'merge',
        { metadata: { resourceVersion }, status },
        { subresource: 'status' },
      )
      .catch((error: unknown) => {
        if (!isKubeError(error, 'conflict', 'notFound')) throw error;
      });
  }
}
