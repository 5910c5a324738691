// Pretend controllers with the names and labels of the real ones, which the drill `training` runs.

import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, STATEFUL_SETS } from '../../../common/schema/kubeKinds.ts';
import type { PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { customKind } from '../../support/fakeApi/kinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import {
  jobSet,
  leaderWorkerSet,
  type Manifest,
  rayCluster,
  replicatedJob,
} from '../../support/trainingManifests.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import { PodOwner } from '../guests/podOwner.ts';

const SMALL = guestTemplate('head', {});
const range = (length: number) => Array.from({ length }, (_item, index) => index);

export function installOwnerCrds(api: FakeApiServer): void {
  for (const { ref } of [jobSet([]), leaderWorkerSet(1, SMALL), rayCluster(SMALL, {})])
    api.register(customKind(ref));
}

interface WantedPod {
  readonly name: string;
  readonly controller: readonly [ResourceRef, string];
  readonly labels: Readonly<Record<string, string>>;
  readonly template?: PodTemplateSpec;
}

abstract class GangOwner extends PodOwner {
  protected abstract manifest(): Manifest;
  protected abstract wanted(): readonly WantedPod[];

  /** Deletes all Pods, as after the failure of one. */
  restart(): void {
    for (const pod of this.pods) this.deletePod(pod);
  }

  protected sync(): void {
    const { ref, spec } = this.manifest();
    this.publish(ref, this.name, { spec });
    const missing = new Map(this.wanted().map((pod) => [pod.name, pod]));
    for (const pod of this.pods)
      if (!missing.delete(pod.metadata.name) && !pod.metadata.deletionTimestamp)
        this.deletePod(pod);
    for (const { name, controller, labels, template } of missing.values())
      this.createPod(name, this.ownerObject(...controller), labels, template);
  }
}

/** Has `replicas` Jobs of one Pod. */
export class JobSet extends GangOwner {
  protected manifest(): Manifest {
    return jobSet([replicatedJob('train', 1, this.template, { replicas: this.replicas })]);
  }

  protected wanted(): readonly WantedPod[] {
    return range(this.replicas).map((index) => ({
      name: `${this.name}-train-${index}-0`,
      controller: [BATCH_JOBS, `${this.name}-train-${index}`],
      labels: {
        'jobset.sigs.k8s.io/jobset-name': this.name,
        'jobset.sigs.k8s.io/replicatedjob-name': 'train',
      },
    }));
  }
}

/** Has `replicas` groups of four, whose workers follow a ready leader. */
export class LeaderWorkerSet extends GangOwner {
  /** While false, no running leader is ready. */
  hasLoaded = true;

  protected manifest(): Manifest {
    return leaderWorkerSet(4, this.template, {
      replicas: this.replicas,
      startupPolicy: 'LeaderReady',
    });
  }

  protected wanted(): readonly WantedPod[] {
    return range(this.replicas).flatMap((group) => {
      const leader = `${this.name}-${group}`;
      const isReady = this.hasLoaded && this.running.some((pod) => pod.metadata.name === leader);
      return range(isReady ? 4 : 1).map(
        (index): WantedPod => ({
          name: index === 0 ? leader : `${leader}-${index}`,
          controller: [STATEFUL_SETS, index === 0 ? this.name : leader],
          labels: {
            'leaderworkerset.sigs.k8s.io/name': this.name,
            'leaderworkerset.sigs.k8s.io/group-index': String(group),
            'leaderworkerset.sigs.k8s.io/worker-index': String(index),
          },
        }),
      );
    });
  }
}

/** Has a head of one CPU, and `replicas` workers, of which it needs two. */
export class RayCluster extends GangOwner {
  protected manifest(): Manifest {
    const { replicas, template } = this;
    return rayCluster(SMALL, { replicas, minReplicas: 2, maxReplicas: 10, template });
  }

  protected wanted(): readonly WantedPod[] {
    const controller = [this.manifest().ref, this.name] as const;
    const labels = {
      'ray.io/cluster': this.name,
      'ray.io/node-type': 'worker',
      'ray.io/group': 'gpu',
    };
    return [
      {
        name: `${this.name}-head`,
        controller,
        labels: { ...labels, 'ray.io/node-type': 'head', 'ray.io/group': 'headgroup' },
        template: SMALL,
      },
      ...range(this.replicas).map((index) => ({
        name: `${this.name}-gpu-${index}`,
        controller,
        labels,
      })),
    ];
  }
}

/** The cluster of a RayService. Its head takes no requests, as with `excludeHeadPodFromServeSvc`. */
export class RayService extends RayCluster {
  protected override wanted(): readonly WantedPod[] {
    return super.wanted().map(({ labels, ...pod }) => ({
      ...pod,
      labels: { ...labels, 'ray.io/serve': String(labels['ray.io/node-type'] === 'worker') },
    }));
  }
}

/** Puts Kueue's group settings on the Pods of a controller. */
export const inKueueGroup = (name: string, size: number | string) => ({
  labels: { 'kueue.x-k8s.io/pod-group-name': name },
  annotations: { 'kueue.x-k8s.io/pod-group-total-count': String(size) },
});
