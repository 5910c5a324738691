import { constants } from 'node:os';
import { parseArgs } from 'node:util';
import { endWithReader } from '../common/system/endWithReader.ts';
import {
  NEWEST_KUBERNETES,
  OLDEST_KUBERNETES,
} from '../local-cluster/assets/kubernetesVersions.ts';
import { sweepOrphans } from '../local-cluster/nodes/orphans.ts';
import { missingRequirementHere } from '../local-cluster/nodes/requirements.ts';
import { endRunningSteps, type StepOutcome } from './gates/runStep.ts';
import { runSteps } from './gates/runSteps.ts';
import { type Step, stepsOf, TIERS, type Tier } from './gates/steps.ts';
import { SUITES } from './gates/suites.ts';

/**
 * Runs the named tiers, or all. `--short` (`npm test`), `--long` and `--extra` each select
 * a suite: see test/gates/suites.ts. With none of them, the tiers run whole.
 * With `--versions`, the steps that use Kubernetes run on the oldest and the newest supported
 * version.
 * Exits with code 0 only if at least one test ran and none failed.
 */
async function main(argv: readonly string[]): Promise<number> {
  const { positionals, values } = parseArgs({
    args: [...argv],
    allowPositionals: true,
    options: {
      'keep-going': { type: 'boolean', default: true },
      short: { type: 'boolean', default: false },
      long: { type: 'boolean', default: false },
      extra: { type: 'boolean', default: false },
      versions: { type: 'boolean' },
      help: { type: 'boolean' },
    },
  });
  const wanted = positionals.length === 0 ? [...TIERS] : positionals;
  const unknown = wanted.find((tier) => !TIERS.includes(tier as Tier));
  if (values.help === true || unknown !== undefined) {
    process.stdout.write(
      `${unknown === undefined ? '' : `there is no tier "${unknown}"\n`}usage: npm test -- [--long] [--extra] [--versions] [${TIERS.join('|')}]…\n`,
    );
    return unknown === undefined ? 0 : 2;
  }
  const named = SUITES.filter((suite) => values[suite]);
  const suites = named.length === 0 ? SUITES : named;
  // Elsewhere the tests on real nodes are left out and named. In CI nobody would read that.
  const lack = missingRequirementHere();
  if (lack !== undefined && process.env['CI'] && (values.long || values.extra)) {
    process.stdout.write(`in CI this suite must run on real nodes, which need ${lack}\n`);
    return 1;
  }
  const steps = stepsOf(suites, lack === undefined).filter((step) => wanted.includes(step.tier));
  if (values.versions === true) return runOnVersions(steps.filter((step) => step.usesKubernetes));
  return report(await runSteps(steps, { starts, ended }));
}

async function runOnVersions(steps: readonly Step[]): Promise<number> {
  const lastLines: string[] = [];
  let code = 0;
  for (const version of [OLDEST_KUBERNETES, NEWEST_KUBERNETES]) {
    process.stdout.write(`\nKubernetes ${version}\n`);
    process.env['MEZZO_KUBERNETES'] = version;
    const outcomes = await runSteps(steps, { starts, ended });
    code = Math.max(code, report(outcomes));
    lastLines.push(`Kubernetes ${version}: ${summary(outcomes)}\n`);
  }
  process.stdout.write(`\n${lastLines.join('')}`);
  return code;
}

const nameOf = (step: Step): string => `${step.tier}: ${step.name}`;
const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;

function starts(step: Step): void {
  process.stdout.write(`▸ ${nameOf(step)}\n`);
}

function markOf({ passed, failed }: StepOutcome): string {
  if (failed > 0) return '✗';
  return passed > 0 ? '✓' : '-';
}

/** Prints a step's whole output in one block. */
function ended(outcome: StepOutcome): void {
  const { step, passed, failed, skipped, complaint } = outcome;
  const took = `${(outcome.tookMs / 1000).toFixed(1)} s, ${seconds(outcome.processorMs)} of processor time`;
  const lines = [
    ...(complaint === '' || step.isShown === true ? [] : [complaint]),
    `${markOf(outcome)} ${nameOf(step)}: ${passed} passed, ${failed} failed${skipped === 0 ? '' : `, ${skipped} skipped`} (${took})`,
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}

const FILES_SHOWN = 5;
const FAILURES_SHOWN = 10;

/** Formats each tier's duration, from first start to last finish, and its slowest files. */
function timesOf(outcomes: readonly StepOutcome[]): readonly string[] {
  return TIERS.flatMap((tier) => {
    const steps = outcomes.filter(({ step }) => step.tier === tier);
    if (steps.length === 0) return [];
    const from = Math.min(...steps.map((outcome) => outcome.startedMs));
    const to = Math.max(...steps.map((outcome) => outcome.startedMs + outcome.tookMs));
    const processorMs = steps.reduce((sum, outcome) => sum + outcome.processorMs, 0);
    const slowest = steps
      .flatMap((outcome) => outcome.files)
      .toSorted((a, b) => b.tookMs - a.tookMs);
    return [
      `${tier}: ${seconds(to - from)}, ${seconds(processorMs)} of processor time`,
      ...slowest
        .slice(0, FILES_SHOWN)
        .map((file) => `  ${seconds(file.tookMs).padStart(6)}  ${file.path}`),
    ];
  });
}

const total = (outcomes: readonly StepOutcome[], field: 'passed' | 'failed' | 'skipped'): number =>
  outcomes.reduce((sum, outcome) => sum + outcome[field], 0);

function summary(outcomes: readonly StepOutcome[]): string {
  const skipped = total(outcomes, 'skipped');
  const counts = `${total(outcomes, 'passed')} passed, ${total(outcomes, 'failed')} failed`;
  return skipped === 0 ? counts : `${counts}, ${skipped} skipped`;
}

/** Lists the skipped tests, each under the title of its block. */
function leftOut(outcomes: readonly StepOutcome[]): string {
  const tests = outcomes.flatMap(({ skippedTests }) => skippedTests);
  return [...Map.groupBy(tests, (titles) => titles.slice(0, -1).join(' '))]
    .flatMap(([block, members]) => [
      `Left out: ${block}\n`,
      ...members.map((titles) => `  ${titles.at(-1)}\n`),
    ])
    .join('');
}

function report(outcomes: readonly StepOutcome[]): number {
  const failed = outcomes.filter((outcome) => outcome.failed > 0);
  process.stdout.write(`\n${timesOf(outcomes).join('\n')}\n`);
  process.stdout.write(
    '\nAll tests: npm test, then npm run test:long and test:extra. One tier: npm run check, test:unit, test:integration, test:e2e\n',
  );
  process.stdout.write(leftOut(outcomes));
  for (const { step, failures = [] } of failed) {
    process.stdout.write(`failed: ${nameOf(step)}: ${step.command.join(' ')}\n`);
    for (const failure of failures.slice(0, FAILURES_SHOWN)) process.stdout.write(`  ${failure}\n`);
  }
  const processorMs = outcomes.reduce((sum, outcome) => sum + outcome.processorMs, 0);
  const minutes = (process.uptime() / 60).toFixed(1);
  process.stdout.write(`${minutes} minutes, ${seconds(processorMs)} of processor time\n`);
  process.stdout.write(`${summary(outcomes)}\n`);
  return total(outcomes, 'failed') === 0 && total(outcomes, 'passed') > 0 ? 0 : 1;
}

/** Aborts the run and cleans up, because containers outlive the test that started them. */
async function breakOff(code: number | string): Promise<never> {
  await endRunningSteps();
  await sweepOrphans();
  process.exit(code);
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => void breakOff(128 + constants.signals[signal]));

// An interrupted run must not exit with code 0.
endWithReader(() => void breakOff(process.exitCode ?? 128 + constants.signals.SIGPIPE));

process.exitCode = await main(process.argv.slice(2));
// Clean up the clusters of any step that timed out.
await sweepOrphans();
