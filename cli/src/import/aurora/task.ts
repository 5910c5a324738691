import type { ProcessTemplate } from '../../../../common/model/processes/plan.ts';
import { processFaults } from '../../../../common/model/processes/processFaults.ts';
import type { Fields } from '../fields.ts';
import { compact, type Findings } from '../types.ts';
import { rooted, shell } from '../values.ts';
import type { Scope } from './lateNames.ts';
import { type Processes, processesOf } from './processes.ts';

type Runner = NonNullable<ProcessTemplate['runner']>;

/** Returns the fields of a template that say what a job's task runs, and how it is stopped. */
export function programOf(
  job: Fields,
  scope: Scope,
): ProcessTemplate & { readonly command?: readonly string[] } {
  const { findings } = scope;
  const task = job.at('task');
  const processes = processesOf(task, scope);
  const { killGraceSeconds, finalizationSeconds } = waitsOf(task, processes, findings);
  const limit = task.number('max_concurrency') ?? 0;
  const runner = compact({
    maxFailures: task.number('max_failures'),
    // A limit that the order implies is left out: Mezzo refuses one that daemons alone could fill.
    maxConcurrency: limit > 0 && limit < chainsIn(processes) ? limit : undefined,
    finalizationSeconds,
    shutdown: shutdownOf(job, scope),
  });
  if (findings.problems.length === 0)
    for (const fault of processFaults({ processes, runner })) findings.problem(fault);
  const command = plainCommandOf(processes, runner);
  return { ...(command === undefined ? { processes, runner } : { command }), killGraceSeconds };
}

/** The default of `killGraceSeconds`. */
const KILL_GRACE_SECONDS = 30;

/** Splits `finalization_wait`, which in Thermos covered both SIGTERM and the final processes. */
function waitsOf(
  task: Fields,
  processes: Processes,
  findings: Findings,
): Pick<ProcessTemplate & Runner, 'killGraceSeconds' | 'finalizationSeconds'> {
  const wait = task.number('finalization_wait');
  if (wait === undefined || !processes.some(({ final }) => final))
    return { killGraceSeconds: wait };
  const killGraceSeconds = Math.min(wait, KILL_GRACE_SECONDS);
  findings.note(
    `finalization_wait: the processes get ${killGraceSeconds} seconds to stop, then the final ones get ${wait}; in Aurora they shared ${wait} seconds, or 60 on a kill`,
  );
  return { killGraceSeconds, finalizationSeconds: wait };
}

/** Splits sorted processes into chains, and counts them. No more processes can run concurrently. */
function chainsIn(processes: Processes): number {
  const [ordinaryEnds, finalEnds] = [new Set<string>(), new Set<string>()];
  for (const { name, after = [], final } of processes) {
    const ends = final === true ? finalEnds : ordinaryEnds;
    ends.delete(after.find((leader) => ends.has(leader)) ?? '');
    ends.add(name);
  }
  return Math.max(ordinaryEnds.size, finalEnds.size);
}

/** Returns the command of a task that behaves the same without a runner. */
function plainCommandOf(
  [only, ...others]: Processes,
  runner: Runner,
): readonly string[] | undefined {
  if (only === undefined || others.length > 0 || runner.shutdown !== undefined) return undefined;
  const failsWithFirstRun = [only, runner].every(({ maxFailures = 1 }) => maxFailures === 1);
  if (only.daemon === true || !failsWithFirstRun) return undefined;
  return only.command ?? shell(only.shell ?? '');
}

/**
 * Returns the HTTP calls before a kill. Every job with a port `health` gets them, unless its
 * `lifecycle` says otherwise. Source: Aurora, `HttpLifecycleManager.wrap`.
 */
function shutdownOf(job: Fields, { ports, findings }: Scope): Runner['shutdown'] {
  const lifecycle = job.at('lifecycle');
  const isImplicit = !job.has('lifecycle');
  if (!isImplicit && !lifecycle.has('http')) return undefined;
  const http = lifecycle.at('http');
  const name = http.text('port') ?? 'health';
  const port = ports.get(name)?.name;
  if (port === undefined) {
    if (!isImplicit)
      findings.note(
        `lifecycle: the job has no port ${name}, so it gets only SIGTERM, as in Aurora`,
      );
    http.skip();
    return undefined;
  }
  if (isImplicit)
    findings.note(
      'as in Aurora, its port health gets POST /quitquitquit and /abortabortabort before SIGTERM: remove runner.shutdown if the program ignores them',
    );
  const pathOf = (field: string) => (http.has(field) ? rooted(http.text(field) ?? '') : undefined);
  return compact({
    port,
    quitPath: pathOf('graceful_shutdown_endpoint'),
    quitSeconds: http.number('graceful_shutdown_wait_secs'),
    abortPath: pathOf('shutdown_endpoint'),
    abortSeconds: http.number('shutdown_wait_secs'),
  });
}

/** Returns a task's resources; those of a SimpleTask if it has none. */
export function amountsOf(
  task: Fields,
  findings: Findings,
): { cpus?: number | undefined; memMb?: number; diskMb?: number; gpus?: number | undefined } {
  if (!task.has('resources')) return { cpus: 1, memMb: 1024, diskMb: 1024 };
  const resources = task.at('resources');
  const memMb = resources.amount('ram', 'bytes') ?? 0;
  if (memMb > 0 && memMb < 4)
    findings.note(
      `${Math.ceil(memMb)}Mi of memory becomes a hard limit, which is too low to start a container: set resources.mem`,
    );
  return {
    cpus: resources.amount('cpu', 'cpus'),
    memMb,
    diskMb: resources.amount('disk', 'bytes') ?? 0,
    gpus: resources.number('gpu'),
  };
}
