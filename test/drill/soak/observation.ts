// What a soak records. The judges read nothing else, and none of it is a status or sum of Mezzo's.

export interface PodFacts {
  readonly uid: string;
  readonly name: string;
  readonly job: string;
  /** Absent for the Pods of other controllers. */
  readonly instance: string | undefined;
  readonly role: string;
  /** Absent until the Pod is bound. */
  readonly node: string | undefined;
  readonly version: number;
  /** The CPU request, from the Pod's release to its end, and otherwise 0. */
  readonly heldMillis: number;
  readonly phase: string;
  readonly isDeleted: boolean;
  readonly isEvicted: boolean;
  readonly restarts: number;
  /** True if the runtime reports that it could not start the container. */
  readonly hasStartError: boolean;
}

/** What a user asked for. */
export interface Order {
  readonly job: string;
  readonly role: string;
  readonly count: number;
  readonly cpuMillis: number;
  /** Only services have one. They must run this version or a later one; other jobs must succeed. */
  readonly version?: number;
}

export type Fault = 'operator' | 'apiServer' | 'agent' | 'kubelet';

export type Fact =
  | { readonly kind: 'list'; readonly pods: readonly PodFacts[] }
  | { readonly kind: 'pod' | 'gone'; readonly pod: PodFacts }
  | { readonly kind: 'order'; readonly order: Order }
  /** `node` is the node on which a kubelet or a node agent is killed. */
  | { readonly kind: 'killed'; readonly fault: Fault; readonly node: string }
  | { readonly kind: 'restarted'; readonly fault: Fault }
  | { readonly kind: 'exit'; readonly program: string; readonly outcome: string }
  | {
      readonly kind: 'memory';
      readonly program: string;
      readonly pid: number;
      readonly rssBytes: number;
      /** The part of `rssBytes` that is known to be compiled code. */
      readonly codeBytes?: number;
    }
  /** The CronJobs exist, and the first step begins; the last step has ended. */
  | { readonly kind: 'begin' | 'end' };

export type Observation = Fact & { readonly atMs: number };
export type Log = readonly Observation[];

export const ofKind = <K extends Fact['kind']>(log: Log, kind: K) =>
  log.filter((seen): seen is Observation & { kind: K } => seen.kind === kind);

/** All Pods after a change. `changed` also has the last state of a Pod that is gone. */
export interface Moment {
  readonly atMs: number;
  readonly pods: readonly PodFacts[];
  readonly changed: readonly PodFacts[];
}

export interface History {
  readonly log: Log;
  readonly moments: readonly Moment[];
  /** For each job, every state of its Pods, oldest first. */
  readonly states: ReadonlyMap<string, readonly (PodFacts & { readonly atMs: number })[]>;
  readonly nowMs: number;
}

export function historyOf(log: Log): History {
  const moments: Moment[] = [];
  for (const seen of log) {
    const { atMs } = seen;
    if (seen.kind === 'list') moments.push({ atMs, pods: seen.pods, changed: seen.pods });
    if (seen.kind !== 'pod' && seen.kind !== 'gone') continue;
    const others = (moments.at(-1)?.pods ?? []).filter(({ uid }) => uid !== seen.pod.uid);
    moments.push({
      atMs,
      pods: seen.kind === 'pod' ? [...others, seen.pod] : others,
      changed: [seen.pod],
    });
  }
  const states = moments.flatMap(({ atMs, changed }) => changed.map((pod) => ({ ...pod, atMs })));
  return {
    log,
    moments,
    states: Map.groupBy(states, ({ job }) => job),
    nowMs: log.at(-1)?.atMs ?? 0,
  };
}
