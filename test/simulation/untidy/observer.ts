import { PODS } from '../../../common/schema/kubeKinds.ts';
import {
  QUOTAS,
  type QuotaObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../../support/fakeApiServer.ts';
import { type Amounts, type Cluster, type Job, perResource, readCluster, sum } from './cluster.ts';
import type { Finding } from './finding.ts';
import { QuotaLedger } from './quotas.ts';

interface Update {
  readonly held: Amounts;
  /** The uids of the Pods that the update replaces. */
  readonly old: ReadonlySet<string | undefined>;
}

const templateOf = ({ spec }: ServiceJobObject): string =>
  JSON.stringify([spec.template, spec.podTemplate, spec.update?.restart]);

/**
 * Follows the API server's writes, and adds to the cluster the facts that depend on their order:
 * which Quotas are in effect, and which services are being updated.
 */
export class Observer {
  readonly api: FakeApiServer;
  /** Called when the spec of a Quota takes effect. */
  onQuota: () => void = () => undefined;
  readonly #ledger = new QuotaLedger();
  readonly #updates = new Map<string, Update>();

  constructor(api: FakeApiServer) {
    this.api = api;
    api.onCommit((commit) => {
      const { plural } = commit.ref;
      if (plural === SERVICE_JOBS.plural) this.#serviceChanged(commit);
      if (plural === PODS.plural && this.#updates.size > 0) this.#endUpdates();
      // The user's writes of one moment are judged together, in the order of their age.
      if (commit.by.startsWith('operator') || plural === PODS.plural) this.#reviewQuotas();
    });
  }

  get cluster(): Cluster {
    const cluster = readCluster(this.api);
    const withUpdate = (job: Job): Job => {
      const update = this.#updates.get(job.name);
      return update === undefined ? job : { ...job, update };
    };
    const quotas = this.#ledger.inEffect(this.#quotas);
    return { ...cluster, quotas, jobs: cluster.jobs.map(withUpdate) };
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

  #reviewQuotas(): void {
    const quotas = this.#quotas;
    if (quotas.every((quota) => this.#ledger.isAccepted(quota))) return;
    if (this.#ledger.review(quotas, this.cluster, this.api.clock.nowMs())) this.onQuota();
  }

  #serviceChanged({ change }: Commit): void {
    const job = change.object as ServiceJobObject;
    const { name } = job.metadata;
    if (change.type === 'deleted') this.#updates.delete(name);
    if (change.type !== 'modified') return;
    if (templateOf(job) === templateOf(change.previous as ServiceJobObject)) return;
    const pods = this.cluster.pods.filter(({ task }) => task?.job === name);
    const former = this.#updates.get(name)?.held;
    const held = perResource((resource) =>
      Math.max(
        former?.[resource] ?? 0,
        sum(pods, ({ amounts }) => amounts[resource]),
      ),
    );
    this.#updates.set(name, { held, old: new Set(pods.map(({ uid }) => uid)) });
  }

  /** An update is over when all instances run in new Pods. */
  #endUpdates(): void {
    const { jobs, pods } = readCluster(this.api);
    for (const [name, { old }] of this.#updates) {
      const replaced = pods.filter(
        ({ task, state, uid }) => task?.job === name && state === 'running' && !old.has(uid),
      );
      if (replaced.length >= (jobs.find((job) => job.name === name)?.instances ?? 0))
        this.#updates.delete(name);
    }
  }
}
