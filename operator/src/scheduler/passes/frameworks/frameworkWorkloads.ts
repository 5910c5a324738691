import { frameworkId, type RolePath, rolePath } from '../../../../../common/model/ids.ts';
import type { FrameworkTier, PendingTask } from '../../../../../common/model/job.ts';
import { parseJobKey } from '../../../../../common/model/keys.ts';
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
import type { Preemption, Workload, Workloads } from '../../workload.ts';
import { decideBackOff } from './decideBackOff.ts';

interface Options {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly allocation: () => Pick<AllocationState, 'answers' | 'member'>;
}

const PREFIX = 'Framework/';

export const frameworkKey = (object: FrameworkObject): string => PREFIX + cacheKey(object.metadata);
export const tierOf = ({ spec }: FrameworkObject): FrameworkTier => spec.tier ?? 'production';
const idOf = ({ spec }: FrameworkObject) => frameworkId(spec.frameworkId ?? '');
const storedRole = ({ status }: FrameworkObject) => rolePath(status?.reclaim?.role ?? '*');

/** A framework has at most one open preemption. */
export const openRecordOf = ({ status }: FrameworkObject): Preemption | undefined =>
  status?.reclaim?.preemptions.find(isOpen);

export const reclaimingAmong = filterOnce((it: FrameworkObject) => openRecordOf(it) !== undefined);

/** Returns the task that stands for an offer of this size in the decisions about preemption. */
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
 * Adds the external frameworks to other workloads, so that their preemptions are stored, held and
 * carried out in the same way. The scheduler launches nothing for them.
 */
export class FrameworkWorkloads implements Workloads {
  readonly #options: Options;
  readonly #others: Workloads;

  constructor(others: Workloads, options: Options) {
    this.#others = others;
    this.#options = options;
  }

  get version(): number {
    return this.#others.version;
  }

  get(key: string): Workload | undefined {
    if (!key.startsWith(PREFIX)) return this.#others.get(key);
    const object = this.#options.world.frameworks.get(parseJobKey(key));
    return object && this.inRole(object, storedRole(object));
  }

  /** Leaves out a framework as soon as it has answered, so that its room is not offered twice. */
  preempting(): readonly Workload[] {
    const frameworks = reclaimingAmong(this.#options.world.frameworks.list())
      .filter((object) => this.usedOfHold(object) === undefined && this.#mayWant(object))
      .map((object) => this.inRole(object, storedRole(object)));
    return [...this.#others.preempting(), ...frameworks];
  }

  gathering(): readonly Workload[] {
    return this.#others.gathering();
  }

  /** Enqueues the frameworks with an open preemption. */
  watch(): Watch {
    const { frameworks } = this.#options.world;
    return watch(frameworks, ({ object }) => (openRecordOf(object) ? [frameworkKey(object)] : []));
  }

  /** Returns what the framework has used of its held room, once the offer has ended. */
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

  /** A framework that is not connected keeps its room, because it may be looking for a new leader. */
  #mayWant(object: FrameworkObject): boolean {
    const { completed, reclaim } = object.status ?? {};
    if (completed === true || reclaim?.tier !== tierOf(object)) return false;
    const member = this.#options.allocation().member(idOf(object));
    const role = storedRole(object);
    return !member || (member.roles.includes(role) && !member.suppressedRoles.includes(role));
  }

  /** The write that ends a preemption also stores the back-off that follows from it. */
  async #save(object: FrameworkObject, role: RolePath, preemptions: Preemption[]): Promise<void> {
    const { kube, clock } = this.#options;
    const { spec, status = {} } = object;
    const record = openRecordOf(object);
    const stored = status.reclaim?.backOffs ?? [];
    let own = stored.find((it) => it.role === role);
    if (record !== undefined && !preemptions.some(isOpen))
      own = decideBackOff(own, {
        role,
        record,
        used: this.usedOfHold(object),
        nowMs: clock.nowMs(),
      });
    const backOffs = stored
      .filter((it) => it.role !== role)
      .concat(own ?? [])
      .filter((it) => spec.roles?.includes(it.role) ?? true);
    const tier = (record && status.reclaim?.tier) ?? tierOf(object);
    const reclaim = { role, tier, preemptions, backOffs };
    await writeStatus<FrameworkObject>(kube, FRAMEWORKS, object, { ...status, reclaim });
  }
}
