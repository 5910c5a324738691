import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { BATCH_JOBS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Controller } from '../runtime/controller.ts';
import { watch } from '../runtime/controller.ts';
import type { World } from '../runtime/world.ts';
import { forbidsRetries } from '../tasks/gangKinds/gangKind.ts';
import { readJobOf } from '../tasks/jobTracking.ts';
import { podSetKeysOf } from './guestBook.ts';
import { PodSetWorkloads } from './podSetWorkloads.ts';
import { isLive } from './rules/members.ts';

interface Options {
  readonly world: Pick<World, 'pods'>;
  readonly kube: Pick<KubeApi, 'get'>;
  readonly workloads: Pick<PodSetWorkloads, 'setNoRetries'>;
}

const MAX_JOBS = 50_000;
const LONGEST_REST_MS = 750;

const mayBeVictim = (pod: Pod): boolean => pod.guest?.isEvictable === true && isLive(pod);
const byGangOwner = ({ guest }: Pod) => guest?.reading?.member?.hasNoRetries;
const factsOf = (pod: Pod) => `${pod.guest?.set} ${byGangOwner(pod)}`;

/**
 * Keeps `Workload.hasNoRetries` of the PodSets. The owners of gangs are read anyway. A leader reads
 * each Job once, when one of its Pods could first be evicted.
 */
export function createRetryReader({ world, kube, workloads }: Options): Controller {
  const byJobUid = new BoundedMap<string, boolean>(MAX_JOBS);
  const byJob = async (pod: Pod): Promise<boolean> => {
    const { kind, uid = '' } = controllerOf(pod) ?? {};
    if (kind !== BATCH_JOBS.kind) return false;
    const answer = byJobUid.get(uid) ?? forbidsRetries((await readJobOf(kube, pod))?.spec);
    byJobUid.set(uid, answer);
    return answer;
  };
  return {
    name: 'retries',
    watches: [
      watch(world.pods, (event) => {
        const pods = [event.object, ...(event.kind === 'modified' ? [event.previous] : [])];
        if (event.kind === 'deleted') return podSetKeysOf(event.object);
        const victims = pods.filter(mayBeVictim);
        const isSame = victims.length === 2 && new Set(victims.map(factsOf)).size === 1;
        return isSame ? [] : victims.flatMap(podSetKeysOf);
      }),
    ],
    async reconcile(key) {
      const pods = world.pods.byIndex('podSet', key);
      const byController = new Map(
        pods.filter(mayBeVictim).map((pod) => [controllerOf(pod)?.uid, pod]),
      );
      let hasNoRetries = false;
      for (const pod of byController.values())
        hasNoRetries ||= byGangOwner(pod) ?? (await byJob(pod));
      workloads.setNoRetries(key, hasNoRetries);
      // A reconcile reads every Pod of the set, so the set rests 1 ms per Pod.
      return { kind: 'awaitChange', restMs: Math.min(pods.length, LONGEST_REST_MS) };
    },
  };
}
