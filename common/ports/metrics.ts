/**
 * Counters and timings that the operator records as it works. Gauges of the current state are read
 * from `Views` at scrape time instead.
 */
export interface Metrics {
  allocationCycle(durationMs: number, offers: number): void;
  offer(
    event: 'sent' | 'accepted' | 'declined' | 'rescinded' | 'expired',
    framework: string,
    count: number,
  ): void;
  /** How long an offer was outstanding, and how it ended. */
  offerAge(end: string, ageMs: number): void;
  /** Age of the oldest outstanding offer; zero if there is none. Reported with each cycle. */
  oldestOffer(ageMs: number): void;
  /** An offer was rescinded for this reason. */
  rescind(reason: string): void;
  /** A framework entered a back-off because it does not answer its offers. */
  backOff(framework: string): void;
  /** A launch of a framework ended without a Pod. `reason` is one of the reasons of Mesos. */
  taskRefused(framework: string, reason: string): void;
  launch(outcome: 'created' | 'failed' | 'stopped'): void;
  /** An instance of a job was assigned an agent, `tookMs` after it became eligible to start. */
  taskAssigned(tier: string, tookMs: number): void;
  /** An instance of a job started running, `tookMs` after it became eligible to start. */
  taskRunning(tier: string, tookMs: number): void;
  /** The gate of a guest was removed, `tookMs` after the guest was placed. */
  podAdmitted(tookMs: number): void;
  gatedPodDeleted(ownerKind: string): void;
  /** kube-scheduler preempted a Pod for a guest that Mezzo had admitted. */
  kubeSchedulerPreemption(): void;
  preemption(phase: 'Intended' | 'Completed' | 'Abandoned'): void;
  move(phase: 'Intended' | 'Completed' | 'Abandoned'): void;
  /** A notification left the queue of one receiver. It is cancelled if the receiver was removed. */
  notification(event: string, outcome: 'delivered' | 'dropped' | 'cancelled'): void;
  notificationAttempt(format: string, outcome: 'ok' | 'error'): void;
  reconcile(controller: string, outcome: 'ok' | 'error', durationMs: number): void;
  kubeRequest(verb: string, resource: string, code: string, durationMs: number): void;
  watchRestart(kind: string, why: string): void;
  poisonObject(kind: string): void;
  ledgerDrift(): void;
  nodeRefusal(reason: string): void;
  /** A task made a state transition that is not allowed. */
  illegalTransition(from: string, to: string): void;
}
