import { mkdtemp, readdir, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensureAssets } from '../../local-cluster/assets/ensure.ts';
import { exec } from '../../local-cluster/support/exec.ts';
import { freePorts } from '../../local-cluster/support/freePorts.ts';
import { clusterDir, REPOSITORY } from '../../local-cluster/support/paths.ts';
import { endCluster } from '../../local-cluster/up/endCluster.ts';
import { textAt } from '../support/markdownLinks.ts';
import { CLUSTER } from './commonNotes.ts';
import { type Drill, JOURNAL_AWAY, LEASE_LOST, none } from './drill.ts';
import { COURSES, NOTES } from './guideNotes.ts';
import { isReadOnly } from './guidePage.ts';
import { GuideShell } from './guideShell.ts';
import { faultOf, readingsOf, type Step, stepsOf } from './guideSteps.ts';
import { operatorLogs } from './operatorLogs.ts';

/** Longer than the wait for the next run of a CronJob. */
const PATIENCE_MS = 3 * 60_000;
/** Long, because the cluster's binaries may have to be built first. */
const UP_MS = 60 * 60_000;
const LINES_SHOWN = 30;

type Say = (line: string) => void;

/** Returns the steps to run from the manual. Exposed for tests. */
export const planned = (): ReturnType<typeof readingsOf> =>
  readingsOf(COURSES, (page) => stepsOf(page, textAt(join(REPOSITORY, page)), NOTES[page] ?? {}));

export const guides: Drill = {
  // A runbook deposes the leader. Helm starts, replaces and removes the journal beside the operators.
  allowedErrors: [...LEASE_LOST, JOURNAL_AWAY],
  async run(say, pages = []) {
    const unknown = pages.filter((page) => !Object.hasOwn(NOTES, page));
    if (unknown.length > 0)
      throw new Error(`${unknown.join(', ')}: choose from ${Object.keys(NOTES).join(', ')}`);
    const courses = planned().filter(
      ({ readings }) => pages.length === 0 || readings.some(({ page }) => pages.includes(page)),
    );
    const env = await readersEnvironment(say);
    operatorLogs.watch(clusterDir(CLUSTER));
    const wrong = new Map<string, readonly string[]>();
    for (const { only, readings } of courses) {
      await endCluster(clusterDir(CLUSTER));
      if (only !== undefined) await startCluster(only, say);
      const folder = await checkout();
      const shells = new Map<string, GuideShell>();
      for (const { page, steps } of readings) {
        say(page);
        const shell = shells.get(page) ?? new GuideShell(folder, env);
        shells.set(page, shell);
        wrong.set(page, [...(wrong.get(page) ?? []), ...(await follow(shell, page, steps, say))]);
      }
      for (const shell of shells.values()) shell.close();
    }
    return [...wrong].map(([page, lines]) => none(`commands of ${page} that fail`, lines));
  },
  clean: () => endCluster(clusterDir(CLUSTER)),
};

/** Runs all steps, continuing after failures. Resolves with the lines of the failed steps. */
async function follow(
  shell: GuideShell,
  page: string,
  steps: readonly Step[],
  say: Say,
): Promise<readonly string[]> {
  const wrong: string[] = [];
  for (const step of steps) {
    if (!shell.isOpen) {
      say(`${page}: its commands from line ${step.line} on were not run`);
      return [...wrong, `from line ${step.line} on`];
    }
    const fault = await faultIn(shell, step);
    if (fault === undefined) continue;
    say(`${page}:${step.line}: ${fault}`);
    wrong.push(`line ${step.line}`);
  }
  return wrong;
}

/**
 * Runs a step and returns its problem, if any. Read-only commands are retried for a while, since
 * the expected output may take time.
 */
async function faultIn(shell: GuideShell, step: Step): Promise<string | undefined> {
  const untilMs = performance.now() + PATIENCE_MS;
  for (;;) {
    const outcome = await shell.run(step.runs);
    const fault = faultOf(step, outcome);
    if (fault === undefined) return undefined;
    if (!shell.isOpen || !isReadOnly(step.runs) || performance.now() > untilMs) {
      const output = outcome.output.trimEnd().split('\n').slice(-LINES_SHOWN);
      return [fault, step.runs, ...output].join('\n  ');
    }
    await sleep(1_000);
  }
}

async function startCluster(only: string, say: Say): Promise<void> {
  say(`a new cluster (--only ${only})`);
  const flags = ['--detach', '--nodes=real:2', `--name=${CLUSTER}`, `--only=${only}`];
  await exec('npm', ['run', 'up', '--', ...flags], { cwd: REPOSITORY, timeoutMs: UP_MS });
}

/**
 * Creates a temporary folder with links to the files of this checkout, so that commands do not
 * create files in the checkout.
 */
export async function checkout(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'reader-'));
  const names = (await readdir(REPOSITORY)).filter(
    (name) => !/^(\.|dist$|node_modules$)/.test(name),
  );
  for (const name of names) await symlink(join(REPOSITORY, name), join(folder, name));
  return folder;
}

export async function readersEnvironment(say: Say): Promise<NodeJS.ProcessEnv> {
  const programs = await ensureAssets(['kubectl', 'helm', 'ctr'], { log: say });
  const bin = await mkdtemp(join(tmpdir(), 'bin-'));
  await symlink(join(REPOSITORY, 'cli', 'mezzo.mjs'), join(bin, 'mezzo'));
  const folders = [bin, ...Object.values(programs).map((path) => dirname(path))];
  const [port] = await freePorts(1);
  return {
    ...process.env,
    PATH: [...folders, process.env['PATH']].join(delimiter),
    KUBECONFIG: join(clusterDir(CLUSTER), 'kubeconfig'),
    FREE_PORT: String(port),
  };
}
