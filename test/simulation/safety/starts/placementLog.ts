import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { RESERVATIONS, type ReservationObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Commit } from '../../../support/fakeApiServer.ts';
import { isEvicted, wasAdmitted } from '../../guests/guestFacts.ts';
import { isLaunch, jobNameOf } from '../../guests/guestJobs.ts';
import { isWithin } from '../../model/facts/amounts.ts';
import type { Finding } from '../../model/finding.ts';
import { withPreemptionHolds } from '../../model/fit/accumulated.ts';
import { faultsOn, without } from '../../model/fit/reference.ts';
import type { Cluster, Job, LivePod } from '../../model/observed/cluster.ts';
import type { Observer } from '../../model/observed/observer.ts';
import { placeOf } from '../../podFacts.ts';
import { judgeBinding } from './judgeReservations.ts';

/** The Pods of one decision are created within this time, in any order. */
const SAME_DECISION_MS = 50;
/** The safety checks judge amounts and limits. A node may close, or a Pod end, during a launch. */
const RULES = /^(NodeTainted|Constraint|HostPort|PodAntiAffinity|AvoidedByPods):/;

/** Source: docs/concepts/rollouts.md. */
const VACANCY_MS = 60_000;

const vacancyOf = (pod: Pod): string =>
  JSON.stringify([jobNameOf(pod), placeOf(pod), pod.spec.containers.map((each) => each.resources)]);

/** Held room was compared with the guarantees when it was promised, so only other launches count. */
const mayHaveHold = ({ tier, update, status }: Job): boolean =>
  tier === 'production' || (update ?? status.preemptions ?? status.gathering) !== undefined;

/**
 * Returns the reasons for which the Pod could not start where it is. The hold of a preemption is
 * not free for a guarantee, and it counts towards the guarantee of its own role.
 */
export function faultsOfPod(cluster: Cluster, uid: string | undefined): readonly string[] {
  const pod = cluster.pods.find((candidate) => candidate.uid === uid);
  const job = cluster.jobs.find(({ name }) => name === pod?.task?.job);
  const agent = cluster.agents.find(({ name }) => name === pod?.node);
  if (pod === undefined || job === undefined || agent === undefined) return [];
  return faultsOn(without(withPreemptionHolds(cluster), [pod]), job, agent).filter(
    (fault) => RULES.test(fault) || (fault.startsWith('HeldForGuarantee') && !mayHaveHold(job)),
  );
}

/** Judges each task and each Reservation when the operator gives it an agent. */
export class PlacementLog {
  readonly findings: Finding[] = [];
  readonly #observer: Observer;
  readonly #launchedMs = new Map<string | undefined, number>();
  /** The guests that their controllers have deleted, and that have no successor yet. */
  readonly #deleted: { readonly place: string; readonly atMs: number }[] = [];

  constructor(observer: Observer) {
    this.#observer = observer;
    observer.api.onCommit(({ ref, change }) => {
      if (ref.plural === PODS.plural && isLaunch(change)) this.#judgeLaunch(change.object as Pod);
      if (ref.plural === PODS.plural) this.#noteDeletion(change);
      if (ref.plural === RESERVATIONS.plural) this.#judgeBinding(change);
    });
  }

  /** A launch is wrong if it breaks a rule both before and after the others of its decision. */
  #judgeLaunch(pod: Pod): void {
    const { uid, name } = pod.metadata;
    this.#launchedMs.set(uid, this.#observer.api.clock.nowMs());
    const isSuccessor = this.#takesVacancy(pod);
    const faults = faultsOfPod(this.#observer.cluster, uid).filter(
      (fault) => !(isSuccessor && fault.startsWith('HeldForGuarantee')),
    );
    if (faults.length === 0) return;
    this.#observer.api.clock.setTimer(SAME_DECISION_MS, () => {
      const fault = faultsOfPod(this.#afterDecision(uid), uid).find((code) =>
        faults.includes(code),
      );
      if (fault === undefined) return;
      const kind = `a task starts in spite of ${fault.split(':')[0]}`;
      this.findings.push({
        oracle: 'placement',
        kind,
        message: `${name} starts in spite of ${fault}`,
      });
    });
  }

  #noteDeletion({ object, previous }: Commit['change']): void {
    const pod = object as Pod;
    const isNews = pod.metadata.deletionTimestamp && !previous?.metadata.deletionTimestamp;
    if (isNews && wasAdmitted(pod) && !isEvicted(pod))
      this.#deleted.push({ place: vacancyOf(pod), atMs: this.#observer.api.clock.nowMs() });
  }

  /** A guest that replaces an equal one on its node needs no more, so no guarantee keeps it waiting. */
  #takesVacancy(pod: Pod): boolean {
    const sinceMs = this.#observer.api.clock.nowMs() - VACANCY_MS;
    const at = this.#deleted.findIndex(
      ({ place, atMs }) => place === vacancyOf(pod) && atMs > sinceMs,
    );
    return at >= 0 && this.#deleted.splice(at, 1).length > 0;
  }

  /**
   * A role may use its own guarantee on the untainted agents, and then take more on tainted ones. So
   * the Pods that the same decision has put on tainted agents count as later.
   */
  #afterDecision(uid: string | undefined): Cluster {
    const { cluster } = this.#observer;
    const isOnTainted = ({ node }: LivePod): boolean =>
      cluster.agents.some(({ name, taints }) => name === node && taints.length > 0);
    if (cluster.pods.some((pod) => pod.uid === uid && isOnTainted(pod))) return cluster;
    const sinceMs = (this.#launchedMs.get(uid) ?? 0) - SAME_DECISION_MS;
    const isOfDecision = (pod: LivePod) => (this.#launchedMs.get(pod.uid) ?? 0) >= sinceMs;
    const hasGuarantee = (pod: LivePod) =>
      cluster.quotas.some(
        ({ role, guarantees }) => guarantees.cpus && isWithin(pod.task?.role ?? '', role),
      );
    return without(
      cluster,
      cluster.pods.filter((pod) => isOnTainted(pod) && isOfDecision(pod) && hasGuarantee(pod)),
    );
  }

  #judgeBinding({ object, previous }: Commit['change']): void {
    const [now = [], before = []] = [object, previous].map(
      (version) => (version as ReservationObject | undefined)?.status?.agents,
    );
    const { metadata, spec } = object as ReservationObject;
    // No story deletes a node or shrinks its capacity, and a refinement follows its parent.
    if (spec.parent === undefined && before.some((name) => !now.includes(name))) {
      const message = `Reservation ${metadata.name} moves from [${before.join(' ')}] to [${now.join(' ')}]`;
      this.findings.push({ oracle: 'placement', kind: 'a Reservation leaves its agent', message });
    }
    for (const node of now.filter((name) => !before.includes(name)))
      this.findings.push(...judgeBinding(this.#observer.cluster, metadata.name, node));
  }
}
