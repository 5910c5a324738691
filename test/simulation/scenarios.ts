import { createSeededRng } from '../../common/model/seededRng.ts';
import { EVERYTHING_PLANTS } from './everything/plants.ts';
import { GUEST_PLANTS } from './guests/plants.ts';
import { drawStory as drawOwnerStory } from './owner/drawStory.ts';
import { OWNER_PLANTS } from './owner/plants.ts';
import { runStory as runOwnerStory } from './owner/runStory.ts';
import { runStory as runPipelineStory } from './pipelines/runStory.ts';
import { PLANTS, type Plant } from './plants.ts';
import { realOperator, statusDelayOf } from './realOperator.ts';
import type { RunResult } from './runResult.ts';
import { SHARING_PLANTS } from './sharing/plants.ts';
import type { StoryOptions } from './stage.ts';
import { drawStory } from './swarm/draw/drawStory.ts';
import { PRESETS } from './swarm/draw/features.ts';
import { play } from './swarm/play.ts';
import type { Story } from './swarm/story.ts';
import { UNTIDY_PLANTS } from './untidy/plants.ts';
import { runStory as runWakeStory } from './wakes/runStory.ts';
import { runSeed } from './world.ts';

interface Scenario {
  readonly plants: { readonly [name: string]: Plant };
  /** Set for a preset of the generator. */
  readonly draw?: (seed: string) => Story;
  readonly run: (options: StoryOptions) => Promise<RunResult>;
}

function preset(name: keyof typeof PRESETS, plants: Scenario['plants'] = {}): Scenario {
  const draw = (seed: string): Story => drawStory(PRESETS[name], seed);
  return { plants, draw, run: (options) => play(draw(options.seed), options) };
}

export const SCENARIOS = {
  swarm: preset('swarm'),
  everything: preset('everything', EVERYTHING_PLANTS),
  untidy: preset('untidy', UNTIDY_PLANTS),
  'untidy-guests': preset('untidy-guests', { ...UNTIDY_PLANTS, ...GUEST_PLANTS }),
  sharing: preset('sharing', SHARING_PLANTS),
  'sharing-guests': preset('sharing-guests', { ...SHARING_PLANTS, ...GUEST_PLANTS }),
  pools: preset('pools'),
  training: preset('training'),
  /**
   * Two operators under faults of the network, the nodes and their own processes. In odd seeds the
   * Pods of other controllers run beside the jobs.
   */
  faults: {
    plants: { ...PLANTS, ...GUEST_PLANTS },
    run: (options) =>
      runSeed({
        ...options,
        launch: (ports) => realOperator(ports, statusDelayOf(options.seed)),
        hasGuests: Number(options.seed) % 2 === 1,
      }),
  },
  /** An owner changes one ServiceJob in any order, and every order must end well. */
  owner: {
    plants: OWNER_PLANTS,
    run: (options) =>
      runOwnerStory(drawOwnerStory(createSeededRng(`${options.seed}/story`)), options),
  },
  /** An owner runs, stops, retries and suspends the steps of a pipeline. */
  pipelines: { plants: {}, run: runPipelineStory },
  /** `faults` with guests, among them a database that its namespace protects. */
  databases: {
    plants: GUEST_PLANTS,
    run: (options) =>
      runSeed({ ...options, launch: realOperator, hasGuests: true, hasDatabases: true }),
  },
  /** Tasks sleep on obstacles, and must start soon after the events that remove them. */
  wakes: { plants: {}, run: runWakeStory },
} as const satisfies Record<string, Scenario>;
export type ScenarioName = keyof typeof SCENARIOS;

/** Returns the story of a seed, unless the scenario has a generator of its own. */
export const storyOf = (scenario: ScenarioName, seed: number): Story | undefined =>
  (SCENARIOS[scenario] as Scenario).draw?.(String(seed));

export function plantNamed(scenario: ScenarioName, name: string): Plant {
  const { plants }: Scenario = SCENARIOS[scenario];
  const plant = plants[name];
  if (plant === undefined)
    throw new Error(`--plant ${name}: choose one of ${Object.keys(plants).join(', ')}`);
  return plant;
}
