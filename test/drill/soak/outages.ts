// Allowances come only from the outages in the record, and only for the work that they touched.
import { type Fault, type History, type Log, ofKind, type PodFacts } from './observation.ts';
import { LIMIT_MILLIS, NODE_MILLIS } from './workload.ts';

/** How long an outage still counts after its process was started again. */
const RECOVERY_MS = {
  /** The old lease expires after 15 s (`--lease-seconds`), and a standby asks every 2 to 3 s. */
  operator: 18_000,
  /** Mezzo's programs must have reconnected by then. For kubelets see `MAX_WATCH_BACK_OFF_MS`. */
  apiServer: 30_000,
  /** A node agent reports every few seconds, and the next report ends `AgentSuspect`. */
  agent: 10_000,
  /** A kubelet posts its node's status every 10 s. */
  kubelet: 10_000,
} as const satisfies Record<Fault, number>;

/** Source: client-go, `tools/cache/reflector.go`: 30 s, and a jitter of as much again. */
const MAX_WATCH_BACK_OFF_MS = 60_000;

/** The outcome of an operator that lost its lease: see `operator/src/main.ts`. */
const LEASE_LOST = 'code 3';
/** A leader steps down 10 s after the start of its last renewal, which may be 2 s old and slow. */
const MIN_LEASE_LOSS_MS = 5_000;

export interface OutagePeriod {
  readonly fault: Fault;
  /** The node whose kubelet or node agent was killed. */
  readonly node: string | undefined;
  readonly fromMs: number;
  /** The end of the recovery, or infinity while the process is down. */
  readonly untilMs: number;
}

/** The tasks that a wait is about. */
export interface Work {
  /** The job, and the job that it follows, if any. */
  readonly jobs: readonly string[];
  readonly role: string;
  /** The request of all tasks together. */
  readonly cpuMillis: number;
}

const killPeriods = (log: Log): OutagePeriod[] =>
  ofKind(log, 'killed').map(({ fault, node, atMs }) => {
    const restart = ofKind(log, 'restarted').find(
      (seen) => seen.fault === fault && seen.atMs >= atMs,
    );
    return { fault, node, fromMs: atMs, untilMs: (restart?.atMs ?? Infinity) + RECOVERY_MS[fault] };
  });

/** The exits that are by design: a leader that cannot reach the API server exits, once an outage. */
export const leaseLosses = (log: Log) =>
  killPeriods(log)
    .filter(({ fault }) => fault === 'apiServer')
    .flatMap(
      ({ fromMs, untilMs }) =>
        ofKind(log, 'exit').find(
          ({ program, outcome, atMs }) =>
            program === 'operator' &&
            outcome === LEASE_LOST &&
            atMs >= fromMs + MIN_LEASE_LOSS_MS &&
            atMs <= untilMs,
        ) ?? [],
    );

/** The kills and the losses of the lease, sorted by their start. */
export const outagesOf = (log: Log): OutagePeriod[] =>
  [
    ...killPeriods(log),
    ...leaseLosses(log).map(({ atMs }) => ({
      fault: 'operator' as const,
      node: undefined,
      fromMs: atMs,
      untilMs: atMs + RECOVERY_MS.operator,
    })),
  ].toSorted((a, b) => a.fromMs - b.fromMs);

/** Every set of Pods that existed between the two times. */
export const podsBetween = (
  { moments }: History,
  fromMs: number,
  untilMs: number,
): (readonly PodFacts[])[] =>
  moments
    .filter(({ atMs }, index) => atMs <= untilMs && (moments[index + 1]?.atMs ?? Infinity) > fromMs)
    .map(({ pods }) => pods);

export const isLiveOn = (pod: PodFacts, node: string | undefined): boolean =>
  pod.node === node && ['Pending', 'Running'].includes(pod.phase);

/** True if the Pod was pending when its kubelet was killed, and then failed to start. */
export const isInterruptedStart = (log: Log, life: readonly (PodFacts & { atMs: number })[]) =>
  life.some(({ hasStartError }) => hasStartError) &&
  ofKind(log, 'killed').some(({ fault, node, atMs }) => {
    const pod = life.findLast((state) => state.atMs <= atMs);
    return fault === 'kubelet' && pod?.phase === 'Pending' && pod.node === node;
  });

/**
 * All work needs the operator and the API server. The outage of a node touches work for which the
 * other node has no room. A kubelet's outage also touches work that has a Pod on its node, or that
 * shares a limit with such a Pod.
 */
function touches(history: History, outage: OutagePeriod, work: Work): boolean {
  const { fault, node, fromMs, untilMs } = outage;
  if (fault === 'operator' || fault === 'apiServer') return true;
  const isAwaited = ({ job, role }: PodFacts): boolean =>
    work.jobs.includes(job) || (role === work.role && role in LIMIT_MILLIS);
  return podsBetween(history, fromMs, untilMs).some((pods) => {
    const elsewhereMillis = pods
      .filter((pod) => pod.node !== node && !work.jobs.includes(pod.job))
      .reduce((sum, pod) => sum + pod.heldMillis, 0);
    return (
      elsewhereMillis + work.cpuMillis > NODE_MILLIS ||
      (fault === 'kubelet' && pods.some((pod) => isAwaited(pod) && isLiveOn(pod, node)))
    );
  });
}

/** The periods in which a new Pod of the work waited for its kubelet to watch the API server again. */
function unwatchedPeriods({ log, states }: History, { jobs }: Work): OutagePeriod[] {
  const restarts = ofKind(log, 'restarted').filter(({ fault }) => fault === 'apiServer');
  const lives = Map.groupBy(
    jobs.flatMap((job) => states.get(job) ?? []),
    ({ uid }) => uid,
  );
  return [...lives.values()].flatMap(([created, reported]) =>
    created?.phase === 'Pending'
      ? restarts.map(({ fault, atMs }) => ({
          fault,
          node: undefined,
          fromMs: Math.max(created.atMs, atMs),
          untilMs: Math.min(reported?.atMs ?? Infinity, atMs + MAX_WATCH_BACK_OFF_MS),
        }))
      : [],
  );
}

/** The part of a period during which an outage touched the work. Overlapping outages count once. */
export function excusedMs(history: History, work: Work, fromMs: number, untilMs: number): number {
  let totalMs = 0;
  let countedUntilMs = fromMs;
  const outages = [...outagesOf(history.log), ...unwatchedPeriods(history, work)];
  for (const outage of outages.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const part = {
      ...outage,
      fromMs: Math.max(outage.fromMs, countedUntilMs),
      untilMs: Math.min(outage.untilMs, untilMs),
    };
    if (part.fromMs >= part.untilMs || !touches(history, part, work)) continue;
    totalMs += part.untilMs - part.fromMs;
    countedUntilMs = part.untilMs;
  }
  return totalMs;
}
