import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS } from '../../../common/schema/kubeKinds.ts';
import type { Pod, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { timestamp } from '../../support/fakeApi/objectRules.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { KubeScheduler } from '../../support/kubeScheduler/kubeScheduler.ts';
import { isTerminal } from '../podFacts.ts';
import { gatePolicy, isActive, isRunning } from './guestFacts.ts';
import { PodOwner } from './podOwner.ts';

// Stand-ins that name, label, own and replace their Pods as the real programs do.

const kindIn = (group: string, kind: string): ResourceRef => ({
  group,
  version: 'v1',
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});
const REPLICA_SETS = kindIn('apps', 'ReplicaSet');
const STATEFUL_SETS = kindIn('apps', 'StatefulSet');
const DAEMON_SETS = kindIn('apps', 'DaemonSet');

/** Adds the kinds of the owners, the gate policy and kube-scheduler to a cluster. */
export function hostGuests(api: FakeApiServer, schedulingMs?: number): KubeScheduler {
  for (const ref of [REPLICA_SETS, STATEFUL_SETS, DAEMON_SETS, BATCH_JOBS]) api.register({ ref });
  api.clearsNominations = true;
  api.admissions.add(gatePolicy(api));
  return new KubeScheduler(api, schedulingMs);
}

abstract class RollingOwner extends PodOwner {
  protected override readonly restartPolicy = 'Always';
  #revision = 1;

  protected get hash(): string {
    return `7d9c${this.#revision}`;
  }

  /** Replaces all Pods, one at a time. */
  rollOut(template = this.template): void {
    this.template = template;
    this.#revision += 1;
    this.syncSoon();
  }
}

/** Replaces a Pod as soon as it terminates. A rollout has maxSurge 0 and maxUnavailable 1. */
export class Deployment extends RollingOwner {
  protected sync(): void {
    const { hash, replicas } = this;
    const isCurrent = ({ metadata }: Pod): boolean =>
      metadata.labels?.['pod-template-hash'] === hash;
    const current = this.pods.filter(isCurrent);
    const old = this.pods.filter((pod) => !isCurrent(pod) && isActive(pod));
    const kept = Math.max(0, Math.min(old.length, replicas - 1 - current.filter(isRunning).length));
    this.keepActive(old, kept, () => undefined);
    const owner = this.ownerObject(REPLICA_SETS, `${this.name}-${hash}`);
    this.keepActive(current, replicas - kept, () =>
      this.createPod(`${owner.metadata.name}-${this.created}`, owner, {
        'pod-template-hash': hash,
      }),
    );
  }
}

/** Has the policy OrderedReady. A successor gets the name of its predecessor once that is gone. */
export class StatefulSet extends RollingOwner {
  /** Deletes a gated Pod, and creates its successor without the usual delay. */
  recreate(pod: Pod): void {
    this.deletePod(pod);
    this.sync();
  }

  protected sync(): void {
    const revision = `${this.name}-${this.hash}`;
    const members: Pod[] = [];
    for (let index = 0; index < this.replicas; index += 1) {
      const name = `${this.name}-${index}`;
      const pod = this.pods.find(({ metadata }) => metadata.name === name);
      if (pod === undefined)
        return this.createPod(name, this.ownerObject(STATEFUL_SETS, this.name), {
          'controller-revision-hash': revision,
          'statefulset.kubernetes.io/pod-name': name,
          'apps.kubernetes.io/pod-index': String(index),
        });
      if (isTerminal(pod)) this.deletePod(pod);
      if (!isRunning(pod)) return;
      members.push(pod);
    }
    const next =
      this.pods.findLast((pod) => !members.includes(pod)) ??
      members.findLast(
        ({ metadata }) => metadata.labels?.['controller-revision-hash'] !== revision,
      );
    if (next !== undefined) this.deletePod(next);
  }
}

/** Runs `replicas` Pods at a time until `completions` have succeeded or the deadline has passed. */
export class BatchJob extends PodOwner {
  completions: number | undefined;
  activeDeadlineSeconds: number | undefined;

  protected sync(): void {
    const { api, name, replicas, completions = replicas, activeDeadlineSeconds } = this;
    if (this.created === 0 && activeDeadlineSeconds !== undefined)
      api.clock.setTimer(activeDeadlineSeconds * 1000, () => this.remove());
    const owner = this.ownerObject(BATCH_JOBS, name, {
      spec: { parallelism: replicas, completions, activeDeadlineSeconds },
      status: { startTime: timestamp(api.clock.nowMs()) },
    });
    this.keepActive(this.pods, Math.min(replicas, completions - this.succeeded), () =>
      this.createPod(`${name}-${this.created}`, owner, { 'batch.kubernetes.io/job-name': name }),
    );
  }
}

/** Keeps `replicas` Pods, whose template selects their node. */
export class DaemonSet extends PodOwner {
  protected override readonly restartPolicy = 'Always';

  protected sync(): void {
    this.keepActive(this.pods, this.replicas, () =>
      this.createPod(`${this.name}-${this.created}`, this.ownerObject(DAEMON_SETS, this.name)),
    );
  }
}

/** A driver without an owner. While it runs, it keeps `replicas` executors, which it owns. */
export class SparkApplication extends PodOwner {
  driverTemplate: PodTemplateSpec = this.template;

  protected sync(): void {
    const labels = { 'spark-app-name': this.name, 'spark-app-selector': `spark-${this.name}` };
    const name = `${this.name}-driver`;
    if (this.created === 0)
      this.createPod(name, undefined, { ...labels, 'spark-role': 'driver' }, this.driverTemplate);
    const driver = this.pods.find(({ metadata }) => metadata.name === name);
    const executors = this.pods.filter((pod) => pod !== driver);
    this.keepActive(executors, driver && isRunning(driver) ? this.replicas : 0, () =>
      this.createPod(`${this.name}-exec-${this.created}`, driver, {
        ...labels,
        'spark-role': 'executor',
        'spark-exec-id': String(this.created),
      }),
    );
  }
}

/** Creates one Pod without an owner for each of `replicas` builds, and deletes it when it ends. */
export class Buildbot extends PodOwner {
  protected sync(): void {
    for (const pod of this.pods.filter(isTerminal)) this.deletePod(pod);
    while (this.created < this.replicas) this.createPod(`${this.name}-${this.created}`, undefined);
  }
}
