import { createSeededRng } from '../../../common/model/seededRng.ts';
import { gangs } from '../sharing/judgeGangs.ts';
import { hopeless } from '../sharing/judgeHopeless.ts';
import type { Judges } from '../sharing/referee.ts';
import { runStory as runSharingStory } from '../sharing/runStory.ts';
import type { Scene } from '../sharing/scene.ts';
import type { StoryOptions } from '../stage.ts';
import { describeCluster } from '../untidy/narrate.ts';
import type { RunResult } from '../world.ts';
import { drawStory } from './drawStory.ts';
import { due } from './judgeDue.ts';
import { loops, reclaim } from './judgeEvictions.ts';
import { order } from './judgeOrder.ts';
import { shares } from './judgeShares.ts';
import { agentsIn, poolsIn } from './poolScene.ts';

/** Gangs in different pools may gather at the same time. */
const { onState: _oneGangAtATime, ...gangsInPools } = gangs;

const judges: Judges = { loops, reclaim, due, hopeless, gangs: gangsInPools, pools: order, shares };

function describePool(scene: Scene, pool: string): string {
  const nodes = agentsIn(scene.agents, pool).map(({ name }) => name);
  const shown = [...scene.roles].flatMap(([path, { status }]) => {
    const amounts = status?.pools?.find(({ name }) => name === pool)?.entitlement;
    return amounts ? `${path} ${amounts['cpus'] ?? 0}/${amounts['gpus'] ?? 0}` : [];
  });
  return `pool ${pool} (${nodes.join(' ')}) shows the entitled cpus/gpus ${shown.join(', ')}`;
}

const describe = (scene: Scene): readonly string[] => [
  ...describeCluster(scene),
  ...poolsIn(scene).map(({ name }) => describePool(scene, name)),
];

/** Plays the story of a seed on the stage of the sharing scenario, with the oracles of pools. */
export function runStory(options: StoryOptions): Promise<RunResult> {
  const story = drawStory(createSeededRng(`${options.seed}/story`));
  return runSharingStory(story, { ...options, hasGuests: true }, { judges, describe });
}
