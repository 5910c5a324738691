import { equalJson } from '../../../../common/model/hash.ts';
import { isKubeError, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { decideUnheeded, type Written } from '../../../../common/schema/decideUnheeded.ts';
import { controllerOf, guestOwnerOf } from '../../../../common/schema/guestOwner.ts';
import { DEPLOYMENTS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../../../common/schema/kueue/writtenWork.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { hasEnded as hasPodEnded } from '../../capacity/ledger.ts';
import type { CacheEvent, CacheReader } from '../../runtime/cache.ts';
import { type Controller, isSpecChange, type Watch, watch } from '../../runtime/controller.ts';
import { EventBudget } from '../../runtime/eventBudget.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { SchedulerTools } from '../../scheduler/schedulerTools.ts';
import { isCreatedByMezzo } from '../../tasks/taskView.ts';
import { LabelledOwners } from './labelledOwners.ts';

interface Options extends Omit<SchedulerTools, 'workloads' | 'metrics'> {
  readonly ownNamespace: string;
}

/** The API server drops an event after an hour, so a later Pod of the same owner is reported again. */
const REPEAT_MS = 1_800_000;
const MAX_REMEMBERED = 10_000;
const IN_CLUSTER = { burst: 100, refillMs: 5_000 };

const keyOf = (kind: string, { metadata }: KubeObject): string =>
  `${metadata.namespace}/${kind}/${metadata.name}`;

const isRelabelled = (event: CacheEvent<KubeObject>): boolean =>
  event.kind === 'modified' &&
  !equalJson(event.object.metadata.labels, event.previous.metadata.labels);

type Jobs = CacheReader<KubeObject>;

const jobCachesOf = (world: Options['world']): Readonly<Record<string, Jobs>> => ({
  ServiceJob: world.serviceJobs,
  AdhocJob: world.adhocJobs,
  CronJob: world.cronJobs,
});

const ofJob = (kind: string, job: KubeObject): readonly string[] =>
  decideUnheeded({ owner: { ...job, kind } }).map(({ message }) => message);

const watchJobs = (kind: string, jobs: Jobs): Watch =>
  watch(jobs, (event) =>
    (isSpecChange(event) || isRelabelled(event)) && ofJob(kind, event.object).length > 0
      ? [keyOf(kind, event.object)]
      : [],
  );

/**
 * Writes the event `SettingIgnored` for workloads whose settings have no effect, in any namespace.
 * Guarantees: each message goes to the owner and to one of its Pods, however many Pods it has. Each
 * namespace and the whole cluster have a budget, so a new leader that finds 10,000 such workloads
 * reports about 100. A report beyond the budget is dropped, and `mezzo job why` still has it.
 */
export class UnheededReports implements Controller {
  readonly name = 'unheeded';
  readonly watches: readonly Watch[];
  readonly #options: Options;
  readonly #owners: LabelledOwners;
  readonly #reported: ExpiringCache<true>;
  readonly #ofNamespace: EventBudget;
  readonly #ofCluster: EventBudget;

  constructor(options: Options) {
    const { world, clock } = options;
    this.#options = options;
    this.#owners = new LabelledOwners(options);
    this.#reported = new ExpiringCache(clock, MAX_REMEMBERED);
    this.#ofNamespace = new EventBudget(clock);
    this.#ofCluster = new EventBudget(clock, IN_CLUSTER);
    this.watches = [
      this.#watchPods,
      ...Object.entries(jobCachesOf(world)).map(([kind, jobs]) => watchJobs(kind, jobs)),
      watch(world.namespaces, (event) =>
        event.kind === 'added' || isRelabelled(event)
          ? world.pods
              .byIndex('dependsOn', `Namespace/${event.object.metadata.name}`)
              .filter((pod) => this.#ofPod(pod).length > 0)
              .map((pod) => keyOf('Pod', pod))
          : [],
      ),
    ];
  }

  /** A kind of owner is watched from its first Pod on. */
  readonly #watchPods: Watch = (enqueue) => {
    const stop = this.#options.world.pods.subscribe((event) => {
      const pod = event.object;
      if (isCreatedByMezzo(pod) || !(event.kind === 'added' || isRelabelled(event))) return;
      this.#owners.watch(guestOwnerOf(pod).kind, (owner) => enqueue(keyOf(owner.kind, owner)));
      if (this.#ofPod(pod).length > 0) enqueue(keyOf('Pod', pod));
    });
    return () => {
      stop();
      this.#owners.stop();
    };
  };

  async reconcile(key: string): Promise<WorkResult> {
    const [namespace = '', kind = '', name = ''] = key.split('/');
    const { world } = this.#options;
    const pod = kind === 'Pod' ? world.pods.get({ namespace, name }) : undefined;
    if (pod !== undefined) await this.#reportPod(pod);
    const job = jobCachesOf(world)[kind]?.get({ namespace, name });
    if (job !== undefined) this.#write(job, this.#due(job, ofJob(kind, job), 'own'));
    const owner = this.#owners.get(kind, namespace, name);
    if (owner !== undefined && !hasEnded(owner))
      this.#write(owner, this.#due(owner, this.#decide(namespace, { owner }), 'own'));
    return { kind: 'awaitChange' };
  }

  async #reportPod(pod: Pod): Promise<void> {
    const { namespace = '' } = pod.metadata;
    const { apiVersion = '', kind = '', name = '', uid = '' } = controllerOf(pod) ?? {};
    const controller = uid ? { apiVersion, kind, metadata: { namespace, name, uid } } : undefined;
    const messages = this.#due(controller ?? pod, this.#ofPod(pod), 'pods');
    this.#write({ ...pod, apiVersion: 'v1', kind: 'Pod' }, messages);
    if (controller !== undefined && messages.length > 0)
      this.#write((await this.#readDeployment(pod)) ?? controller, messages);
  }

  /** `kubectl describe` finds events by uid, and a Pod has only that of its ReplicaSet. */
  async #readDeployment(pod: Pod): Promise<KubeObject | undefined> {
    const { kind, name } = guestOwnerOf(pod);
    if (kind !== DEPLOYMENTS.kind) return undefined;
    return await this.#options.kube
      .get(DEPLOYMENTS, { namespace: pod.metadata.namespace ?? '', name })
      .catch((error: unknown) => {
        if (!isKubeError(error)) throw error;
        return undefined;
      });
  }

  #ofPod(pod: Pod): readonly string[] {
    const isJudged = !hasPodEnded(pod) && !pod.metadata.deletionTimestamp && !isCreatedByMezzo(pod);
    return isJudged ? this.#decide(pod.metadata.namespace ?? '', { pod }) : [];
  }

  /** Says nothing until the Namespace has been read. Its Pods are then judged again. */
  #decide(name: string, written: Pick<Written, 'pod' | 'owner'>): readonly string[] {
    const { world, ownNamespace } = this.#options;
    const namespace = world.namespaces.get({ name })?.metadata;
    if (namespace === undefined) return [];
    return decideUnheeded({ ...written, namespace, ownNamespace }).map(({ message }) => message);
  }

  /** Returns the messages that are new and within the budgets, and counts them as reported. */
  #due({ metadata }: KubeObject, messages: readonly string[], about: 'own' | 'pods') {
    const due: string[] = [];
    for (const message of messages) {
      const key = `${metadata.uid} ${about} ${message}`;
      if (this.#reported.get(key)) continue;
      if (!this.#ofNamespace.spend(metadata.namespace ?? '') || !this.#ofCluster.spend('')) break;
      this.#reported.set(key, true, REPEAT_MS);
      due.push(message);
    }
    return due;
  }

  #write(object: KubeObject, messages: readonly string[]): void {
    for (const message of messages)
      this.#options.recorder.event(object, 'Warning', 'SettingIgnored', message);
  }
}
