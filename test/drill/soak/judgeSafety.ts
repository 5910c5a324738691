// What must never happen. Each judge returns its violations, and may repeat one.
import { type History, ofKind, type PodFacts } from './observation.ts';
import { isInterruptedStart, isLiveOn, leaseLosses, outagesOf, podsBetween } from './outages.ts';
import { CRON_JOBS, LIMIT_MILLIS, UNTOUCHED } from './workload.ts';

/** Mezzo stops waiting for a victim 15 s after its grace of 2 s. Pods' times are whole seconds. */
const STUCK_MS = 15_000;
/** Room that comes free this shortly before an eviction may be too late to prevent it. */
const DECISION_MS = 3_000;
const LIMITS = new Map<string, number>(Object.entries(LIMIT_MILLIS));

const heldBy = (role: string, pods: readonly PodFacts[]): number =>
  pods.reduce((sum, pod) => sum + (pod.role === role ? pod.heldMillis : 0), 0);
export const countPods = (states: readonly PodFacts[] = []): number =>
  new Set(states.map(({ uid }) => uid)).size;

/** A terminating Pod counts, since its process may still work. */
export const doubled = ({ moments }: History): string[] =>
  moments.flatMap(({ pods }) =>
    pods
      .filter(({ phase, instance }) => phase === 'Running' && instance !== undefined)
      .map(({ job, instance }) => `${job}#${instance}`)
      .filter((task, index, tasks) => tasks.indexOf(task) < index),
  );

/** Counts a job's Pods without those whose start a killed kubelet interrupted. */
function countRuns({ log, states }: History, job: string, untilMs = Infinity): number {
  const seen = states.get(job)?.filter(({ atMs }) => atMs <= untilMs) ?? [];
  const lives = Map.groupBy(seen, ({ uid }) => uid);
  return [...lives.values()].filter((life) => !isInterruptedStart(log, life)).length;
}

/** No batch task fails, and only borrowers may be evicted, so each runs exactly once. */
export const repeated = (history: History): string[] =>
  ofKind(history.log, 'order')
    .map(({ order }) => order)
    .filter(({ version, role }) => version === undefined && role !== 'borrowers')
    .filter(({ job, count }) => countRuns(history, job) > count)
    .map(({ job }) => job);

export function stopped({ states, moments }: History): string[] {
  const present = new Set(moments.at(-1)?.pods.map(({ uid }) => uid));
  return UNTOUCHED.flatMap((job) => states.get(job) ?? [])
    .filter(
      ({ uid, isDeleted, restarts, phase }) =>
        !present.has(uid) || isDeleted || restarts > 0 || !['Pending', 'Running'].includes(phase),
    )
    .map(({ name }) => name);
}

export const servingPods = (pods: readonly PodFacts[], job: string): PodFacts[] =>
  pods.filter((pod) => pod.job === job && pod.phase === 'Running' && !pod.isDeleted);

/**
 * An update stops one instance at a time, and only the fillers may be preempted. An instance does
 * not count while the kubelet of its Pod is down or recovers.
 */
export function unavailable(history: History): string[] {
  const { log, moments } = history;
  const kubeletOutages = outagesOf(log).filter(({ fault }) => fault === 'kubelet');
  const touchedInstances = (job: string, atMs: number) =>
    kubeletOutages
      .filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs <= untilMs)
      .flatMap(({ node, fromMs }) =>
        podsBetween(history, fromMs, atMs)
          .flat()
          .filter((pod) => pod.job === job && isLiveOn(pod, node)),
      )
      .map(({ instance }) => instance);
  return ofKind(log, 'order').flatMap(({ order: { job, count, version } }) => {
    if (version !== 0 || job === 'filler') return [];
    // Only the moment of a loss is judged here. `late` judges how long the replacement takes.
    return moments.flatMap(({ atMs, pods }, index) => {
      const serving = servingPods(pods, job).map(({ instance }) => instance);
      const before = servingPods(moments[index - 1]?.pods ?? [], job);
      if (serving.length >= Math.min(before.length, count - 1)) return [];
      const counted = new Set([...serving, ...touchedInstances(job, atMs)]);
      return counted.size >= count - 1 ? [] : [`${job} had ${serving.length} of ${count}`];
    });
  });
}

export const aboveLimit = ({ moments }: History): string[] =>
  moments.flatMap(({ pods }) =>
    [...LIMITS]
      .filter(([role, limit]) => heldBy(role, pods) > limit)
      .map(([role]) => `${role} held ${heldBy(role, pods)}m`),
  );

/** Gangs whose first Pod was created while their role had no room for all members. */
export const partialGangs = ({ log, moments }: History): string[] =>
  ofKind(log, 'order').flatMap(({ order: { job, role, count, cpuMillis } }) => {
    if (!job.startsWith('gang-')) return [];
    const first = moments.find(({ changed }) => changed.some((pod) => pod.job === job));
    const others = first?.pods.filter((pod) => pod.job !== job) ?? [];
    return heldBy(role, others) + count * cpuMillis > (LIMITS.get(role) ?? Infinity) ? [job] : [];
  });

/** Nobody updates the fillers, so their deletion is a preemption too. */
export const isVictim = ({ job, role, isEvicted, isDeleted }: PodFacts): boolean =>
  role !== 'borrowers' && (isEvicted || (job === 'filler' && isDeleted));

/** A victim is needed if it is a filler, and the waiting urgent jobs do not fit beside it. */
export function needlessVictims(history: History): string[] {
  const { log, moments } = history;
  const orders = ofKind(log, 'order');
  const fillerMillis = orders.find(({ order }) => order.job === 'filler')?.order.cpuMillis ?? 0;
  const waitingMillis = (nowMs: number): number =>
    orders
      .filter(({ atMs, order }) => atMs <= nowMs && order.job.startsWith('urgent-'))
      .filter(({ order }) => countRuns(history, order.job, nowMs) === 0)
      .reduce((sum, { order }) => sum + order.count * order.cpuMillis, 0);
  const evictedAtMs = new Map<string, number>();
  const wasNeeded = (victim: PodFacts, index: number, nowMs: number): boolean => {
    const stays = ({ uid }: PodFacts): boolean =>
      uid !== victim.uid && nowMs - (evictedAtMs.get(uid) ?? -Infinity) >= STUCK_MS;
    // Each state is judged as it was when the next change ended it.
    return moments.slice(0, index).some(({ pods }, earlier) => {
      const untilMs = moments[earlier + 1]?.atMs ?? nowMs;
      return (
        untilMs >= nowMs - DECISION_MS &&
        heldBy('lab', pods.filter(stays)) + fillerMillis + waitingMillis(untilMs) > LIMIT_MILLIS.lab
      );
    });
  };
  return moments.flatMap(({ atMs, changed }, index) =>
    changed.filter(isVictim).flatMap((victim) => {
      if (evictedAtMs.has(victim.uid)) return [];
      evictedAtMs.set(victim.uid, atMs);
      return victim.job === 'filler' && wasNeeded(victim, index, atMs) ? [] : [victim.name];
    }),
  );
}

/** A run is named after its CronJob and its scheduled minute. */
export const wrongCronRuns = (history: History): string[] =>
  [...history.states].flatMap(([run, seen]) => {
    const [first] = seen;
    if (first?.role !== 'cron') return [];
    if (countRuns(history, run) > 1) return [`${run} ran twice`];
    const [job, minute] = run.split('-');
    const parentEnd = history.states
      .get(`${CRON_JOBS[0]}-${minute}`)
      ?.find(({ phase }) => phase === 'Succeeded');
    const dueMs = job === CRON_JOBS[0] ? Number(minute) * 60_000 : (parentEnd?.atMs ?? Infinity);
    return first.atMs < dueMs ? [`${run} ran early`] : [];
  });

export function crashes({ log }: History): string[] {
  const excused = new Set(leaseLosses(log));
  return ofKind(log, 'exit')
    .filter((exit) => !excused.has(exit))
    .map(
      ({ program, outcome, atMs }) => `${program} (${outcome}) at ${new Date(atMs).toISOString()}`,
    );
}
