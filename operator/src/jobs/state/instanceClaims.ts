import { LABEL } from '../../../../common/model/labels.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import {
  type ClaimTemplate,
  claimTemplatesOf,
  instanceClaimName,
} from '../../../../common/schema/instanceClaims.ts';
import { PERSISTENT_VOLUME_CLAIMS as CLAIMS } from '../../../../common/schema/kubeKinds.ts';
import type { PersistentVolumeClaim } from '../../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { notReadySinceMs } from '../../capacity/agents.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { refusalReason } from '../../runtime/explainRefusal.ts';
import { findObject } from '../../runtime/findObject.ts';
import type { World } from '../../runtime/world.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { gatherReach, type Reach, usersOf } from '../../workloads/claims/gatherClaims.ts';
import { tasksOf } from '../shared/gatherJob.ts';
import { firstNumbers } from '../shared/rules/slots.ts';
import { type ClaimSlot, type ClaimWrite, decideClaimWrite } from './decideClaimWrite.ts';
import { decideState, type JobState } from './decideState.ts';
import { type Reader, readOnce } from './readOnce.ts';
import type { InstanceClaim } from './whyUnusable.ts';

interface Options {
  readonly kube: KubeApi;
  readonly world: World;
  readonly clock: Clock;
}

/** A large job gets its claims over several reconciles, so that its status stays current. */
const MAX_NEW_CLAIMS = 20;
const MAX_CACHED = 20_000;
/** How long the volume of a running instance is not read again. */
const REACH_MS = 5 * 60_000;
/** How long a refused write is not repeated, unless the job changes. */
const REFUSED_MS = 15_000;

/**
 * Creates, adopts, expands and deletes the claims of volumeClaimTemplates, and reads their state.
 */
export class InstanceClaims {
  readonly #options: Options;
  readonly #reaches: ExpiringCache<Reach>;
  readonly #refusals: ExpiringCache<string>;

  constructor(options: Options) {
    this.#options = options;
    this.#reaches = new ExpiringCache(options.clock, MAX_CACHED);
    this.#refusals = new ExpiringCache(options.clock, MAX_CACHED);
  }

  /** Returns undefined, without any request, for a job that has no state. */
  async reconcile(job: ServiceJobObject): Promise<JobState | undefined> {
    const { world, kube } = this.#options;
    // `decideJobFault` refuses a job that has both.
    if (job.spec.perAgent === true) return undefined;
    const hasClaims = claimTemplatesOf(job.spec).length > 0;
    if (!hasClaims && job.spec.podManagementPolicy !== 'OrderedReady') return undefined;
    const liveNow = () => tasksOf(world, job.metadata.uid ?? '').filter((task) => !task.terminal);
    const own = new Set(liveNow().map(({ pod }) => pod.metadata.name));
    const reader = readOnce(kube);
    const claims: InstanceClaim[] = [];
    let lookups = 0;
    for (const listed of hasClaims ? await this.#list(job, own) : []) {
      const isDue = listed.claim !== undefined || lookups++ < MAX_NEW_CLAIMS;
      const slot = isDue ? await this.#sync(job, listed) : listed;
      const all = usersOf(world, `${job.metadata.namespace}/${slot.name}`);
      const users = all.filter(({ pod }) => !own.has(pod));
      const reach = await this.#reachOf(job, slot, reader, users.length === all.length);
      claims.push({ ...slot, ...reach, users });
    }
    const live = liveNow();
    const unreachable = hasClaims ? live.filter((task) => isUnreachable(world, task)) : [];
    return decideState({ job, claims, live, unreachable });
  }

  /** Returns the slots of the job's instances, and of the higher numbers that have a claim. */
  async #list({ metadata, spec }: ServiceJobObject, own: ReadonlySet<string>) {
    const { name: job, namespace = '' } = metadata;
    const { kube, world } = this.#options;
    const labelSelector = `${LABEL.job}=${job}`;
    const { items } = await kube.list<PersistentVolumeClaim>(CLAIMS, { namespace, labelSelector });
    const byName = new Map(items.map((claim) => [claim.metadata.name, claim]));
    const { instances = 1 } = spec;
    const higher = items
      .map((claim) => Number(claim.metadata.labels?.[LABEL.instance]))
      .filter((instance) => instance >= instances);
    const slotOf = (template: ClaimTemplate, instance: number): ClaimSlot => {
      const name = instanceClaimName(template.metadata.name, job, instance);
      const pods = world.pods
        .byIndex('claim', `${namespace}/${name}`)
        .filter((pod) => !hasEnded(pod));
      const twin = pods.find(
        ({ metadata: pod }) =>
          pod.name === `${job}-${instance}` ||
          (pod.labels?.[LABEL.job] === job &&
            pod.labels[LABEL.jobKind] === 'ServiceJob' &&
            pod.ownerReferences?.some(({ uid }) => uid === metadata.uid) !== true &&
            !own.has(pod.name)),
      )?.metadata.name;
      return {
        template,
        instance,
        name,
        claim: byName.get(name),
        isMounted: pods.length > 0,
        twin,
      };
    };
    return [...firstNumbers(instances), ...new Set(higher)]
      .flatMap((instance) => claimTemplatesOf(spec).map((template) => slotOf(template, instance)))
      .filter(({ instance, claim }) => instance < instances || claim !== undefined);
  }

  /** Makes the write that a claim needs, and returns the claim as it is then. */
  async #sync(job: ServiceJobObject, listed: ClaimSlot): Promise<ClaimSlot & { refusal?: string }> {
    const { namespace = '', uid, generation } = job.metadata;
    const key = { namespace, name: listed.name };
    // A claim that the job has not used yet lacks the labels.
    const claim =
      listed.claim ??
      (await findObject(this.#options.kube.get<PersistentVolumeClaim>(CLAIMS, key)));
    const slot = { ...listed, claim };
    const write = decideClaimWrite(job, slot);
    if (write === undefined) return slot;
    const attempt = `${uid} ${generation} ${slot.name} ${write.kind}`;
    const known = this.#refusals.get(attempt);
    if (known !== undefined) return { ...slot, refusal: known };
    try {
      return { ...slot, claim: await applyWrite(this.#options.kube, key, write, claim) };
    } catch (error) {
      if (!isKubeError(error, 'forbidden', 'invalid', 'badRequest', 'quotaExceeded', 'undecided'))
        throw error;
      const refusal = refusalReason(error.message);
      this.#refusals.set(attempt, refusal, REFUSED_MS);
      return { ...slot, refusal };
    }
  }

  async #reachOf(
    { spec }: ServiceJobObject,
    { claim, instance }: ClaimSlot,
    kube: Reader,
    isStarting: boolean,
  ): Promise<Reach> {
    if (claim === undefined || instance >= (spec.instances ?? 1))
      return { volume: undefined, reachedFrom: undefined };
    const key = claim.metadata.uid ?? '';
    const known = isStarting ? undefined : this.#reaches.get(key);
    if (known !== undefined) return known;
    const reach = await gatherReach({ kube, world: this.#options.world, isStarting }, claim);
    if (reach.volume !== undefined) this.#reaches.set(key, { ...reach, fullAgents: [] }, REACH_MS);
    return reach;
  }
}

async function applyWrite(
  kube: KubeApi,
  key: { readonly namespace: string; readonly name: string },
  write: ClaimWrite,
  claim: PersistentVolumeClaim | undefined,
): Promise<PersistentVolumeClaim | undefined> {
  if (write.kind === 'create') return await kube.create(CLAIMS, write.claim);
  if (write.kind !== 'delete')
    return await kube.patch<PersistentVolumeClaim>(CLAIMS, key, 'merge', write.patch);
  await kube.delete(CLAIMS, key, { uid: claim?.metadata.uid ?? '' });
  return undefined;
}

function isUnreachable({ nodes }: World, { pod, agent }: TaskView): boolean {
  const node = nodes.get({ name: agent });
  return hasNode(pod) && node !== undefined && notReadySinceMs(node) !== undefined;
}
