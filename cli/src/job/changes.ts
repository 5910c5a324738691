// Decides what the commands that change a job write, such as `mezzo job scale` and `mezzo job
// rollback`.

import { decideUpdateAction } from '../../../common/model/update/actions.ts';
import type { ActionRequest, Outcome, UpdateAction } from '../../../common/model/update/outcome.ts';
import { UsageError } from '../command.ts';
import type { JobObject } from '../objects.ts';

/** A merge patch for a ServiceJob, with a description of its effect. */
export interface Change {
  /** Absent if the job already is as requested. */
  readonly patch?: { readonly spec: object };
  /** True if the patch repeats a list of the job, and so would undo a concurrent change of it. */
  readonly replacesList?: boolean;
  readonly done: string;
}

export interface ChangeInput {
  readonly args: readonly string[];
  readonly options: { readonly [name: string]: unknown };
  readonly now: Date;
}

/**
 * Computes the patch for a job. Throws if the change does not apply to the job; the error message
 * lists the available choices.
 */
export type DecideChange = (job: JobObject, input: ChangeInput) => Change;

export const scale: DecideChange = ({ spec }, { args: [count = ''] }) => {
  const instances = wholeNumber(count, 0);
  if (spec.perAgent === true)
    throw new Error(
      'the job runs one instance per matching node (spec.perAgent); change its constraints or node selector instead',
    );
  return {
    patch: { spec: { instances } },
    done: `${countOf(instances)} instead of ${spec.instances ?? 1}`,
  };
};

/** Returns a request whose advice names the commands for this job. */
export function requestFor({ metadata: { name } }: JobObject, now: Date): ActionRequest {
  return {
    nowIso: now.toISOString(),
    nameOf: (action) =>
      action === 'follow'
        ? `\`mezzo job rollback ${name} --undo\``
        : `\`mezzo job ${action} ${name}\``,
  };
}

/** Returns the text of an outcome, with each note on a line of its own. */
export const outcomeText = (outcome: Outcome): string =>
  [outcome.text, ...(outcome.kind === 'Change' ? outcome.notes : [])].join('\n  ');

/** Returns the change that an action on the update makes, according to the shared table. */
export const act =
  (action: UpdateAction): DecideChange =>
  (job, { options, now }) => {
    const to = typeof options['to'] === 'string' ? wholeNumber(options['to'], 1) : undefined;
    const request = { ...requestFor(job, now), to, all: options['all'] === true };
    const outcome = decideUpdateAction(action, job, request);
    if (outcome.kind === 'Refused') throw new Error(`${job.metadata.name}: ${outcome.text}`);
    return outcome.kind === 'Change'
      ? { patch: { spec: { update: outcome.fields } }, done: outcomeText(outcome) }
      : { done: `nothing is changed: ${outcome.text}` };
  };

export const rollback: DecideChange = (job, input) => {
  const isUndo = input.options['undo'] === true;
  if (isUndo && input.options['to'] !== undefined)
    throw new UsageError('--to and --undo exclude each other');
  return act(isUndo ? 'follow' : 'rollback')(job, input);
};

export const countOf = (instances: number): string =>
  instances === 1 ? '1 instance' : `${instances} instances`;

export function wholeNumber(text: string, least: number): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < least)
    throw new UsageError(`${text} is not a whole number of at least ${least}`);
  return value;
}
