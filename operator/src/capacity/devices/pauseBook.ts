// A node with a broken device rejects every Pod that requests the device. So it always has room,
// and would fail a whole queue of tasks. After three rejections in a row, Mezzo *pauses* that
// resource of the node for 5 minutes. The next Pod is then a *trial*: if the kubelet accepts it,
// the fault is forgotten, and if not, a longer pause begins.

import { type BackOff, backOffMs } from '../../../../common/model/backOff.ts';
import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { DeviceFaults, DevicePause } from '../../../../common/model/devicePause.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import { devicesIn, isEmpty, sizeKey } from '../../../../common/model/resources.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import type { CancelTimer, Clock } from '../../../../common/ports/clock.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import type { AgentObject } from '../../../../common/schema/mezzoKinds.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { resourcesFromKube } from '../../../../common/schema/quantity.ts';
import { type Cache, type CacheReader, versionsIn } from '../../runtime/cache.ts';
import { hasDeviceError, kubeletAnswerOf } from '../../tasks/kubeletAnswer.ts';
import { isCreatedByMezzo, taskViewOf } from '../../tasks/taskView.ts';
import { advertisedCapacity } from '../agents.ts';
import { withStatus } from '../withStatus.ts';

const REJECTIONS_IN_A_ROW = 3;
export const PAUSE: BackOff = { firstMs: 300_000, longestMs: 3_600_000 };
const MAX_REJECTIONS = 32;
const MAX_VALID_REQUESTS = 10_000;
const ONE_GPU = sizeKey({ gpus: 1000 }); // Amounts are in thousandths.

interface Rejection {
  readonly request: string;
  /** The `sizeKey` of the Pod's devices. */
  readonly size: string;
  readonly framework: string;
  readonly atMs: number;
}

/** What has happened to one resource of a node since its kubelet last accepted a Pod with it. */
interface Streak {
  rejections: readonly Rejection[];
  pause?: DevicePause;
}

interface Sources {
  readonly nodes: Cache<Node>;
  readonly pods: CacheReader<Pod>;
  readonly clock: Clock;
}

/**
 * Follows the kubelets' answers, and derives `status.deviceFaults` of the cached Nodes.
 *
 * Guarantees: a tenant's Pods pause no healthy device. A rejection counts only if Mezzo placed the
 * Pod, no tenant can provoke its message (`hasDeviceError`), and its request is known
 * to be valid: it is for one GPU, or a kubelet has accepted an equal one. Repeated rejections of
 * other requests close the node's devices only to that size of task, and to that framework.
 */
export class PauseBook {
  readonly #sources: Sources;
  /** By node and resource. It has only resources that the node has advertised. */
  readonly #streaks = new Map<string, Map<string, Streak>>();
  /** The requests that a kubelet has accepted. */
  readonly #validRequests = new BoundedMap<string, true>(MAX_VALID_REQUESTS);
  readonly #timers = new Map<string, CancelTimer>();
  #isStarted = false;

  constructor(sources: Sources) {
    this.#sources = sources;
    sources.nodes.subscribe(({ kind, object: { metadata } }) => {
      if (kind === 'deleted' && this.#streaks.delete(metadata.name))
        this.#pauseAndPublish(metadata.name);
    });
    sources.pods.subscribe((event) => {
      const [before, pod] = versionsIn(event);
      if (!this.#isStarted || !pod) return;
      // After a reboot a kubelet rejects Pods that ran, so only its first answer counts.
      const wasAnswered = before && kubeletAnswerOf(before);
      if (!wasAnswered) this.#noteAnswer(pod);
    });
  }

  /** Continues the pauses that a former leader has stored. Assumes: the caches are complete. */
  start(agents: readonly AgentObject[]): void {
    const { nodes, pods } = this.#sources;
    this.#isStarted = true;
    this.#streaks.clear();
    const stored = new Map(agents.map(({ metadata, status }) => [metadata.name, status]));
    for (const node of nodes.list()) {
      const { name } = node.metadata;
      const accepted = pods
        .byIndex('node', name)
        .filter((pod) => kubeletAnswerOf(pod) === 'accepted' && hasDevices(pod));
      for (const pod of accepted) this.#validRequests.set(requestOf(pod, node), true);
      for (const pause of stored.get(name)?.devicePauses ?? []) {
        const hasPassedTrial = accepted.some(
          (pod) =>
            pause.resource in podRequests(pod) &&
            taskViewOf(pod).createdAtMs >= parseTime(pause.until),
        );
        if (!hasPassedTrial) this.#streakOf(name, pause.resource).pause = pause;
      }
      this.#pauseAndPublish(name);
    }
  }

  stop(): void {
    this.#isStarted = false;
    for (const cancel of this.#timers.values()) cancel();
  }

  /** Returns the node with a current `status.deviceFaults`; the same object if nothing changed. */
  readonly withFaults = (node: Node): Node => {
    const streaks = this.#streaks.get(node.metadata.name);
    const deviceFaults = streaks && faultsOf([...streaks.values()], this.#sources.clock.nowMs());
    return withStatus(node, 'deviceFaults', deviceFaults);
  };

  #noteAnswer(pod: Pod): void {
    const answer = kubeletAnswerOf(pod);
    if (answer === undefined || !hasDevices(pod)) return;
    const name = pod.spec.nodeName ?? '';
    const node = this.#sources.nodes.get({ name });
    if (node === undefined) return;
    const devices = devicesIn(podRequests(pod));
    const request = requestOf(pod, node);
    const resources = Object.keys(devices).filter((each) => each in advertisedCapacity(node));
    // A kubelet also reports containers for a Pod that was deleted before it could decide.
    if (answer === 'accepted' && pod.metadata.deletionTimestamp === undefined) {
      for (const resource of resources) this.#streaks.get(name)?.delete(resource);
      const isNew = !this.#validRequests.has(request);
      this.#validRequests.set(request, true);
      // Earlier rejections of this request count from now on, on all nodes.
      if (isNew) for (const other of this.#streaks.keys()) this.#pauseAndPublish(other);
    } else if (hasDeviceError(pod) && isPlacedByMezzo(pod)) {
      const { framework } = taskViewOf(pod);
      const atMs = this.#sources.clock.nowMs();
      const rejection = { request, framework, size: sizeKey(devices), atMs };
      for (const streak of resources.map((resource) => this.#streakOf(name, resource)))
        streak.rejections = [...streak.rejections, rejection].slice(-MAX_REJECTIONS);
    }
    this.#pauseAndPublish(name);
  }

  #streakOf(node: string, resource: string): Streak {
    const streaks = entryOf(this.#streaks, node, () => new Map());
    return entryOf(streaks, resource, () => ({ rejections: [] }));
  }

  /** Updates the node's faults in the cache. Runs again when a pause or a rejection expires. */
  #pauseAndPublish(name: string): void {
    const { nodes, clock } = this.#sources;
    const nowMs = clock.nowMs();
    const expiries: number[] = [];
    for (const [resource, streak] of this.#streaks.get(name) ?? []) {
      this.#maybePause(streak, resource, nowMs);
      expiries.push(endOf(streak.pause), ...streak.rejections.map(expiryOf));
    }
    const hasStreaks = expiries.length > 0;
    if (!hasStreaks) this.#streaks.delete(name);

    this.#timers.get(name)?.();
    this.#timers.delete(name);
    const nextExpiryMs = Math.min(...expiries.filter((atMs) => atMs > nowMs));
    if (Number.isFinite(nextExpiryMs)) {
      const delayMs = Math.min(nextExpiryMs - nowMs, PAUSE.longestMs);
      const cancel = clock.setTimer(delayMs, () => this.#pauseAndPublish(name));
      this.#timers.set(name, cancel);
    }
    nodes.revise({ name }, this.withFaults);
  }

  #maybePause(streak: Streak, resource: string, nowMs: number): void {
    const { pause } = streak;
    // Pods that were on their way when the pause began are no trial.
    if (nowMs < endOf(pause)) streak.rejections = [];
    const counted = streak.rejections.filter(
      ({ request, size }) => size === ONE_GPU || this.#validRequests.has(request),
    );
    const isOnTrial = pause !== undefined;
    if (counted.length < (isOnTrial ? 1 : REJECTIONS_IN_A_ROW)) return;
    const count = (pause?.count ?? 0) + 1;
    streak.pause = { resource, count, until: isoTime(nowMs + backOffMs(PAUSE, count)) };
    streak.rejections = [];
  }
}

const endOf = (pause: DevicePause | undefined): number => (pause ? parseTime(pause.until) : 0);
const expiryOf = ({ atMs }: Rejection): number => atMs + PAUSE.firstMs;

function faultsOf(streaks: readonly Streak[], nowMs: number): DeviceFaults | undefined {
  const pauses = streaks.flatMap(({ pause }) => pause ?? []);
  // Returns the sizes, or the frameworks, that were rejected often enough, and at least once lately.
  const repeated = (field: 'size' | 'framework') =>
    streaks
      .flatMap(({ rejections }) => [...Map.groupBy(rejections, (rejection) => rejection[field])])
      .filter(([, equal]) => equal.length >= REJECTIONS_IN_A_ROW)
      .filter(([, equal]) => equal.some(({ atMs }) => nowMs < atMs + PAUSE.firstMs))
      .map(([value]) => value);
  const rejectedSizes = repeated('size');
  if (pauses.length + rejectedSizes.length === 0) return undefined;
  const paused = pauses.filter((pause) => nowMs < endOf(pause));
  return {
    paused,
    onTrial: pauses.filter((pause) => !paused.includes(pause)),
    rejectedSizes,
    rejectedFrameworks: repeated('framework'),
  };
}

const hasDevices = (pod: Pod): boolean => !isEmpty(devicesIn(podRequests(pod)));

const isPlacedByMezzo = (pod: Pod): boolean =>
  pod.guest ? pod.guest.admittedAtMs !== undefined : isCreatedByMezzo(pod);

/**
 * Returns a key that is equal for Pods that ask for the same devices in each container, on the same
 * kind of node. If one kubelet accepts such a Pod, the request is valid for all those nodes.
 */
function requestOf({ spec }: Pod, node: Node): string {
  const sizes = [...(spec.initContainers ?? []), ...spec.containers].map(({ resources }) =>
    sizeKey(devicesIn(resourcesFromKube({ ...resources?.limits, ...resources?.requests }))),
  );
  return JSON.stringify([
    sizes.filter(Boolean),
    sizeKey(devicesIn(resourcesFromKube(node.status?.capacity))),
    node.metadata.labels?.['node.kubernetes.io/instance-type'],
    node.status?.pool?.name,
  ]);
}
