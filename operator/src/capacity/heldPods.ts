import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { entryOf, memoize } from '../../../common/model/memo.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { World } from '../runtime/world.ts';
import { jobOfPod } from '../tasks/jobOfPod.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import type { HoldTarget } from './hold.ts';

const MAX_JOBS = 2_000;

/**
 * Finds the Pods of an instance that has a hold, to tell whether that instance has started. It
 * indexes a job's Pods by instance when it is first asked about the job, and then follows the Pod
 * cache. So later questions do not read the job's other Pods.
 */
class HeldPods {
  readonly byJob = new BoundedMap<string, Map<number, readonly Pod[]>>(MAX_JOBS);
  readonly #pods: World['pods'];

  constructor(pods: World['pods']) {
    this.#pods = pods;
    pods.track((before, after) => {
      if (this.byJob.size === 0) return;
      if (before !== undefined) this.#change(before, (all) => all.filter((pod) => pod !== before));
      if (after !== undefined) this.#change(after, (all) => all.concat(after));
    });
  }

  of({ jobKey, instance }: Pick<HoldTarget, 'jobKey' | 'instance'>): readonly Pod[] {
    const byInstance = entryOf(this.byJob, jobKey, () =>
      Map.groupBy(this.#pods.byIndex('job', jobKey), (pod) => taskViewOf(pod).instance),
    );
    return byInstance.get(instance) ?? [];
  }

  #change(pod: Pod, changed: (pods: readonly Pod[]) => readonly Pod[]): void {
    const byInstance = this.byJob.get(jobOfPod(pod)?.key ?? '');
    if (byInstance === undefined) return;
    const { instance } = taskViewOf(pod);
    const pods = changed(byInstance.get(instance) ?? []);
    if (pods.length === 0) byInstance.delete(instance);
    else byInstance.set(instance, pods);
  }
}

export const heldPodsOf = memoize((pods: World['pods']) => new HeldPods(pods));
