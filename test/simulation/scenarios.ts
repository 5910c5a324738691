import { createSeededRng } from '../../common/model/seededRng.ts';
import { drawStory as drawEverythingStory } from './everything/drawStory.ts';
import { EVERYTHING_PLANTS } from './everything/plants.ts';
import { runStory as runEverythingStory } from './everything/runStory.ts';
import { GUEST_PLANTS } from './guests/plants.ts';
import { withGuests } from './guests/storyGuests.ts';
import { drawStory as drawOwnerStory } from './owner/drawStory.ts';
import { OWNER_PLANTS } from './owner/plants.ts';
import { runStory as runOwnerStory } from './owner/runStory.ts';
import { runStory as runPipelineStory } from './pipelines/runStory.ts';
import { PLANTS, type Plant } from './plants.ts';
import { runStory as runPoolStory } from './pools/runStory.ts';
import { realOperator, statusDelayOf } from './realOperator.ts';
import { drawStory as drawSharingStory } from './sharing/drawStory.ts';
import { SHARING_PLANTS } from './sharing/plants.ts';
import { runStory as runSharingStory } from './sharing/runStory.ts';
import type { StoryOptions } from './stage.ts';
import { runStory as runTrainingStory } from './training/story/runStory.ts';
import { drawDuel } from './untidy/drawDuel.ts';
import { drawNight } from './untidy/drawNight.ts';
import { drawStory } from './untidy/drawStory.ts';
import { UNTIDY_PLANTS } from './untidy/plants.ts';
import { runStory } from './untidy/runStory.ts';
import { runStory as runWakeStory } from './wakes/runStory.ts';
import { type RunResult, runSeed } from './world.ts';

interface Scenario {
  readonly plants: { readonly [name: string]: Plant };
  readonly run: (options: StoryOptions) => Promise<RunResult>;
}

export const SCENARIOS = {
  /** All features meet on a full cluster, while writes fail and leaders change. */
  everything: {
    plants: EVERYTHING_PLANTS,
    run: (options) =>
      runEverythingStory(drawEverythingStory(createSeededRng(`${options.seed}/story`)), options),
  },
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
  /** Quotas, reservations and preemption on small, untidy clusters, judged by a reference. */
  untidy: {
    plants: UNTIDY_PLANTS,
    run: (options) => {
      const story = drawStory(createSeededRng(`${options.seed}/story`));
      const duel = drawDuel(createSeededRng(`${options.seed}/duel`));
      const night = drawNight(createSeededRng(`${options.seed}/night`));
      return runStory([...story, ...duel], options, night);
    },
  },
  /** An owner changes one ServiceJob in any order, and every order must end well. */
  owner: {
    plants: OWNER_PLANTS,
    run: (options) =>
      runOwnerStory(drawOwnerStory(createSeededRng(`${options.seed}/story`)), options),
  },
  /** An owner runs, stops, retries and suspends the steps of a pipeline. */
  pipelines: { plants: {}, run: runPipelineStory },
  /** Roles compete for a full cluster over time: reclaim, room for big tasks, and gangs. */
  sharing: {
    plants: SHARING_PLANTS,
    run: (options) =>
      runSharingStory(drawSharingStory(createSeededRng(`${options.seed}/story`)), options),
  },
  /** Roles compete for several kinds of node, while nodes and Pools change. */
  pools: { plants: {}, run: runPoolStory },
  /** Gangs with parts and whole-node tasks arrive on fragmented GPU nodes, and tasks move for them. */
  training: { plants: {}, run: runTrainingStory },
  /** The stories of `untidy`, in which most jobs are Deployments and batch Jobs. */
  'untidy-guests': {
    plants: { ...UNTIDY_PLANTS, ...GUEST_PLANTS },
    run: (options) => {
      const rng = createSeededRng(`${options.seed}/story`);
      return runStory(withGuests(drawStory(rng), rng), { ...options, hasGuests: true });
    },
  },
  /** The stories of `sharing`, changed in the same way. */
  'sharing-guests': {
    plants: { ...SHARING_PLANTS, ...GUEST_PLANTS },
    run: (options) => {
      const rng = createSeededRng(`${options.seed}/story`);
      const story = drawSharingStory(rng);
      return runSharingStory(
        { ...story, steps: withGuests(story.steps, rng) },
        { ...options, hasGuests: true },
      );
    },
  },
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

export function plantNamed(scenario: ScenarioName, name: string): Plant {
  const { plants }: Scenario = SCENARIOS[scenario];
  const plant = plants[name];
  if (plant === undefined)
    throw new Error(`--plant ${name}: choose one of ${Object.keys(plants).join(', ')}`);
  return plant;
}
