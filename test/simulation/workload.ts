import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import type { Rng } from '../../common/ports/rng.ts';
import {
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  STORAGE_CLASSES,
} from '../../common/schema/kubeKinds.ts';
import type { Pod, StorageClass } from '../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  CRON_JOBS,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import { tolerant } from '../support/fakeApiServer.ts';
import type { FakeClock } from '../support/fakeClock.ts';
import {
  CAPPED,
  FILLER,
  keyOf,
  NAMESPACE,
  serviceJob,
  TOLERANT_UPDATE,
  task,
  waitingClaim,
  withClaim,
} from './jobs.ts';
import { isMezzo, isTerminal } from './podFacts.ts';

const USER = 'user';
const ROLE_PATHS = ['eng', 'eng/web', 'ops'] as const;

export interface WorkloadOptions {
  readonly api: FakeApiServer;
  readonly clock: FakeClock;
  readonly rng: Rng;
  /** Duration of the phase in which users make changes. */
  readonly activeMs: number;
  readonly nodeNames: () => readonly string[];
  /** Probability that a node runs a non-Mezzo Pod. */
  readonly foreignShare: number;
  /** `services` omits the kinds that the reference controller does not support. */
  readonly only: 'services' | 'everything';
  /** Number of lowest-tier instances that fill the nodes. */
  readonly fillers: number;
}

/**
 * Simulates users who create and change roles, quotas and jobs, within the capacity of the nodes.
 */
export class Workload {
  readonly #options: WorkloadOptions;
  #made = 0;

  constructor(options: WorkloadOptions) {
    this.#options = options;
  }

  start(): void {
    const { api, rng, foreignShare, fillers } = this.#options;
    const by = USER;
    api.create(NAMESPACES, { metadata: { name: NAMESPACE } }, { by });
    const volumeBindingMode = 'WaitForFirstConsumer';
    api.create(STORAGE_CLASSES, {
      metadata: { name: 'shared' },
      volumeBindingMode,
    } as StorageClass);
    for (const path of ROLE_PATHS) this.#role(path);
    this.#quota('eng', 4000);
    this.#quota('eng/web', 2000);
    if (rng.next() < 0.3) {
      this.#role(CAPPED.role);
      this.#quota(CAPPED.role, CAPPED.limitMillis);
      this.#create(
        SERVICE_JOBS,
        serviceJob(CAPPED.job, CAPPED.role, CAPPED.instances, CAPPED.eachMillis),
      );
    }
    if (fillers > 0) this.#fill(fillers);
    // In a run with small nodes, the other jobs arrive after the filler job has taken all capacity.
    if (fillers > 0) this.#options.clock.setTimer(6000, () => this.#addJobs());
    else this.#addJobs();
    for (const node of this.#options.nodeNames())
      if (rng.next() < foreignShare) this.#addForeign(node);
    this.#changeMindLater();
  }

  /**
   * Fills the cluster with one job. It is either a service, or a batch job that must complete
   * despite preemption.
   */
  #fill(instances: number): void {
    const { rng } = this.#options;
    const { job, role, eachMillis } = FILLER;
    if (rng.next() < 0.5) {
      this.#create(SERVICE_JOBS, serviceJob(job, role, instances, eachMillis));
      return;
    }
    const template = task('batch:1', eachMillis, { seconds: 6 + rng.int(8), exitCode: 0 });
    const spec = { role, instances: 2 * instances, maxRetries: 50, template };
    this.#create(ADHOC_JOBS, { metadata: { name: job, namespace: NAMESPACE }, spec } as KubeObject);
  }

  #addJobs(): void {
    const { rng, only } = this.#options;
    const services = 1 + rng.int(3);
    for (let count = 0; count < services; count += 1) this.#addService();
    if (only === 'everything') {
      const adhocs = 1 + rng.int(2);
      for (let count = 0; count < adhocs; count += 1) this.#addAdhoc();
      if (rng.next() < 0.4) this.#addCron();
    }
  }

  #role(path: string): void {
    const { api, rng } = this.#options;
    const role = {
      metadata: { name: path.replace('/', '-') },
      spec: { path, weight: 1 + rng.int(3) },
    };
    api.create(ROLES, role, { by: USER });
  }

  #quota(role: string, cpuMillis: number): void {
    const quota = {
      metadata: { name: role.replace('/', '-') },
      spec: { role, limits: { cpus: `${cpuMillis}m`, mem: '16Gi' } },
    };
    this.#options.api.create(QUOTAS, quota, { by: USER });
  }

  #create(ref: ResourceRef, object: KubeObject): void {
    this.#options.api.create(ref, this.#inTier(object), { by: USER });
  }

  /** In a run whose nodes are full, puts a job into the tier that may preempt. */
  #inTier(object: KubeObject): KubeObject {
    if (this.#options.fillers === 0 || object.metadata.name === FILLER.job) return object;
    const { spec } = object as { spec?: { jobTemplate?: { spec: object } } };
    const tier = 'production';
    if (spec?.jobTemplate === undefined)
      return { ...object, spec: { ...spec, tier } } as KubeObject;
    const jobTemplate = { ...spec.jobTemplate, spec: { ...spec.jobTemplate.spec, tier } };
    return { ...object, spec: { ...spec, jobTemplate } } as KubeObject;
  }

  #name(stem: string): string {
    this.#made += 1;
    return `${stem}-${this.#made}`;
  }

  #anyRole(): string {
    return ROLE_PATHS[this.#options.rng.int(ROLE_PATHS.length)] ?? 'ops';
  }

  #addService(): void {
    const { rng } = this.#options;
    // At most 4 jobs, each with 3 instances of 200m. That fits within every role's limit, and
    // within half the capacity of three nodes.
    this.#createService(
      serviceJob(this.#name('service'), this.#anyRole(), 1 + rng.int(3), 100 + rng.int(101)),
    );
  }

  /**
   * Creates a service. Every second service has a claim, which kube-scheduler binds together with
   * the service's first Pod.
   */
  #createService(job: ServiceJobObject): void {
    const { name } = job.metadata;
    const hasClaim = this.#made % 2 === 0;
    if (hasClaim && this.#options.api.peek(PERSISTENT_VOLUME_CLAIMS, keyOf(job)) === undefined)
      this.#options.api.create(PERSISTENT_VOLUME_CLAIMS, waitingClaim(name), { by: USER });
    this.#create(SERVICE_JOBS, hasClaim ? withClaim(job) : job);
  }

  #addAdhoc(): void {
    const { rng } = this.#options;
    const parallelism = rng.next() < 0.3 ? { parallelism: 1 } : {};
    const job = {
      metadata: { name: this.#name('adhoc'), namespace: NAMESPACE },
      spec: {
        role: this.#anyRole(),
        instances: 1 + rng.int(3),
        ...parallelism,
        maxRetries: 50,
        template: task('adhoc:1', 100, {
          seconds: 2 + rng.int(20),
          exitCode: rng.next() < 0.05 ? 1 : 0,
        }),
      },
    };
    if (job.spec.template.env[1]?.value === '1') job.spec.maxRetries = 1;
    this.#create(ADHOC_JOBS, job);
  }

  #addCron(): void {
    const { rng } = this.#options;
    const policies = ['CancelNew', 'KillExisting', 'Allow'] as const;
    const job = {
      metadata: { name: this.#name('cron'), namespace: NAMESPACE },
      spec: {
        schedule: '* * * * *',
        collisionPolicy: policies[rng.int(3)],
        startingDeadlineSeconds: 120,
        jobTemplate: {
          spec: {
            role: this.#anyRole(),
            instances: 1,
            maxRetries: 5,
            template: task('cron:1', 100, { seconds: 3 + rng.int(5), exitCode: 0 }),
          },
        },
      },
    };
    this.#create(CRON_JOBS, job);
  }

  /** Adds a non-Mezzo Pod, bound by another scheduler that sees the true cluster state. */
  #addForeign(nodeName: string): void {
    const pod = {
      metadata: {
        name: this.#name('foreign'),
        namespace: 'kube-system',
        labels: { app: 'foreign' },
      },
      spec: {
        nodeName,
        containers: [
          {
            name: 'main',
            image: 'foreign:1',
            resources: { requests: { cpu: '500m', memory: '512Mi' } },
          },
        ],
      },
    };
    this.#options.api.create(PODS, pod, { by: 'scheduler' });
  }

  #changeMindLater(): void {
    const { clock, rng, activeMs } = this.#options;
    clock.setTimer(2000 + rng.int(25_000), () => {
      if (clock.monotonicMs() >= activeMs) return;
      this.#changeMind();
      this.#changeMindLater();
    });
  }

  #changeMind(): void {
    const { rng, only } = this.#options;
    const changes = [
      () => this.#scale(),
      () => this.#newTemplate(),
      () => this.#badTemplate(),
      () => this.#deletePod(),
      () => this.#replaceService(),
      () => this.#changeQuota(),
      ...(only === 'everything'
        ? [() => this.#addAdhocIfFew(), () => this.#corruptJob(), () => this.#corruptQuota()]
        : []),
    ];
    changes[rng.int(changes.length)]?.();
  }

  #service(): ServiceJobObject | undefined {
    const { api, rng } = this.#options;
    const jobs = [...(api.all(SERVICE_JOBS) as Iterable<ServiceJobObject>)].filter(
      (job) =>
        job.metadata.name !== CAPPED.job &&
        job.metadata.name !== FILLER.job &&
        job.metadata.deletionTimestamp === undefined &&
        !isCorrupt(job),
    );
    return jobs[rng.int(jobs.length)];
  }

  #patchSpec(job: ServiceJobObject | undefined, spec: unknown): void {
    const { api } = this.#options;
    if (job !== undefined)
      tolerant(() => api.patch(SERVICE_JOBS, keyOf(job), 'merge', { spec }, { by: USER }));
  }

  #scale(): void {
    this.#patchSpec(this.#service(), { instances: this.#options.rng.int(4) });
  }

  /**
   * Changes a job's template. In the capped job, the pending instances must not block the update of
   * the running instances.
   */
  #newTemplate(): void {
    const { api, rng } = this.#options;
    this.#made += 1;
    const capped = api.peek(SERVICE_JOBS, { name: CAPPED.job, namespace: NAMESPACE });
    const job =
      capped !== undefined && rng.next() < 0.5 ? (capped as ServiceJobObject) : this.#service();
    const template = { image: `service:${this.#made}`, env: [] };
    this.#patchSpec(job, { template, update: { watchSeconds: 2, ...TOLERANT_UPDATE } });
  }

  /** Deploys a version that exits immediately, so that the job must roll back. */
  #badTemplate(): void {
    this.#made += 1;
    const template = task(`broken:${this.#made}`, 100, { seconds: 1, exitCode: 1 });
    // Watch for longer than Pod events can be delayed. Otherwise a Pod that just exited could be
    // counted as healthy.
    const update = {
      watchSeconds: 30,
      maxPerInstanceFailures: 0,
      maxFailedInstances: 0,
      rollbackOnFailure: true,
    };
    this.#patchSpec(this.#service(), { template, update });
  }

  #deletePod(): void {
    const { api, rng } = this.#options;
    const all = [...(api.all(PODS) as Iterable<Pod>)].filter(isMezzo);
    const ended = all.filter(isTerminal);
    const pods = rng.next() < 0.5 && ended.length > 0 ? ended : all;
    const pod = pods[rng.int(pods.length)];
    if (pod !== undefined) tolerant(() => api.delete(PODS, keyOf(pod), { by: USER }));
  }

  /** Raises or lowers a quota, but never below the amount that the jobs may request. */
  #changeQuota(): void {
    const { api, rng } = this.#options;
    const isTop = rng.next() < 0.5;
    const limits = { cpus: `${(isTop ? 4000 : 2000) + rng.int(3) * 500}m` };
    const name = isTop ? 'eng' : 'eng-web';
    const quota = api.peek(QUOTAS, { name });
    if (quota === undefined || isCorrupt(quota)) return;
    tolerant(() => api.patch(QUOTAS, { name }, 'merge', { spec: { limits } }, { by: USER }));
  }

  /** Makes a stored job unreadable for a while, as after a schema change. */
  #corruptJob(): void {
    const job = this.#service();
    if (job !== undefined) this.#corrupt(SERVICE_JOBS, job, { instances: 'many' });
  }

  #corruptQuota(): void {
    const name = this.#options.rng.next() < 0.5 ? 'eng' : 'eng-web';
    const quota = this.#options.api.peek(QUOTAS, { name });
    if (quota !== undefined && !isCorrupt(quota)) this.#corrupt(QUOTAS, quota, { limits: 'few' });
  }

  #corrupt(ref: ResourceRef, object: KubeObject, wrong: object): void {
    const { api, clock, rng, activeMs } = this.#options;
    const { spec } = object as { spec?: object };
    const { uid } = object.metadata;
    const key = ref.namespaced ? keyOf(object) : { name: object.metadata.name };
    api.forceSpec(ref, key, { ...spec, ...wrong }, { by: USER });
    const leftMs = activeMs - clock.monotonicMs();
    clock.setTimer(Math.min(leftMs, 3000 + rng.int(30_000)), () => {
      if (api.peek(ref, key)?.metadata.uid === uid) api.forceSpec(ref, key, spec, { by: USER });
    });
  }

  /** Deletes a job and creates another job, sometimes with the same name. */
  #replaceService(): void {
    const { api, rng } = this.#options;
    const job = this.#service();
    if (job === undefined) return;
    tolerant(() => api.delete(SERVICE_JOBS, keyOf(job), { by: USER }));
    const isFree = api.peek(SERVICE_JOBS, keyOf(job)) === undefined;
    const name = isFree && rng.next() < 0.6 ? job.metadata.name : this.#name('service');
    this.#createService(serviceJob(name, job.spec.role, 1 + rng.int(3), 100 + rng.int(101)));
  }

  #addAdhocIfFew(): void {
    if ([...this.#options.api.all(ADHOC_JOBS)].length < 6) this.#addAdhoc();
  }
}

/** Whether the object was deliberately stored with an invalid spec. */
function isCorrupt(object: KubeObject): boolean {
  const { spec } = object as { spec?: { instances?: unknown; limits?: unknown } };
  return typeof spec?.instances === 'string' || typeof spec?.limits === 'string';
}
