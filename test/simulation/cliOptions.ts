import { parseArgs } from 'node:util';
import { FAULTS, type Fault, faultNamed } from './planted/faults.ts';
import { SCENARIOS, type ScenarioName } from './scenarios.ts';
import { readStory } from './swarm/readStory.ts';
import { type StoredStory } from './swarm/story.ts';

export interface CliOptions {
  /** Each seed runs in each of these. */
  readonly scenarios: readonly ScenarioName[];
  readonly seeds: readonly number[];
  /** Whether a single seed was requested, in which case its history is printed. */
  readonly isReplay: boolean;
  /** The story of a file, which is played in place of a seed's. */
  readonly story: StoredStory | undefined;
  readonly storyFile: string | undefined;
  readonly shrinks: boolean;
  readonly verbose: boolean;
  readonly checkDeterminism: boolean;
  /** The name of a fault in the operator's source. */
  readonly fault: string | undefined;
  /** The faults that `--planted` must see caught. */
  readonly planted: readonly Fault[] | undefined;
  /** Whether it plays their stored stories before any seed. */
  readonly playsStored: boolean;
  readonly workers: number;
  /** The folder to which a run of many seeds adds its coverage. */
  readonly coverageFolder: string | undefined;
  /** A folder whose coverage is printed in place of a run. */
  readonly gapsFolder: string | undefined;
}

export const USAGE = `npm run sim -- [--seeds N] [--from S]   run the seeds S … S+N-1 (default: 1000 from 0)
npm run sim -- --seed S [--verbose]     replay one seed; --verbose prints its whole history
npm run sim -- --seed S --shrink        print the shortest story that fails as this seed does
npm run sim -- --story FILE [--shrink]  the same for a stored story
npm run sim -- --planted [NAME…]        see each fault of planted/faults/ caught by its stored story, or else
                                        within 200 seeds; with --from or --scenario, only by seeds
npm run sim -- --planted --shrink       also store a story for each fault that needed a seed
npm run sim -- --gaps FOLDER            print the branches of the core that no run in the folder has reached
  --scenario NAME                       swarm: each feature is on by chance, so that every pair meets;
                                        faults (default); untidy: preemption against a reference;
                                        owner: updates, rollbacks and restarts of one service;
                                        pipelines: joins, stops, retries and clean-ups;
                                        wakes: a task starts when its obstacle goes;
                                        sharing: reclaim, room for big tasks, and gangs;
                                        pools: quotas, shares and the order of several kinds of node;
                                        training: gangs with parts, and moves on fragmented GPU nodes;
                                        everything: all features at once, with failed writes and changes of leader;
                                        untidy-guests, sharing-guests: with Pods of other controllers;
                                        databases: faults, with a protected StatefulSet;
                                        all: each seed in each of them
  --check-determinism                   run each seed twice and compare the histories
  --coverage FOLDER                     add the coverage of these seeds to the folder, and print its gaps
  --workers K                           processes at once (default 2)
  --plant NAME                          run with a planted fault, in its scenario by default`;

const OPTIONS = {
  scenario: { type: 'string' },
  seeds: { type: 'string' },
  from: { type: 'string' },
  seed: { type: 'string' },
  story: { type: 'string' },
  shrink: { type: 'boolean', default: false },
  workers: { type: 'string', default: '2' },
  coverage: { type: 'string' },
  gaps: { type: 'string' },
  plant: { type: 'string' },
  planted: { type: 'boolean', default: false },
  verbose: { type: 'boolean', default: false },
  'check-determinism': { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
} as const;

function whole(name: string, text: string, least: number): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < least) {
    throw new Error(`--${name} must be a whole number of at least ${least}, not "${text}"`);
  }
  return value;
}

function scenariosNamed(choice: string): ScenarioName[] {
  const names = Object.keys(SCENARIOS) as ScenarioName[];
  const scenarios = names.filter((name) => [name, 'all'].includes(choice));
  if (scenarios.length === 0)
    throw new Error(`--scenario ${choice}: choose one of ${names.join(', ')}, or all`);
  return scenarios;
}

/** A replay runs in this process, and a planted fault moves the code that follows it. */
function coverageFolderOf(
  values: Record<string, string | boolean | undefined>,
): string | undefined {
  const other = ['seed', 'story', 'plant', 'planted'].find((name) => values[name]);
  if (values['coverage'] && other)
    throw new Error(`--coverage cannot be combined with --${other}: use --seeds and --from`);
  return values['coverage']?.toString();
}

/** Parses the command line. Throws an error with a user-facing message if it is invalid. */
export function parseCliOptions(args: readonly string[]): CliOptions | 'help' {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: OPTIONS,
  });
  if (values.help) return 'help';
  if (!values.planted && positionals.length > 0)
    throw new Error(`unexpected argument ${positionals[0]}: only --planted takes names`);
  if (values.planted && values.plant !== undefined)
    throw new Error(`--planted takes names without --plant: write --planted ${values.plant}`);
  const fault = values.plant === undefined ? undefined : faultNamed(values.plant);
  const scenarios = scenariosNamed(values.scenario ?? fault?.scenario ?? 'faults');
  const planted = (positionals.length > 0 ? positionals.map(faultNamed) : FAULTS).flatMap((row) =>
    values.scenario === undefined ? row : scenarios.map((scenario) => ({ ...row, scenario })),
  );
  const from = whole('from', values.from ?? '0', 0);
  const story = values.story === undefined ? undefined : readStory(values.story);
  const seed = values.seed ?? (story && (story.seed ?? '0'));
  const singleSeed = seed === undefined ? undefined : whole('seed', seed, 0);
  if (values.shrink && !values.planted && seed === undefined)
    throw new Error('--shrink needs --seed, --story or --planted');
  const count = whole('seeds', values.seeds ?? (values.planted ? '200' : '1000'), 1);
  const seeds =
    singleSeed === undefined
      ? Array.from({ length: count }, (_, index) => from + index)
      : [singleSeed];
  return {
    scenarios,
    seeds,
    isReplay: singleSeed !== undefined,
    story,
    storyFile: values.story,
    shrinks: values.shrink,
    // The history of a story is short enough to be printed always.
    verbose:
      values.verbose || story !== undefined || !scenarios.some((name) => name.startsWith('faults')),
    checkDeterminism: values['check-determinism'],
    fault: fault?.name,
    planted: values.planted ? planted : undefined,
    playsStored: (values.from ?? values.scenario) === undefined,
    workers: Math.min(whole('workers', values.workers, 1), seeds.length),
    coverageFolder: coverageFolderOf(values),
    gapsFolder: values.gaps,
  };
}
