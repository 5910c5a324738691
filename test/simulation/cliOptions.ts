import { parseArgs } from 'node:util';
import { GUEST_PLANTS } from './guests/plants.ts';
import { plantNamed, SCENARIOS, type ScenarioName } from './scenarios.ts';

export interface CliOptions {
  /** Each seed runs in each of these. */
  readonly scenarios: readonly ScenarioName[];
  readonly seeds: readonly number[];
  /** Whether a single seed was requested, in which case its history is printed. */
  readonly isReplay: boolean;
  readonly verbose: boolean;
  readonly checkDeterminism: boolean;
  readonly plant: string | undefined;
  readonly workers: number;
}

export const USAGE = `npm run sim -- [--seeds N] [--from S]   run the seeds S … S+N-1 (default: 1000 from 0)
npm run sim -- --seed S [--verbose]     replay one seed; --verbose prints its whole history
  --scenario NAME                       faults (default); untidy: preemption against a reference;
                                        owner: updates, rollbacks and restarts of one service;
                                        sharing: reclaim, room for big tasks, and gangs;
                                        faults-guests, untidy-guests, sharing-guests: with Pods of other controllers;
                                        all: each seed in each of them
  --check-determinism                   run each seed twice and compare the histories
  --workers K                           processes at once (default 2)
  --plant BUG                           put a bug in front of the operator, to see the oracles catch it:
                                        ${Object.keys(SCENARIOS.faults.plants).join(', ')};
                                        in untidy: ${Object.keys(SCENARIOS.untidy.plants).join(', ')};
                                        in owner: ${Object.keys(SCENARIOS.owner.plants).join(', ')};
                                        in sharing: ${Object.keys(SCENARIOS.sharing.plants).join(', ')};
                                        with guests also: ${Object.keys(GUEST_PLANTS).join(', ')}`;

function whole(name: string, text: string, least: number): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < least) {
    throw new Error(`--${name} must be a whole number of at least ${least}, not "${text}"`);
  }
  return value;
}

/** Parses the command line. Throws an error with a user-facing message if it is invalid. */
export function parseCliOptions(args: readonly string[]): CliOptions | 'help' {
  const { values } = parseArgs({
    args: [...args],
    options: {
      scenario: { type: 'string', default: 'faults' },
      seeds: { type: 'string', default: '1000' },
      from: { type: 'string', default: '0' },
      seed: { type: 'string' },
      workers: { type: 'string', default: '2' },
      plant: { type: 'string' },
      verbose: { type: 'boolean', default: false },
      'check-determinism': { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) return 'help';
  const names = Object.keys(SCENARIOS) as ScenarioName[];
  const scenarios = names.filter((name) => [name, 'all'].includes(values.scenario));
  if (scenarios.length === 0)
    throw new Error(`--scenario ${values.scenario}: choose one of ${names.join(', ')}, or all`);
  if (values.plant !== undefined) for (const name of scenarios) plantNamed(name, values.plant);
  const from = whole('from', values.from, 0);
  const singleSeed = values.seed === undefined ? undefined : whole('seed', values.seed, 0);
  const count = whole('seeds', values.seeds, 1);
  const seeds =
    singleSeed === undefined
      ? Array.from({ length: count }, (_, index) => from + index)
      : [singleSeed];
  return {
    scenarios,
    seeds,
    isReplay: singleSeed !== undefined,
    // The history of a story is short enough to be printed always.
    verbose: values.verbose || !scenarios.some((name) => name.startsWith('faults')),
    checkDeterminism: values['check-determinism'],
    plant: values.plant,
    workers: Math.min(whole('workers', values.workers, 1), seeds.length),
  };
}
