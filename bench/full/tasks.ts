import { isoTime } from '../../common/model/timestamps.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { Change } from '../../sandbox/fakeApi/kindStore.ts';
import { bindPod } from '../../test/support/fakeApi/podSubresources.ts';
import { type FakeApiServer, tolerant } from '../../test/support/fakeApiServer.ts';
import { pretendKubelet } from '../../test/support/pretendKubelet.ts';
import { DAY_MS } from './runningPod.ts';
import { nextGuest, TASKS_PER_AGENT } from './seed.ts';
import { type Owner, Successors, slotOf, type Wait } from './successors.ts';

const START_MS = 500;
const SHORT_LIFE = [{ afterMs: 2000, exitCode: 0 }];
/** A prime, so that consecutive ends hit different jobs and every agent has its turn. */
const STRIDE = 53;
/** The owners whose tasks the load ends. A failure in an updating job would roll it back. */
const ENDING = new Set<Owner | undefined>(['plain', 'spread', 'large', 'frameworks', 'guests']);

const isRunning = (pod: Pod | undefined): boolean => pod?.status?.phase === 'Running';
const isUngated = (pod: Pod | undefined): boolean =>
  pod !== undefined && !pod.spec.schedulingGates?.length;

/** A ReplicaSet replaces a Pod as soon as it is being deleted. The other owners await its end. */
function fillsSlot(pod: Pod | undefined, owner: Owner | undefined): boolean {
  if (pod === undefined || !isUngated(pod)) return false;
  if (owner === 'guests') return pod.metadata.deletionTimestamp === undefined;
  return pod.status?.phase !== 'Failed' && pod.status?.phase !== 'Succeeded';
}

/** Ends tasks, and plays the kubelets, kube-scheduler and the ReplicaSets. */
export class Tasks {
  readonly successors = new Successors();
  /** The uids of the running Pods, by agent. */
  readonly running = new Map<string | undefined, Set<string | undefined>>();
  /** True once the Pod of a job's failed task has been removed. */
  isAdmitting = false;
  readonly #api: FakeApiServer;
  /** The running Pods by uid, in the order in which they will end. */
  readonly #queue = new Map<string | undefined, Pod>();

  constructor(api: FakeApiServer, seeded: readonly Pod[]) {
    this.#api = api;
    for (const { spec } of seeded) this.running.set(spec.nodeName, new Set());
    const agents = this.running.size;
    for (let turn = 0; turn < seeded.length; turn += 1) {
      const layer = (turn + Math.floor(turn / agents)) % TASKS_PER_AGENT;
      this.#onRunning(seeded[layer * agents + ((turn * STRIDE) % agents)] as Pod);
    }
    const stepsOf = (pod: Pod) => (slotOf(pod).owner === 'short' ? SHORT_LIFE : []);
    pretendKubelet({ api, startMs: START_MS, stepsOf });
    api.onCommit(({ ref, change }) => ref === PODS && this.#onChange(change));
  }

  /** Ends the next task, of any owner or of the given one. Returns the wait for its successor. */
  end(owner?: Owner): Wait | undefined {
    for (const pod of this.#queue.values()) {
      if (owner !== undefined && slotOf(pod).owner !== owner) continue;
      if (slotOf(pod).owner === 'guests') this.#api.delete(PODS, pod.metadata);
      else this.#fail(pod);
      return this.successors.waits.at(-1);
    }
    return undefined;
  }

  #fail(pod: Pod): void {
    // After a short run, the job would back off.
    const times = { startedAt: isoTime(Date.now() - DAY_MS), finishedAt: isoTime(Date.now()) };
    const state = { terminated: { exitCode: 1, reason: 'Error', ...times } };
    const containerStatuses = pod.status?.containerStatuses?.map((container) => ({
      ...container,
      ready: false,
      state,
    }));
    const status = { phase: 'Failed', containerStatuses };
    this.#api.patch(PODS, pod.metadata, 'merge', { status }, { subresource: 'status' });
  }

  #onRunning(pod: Pod): void {
    this.running.get(pod.spec.nodeName)?.add(pod.metadata.uid);
    if (ENDING.has(slotOf(pod).owner)) this.#queue.set(pod.metadata.uid, pod);
  }

  #onChange({ type, object, previous, rv }: Change): void {
    const [api, pod, former] = [this.#api, object as Pod, previous as Pod | undefined];
    const { metadata, spec, status } = pod;
    const current = type === 'deleted' ? undefined : pod;
    if (!isRunning(current)) this.running.get(spec.nodeName)?.delete(metadata.uid);
    else if (!isRunning(former)) this.#onRunning(pod);
    const slot = slotOf(pod);
    const [filled, fills] = [fillsSlot(former, slot.owner), fillsSlot(current, slot.owner)];
    if (!fills) this.#queue.delete(metadata.uid);
    if (fills && !filled) this.successors.occupy(slot, performance.now());
    if (filled && !fills && slot.owner !== 'short') this.successors.vacate(slot, performance.now());
    const hasFailed = status?.containerStatuses?.[0]?.state?.terminated?.exitCode === 1;
    if (type === 'deleted' && slot.owner === 'plain' && hasFailed) this.isAdmitting = true;
    if (slot.owner !== 'guests') return;
    const agent = status?.nominatedNodeName;
    if (filled && !fills) setImmediate(() => api.create(PODS, nextGuest(pod, rv)));
    else if (fills && spec.nodeName === undefined && agent !== undefined)
      setImmediate(() => tolerant(() => bindPod(api, metadata, agent, {})));
  }
}
