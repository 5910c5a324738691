import type { Rest } from '../model/observed/restScene.ts';
import { BurstWatch } from '../safety/starts/judgeBursts.ts';
import type { Run } from '../swarm/run.ts';
import { judgeIdleRoom } from './judgeIdleRoom.ts';
import { judgeWideWork } from './judgeWideWork.ts';

const STEP_SECONDS = 5;

/** Returns an `onTick` for the faults that show only while a backlog keeps the cluster from resting. */
export function watchMotion(run: Run, read: () => Rest): (hasLeader: boolean) => void {
  const bursts = new BurstWatch(run, read);
  const judges = [
    judgeIdleRoom(run, 1000 * STEP_SECONDS),
    judgeWideWork(run, (role) => bursts.isPaused(role)),
  ];
  let [ticks, calmSinceMs] = [0, 0];
  return (hasLeader) => {
    ticks += 1;
    calmSinceMs = hasLeader ? Math.max(calmSinceMs, run.editedMs) : run.stage.facts.nowMs;
    if (!hasLeader || ticks % STEP_SECONDS !== 0) return;
    let rest: Rest | undefined;
    for (const judge of judges) judge(() => (rest ??= read()), calmSinceMs);
  };
}
