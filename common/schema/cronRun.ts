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

/** The AdhocJob of a run. It belongs to the CronJob, whose collisionPolicy and history count it. */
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

/** Its name ends in the minute it is due, so the API server refuses a second one. */
export const scheduledRunOf = <Spec>(cron: Cron<Spec>, dueMs: number) =>
  runOf(cron, Math.floor(dueMs / 60_000));

/** A run started by a person: its name ends in the time in seconds. */
export const runByHandOf = <Spec>(cron: Cron<Spec>, nowMs: number) =>
  runOf(cron, Math.floor(nowMs / 1_000));

/** What the event of a CronJob and the journal say when a run starts. */
export const startedNote = (run: string, due: string): string => `started ${run} for ${due}`;

/** The run that such a note is about. */
export const runIn = (note: string): string | undefined => /^started (\S+) for /.exec(note)?.[1];
