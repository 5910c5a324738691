import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { MemoryApiServer } from '../fakeApi/memoryApiServer.ts';
import { type Exit, type PodEvent, PodRun } from './podRun.ts';

/** A scripted event in a Pod's life, some time after its containers started. */
export type PodStep = { readonly afterMs: number } & (
  | PodEvent
  /** The containers exit with this code, and restart in place unless the restart policy is Never. */
  | { readonly crashes: number }
  /** The script begins again. */
  | { readonly repeats: true }
);

export interface PodProcess {
  readonly exited: Promise<number>;
  kill(): void;
}

/** How containers behave and how long everything takes. The kubelets ask when the event is due. */
export interface Workloads {
  /** If set, a kubelet decides after `afterMs` whether a Pod fits beside those that it has admitted. */
  readonly admission?: {
    readonly afterMs: () => number;
    readonly refusal: (pod: Pod, admitted: readonly Pod[]) => PodEvent | undefined;
  };
  readonly startMs: (pod: Pod) => number;
  /** Returns a real process, or a script. With an empty script a Pod is ready until it is stopped. */
  readonly lifeOf: (pod: Pod) => PodProcess | readonly PodStep[];
  /** Returns the time from a Pod's deletion to the end of its containers; undefined for never. */
  readonly stopMs: (pod: Pod, isAdmitted: boolean) => number | undefined;
  /** If true, a script ends when its Pod is deleted. */
  readonly endsScriptAtDeletion?: boolean;
  /** Returns the exit code of a container that is stopped. The default is 143. */
  readonly stopCode?: () => number;
  /** Returns the time from that exit to the removal of the Pod. By default there is none. */
  readonly removeMs?: () => number;
  /** Returns the time until a Pod with a deadline is stopped; undefined for never. */
  readonly expireMs?: (pod: Pod, hasFirstExited: boolean) => number | undefined;
  /** Returns the `imageID` that a pull of this image would currently yield. */
  readonly fetch?: ((image: string) => string | undefined) | undefined;
  /** Returns the offset of a node's clock. It affects the timestamps in Pod statuses. */
  readonly skewMs?: (node: string) => number | undefined;
}

interface Task {
  readonly uid: string;
  readonly run: PodRun;
  isAdmitted: boolean;
  isStopping: boolean;
  process?: PodProcess;
}

/** A kubelet sets the condition Ready only at its next sync after a readiness gate has changed. */
const GATE_LAG_MS = 600;
const FIRST_RESTART_MS = 500;
const CRASH_BACK_OFF_MS = 10_000;

/**
 * Simulates the kubelets of all nodes on the server's clock. Each kubelet sees the Pods of its node
 * immediately, runs them and honours their deletion. It leaves a Pod alone that already runs when
 * it first sees it. A disconnected kubelet does nothing until it reconnects.
 */
export class Kubelets {
  readonly #api: MemoryApiServer;
  readonly #workloads: Workloads;
  readonly #tasks = new Map<string, Task>();
  /** The deferred actions of each disconnected node. */
  readonly #deferred = new Map<string, (() => void)[]>();
  readonly #removed = new Set<string>();

  constructor(api: MemoryApiServer, workloads: Workloads) {
    this.#api = api;
    this.#workloads = workloads;
    api.onCommit(({ ref, change }) => {
      if (ref.plural !== PODS.plural || ref.group !== '') return;
      const pod = change.object as Pod;
      const { nodeName } = pod.spec;
      if (change.type === 'deleted') this.#tasks.delete(pod.metadata.uid ?? '');
      else if (nodeName && !this.#removed.has(nodeName)) this.#sync(pod);
    });
  }

  isUp(node: string): boolean {
    return !this.#deferred.has(node);
  }

  cutOff(node: string): void {
    if (this.isUp(node)) this.#deferred.set(node, []);
  }

  /** Reconnects a node. After a reboot its containers are dead. */
  comeBack(node: string, wasReboot: boolean): void {
    const deferred = this.#deferred.get(node);
    if (deferred === undefined || this.#removed.has(node)) return;
    this.#deferred.delete(node);
    if (wasReboot) for (const { run } of this.#tasksOn(node)) run.take({ exitCode: 137 });
    for (const act of deferred) act();
  }

  /** Removes a machine permanently. */
  remove(node: string): void {
    this.cutOff(node);
    this.#removed.add(node);
  }

  /** Lets the containers of a Pod exit now. */
  end(podUid: string, exit: Exit): void {
    this.#tasks.get(podUid)?.run.take(exit);
  }

  #tasksOn(node: string): readonly Task[] {
    return [...this.#tasks.values()].filter(({ run }) => run.node === node);
  }

  /** Acts after the delay or, if the node is disconnected, when it reconnects; never for a removed Pod. */
  #later(task: Task, delayMs: number | undefined, act: () => void): void {
    const attempt = (): void => {
      if (!this.#tasks.has(task.uid)) return;
      const deferred = this.#deferred.get(task.run.node);
      if (deferred === undefined) act();
      else deferred.push(attempt);
    };
    if (delayMs !== undefined) this.#api.clock.setTimer(delayMs, attempt);
  }

  #sync(pod: Pod): void {
    const task = this.#tasks.get(pod.metadata.uid ?? '') ?? this.#accept(pod);
    if (task.run.lagsBehindGates) this.#later(task, GATE_LAG_MS, () => task.run.followGates());
    if (pod.metadata.deletionTimestamp !== undefined) this.#stopLater(task, pod);
    else if (pod.spec.activeDeadlineSeconds !== undefined)
      this.#later(task, this.#workloads.expireMs?.(pod, task.run.hasFirstExited), () =>
        task.run.take({ exitCode: 143, podReason: 'DeadlineExceeded' }),
      );
  }

  #accept(pod: Pod): Task {
    const { admission, skewMs } = this.#workloads;
    const run = new PodRun(this.#api, pod, skewMs?.(pod.spec.nodeName ?? '') ?? 0);
    const task = { uid: pod.metadata.uid ?? '', run, isAdmitted: false, isStopping: false };
    this.#tasks.set(task.uid, task);
    if (pod.status?.phase !== 'Pending') return task;
    if (admission === undefined) this.#admit(task);
    else this.#later(task, admission.afterMs(), () => this.#admit(task));
    return task;
  }

  #admit(task: Task): void {
    const { admission, startMs } = this.#workloads;
    const pod = task.run.livePod;
    if (pod === undefined || task.isStopping) return;
    const refusal = admission?.refusal(
      pod,
      this.#tasksOn(task.run.node).flatMap(
        ({ isAdmitted, run }) => (isAdmitted && run.livePod) || [],
      ),
    );
    if (refusal !== undefined) return task.run.take(refusal);
    task.isAdmitted = true;
    this.#later(task, startMs(pod), () => this.#start(task));
  }

  #start(task: Task): void {
    const { run } = task;
    const { lifeOf, fetch } = this.#workloads;
    const pod = run.livePod;
    if (pod === undefined || task.isStopping) return;
    const life = lifeOf(pod);
    run.begin(pod.spec.containers.map(({ image }) => fetch?.(image)));
    if ('exited' in life) {
      task.process = life;
      void life.exited.then((exitCode) => run.take({ exitCode }));
    }
    const steps = 'exited' in life ? [] : life;
    const [first = { ready: true }] = steps;
    if (steps.length > 0 && 'ready' in first) run.take({ ...first, ready: false });
    else if (!('waiting' in first || 'refused' in first)) run.take({ ready: true });
    this.#play(task, steps);
  }

  #play(task: Task, steps: readonly PodStep[]): void {
    for (const step of steps)
      this.#later(task, step.afterMs, () => {
        if (task.isStopping && this.#workloads.endsScriptAtDeletion) return;
        if ('repeats' in step) this.#play(task, steps);
        else if ('crashes' in step) this.#crash(task, step.crashes);
        else task.run.take(step);
      });
  }

  #crash(task: Task, exitCode: number): void {
    const { run } = task;
    if (run.livePod?.spec.restartPolicy === 'Never') return run.take({ exitCode });
    const delayMs =
      run.crashes === 0 ? FIRST_RESTART_MS : CRASH_BACK_OFF_MS * 2 ** (run.crashes - 1);
    run.backOff(exitCode);
    this.#later(task, delayMs, () => this.#start(task));
  }

  #stopLater(task: Task, pod: Pod): void {
    if (task.isStopping) return;
    task.isStopping = true;
    const { run } = task;
    const { stopMs, stopCode, removeMs } = this.#workloads;
    const end = (): void => {
      run.take({ exitCode: stopCode?.() ?? 143 });
      if (removeMs === undefined) run.remove();
      else this.#later(task, removeMs(), () => run.remove());
    };
    this.#later(task, stopMs(pod, task.isAdmitted && run.livePod !== undefined), () => {
      task.process?.kill();
      if (task.process === undefined) end();
      else void task.process.exited.then(end);
    });
  }
}
