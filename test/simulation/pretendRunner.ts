import type { Plan } from '../../common/model/processes/plan.ts';
import { type Playback, play } from '../../common/model/processes/play.ts';
import { exitCodeOf, rowsOf, terminationMessage } from '../../common/model/processes/report.ts';
import { PLAN_VARIABLE } from '../../common/model/processes/runnerLayout.ts';
import { formatRows } from '../../common/model/processes/runnerLog.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { PodStep } from '../support/kubelets/kubelets.ts';

/** Plays a Pod's plan with the real planner. Each command is `[seconds, exit code]`. */
function played(pod: Pod, stopAtMs?: number, untilMs = 3_600_000): Playback | undefined {
  const plan = pod.spec.containers[0]?.env?.find(({ name }) => name === PLAN_VARIABLE)?.value;
  if (plan === undefined) return undefined;
  return play(JSON.parse(plan) as Plan, {
    run: ({ command: [seconds, exitCode = 0] }) => ({
      durationMs: Number(seconds) * 1000,
      exitCode: Number(exitCode),
    }),
    stopAtMs,
    untilMs,
  });
}

/** Returns the life of a Pod with processes. Exit code 137 stands for the OOM kill of its container. */
export function runnerSteps(pod: Pod): readonly PodStep[] | undefined {
  const playback = played(pod);
  if (playback === undefined) return undefined;
  const { state, atMs: afterMs } = playback;
  const message = terminationMessage(state, () => []);
  const probed = pod.spec.containers[0]?.readinessProbe ? probeSteps(playback) : [];
  if (state.phase.kind === 'ended')
    return [...probed, { afterMs, exitCode: exitCodeOf(state), message }];
  const isKilled = state.plan.processes.some(({ command }) => command[1] === '137');
  return isKilled ? [{ afterMs: 1_000, exitCode: 137, reason: 'OOMKilled', message }] : probed;
}

function probeSteps({ state, effects, readiness }: Playback): readonly PodStep[] {
  const final = effects.find((effect) => effect.kind === 'start' && effect.spec.final);
  const changes = state.plan.judgesHealth
    ? [{ atMs: 0, isReady: false }, ...readiness]
    : [{ atMs: 0, isReady: true }, ...(final ? [{ atMs: final.atMs, isReady: false }] : [])];
  return changes.map(({ atMs, isReady }) => ({ afterMs: atMs, ready: isReady }));
}

/** Returns how long a Pod with processes takes to stop, within its grace period. */
export function runnerStopMs(pod: Pod, nowMs: number): number | undefined {
  const ageMs = nowMs - Date.parse(pod.metadata.creationTimestamp ?? '');
  const playback = played(pod, ageMs);
  const graceMs = (pod.metadata.deletionGracePeriodSeconds ?? 0) * 1000;
  return playback && Math.min(Math.max(0, playback.atMs - ageMs), graceMs);
}

/** Returns the runner's lines in the log of a Pod. */
export function runnerLog(pod: Pod, nowMs: number): readonly string[] {
  const bornMs = Date.parse(pod.metadata.creationTimestamp ?? '');
  const playback = played(pod, undefined, nowMs - bornMs);
  return (playback ? rowsOf(playback.state) : []).map((row) =>
    formatRows([
      {
        ...row,
        ...(row.startedMs !== undefined && { startedMs: bornMs + row.startedMs }),
        ...(row.endedMs !== undefined && { endedMs: bornMs + row.endedMs }),
      },
    ]),
  );
}
