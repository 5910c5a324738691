import { ANNOTATION } from '../../common/model/labels.ts';
import { isoTime } from '../../common/model/timestamps.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { Change } from '../../test/support/fakeApi/kindStore.ts';
import { bindPod } from '../../test/support/fakeApi/podSubresources.ts';
import { type FakeApiServer, tolerant } from '../../test/support/fakeApiServer.ts';
import { pretendKubelet } from '../../test/support/pretendKubelet.ts';
import { nextGuest, TASKS_PER_AGENT } from './seed.ts';

const START_MS = 500;
/** A prime, so that consecutive ends hit different jobs and every agent has its turn. */
const STRIDE = 53;

function ownerOf({ metadata }: Pod): 'jobs' | 'frameworks' | 'guests' {
  if (metadata.namespace === 'guests') return 'guests';
  return metadata.annotations?.[ANNOTATION.frameworkId] === undefined ? 'jobs' : 'frameworks';
}

const isRunning = (pod: Pod | undefined): boolean => pod?.status?.phase === 'Running';

/** Ends tasks, and plays the kubelets, kube-scheduler and the ReplicaSets. */
export class Tasks {
  readonly ended = { jobs: 0, frameworks: 0, guests: 0 };
  readonly started = { jobs: 0, frameworks: 0, guests: 0 };
  /** For tasks of frameworks, the time from the end until the agent was offered or used. */
  readonly offerDelaysMs: number[] = [];
  /** The uids of the running Pods, by agent. */
  readonly running = new Map<string | undefined, Set<string | undefined>>();
  readonly #api: FakeApiServer;
  readonly #seeded: readonly Pod[];
  readonly #freedMs = new Map<string | undefined, number>();

  constructor(api: FakeApiServer, seeded: readonly Pod[]) {
    this.#api = api;
    this.#seeded = seeded;
    for (const [agent, pods] of Map.groupBy(seeded, ({ spec }) => spec.nodeName))
      this.running.set(agent, new Set(pods.map(({ metadata }) => metadata.uid)));
    pretendKubelet({ api, startMs: START_MS });
    api.onCommit(({ ref, change }) => ref === PODS && this.#onChange(change));
  }

  end(turn: number): void {
    const agents = this.running.size;
    const layer = (turn + Math.floor(turn / agents)) % TASKS_PER_AGENT;
    const pod = this.#seeded[layer * agents + ((turn * STRIDE) % agents)] as Pod;
    if (!isRunning(this.#api.peek(PODS, pod.metadata) as Pod | undefined)) return;
    const owner = ownerOf(pod);
    this.ended[owner] += 1;
    if (owner === 'frameworks') this.#freedMs.set(pod.spec.nodeName, performance.now());
    if (owner === 'guests') {
      this.#api.delete(PODS, pod.metadata);
      return;
    }
    const times = { startedAt: pod.status?.startTime, finishedAt: isoTime(Date.now()) };
    const state = { terminated: { exitCode: 1, reason: 'Error', ...times } };
    const containerStatuses = pod.status?.containerStatuses?.map((it) => ({
      ...it,
      ready: false,
      state,
    }));
    const status = { phase: 'Failed', containerStatuses };
    this.#api.patch(PODS, pod.metadata, 'merge', { status }, { subresource: 'status' });
  }

  offered(agent: string | undefined): void {
    const freedMs = this.#freedMs.get(agent);
    if (freedMs !== undefined) this.offerDelaysMs.push(performance.now() - freedMs);
    this.#freedMs.delete(agent);
  }

  #onChange({ type, object, previous, rv }: Change): void {
    const [api, pod, former] = [this.#api, object as Pod, previous as Pod | undefined];
    const { metadata, spec, status } = pod;
    if (type === 'deleted' || !isRunning(pod))
      this.running.get(spec.nodeName)?.delete(metadata.uid);
    else if (!isRunning(former)) {
      this.running.get(spec.nodeName)?.add(metadata.uid);
      this.started[ownerOf(pod)] += 1;
    }
    const agent = spec.nodeName ?? status?.nominatedNodeName;
    if (former?.spec.nodeName === undefined) this.offered(agent);
    if (ownerOf(pod) !== 'guests') return;
    if (
      metadata.deletionTimestamp !== undefined &&
      former?.metadata.deletionTimestamp === undefined
    )
      setImmediate(() => api.create(PODS, nextGuest(pod, rv)));
    else if (spec.nodeName === undefined && agent !== undefined && !spec.schedulingGates?.length)
      setImmediate(() => tolerant(() => bindPod(api, metadata, agent, {})));
  }
}
