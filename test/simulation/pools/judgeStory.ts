import type { Cases } from '../safety/cases.ts';
import { gangs } from '../sharing/judgeGangs.ts';
import { hopeless } from '../sharing/judgeHopeless.ts';
import { judgeSharing } from '../sharing/judgeStory.ts';
import type { Judges } from '../sharing/referee.ts';
import type { Scene } from '../sharing/scene.ts';
import type { Judge } from '../swarm/judges/judge.ts';
import { Run } from '../swarm/run.ts';
import { due } from './judgeDue.ts';
import { loops, reclaim } from './judgeEvictions.ts';
import { order } from './judgeOrder.ts';
import { shares } from './judgeShares.ts';
import { agentsIn, poolsIn } from './poolScene.ts';

/** Gangs in different pools may accumulate at the same time. */
const { onState: _oneGangAtATime, ...gangsInPools } = gangs;

const judgesFor = (cases: Cases): Judges => ({
  loops,
  reclaim: reclaim(cases),
  due: due(cases),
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
