import { ANNOTATION } from '../../../../common/model/labels.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { jobNameOf } from '../../guests/guestJobs.ts';
import type { Change } from '../../model/changes.ts';
import { sum } from '../../model/facts/amounts.ts';
import type { Finding } from '../../model/finding.ts';
import { readCluster } from '../../model/observed/cluster.ts';
import type { WebhookServer } from '../../model/webhookServer.ts';
import { NOTIFICATION_URL, type Stage } from '../../stage.ts';

// Source: docs/guide/notices.md and docs/guide/notices.md.

/**
 * A workload sends at most one notification in 30 s, and a refused request is repeated after 5 s.
 */
const DELIVERY_MS = 45_000;
const CHECK_EVERY_MS = 1000;

/** Adds a receiver to a new top-level Role. It is notified about the sub-roles too. */
export function withReceiver(change: Change): Change {
  if (change.kind !== 'create' || change.of !== 'role') return change;
  if ((change.spec as { path: string }).path.includes('/')) return change;
  const notify = [{ name: 'log', url: NOTIFICATION_URL, events: ['Preempted'] }];
  return { ...change, spec: { ...change.spec, notify } };
}

/**
 * Compares the notifications for the receiver of all Roles with the Pods that were preempted. The
 * receiver refuses the first request, which the operator must repeat.
 */
export class NotificationLog {
  readonly #stage: Stage;
  /** The job of each Pod that was preempted, by the Pod's uid. */
  readonly #victims = new Map<string | undefined, string | undefined>();
  readonly #server: WebhookServer;

  constructor(stage: Stage, server: WebhookServer) {
    this.#stage = stage;
    this.#server = server;
    server.refusals.set(NOTIFICATION_URL, [{ status: 503 }]);
    stage.api.onCommit(({ ref, change }) => {
      const { uid, annotations, deletionTimestamp } = change.object.metadata;
      if (ref.plural === PODS.plural && deletionTimestamp && annotations?.[ANNOTATION.preemptedBy])
        this.#victims.set(uid, jobNameOf(change.object as Pod));
    });
  }

  /**
   * Waits for the outstanding notifications, and finds the jobs whose preempted Pods they miscount.
   */
  async close(): Promise<readonly Finding[]> {
    for (let waitedMs = 0; ; waitedMs += CHECK_EVERY_MS) {
      const findings = this.#judge();
      if (findings.length === 0 || waitedMs >= DELIVERY_MS) return findings;
      await this.#stage.clock.advance(CHECK_EVERY_MS);
    }
  }

  /** A job that was deleted sends nothing more, so only the existing jobs are judged. */
  #judge(): readonly Finding[] {
    // A new leader may send a notification again.
    const notifications = new Map(
      this.#server.arrivals.map((notification) => [notification.id, notification]),
    );
    return readCluster(this.#stage.api).jobs.flatMap(({ name }): Finding[] => {
      const preempted = [...this.#victims.values()].filter((job) => job === name).length;
      const notified = sum([...notifications.values()], (notification) =>
        notification.name === name ? notification.count : 0,
      );
      if (notified === preempted) return [];
      const kind = `notices count too ${notified < preempted ? 'few' : 'many'} preempted Pods`;
      const message = `${kind}: ${name} lost ${preempted}, and its notices count ${notified}`;
      return [{ oracle: 'notices', kind, message }];
    });
  }
}
