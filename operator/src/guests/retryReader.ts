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

/** Whether the owner of the Pod's gang forbids retries; undefined without such an owner. */
const noRetriesByGang = ({ guest }: Pod) => guest?.reading?.member?.hasNoRetries;
/** Only a Job or the owner of a gang can forbid retries. */
const isOfJobOrGang = (pod: Pod): boolean =>
  pod.guest !== undefined &&
  (noRetriesByGang(pod) !== undefined || controllerOf(pod)?.kind === BATCH_JOBS.kind);
/** True for such a Pod while it lives on a node. Only a guest with a node is `isEvictable`. */
const isPlaced = (pod: Pod): boolean =>
  isOfJobOrGang(pod) &&
  isLive(pod) &&
  (pod.guest?.isEvictable === true ||
    (pod.guest?.admittedAtMs !== undefined && Boolean(pod.spec.nodeName)));
const factsOf = (pod: Pod) => `${pod.guest?.set} ${noRetriesByGang(pod)}`;

/**
 * Finds out whether the owner of a PodSet allows no second try, as with `backoffLimit: 0`, and sets
 * `Workload.hasNoRetries`. Preemption evicts such Pods after other spare ones. A gang's Pods carry
 * the answer. A Job is read once, when one of its Pods has a node, and its time limits are noted too.
 */
export function createRetryReader({ world, kube, workloads }: Options): Controller {
  const byJobUid = new BoundedMap<string, boolean>(MAX_JOBS);
  const noRetriesByJob = async (pod: Pod): Promise<boolean> => {
    const { uid = '' } = controllerOf(pod) ?? {};
    const known = byJobUid.get(uid);
    const job = known === undefined ? await readJobOf(kube, pod) : undefined;
    workloads.noteJob(pod, job); // Does nothing without a `job`.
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
        // A change matters if it places or ends the Pod, or changes its PodSet or its gang's answer.
        const staysPlaced = placed.length === 2;
        const isSame = staysPlaced && new Set(placed.map(factsOf)).size === 1;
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
        hasNoRetries ||= noRetriesByGang(pod) ?? (await noRetriesByJob(pod));
      workloads.setNoRetries(key, hasNoRetries);
      // A reconcile reads every Pod of the set, so the set rests 1 ms per Pod.
      return { kind: 'awaitChange', restMs: Math.min(pods.length, REST.longestMs) };
    },
  };
}
