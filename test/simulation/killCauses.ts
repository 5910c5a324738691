import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import type { Commit } from '../support/fakeApiServer.ts';
import { isLost, jobUidOf } from './podFacts.ts';

/**
 * A job's desired state at some time. `wants` returns whether the job needs a given Pod; a deleted
 * job needs none.
 */
interface DesiredState {
  readonly fromMs: number;
  readonly image: string | undefined;
  readonly instances: number;
}

/**
 * Records each job's desired state over time. A kill is justified if the job did not need the Pod
 * in at least one state that the operator's cache might still have held.
 */
export class KillCauses {
  readonly #wishes = new Map<string, DesiredState[]>();

  note({ change }: Commit, nowMs: number): void {
    const { uid = '', generation, deletionTimestamp } = change.object.metadata;
    if (change.type === 'modified' && generation === change.previous?.metadata.generation) return;
    const { spec } = change.object as ServiceJobObject | AdhocJobObject;
    // The desired state of an unreadable job is unknown, so its previous state still applies.
    if (typeof (spec.instances ?? 1) !== 'number') return;
    const isGone = change.type === 'deleted' || deletionTimestamp !== undefined;
    const wish: DesiredState = {
      fromMs: nowMs,
      image: isGone ? undefined : spec.template?.image,
      instances: isGone ? 0 : (spec.instances ?? 1),
    };
    const known = this.#wishes.get(uid);
    if (known === undefined) this.#wishes.set(uid, [wish]);
    else known.push(wish);
  }

  /**
   * Whether a kill was unjustified: the job wanted `pod` continuously since `sinceMs`, and nothing
   * requested its termination.
   */
  isNeedless(pod: Pod, sinceMs: number): boolean {
    if (isLost(pod) || pod.metadata.annotations?.[ANNOTATION.preemptedBy] !== undefined)
      return false;
    const wishes = this.#wishes.get(jobUidOf(pod) ?? '') ?? [];
    const instance = Number(pod.metadata.labels?.[LABEL.instance]);
    const image = pod.spec.containers[0]?.image;
    const believed = wishes.filter(
      (_, index) => (wishes[index + 1]?.fromMs ?? Infinity) >= sinceMs,
    );
    // On scale-down, a service picks the instances to remove by their health.
    const isService = pod.metadata.labels?.[LABEL.jobKind] === 'ServiceJob';
    const most = Math.max(...believed.map((wish) => wish.instances));
    return (
      believed.length > 0 &&
      believed.every(
        (wish) =>
          wish.image === image && (isService ? wish.instances === most : instance < wish.instances),
      )
    );
  }
}
