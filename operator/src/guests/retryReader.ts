import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { BATCH_JOBS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { type Controller, watch } from '../runtime/controller.ts';
import { forbidsRetries } from '../tasks/gangKinds/gangKind.ts';
import { readJobOf } from '../tasks/jobTracking.ts';
import { podSetKeysOf } from './guestBook.ts';
import type { GuestTools } from './guestTools.ts';
import { REST } from './podSetController.ts';
import { PodSetWorkloads } from './podSetWorkloads.ts';
import { isLive } from './rules/members.ts';

interface Options extends GuestTools {
  readonly workloads: Pick<PodSetWorkloads, 'setNoRetries' | 'noteJob'>;
}

const MAX_JOBS = 50_000;

const byGangOwner = ({ guest }: Pod) => guest?.reading?.member?.hasNoRetries;
/** No other owner can forbid retries. */
const isOfJobOrGang = (pod: Pod): boolean =>
  pod.guest !== undefined &&
  (byGangOwner(pod) !== undefined || controllerOf(pod)?.kind === BATCH_JOBS.kind);
const isPlaced = (pod: Pod): boolean =>
  isOfJobOrGang(pod) &&
  isLive(pod) &&
  (pod.guest?.isEvictable === true ||
    (pod.guest?.admittedAtMs !== undefined && Boolean(pod.spec.nodeName)));
const factsOf = (pod: Pod) => `${pod.guest?.set} ${byGangOwner(pod)}`;

/**
 * Keeps `Workload.hasNoRetries` of the PodSets. The owners of gangs are read anyway. A leader reads
 * each Job once, when one of its admitted Pods has a node, and also records its limits on run time.
 */
export function createRetryReader({ world, kube, workloads }: Options): Controller {
  const byJobUid = new BoundedMap<string, boolean>(MAX_JOBS);
  const byJob = async (pod: Pod): Promise<boolean> => {
    const { uid = '' } = controllerOf(pod) ?? {};
    const known = byJobUid.get(uid);
    const job = known === undefined ? await readJobOf(kube, pod) : undefined;
    workloads.noteJob(pod, job);
    const answer = known ?? forbidsRetries(job?.spec);
    byJobUid.set(uid, answer);
    return answer;
  };
  return {
    name: 'retries',
    watches: [
      watch(world.pods, (event) => {
        const pods = [event.object, ...(event.kind === 'modified' ? [event.previous] : [])];
        if (event.kind === 'deleted') return pods.filter(isOfJobOrGang).flatMap(podSetKeysOf);
        const placed = pods.filter(isPlaced);
        const isSame = placed.length === 2 && new Set(placed.map(factsOf)).size === 1;
        return isSame ? [] : placed.flatMap(podSetKeysOf);
      }),
    ],
    async reconcile(key) {
      const pods = world.pods.byIndex('podSet', key);
      const byController = new Map(
        pods.filter(isPlaced).map((pod) => [controllerOf(pod)?.uid, pod]),
      );
      let hasNoRetries = false;
      for (const pod of byController.values())
        hasNoRetries ||= byGangOwner(pod) ?? (await byJob(pod));
      workloads.setNoRetries(key, hasNoRetries);
      // A reconcile reads every Pod of the set, so the set rests 1 ms per Pod.
      return { kind: 'awaitChange', restMs: Math.min(pods.length, REST.longestMs) };
    },
  };
}
