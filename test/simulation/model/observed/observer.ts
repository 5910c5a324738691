import { ANNOTATION, LABEL } from '../../../../common/model/labels.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  QUOTAS,
  type QuotaObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../../../support/fakeApiServer.ts';
import { asJobCommit } from '../../frameworkJobs.ts';
import { isActive, isEvicted, isOfService, wasAdmitted } from '../../guests/guestFacts.ts';
import { jobNameOf } from '../../guests/guestJobs.ts';
import { heldRoomIn } from '../../guests/rolloutFacts.ts';
import { type Amounts, perResource, readRequests } from '../facts/amounts.ts';
import type { Finding } from '../finding.ts';
import { heldByJob } from '../fit/books.ts';
import { type Cluster, type Job, type LivePod, readCluster } from './cluster.ts';
import { Pauses } from './pauses.ts';
import { QuotaLedger } from './quotaLedger.ts';

interface Update {
  held: Amounts;
  /** The uids of the Pods that the update replaces. */
  readonly old: ReadonlySet<string | undefined>;
  /** An update that has failed without a rollback replaces no more tasks, and so needs no margin. */
  hasFailed?: boolean;
}

/** A PodSet may store the hold on the room of a Pod this long after that Pod has gone. */
const STORE_MS = 2_000;

export const templateOf = ({ spec }: ServiceJobObject): string =>
  JSON.stringify([spec.template, spec.podTemplate, spec.update?.restart]);

const isFailed = ({ status }: ServiceJobObject): boolean => status?.update?.state === 'FAILED';

/**
 * Follows the API server's writes, and adds to the cluster the facts that depend on their order:
 * which Quotas are in effect, which services are being updated, which may use accumulated room,
 * which replicas have left, and which jobs pause their preemptions.
 */
export class Observer {
  readonly api: FakeApiServer;
  readonly pauses: Pauses;
  /** Called when the spec of a Quota takes effect. */
  onQuota: () => void = () => undefined;
  readonly #ledger = new QuotaLedger();
  readonly #updates = new Map<string, Update>();
  /** The replicas that have left or are leaving, by uid. */
  readonly #left = new Map<string | undefined, { readonly pod: Pod; readonly goneMs: number }>();
  #established = new Set<string | undefined>();

  constructor(api: FakeApiServer) {
    this.api = api;
    this.pauses = new Pauses(api);
    api.onCommit((commit) => {
      const { plural } = commit.ref;
      if (plural === SERVICE_JOBS.plural) this.#serviceChanged(commit);
      if (plural === PODS.plural) this.#podChanged(commit);
      else this.#noteAccumulation(asJobCommit(commit));
      if (plural === PODS.plural && this.#updates.size > 0) this.#endUpdates();
      // The user's writes of one moment are judged together, in the order of their age.
      if (commit.by.startsWith('operator') || plural === PODS.plural) this.#reviewQuotas();
    });
  }

  get cluster(): Cluster {
    const cluster = readCluster(this.api);
    const vacated = Map.groupBy(this.#predecessors(), jobNameOf);
    const withHistory = (job: Job): Job => {
      const update = this.#updates.get(job.name);
      const isEstablished = this.#established.has(job.name);
      return {
        ...job,
        ...(update && { update }),
        ...(update && !update.hasFailed && { needed: Math.max(2, job.needed ?? 0) }),
        vacated: vacated.get(job.name)?.map(({ spec }) => readRequests(spec)) ?? [],
        isEstablished,
        isPaused: this.pauses.has(job.name),
      };
    };
    const quotas = this.#ledger.inEffect(this.#quotas);
    return { ...cluster, quotas, jobs: cluster.jobs.map(withHistory) };
  }

  /** Whether the operator is about to accept a Quota that it has refused. */
  get isQuotaDue(): boolean {
    return this.#quotas.some((quota) => this.#ledger.isDue(quota));
  }

  /** Finds the Quotas whose status is false. */
  judgeQuotas(): readonly Finding[] {
    this.#reviewQuotas();
    return this.#quotas.flatMap((quota): Finding[] => {
      const kind = this.#ledger.judgeStatus(quota);
      if (kind === undefined) return [];
      const [spec, inEffect] = [quota.spec, quota.status?.inEffect].map((of) => JSON.stringify(of));
      return [{ oracle: 'quota', kind, message: `${kind}: spec ${spec}, inEffect ${inEffect}` }];
    });
  }

  get #quotas(): readonly QuotaObject[] {
    return [...this.api.all(QUOTAS)] as QuotaObject[];
  }

  /** Returns the replicas that are leaving, or whose room is held. */
  #predecessors(): readonly Pod[] {
    const sinceMs = this.api.clock.monotonicMs() - STORE_MS;
    const held = heldRoomIn(this.api);
    return [...this.#left].flatMap(([uid, { pod, goneMs }]) =>
      goneMs >= sinceMs || held.has(uid) ? [pod] : [],
    );
  }

  #reviewQuotas(): void {
    const quotas = this.#quotas;
    if (quotas.every((quota) => this.#ledger.isAccepted(quota))) return;
    if (this.#ledger.review(quotas, this.cluster, this.api.clock.nowMs())) this.onQuota();
  }

  /**
   * When a job begins to accumulate room, notes the services that have had all their tasks before.
   */
  #noteAccumulation({ change: { object, previous } }: Commit): void {
    const [since, former] = [object, previous].map(
      (version) => (version as ServiceJobObject | undefined)?.status?.gathering?.since,
    );
    if (since === undefined || since === former) return;
    const older = new Set(
      [...this.api.all(PODS)].flatMap(({ metadata: { uid, creationTimestamp = '' } }) =>
        creationTimestamp < since ? [uid] : [],
      ),
    );
    const { jobs, pods } = readCluster(this.api);
    const isWhole = ({ name, instances }: Job): boolean =>
      pods.filter(
        ({ task, state, uid }) => task?.job === name && state === 'running' && older.has(uid),
      ).length >= instances;
    this.#established = new Set(
      jobs.filter((job) => !job.isAdhoc && isWhole(job)).map(({ name }) => name),
    );
  }

  #podChanged({ change }: Commit): void {
    const pod = change.object as Pod;
    const goneMs = change.type === 'deleted' ? this.api.clock.monotonicMs() : Infinity;
    if (wasAdmitted(pod) && isOfService(pod) && (change.type === 'deleted' || !isActive(pod)))
      this.#left.set(pod.metadata.uid, { pod, goneMs });
    if (isEvicted(pod) || pod.metadata.annotations?.[ANNOTATION.preemptedBy] !== undefined)
      this.#established.delete(jobNameOf(pod));
  }

  #serviceChanged({ change }: Commit): void {
    const job = change.object as ServiceJobObject;
    const { name } = job.metadata;
    if (change.type === 'deleted') this.#updates.delete(name);
    if (change.type !== 'modified') return;
    const previous = change.previous as ServiceJobObject;
    if (job.status?.update?.finishedAt && !previous.status?.update?.finishedAt)
      this.#endUpdates(name);
    const update = this.#updates.get(name);
    if (update && isFailed(job) !== isFailed(previous)) update.hasFailed = isFailed(job);
    const isEdited = templateOf(job) !== templateOf(previous);
    // An update that was refused at first begins later, with the Pods that the job has then.
    const begins = job.status?.update?.targetHash !== previous.status?.update?.targetHash;
    if (!isEdited && !(update && begins)) return;
    const pods = this.cluster.pods.filter(({ task }) => task?.job === name);
    if (pods.length === 0 && this.#awaitsParent(job)) return;
    const held = perResource((resource) =>
      Math.max(update?.held[resource] ?? 0, heldByJob(pods, name, resource)),
    );
    if (isEdited) this.#updates.set(name, { held, old: new Set(pods.map(({ uid }) => uid)) });
    else if (update) update.held = held;
  }

  /** Such a service has nothing to update. It will simply start with its newest template. */
  #awaitsParent({ metadata: { namespace = '' }, spec }: ServiceJobObject): boolean {
    return (spec.after ?? []).some(({ job: name }) => {
      const parent = this.api.peek(ADHOC_JOBS, { namespace, name }) as AdhocJobObject | undefined;
      return parent !== undefined && parent.status?.result === undefined;
    });
  }

  /**
   * An update is over when all instances run in new Pods. It need not wait for instances without
   * room, so the job `reported` may also end it once all the Pods that it has are new and run.
   * An instance may start with the former template during the update. That Pod is replaced too.
   */
  #endUpdates(reported?: string): void {
    const { jobs, pods } = readCluster(this.api);
    for (const [name, { old }] of this.#updates) {
      const own = pods.filter(({ task }) => task?.job === name);
      const job = jobs.find((each) => each.name === name);
      const all = job?.instances ?? 0;
      const status: ServiceJobObject['status'] = job?.status;
      const { targetHash, finishedAt } = status?.update ?? {};
      const isNew = ({ uid, labels }: LivePod): boolean =>
        !old.has(uid) &&
        (targetHash === undefined ||
          finishedAt !== undefined ||
          labels[LABEL.templateHash] === targetHash);
      const replaced = own.filter((pod) => pod.state === 'running' && isNew(pod));
      if (replaced.length >= (name === reported ? Math.min(all, own.length) : all))
        this.#updates.delete(name);
    }
  }
}
