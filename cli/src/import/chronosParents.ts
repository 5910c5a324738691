import type { Fields } from './fields.ts';
import { compact, Findings, type JobManifest } from './types.ts';
import { jobNameOf } from './values.ts';

/** What starts the objects that one Chronos job becomes. */
export interface Trigger {
  readonly kind: 'AdhocJob' | 'CronJob';
  /** The fields of each object. A schedule of several cron lines needs several objects. */
  readonly parts: readonly JobManifest['spec'][];
  /** The schedule at the head of the job's chain of parents, if it is known. */
  readonly times?: string | undefined;
}

/** A converted job, as its followers need to know it. */
export interface Parent extends Omit<Trigger, 'parts'> {
  readonly names: readonly string[];
  /** With `softError`, a failed run of the parent starts its followers too. */
  readonly isSoft: boolean;
  readonly isWritten: boolean;
}

/** Returns the trigger of a job that must not start when it is applied. */
export function onDemand(reason: string, findings: Findings): Trigger {
  findings.note(`${reason}, so it runs only on demand: start it with mezzo job run`);
  return { kind: 'CronJob', parts: [{ onDemand: true }], times: 'on demand' };
}

/**
 * Converts `parents`. A job ran each time that all its parents had run, so it runs only once if one
 * of them does. Source: Chronos, `JobScheduler.processDependencies`.
 */
export function afterParents(
  job: Fields,
  known: ReadonlyMap<string, Parent>,
  findings: Findings,
): Trigger {
  const parents = [...new Set(job.texts('parents'))].map((source) => ({
    source,
    ...(known.get(source) ?? assumedParent(source, findings)),
  }));
  for (const { source, isWritten } of parents)
    if (!isWritten) findings.problem(`its parent ${source} is not written: correct that job first`);
  const kind = parents.some((parent) => parent.kind === 'AdhocJob') ? 'AdhocJob' : 'CronJob';
  if (kind === 'AdhocJob' && job.isTrue('disabled')) return onDemand('it was disabled', findings);
  const count = parents[0]?.names.length ?? 1;
  if (parents.some(({ names }) => names.length !== count))
    findings.problem(
      'its parents became different numbers of CronJobs, so their runs cannot be matched: give them one schedule',
    );
  const timed = parents.filter(({ times }) => times !== undefined);
  if (kind === 'CronJob' && timed.some(({ times }) => times !== timed[0]?.times))
    findings.note(
      `it runs only at the times that all its parents share, which may be never, whereas Chronos counted their runs: give one schedule to ${timed.map(({ source, times }) => `${source} (${times})`).join(', ')}`,
    );
  const parts = Array.from({ length: count }, (_, index) => ({
    after: parents.map((parent) =>
      compact({
        job: parent.names[index],
        kind: kind === 'AdhocJob' ? parent.kind : undefined,
        until: parent.isSoft ? 'Ended' : undefined,
      }),
    ),
  }));
  return { kind, parts, times: timed[0]?.times };
}

function assumedParent(source: string, findings: Findings): Parent {
  const name = jobNameOf(source, 'CronJob', new Findings());
  findings.note(
    `its parent ${source} is not in these files, so it waits for a CronJob ${name}: import both in one call if the parent runs only once or has softError`,
  );
  return { kind: 'CronJob', names: [name], isSoft: false, isWritten: true };
}
