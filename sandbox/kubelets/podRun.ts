import { PODS } from '../../common/schema/kubeKinds.ts';
import type { ContainerState, Pod } from '../../common/schema/kubeObjects.ts';
import { type MemoryApiServer, tolerant } from '../fakeApi/memoryApiServer.ts';
import { timestamp } from '../fakeApi/objectRules.ts';

export interface Exit {
  readonly exitCode: number;
  /** The termination reason of the container. `podReason` is the reason of the whole Pod. */
  readonly reason?: string;
  readonly podReason?: string;
  /** The last output of the container. */
  readonly message?: string;
}

/** An event in a Pod's life that changes its status. */
export type PodEvent =
  /** The containers run. By default they have passed their startup probe only if they are ready. */
  | { readonly ready: boolean; readonly started?: boolean }
  /** The container cannot start, for this reason. */
  | { readonly waiting: string; readonly message: string }
  /** The first container exits with this code. The others run until the Pod is stopped. */
  | { readonly firstExits: number }
  /** The kubelet rejects the Pod. */
  | { readonly refused: string; readonly message?: string }
  | Exit
  /** The first init container, or else the first container, enters a crash loop. The Pod does not terminate. */
  | { readonly crashLoop: { readonly exitCode: number; readonly message: string } };

interface Report {
  readonly phase: 'Pending' | 'Running' | 'Succeeded' | 'Failed';
  /** The state of the containers, if they exist yet. */
  readonly state?: ContainerState;
  readonly ready?: boolean;
  readonly started?: boolean;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

const CRASH_LOOP = { reason: 'CrashLoopBackOff', message: 'back-off restarting it' };

export const gatesOf = (pod: Pod | undefined): readonly string[] =>
  pod?.spec.readinessGates?.map(({ conditionType }) => conditionType) ?? [];

export const isTrue = (pod: Pod | undefined, condition: string): boolean =>
  pod?.status?.conditions?.find(({ type }) => type === condition)?.status === 'True';

/** Writes the status of one Pod as its kubelet does. It writes nothing once the Pod has ended. */
export class PodRun {
  readonly node: string;
  /** The number of times that the containers have crashed and were left to restart in place. */
  crashes = 0;
  readonly #api: MemoryApiServer;
  readonly #key: { readonly name: string; readonly namespace: string };
  readonly #uid: string;
  readonly #skewMs: number;
  #imageIds: readonly (string | undefined)[] = [];
  #startTime: string | undefined;
  #startedAt: string | undefined;
  #restartCount = 0;
  #lastState: ContainerState | undefined;
  /** The state of the first container, once it has ended before the others. */
  #first: ContainerState | undefined;

  /** `skewMs` is the offset of the node's clock. */
  constructor(api: MemoryApiServer, { metadata, spec }: Pod, skewMs: number) {
    this.#api = api;
    this.#key = { name: metadata.name, namespace: metadata.namespace ?? '' };
    this.#uid = metadata.uid ?? '';
    this.#skewMs = skewMs;
    this.node = spec.nodeName ?? '';
  }

  /** The stored Pod, unless it has ended or is gone. */
  get livePod(): Pod | undefined {
    const pod = this.#api.peek(PODS, this.#key) as Pod | undefined;
    const isOver = /Succeeded|Failed/.test(pod?.status?.phase ?? '');
    return pod?.metadata.uid === this.#uid && !isOver ? pod : undefined;
  }

  get hasFirstExited(): boolean {
    return this.#first !== undefined;
  }

  /** True if a readiness gate has changed, and the condition Ready does not show it yet. */
  get lagsBehindGates(): boolean {
    const pod = this.livePod;
    const gates = gatesOf(pod);
    const isDue = ['ContainersReady', ...gates].every((type) => isTrue(pod, type));
    return gates.length > 0 && isDue !== isTrue(pod, 'Ready');
  }

  followGates(): void {
    if (this.lagsBehindGates)
      this.#patch({ conditions: this.#conditions(isTrue(this.livePod, 'ContainersReady')) });
  }

  /** Notes that the containers start now, from these images. The next event reports it. */
  begin(imageIds: readonly (string | undefined)[]): void {
    this.#imageIds = imageIds;
    this.#startedAt = this.#now();
    this.#startTime ??= this.#startedAt;
    this.#restartCount = this.crashes;
  }

  take(event: PodEvent): void {
    if ('ready' in event) {
      const { ready, started = ready } = event;
      const state = { running: { startedAt: this.#startedAt ?? this.#now() } };
      this.#report({ phase: 'Running', state, ready, started });
    } else if ('exitCode' in event) {
      const phase = event.exitCode === 0 ? 'Succeeded' : 'Failed';
      this.#report({ phase, state: this.#terminated(event), reason: event.podReason });
    } else if ('firstExits' in event) {
      this.#first = this.#terminated({ exitCode: event.firstExits });
      this.take({ ready: false });
    } else if ('crashLoop' in event) this.#enterCrashLoop(event.crashLoop);
    else if ('refused' in event)
      this.#report({ phase: 'Failed', reason: event.refused, message: event.message });
    else {
      const state = { waiting: { reason: event.waiting, message: event.message } };
      this.#report({ phase: 'Pending', state });
    }
  }

  /** Reports that the containers have crashed, and wait for their restart. */
  backOff(exitCode: number): void {
    this.crashes += 1;
    this.#lastState = this.#terminated({ exitCode });
    this.#report({ phase: 'Running', state: { waiting: CRASH_LOOP } });
  }

  /** Deletes the Pod object, as a kubelet does when the containers of a deleted Pod have ended. */
  remove(): void {
    const options = { uid: this.#uid, gracePeriodSeconds: 0, by: `kubelet ${this.node}` };
    tolerant(() => this.#api.delete(PODS, this.#key, options));
  }

  #now(): string {
    return timestamp(this.#api.clock.nowMs() + this.#skewMs);
  }

  #terminated({ exitCode, message, reason }: Exit): ContainerState {
    const finishedAt = this.#now();
    const terminated = {
      exitCode,
      reason: reason ?? (exitCode === 0 ? 'Completed' : 'Error'),
      ...(this.#startedAt && { startedAt: this.#startedAt }),
      finishedAt,
      ...(message && { message }),
    };
    return { terminated };
  }

  #enterCrashLoop(exit: Exit): void {
    const { initContainers: [init] = [], containers: [main] = [] } = this.livePod?.spec ?? {};
    const crashed = {
      name: init?.name ?? main?.name ?? '',
      ready: false,
      restartCount: 0,
      state: { waiting: CRASH_LOOP },
      lastState: this.#terminated({ ...exit, reason: 'Error' }),
    };
    const state = { waiting: { reason: 'PodInitializing' } };
    this.#report({ phase: init === undefined ? 'Running' : 'Pending', state });
    this.#patch(
      init === undefined
        ? { initContainerStatuses: [], containerStatuses: [crashed] }
        : { initContainerStatuses: [crashed] },
    );
  }

  #report({ phase, state, ready = false, started = false, reason, message }: Report): void {
    const pod = this.livePod;
    const containers = state === undefined ? [] : (pod?.spec.containers ?? []);
    this.#patch({
      phase,
      ...(reason && { reason }),
      ...(message && { message }),
      podIP: '10.1.0.5',
      ...(this.#startTime && { startTime: this.#startTime }),
      conditions: this.#conditions(ready),
      containerStatuses: containers.map(({ name }, index) => ({
        name,
        ready,
        started,
        restartCount: this.#restartCount,
        state: (index === 0 ? this.#first : undefined) ?? state,
        ...(this.#lastState && { lastState: this.#lastState }),
        imageID: this.#imageIds[index],
      })),
    });
  }

  /** Returns the Pod's conditions. Those that other controllers own are kept. */
  #conditions(areContainersReady: boolean): readonly object[] {
    const pod = this.livePod;
    const stored = pod?.status?.conditions ?? [];
    const condition = (type: string, holds: boolean): object => {
      const status = holds ? 'True' : 'False';
      const same = stored.find((other) => other.type === type && other.status === status);
      return same ?? { type, status, lastTransitionTime: this.#now() };
    };
    const gates = gatesOf(pod);
    const containers = condition('ContainersReady', areContainersReady);
    const isReady = areContainersReady && gates.every((gate) => isTrue(pod, gate));
    return [
      containers,
      gates.length === 0 ? { ...containers, type: 'Ready' } : condition('Ready', isReady),
      ...stored.filter(({ type }) => type === 'DisruptionTarget' || gates.includes(type)),
    ];
  }

  #patch(status: object): void {
    if (this.livePod === undefined) return;
    const options = { subresource: 'status', by: `kubelet ${this.node}` } as const;
    tolerant(() => this.#api.patch(PODS, this.#key, 'merge', { status }, options));
  }
}
