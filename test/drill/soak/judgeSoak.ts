import { atMost, type Finding, none } from '../drill.ts';
import { judgeMemory } from './judgeMemory.ts';
import {
  aboveLimit,
  countPods,
  crashes,
  doubled,
  isVictim,
  needlessVictims,
  partialGangs,
  repeated,
  stopped,
  unavailable,
  wrongCronRuns,
} from './judgeSafety.ts';
import {
  ALLOWED_SECONDS,
  late,
  MAX_WAIT_SECONDS,
  outstanding,
  secondsOf,
  unexcusedSeconds,
  waitsOf,
} from './judgeWaits.ts';
import { type History, ofKind } from './observation.ts';

/** In a shorter soak, no leader lives long enough. */
export const MEMORY_FROM_MINUTES = 30;

/** These judges can be asked at any time during a soak. */
const JUDGES = {
  'tasks that ran in two Pods at once': doubled,
  'batch jobs with a repeated task': repeated,
  'tasks stopped without a cause': stopped,
  'services with two instances down': unavailable,
  'limits exceeded': aboveLimit,
  'gangs started without room for all': partialGangs,
  'victims without need': needlessVictims,
  'cron runs repeated or early': wrongCronRuns,
  'work that was late': late,
  'programs that crashed': crashes,
} as const;

export const violationsOf = (history: History) =>
  Object.entries(JUDGES).map(([what, judge]) => ({ what, found: [...new Set(judge(history))] }));

/** A soak in which one of these did not happen has not tried all promises. */
function coverage({ log, states }: History): Finding[] {
  const all = [...states.values()].flat();
  const succeeded = (role: string): number =>
    countPods(all.filter((pod) => pod.role === role && pod.phase === 'Succeeded'));
  const kills = (fault: string): number =>
    ofKind(log, 'killed').filter((seen) => seen.fault === fault).length;
  return Object.entries({
    'kills of the operator': kills('operator'),
    'kills of the API server': kills('apiServer'),
    'kills of a node agent and its actuator': kills('agent'),
    'kills of a kubelet': kills('kubelet'),
    Pods: countPods(all),
    'Pods of rolling updates': countPods(all.filter(({ version }) => version > 0)),
    'victims of preemption': countPods(all.filter(isVictim)),
    'gang members that succeeded': succeeded('research'),
    'admitted Pods that succeeded': succeeded('guests'),
    'cron runs that succeeded': succeeded('cron'),
    'borrowers of CPU that succeeded': succeeded('borrowers'),
  }).map(([what, count]) => ({
    what,
    seen: String(count),
    right: 'at least 1',
    isRight: count > 0,
  }));
}

/** The verdict on a soak that has ended. */
export function judgeSoak(history: History): Finding[] {
  const { log, nowMs } = history;
  const minutes = (nowMs - (ofKind(log, 'begin')[0]?.atMs ?? nowMs)) / 60_000;
  const measured = minutes < MEMORY_FROM_MINUTES ? [] : ['operator', 'agent-1', 'actuator-1'];
  const waits = waitsOf(history);
  const longest = Math.max(0, ...waits.map((wait) => secondsOf(wait, nowMs)));
  const besideOutages = Object.entries(ALLOWED_SECONDS).map(([kind, allowed]) => {
    const seconds = waits
      .filter((wait) => wait.kind === kind)
      .map((wait) => unexcusedSeconds(history, wait));
    return atMost(`longest time ${kind}, beside outages`, Math.max(0, ...seconds), allowed, 's');
  });
  return [
    ...coverage(history),
    ...violationsOf(history).map(({ what, found }) => none(what, found)),
    none('work that was lost', outstanding(history)),
    atMost('longest time from due to done', longest, MAX_WAIT_SECONDS, 's'),
    ...besideOutages,
    ...measured.map((program) => judgeMemory(log, program)),
  ];
}
