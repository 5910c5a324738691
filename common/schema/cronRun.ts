import { LABEL } from '../model/labels.ts';
import { API_VERSION } from './apiGroup.ts';

/** The parts of a CronJob that its runs are created from. */
interface Cron<Spec> {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
  };
  readonly spec: {
    readonly jobTemplate: {
      readonly labels?: { readonly [name: string]: string } | undefined;
      readonly spec: Spec;
    };
  };
}

/**
 * Builds the AdhocJob for a run. The CronJob owns this job, so the job counts toward the CronJob's
 * collisionPolicy and history.
 */
function runOf<Spec>({ metadata, spec: { jobTemplate } }: Cron<Spec>, stamp: number) {
  const { name, namespace, uid = '' } = metadata;
  const owner = { apiVersion: API_VERSION, kind: 'CronJob', name, uid };
  return {
    apiVersion: API_VERSION,
    kind: 'AdhocJob',
    metadata: {
      name: `${name}-${stamp}`,
      ...(namespace === undefined ? {} : { namespace }),
      labels: { ...jobTemplate.labels, [LABEL.cronJob]: name },
      ownerReferences: [{ ...owner, controller: true, blockOwnerDeletion: false }],
    },
    spec: jobTemplate.spec,
  };
}

/**
 * Builds a scheduled run. Its name ends in the minute at which it is due, so the API server rejects
 * a duplicate.
 */
export const scheduledRunOf = <Spec>(cron: Cron<Spec>, dueMs: number) =>
  runOf(cron, Math.floor(dueMs / 60_000));

/** Builds a manually started run. Its name ends in the current time in seconds. */
export const runByHandOf = <Spec>(cron: Cron<Spec>, nowMs: number) =>
  runOf(cron, Math.floor(nowMs / 1_000));

/** Returns the message used in the CronJob's event and in the journal when a run starts. */
export const startedNote = (run: string, due: string): string => `started ${run} for ${due}`;

/** Extracts the name of the run from a `startedNote` message. */
export const runIn = (note: string): string | undefined => /^started (\S+) for /.exec(note)?.[1];
