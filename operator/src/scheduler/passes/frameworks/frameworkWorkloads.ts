import { frameworkId, type RolePath, rolePath } from '../../../../../common/model/ids.ts';
import type { FrameworkTier, PendingTask } from '../../../../../common/model/job.ts';
import { parseJobKey } from '../../../../../common/model/keys.ts';
import { memoize } from '../../../../../common/model/memo.ts';
import { NO_RESOURCES, type Resources } from '../../../../../common/model/resources.ts';
import { ANY_DEVICE } from '../../../../../common/model/taints.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../../common/ports/kubeApi.ts';
import { FRAMEWORKS, type FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../../common/schema/quantity.ts';
import type { AllocationState } from '../../../offers/allocationState.ts';
import { readPlacement } from '../../../placement/podRules/placementOf.ts';
import { type Watch, watch } from '../../../runtime/controller.ts';
import { filterOnce } from '../../../runtime/filterOnce.ts';
import { cacheKey } from '../../../runtime/objectIndex.ts';
import { writeStatus } from '../../../runtime/statusWriter.ts';
import type { World } from '../../../runtime/world.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import { isOpen } from '../../records/preemptionRecords.ts';
import type { Preemption, Workload, WorkloadSource } from '../../workload.ts';
import { decideBackOff } from './decideBackOff.ts';

interface Options {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly allocation: () => Pick<AllocationState, 'answers' | 'member'>;
}

export const frameworkKey = (object: FrameworkObject): string =>
  `${FRAMEWORKS.kind}/${cacheKey(object.metadata)}`;
export const tierOf = ({ spec }: FrameworkObject): FrameworkTier => spec.tier ?? 'production';
const idOf = ({ spec }: FrameworkObject) => frameworkId(spec.frameworkId ?? '');
const storedRole = ({ status }: FrameworkObject) => rolePath(status?.reclaim?.role ?? '*');

/** Returns the framework's unfinished preemption. A framework has at most one. */
export const openRecordOf = ({ status }: FrameworkObject): Preemption | undefined =>
  status?.reclaim?.preemptions.find(isOpen);

export const reclaimingAmong = filterOnce(
  (object: FrameworkObject) => openRecordOf(object) !== undefined,
);

/**
 * Returns an imaginary pending task with these resources. A framework waits for an offer, but
 * preemption makes room only for tasks. So this task represents the offer.
 */
export function standInOf(
  object: FrameworkObject,
  role: RolePath,
  resources: Resources,
): PendingTask {
  const { name, namespace = '', uid = '' } = object.metadata;
  const tolerations = [...(object.spec.podTemplate?.tolerations ?? []), ANY_DEVICE];
  const group = {
    jobKey: frameworkKey(object),
    jobUid: uid,
    role,
    tier: tierOf(object),
    priority: 0,
    resources,
    revocable: NO_RESOURCES,
    constraints: [],
    needsLinux: true,
    placement: { ...readPlacement({ spec: { containers: [] } }, namespace), tolerations },
    onlyReclaims: true,
  };
  return { group, instance: 0, generation: 0, podName: `${name.slice(0, 200)}-offer`, sinceMs: 0 };
}

/**
 * Presents external frameworks as workloads, so that preemptions for them are stored and carried
 * out like those for jobs. The scheduler launches no tasks for a framework.
 */
export class FrameworkWorkloads implements WorkloadSource {
  readonly kinds = [FRAMEWORKS.kind];
  readonly version = 0;
  readonly #options: Options;
  readonly #stored = memoize((object: FrameworkObject) => this.inRole(object, storedRole(object)));

  constructor(options: Options) {
    this.#options = options;
  }

  get(key: string): Workload | undefined {
    const object = this.#options.world.frameworks.get(parseJobKey(key));
    return object && this.#stored(object);
  }

  /**
   * Returns the frameworks that have a preemption in progress and may still want the room. A
   * framework is omitted as soon as it has answered the offer of its held room. Otherwise the hold
   * would last until the preemption record is updated, and the room would be offered a second time.
   */
  preempting(): readonly Workload[] {
    return reclaimingAmong(this.#options.world.frameworks.list())
      .filter((object) => this.usedOfHold(object) === undefined && this.#mayWant(object))
      .map(this.#stored);
  }

  gathering(): readonly Workload[] {
    return [];
  }

  /** Returns a watch that enqueues a changed framework if it has an unfinished preemption. */
  watch(): Watch {
    const { frameworks } = this.#options.world;
    return watch(frameworks, ({ object }) => (openRecordOf(object) ? [frameworkKey(object)] : []));
  }

  /**
   * Held room reaches a framework as an offer. Returns how much of that offer the framework used.
   * The result is undefined until the framework answers or the offer times out.
   */
  usedOfHold(object: FrameworkObject): Resources | undefined {
    return this.#options.allocation().answers.of(idOf(object), storedRole(object)).usedOfHold;
  }

  inRole(object: FrameworkObject, role: RolePath): Workload {
    const key = frameworkKey(object);
    const open = openRecordOf(object);
    const task = open && standInOf(object, role, parseResources(open.resources));
    return {
      key,
      uid: object.metadata.uid ?? '',
      createdAtMs: timeOf(object.metadata.creationTimestamp),
      object,
      role,
      framework: idOf(object),
      tier: tierOf(object),
      priority: 0,
      pending: task ? [{ task, notBeforeMs: undefined, templateHash: '' }] : [],
      buildPod() {
        throw new Error(`${key} launches its own tasks`);
      },
      requestReport: () => undefined,
      needs: () => this.usedOfHold(object) !== undefined || this.#mayWant(object),
      records: { preemptions: object.status?.reclaim?.preemptions ?? [], preempted: [] },
      saveRecords: async ({ preemptions }) => preemptions && this.#save(object, role, preemptions),
    };
  }

  /**
   * True if the framework may still want the room that is being made for it. False if the framework
   * has completed, changed its tier, left the role, or suppressed its offers in the role.
   * Disconnecting does not count, because the framework may be reconnecting to a new leader.
   */
  #mayWant(object: FrameworkObject): boolean {
    const { completed, reclaim } = object.status ?? {};
    if (completed === true || reclaim?.tier !== tierOf(object)) return false;
    const member = this.#options.allocation().member(idOf(object));
    const role = storedRole(object);
    return !member || (member.roles.includes(role) && !member.suppressedRoles.includes(role));
  }

  /**
   * Stores the preemptions in the framework's status. If a preemption has just ended, also updates
   * the framework's back-off for the role.
   */
  async #save(object: FrameworkObject, role: RolePath, preemptions: Preemption[]): Promise<void> {
    const { kube, clock } = this.#options;
    const { spec, status = {} } = object;
    const record = openRecordOf(object);
    const stored = status.reclaim?.backOffs ?? [];
    let own = stored.find((backOff) => backOff.role === role);
    if (record !== undefined && !preemptions.some(isOpen))
      own = decideBackOff(own, {
        role,
        record,
        used: this.usedOfHold(object),
        nowMs: clock.nowMs(),
      });
    const backOffs = stored
      .filter((backOff) => backOff.role !== role)
      .concat(own ?? [])
      .filter((backOff) => spec.roles?.includes(backOff.role) ?? true);
    const tier = (record && status.reclaim?.tier) ?? tierOf(object);
    const reclaim = { role, tier, preemptions, backOffs };
    await writeStatus<FrameworkObject>(kube, FRAMEWORKS, object, { ...status, reclaim });
  }
}
