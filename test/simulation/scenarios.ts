import { createSeededRng } from '../../common/model/seededRng.ts';
import { drawStory as drawOwnerStory } from './owner/drawStory.ts';
import { runStory as runOwnerStory } from './owner/runStory.ts';
import { runStory as runPipelineStory } from './pipelines/runStory.ts';
import type { RunResult } from './runResult.ts';
import type { StoryOptions } from './stage.ts';
import { drawStory } from './swarm/draw/drawStory.ts';
import { PRESETS } from './swarm/draw/features.ts';
import { play } from './swarm/play.ts';
import type { Story } from './swarm/story.ts';
import { runStory as runWakeStory } from './wakes/runStory.ts';

interface Scenario {
  /** Set for a preset of the generator. */
  readonly draw?: (seed: string) => Story;
  readonly run: (options: StoryOptions) => Promise<RunResult>;
}

function preset(name: keyof typeof PRESETS): Scenario {
  const draw = (seed: string): Story => drawStory(PRESETS[name], seed);
  return { draw, run: (options) => play(draw(options.seed), options) };
}

export const SCENARIOS = {
  swarm: preset('swarm'),
  everything: preset('everything'),
  untidy: preset('untidy'),
  'untidy-guests': preset('untidy-guests'),
  sharing: preset('sharing'),
  'sharing-guests': preset('sharing-guests'),
  pools: preset('pools'),
  training: preset('training'),
  faults: preset('faults'),
  databases: preset('databases'),
  /** An owner changes one ServiceJob in any order, and every order must end well. */
  owner: {
    run: (options) =>
      runOwnerStory(drawOwnerStory(createSeededRng(`${options.seed}/story`)), options),
  },
  /** An owner runs, stops, retries and suspends the steps of a pipeline. */
  pipelines: { run: runPipelineStory },
  /** Tasks sleep on obstacles, and must start soon after the events that remove them. */
  wakes: { run: runWakeStory },
} as const satisfies Record<string, Scenario>;
export type ScenarioName = keyof typeof SCENARIOS;

/** Returns the story of a seed, unless the scenario has a generator of its own. */
export const storyOf = (scenario: ScenarioName, seed: number): Story | undefined =>
  (SCENARIOS[scenario] as Scenario).draw?.(String(seed));
