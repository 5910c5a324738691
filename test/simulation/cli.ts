import { errorMessage } from '../../common/model/errorMessage.ts';
import { endWithReader } from '../../common/system/endWithReader.ts';
import { type CliOptions, parseCliOptions, USAGE } from './cliOptions.ts';
import { describeGaps } from './gaps/describeGaps.ts';
import { Cases } from './model/cases.ts';
import { ORACLES } from './oracles.ts';
import { huntFaults } from './planted/huntFaults.ts';
import { endedEarly, type RunRequest, runOne } from './runOne.ts';
import { kindOf, type RunResult } from './runResult.ts';
import { type ScenarioName, storyOf } from './scenarios.ts';
import { countPairs } from './swarm/coverage.ts';
import { shrink } from './swarm/shrink.ts';
import { formatStory, type StoredStory, type Story } from './swarm/story.ts';
import { type RunSeed, withWorker } from './workerProcess.ts';

const PROGRESS_EVERY_MS = 5000;
const print = (line: string): void => void process.stdout.write(`${line}\n`);

const MAX_EXAMPLES = 5;
/** In this many seeds of `swarm`, every pair of features must meet. */
const SEEDS_FOR_ALL_PAIRS = 400;

interface Run {
  readonly scenario: ScenarioName;
  readonly seed: number;
}

const runsOf = ({ scenarios, seeds }: CliOptions): Run[] =>
  scenarios.flatMap((scenario) => seeds.map((seed) => ({ scenario, seed })));

interface Example {
  readonly seed: string;
  readonly events: number;
}

/** A worker's heap grows with every seed that it has run, so workers are replaced. */
const MAX_SEEDS_PER_WORKER = 1_000;

interface Tally {
  passed: number;
  failed: number;
  simulatedMs: number;
  events: number;
  readonly cases: Cases;
  /** The features that each run has shown. */
  readonly features: (readonly string[])[];
  /** The failed seeds of each kind of violation. */
  readonly kinds: Map<string, Example[]>;
}

function report(result: RunResult, { scenario }: Run, options: CliOptions, tally: Tally): void {
  tally.simulatedMs += result.simulatedMs;
  tally.events += result.events;
  tally.cases.add(result.cases ?? {});
  if (scenario === 'swarm') tally.features.push(result.features ?? []);
  if (result.violations.length === 0) {
    tally.passed += 1;
    return;
  }
  tally.failed += 1;
  const isSurvey = !options.isReplay && options.scenarios.length === 1;
  if (isSurvey && result.violations.every(({ kind }) => kind !== undefined)) {
    const { seed, events, violations } = result;
    print(`seed ${seed} FAILED`);
    for (const name of new Set(violations.map(kindOf)))
      tally.kinds.set(name, [...(tally.kinds.get(name) ?? []), { seed, events }]);
    return;
  }
  print(
    `seed ${result.seed} FAILED after ${Math.round(result.simulatedMs / 1000)} simulated seconds:`,
  );
  for (const { oracle, atMs, message } of result.violations.slice(0, 10)) {
    print(`  ${ORACLES[oracle]} (${oracle}), at ${(atMs / 1000).toFixed(3)} s: ${message}`);
  }
  print(`  replay: ${replayCommand(scenario, result.seed, options)}`);
}

function replayCommand(scenario: ScenarioName, seed: string, options: CliOptions): string {
  const { fault, storyFile } = options;
  const source = storyFile === undefined ? `--scenario ${scenario}` : `--story ${storyFile}`;
  return `npm run sim -- ${source} --seed ${seed}${fault === undefined ? '' : ` --plant ${fault}`} --verbose`;
}

/** Prints each kind of violation with the seeds whose histories are shortest. */
function reportKinds({ kinds }: Tally, options: CliOptions): void {
  for (const [kind, examples] of [...kinds].toSorted(([left], [right]) =>
    left < right ? -1 : 1,
  )) {
    const shortest = examples.toSorted((left, right) => left.events - right.events);
    const seeds = shortest.slice(0, MAX_EXAMPLES).map(({ seed }) => seed);
    print(`${String(examples.length).padStart(6)}  ${kind} (seeds ${seeds.join(', ')})`);
  }
  if (kinds.size === 0) return;
  for (const scenario of options.scenarios)
    print(`replay: ${replayCommand(scenario, 'S', options)}`);
}

/** Prints what the judges have excused, and how often the rarest pairs of features have met. */
function reportCoverage(tally: Tally): void {
  for (const line of tally.cases.describe()) print(line);
  if (tally.features.length === 0) return;
  const pairs = countPairs(tally.features);
  const unmet = pairs.filter(({ count }) => count === 0).length;
  const rarest = pairs.slice(0, MAX_EXAMPLES).map(({ pair, count }) => `${pair} ${count}`);
  print(
    `${pairs.length - unmet} of ${pairs.length} pairs of features met; the rarest: ${rarest.join(', ')}`,
  );
  if (unmet === 0 || tally.features.length < SEEDS_FOR_ALL_PAIRS) return;
  print('FAILED: a pair never met. Raise its chances or weights in swarm/draw/.');
  tally.failed += 1;
}

/** Runs one seed, or its shortest failing story, and prints the history. */
async function replay(options: CliOptions, tally: Tally, runSeed: RunSeed): Promise<void> {
  const { checkDeterminism, verbose, shrinks } = options;
  for (const run of runsOf(options)) {
    const request = { ...run, story: options.story, checkDeterminism };
    const story = shrinks ? await shrinkRun(request, runSeed) : options.story;
    const result = await runSeed({ ...request, story, keepsHistory: verbose });
    for (const line of result.history) print(line);
    report(result, run, options, tally);
    print(`seed ${run.seed}: history ${result.hash}, ${result.events} events`);
    if (story && shrinks) print(`---\n${formatStory(story)}---`);
  }
}

async function shrinkRun(request: RunRequest & Run, runSeed: RunSeed): Promise<StoredStory> {
  const whole = request.story ?? storyOf(request.scenario, request.seed);
  if (whole === undefined)
    throw new Error(`--shrink: the stories of ${request.scenario} cannot shrink`);
  const kindsIn = async (story: Story) =>
    (await runSeed({ ...request, story })).violations.map(kindOf);
  const [name] = await kindsIn(whole);
  if (name === undefined)
    throw new Error('--shrink: this story passes, and only a failing one can shrink');
  const story = await shrink(whole, async (smaller) => (await kindsIn(smaller)).includes(name));
  return { ...story, name, seed: String(request.seed) };
}

async function runAll(options: CliOptions, tally: Tally): Promise<void> {
  const startedMs = performance.now();
  const queue = runsOf(options);
  const total = queue.length;
  const progress = setInterval(() => {
    const done = tally.passed + tally.failed;
    print(
      `${done} of ${total} seeds, ${tally.failed} failed, ${Math.round((performance.now() - startedMs) / 1000)} s`,
    );
  }, PROGRESS_EVERY_MS);
  try {
    while (queue.length > 0) {
      const batch = queue.splice(0, MAX_SEEDS_PER_WORKER * options.workers);
      await Promise.all(
        Array.from({ length: options.workers }, () => drain(batch, options, tally)),
      );
    }
  } finally {
    clearInterval(progress);
  }
  const seconds = (performance.now() - startedMs) / 1000;
  const hours = tally.simulatedMs / 3_600_000;
  print(
    `${hours.toFixed(1)} simulated hours and ${tally.events} events in ${seconds.toFixed(1)} s: ${Math.round((hours * 3600) / seconds)} times real time`,
  );
  if (options.coverageFolder !== undefined) describeGaps(options.coverageFolder).forEach(print);
  reportCoverage(tally);
}

/** Runs the queued seeds in a child process. If a seed ends that process, it fails, and a new one goes on. */
async function drain(queue: Run[], options: CliOptions, tally: Tally): Promise<void> {
  const { checkDeterminism, fault, coverageFolder } = options;
  let run: Run | undefined;
  const runAllQueued = async (runSeed: RunSeed): Promise<void> => {
    for (run = queue.shift(); run !== undefined; run = queue.shift())
      report(await runSeed({ ...run, checkDeterminism }), run, options, tally);
  };
  while (queue.length > 0)
    await withWorker(fault, runAllQueued, coverageFolder).catch((error: unknown) => {
      if (run === undefined) throw error;
      report(endedEarly(run.seed, error), run, options, tally);
    });
}

/** Parses the options. Returns undefined if help was requested or the arguments are invalid. */
function readOptions(): CliOptions | undefined {
  try {
    const options = parseCliOptions(process.argv.slice(2));
    if (options !== 'help') return options;
    print(USAGE);
  } catch (error) {
    process.stderr.write(`sim: ${errorMessage(error)}\nnpm run sim -- --help lists the options\n`);
    process.exitCode = 2;
  }
  return undefined;
}

async function main(): Promise<void> {
  const options = readOptions();
  if (options === undefined) return;
  if (options.gapsFolder !== undefined) return describeGaps(options.gapsFolder).forEach(print);
  const tally: Tally = {
    passed: 0,
    failed: 0,
    simulatedMs: 0,
    events: 0,
    kinds: new Map(),
    cases: new Cases(),
    features: [],
  };
  const { planted: faults, fault, isReplay } = options;
  if (faults !== undefined) {
    tally.failed = await huntFaults({ ...options, faults, print });
    tally.passed = faults.length - tally.failed;
    print(
      'replay: npm run sim -- --plant NAME --seed S, or --story test/simulation/planted/stories/NAME.yaml',
    );
  } else if (!isReplay) await runAll(options, tally);
  else if (fault === undefined) await replay(options, tally, runOne);
  // This process has already loaded the operator, so only a new one can have the fault.
  else await withWorker(fault, (runSeed) => replay(options, tally, runSeed));
  reportKinds(tally, options);
  print(`${tally.passed} passed, ${tally.failed} failed`);
  process.exitCode = tally.failed === 0 ? 0 : 1;
}

endWithReader();
main().catch((error: unknown) => {
  process.stderr.write(`sim: ${errorMessage(error)}\n`);
  process.exitCode = 2;
});
