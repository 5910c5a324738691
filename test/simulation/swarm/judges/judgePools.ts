import type { Cases } from '../../model/cases.ts';
import { agentsIn, poolsIn } from '../../model/observed/poolScene.ts';
import { type Scene, waitingJobs } from '../../model/observed/scene.ts';
import { dueInPools } from '../../progress/due/judgeDue.ts';
import { hopeless } from '../../safety/evictions/judgeHopeless.ts';
import { judgeRanks, loops } from '../../safety/evictions/judgeLoops.ts';
import { reclaim } from '../../safety/evictions/judgePoolEvictions.ts';
import { shares } from '../../safety/reports/judgeShares.ts';
import { gangs } from '../../safety/starts/judgeGangs.ts';
import { order } from '../../safety/starts/judgePoolOrder.ts';
import { Run } from '../run.ts';
import type { Judge } from './judge.ts';
import { judgeSharing } from './judgeSharing.ts';
import type { Judges } from './referee.ts';

/** Gangs in different pools may accumulate at the same time. */
const { onState: _oneGangAtATime, ...gangsInPools } = gangs;

const judgesFor = (cases: Cases): Judges => ({
  loops: { ...loops, onDecision: judgeRanks },
  reclaim: reclaim(cases),
  due: {
    onState: (moment) => waitingJobs(moment.scene).flatMap((job) => dueInPools(moment, job, cases)),
  },
  hopeless,
  gangs: gangsInPools,
  pools: order(cases),
  shares: shares(cases),
});

function describePool(scene: Scene, pool: string): string {
  const nodes = agentsIn(scene.agents, pool).map(({ name }) => name);
  const shown = [...scene.roles].flatMap(([path, { status }]) => {
    const amounts = status?.pools?.find(({ name }) => name === pool)?.entitlement;
    return amounts ? `${path} ${amounts['cpus'] ?? 0}/${amounts['gpus'] ?? 0}` : [];
  });
  return `pool ${pool} (${nodes.join(' ')}) shows the entitled cpus/gpus ${shown.join(', ')}`;
}

export const judgePools = (run: Run): Judge =>
  judgeSharing(run, judgesFor(run.stage.facts.cases), (scene) =>
    poolsIn(scene).map(({ name }) => describePool(scene, name)),
  );
