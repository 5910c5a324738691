import { isUnderWay, revisionBefore } from '../../../common/model/revisions.ts';
import { UsageError } from '../command.ts';
import type { JobObject } from '../objects.ts';

/** A merge patch for a ServiceJob, with a one-sentence description of its effect. */
export interface Change {
  readonly patch: { readonly spec: object };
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

const update = (fields: object): Change['patch'] => ({ spec: { update: fields } });

export const scale: DecideChange = ({ spec }, { args: [count = ''] }) => {
  const instances = wholeNumber(count, 0);
  return {
    patch: { spec: { instances } },
    done: `${instances} instances instead of ${spec.instances ?? 1}`,
  };
};

export const restart: DecideChange = (_, { now }) => ({
  patch: update({ restart: now.toISOString() }),
  done: 'replacing its instances, batch by batch',
});

export const pause: DecideChange = () => ({
  patch: update({ paused: true }),
  done: 'its updates are paused until `mezzo job resume`',
});

export const resume: DecideChange = () => ({
  patch: update({ paused: false }),
  done: 'its updates continue',
});

export const abort: DecideChange = ({ status }) => {
  const { state, revision } = status?.update ?? {};
  if (revision === undefined || !isUnderWay(state)) throw new Error('no update is under way');
  return {
    patch: update({ abort: revision }),
    done: `the update to revision ${revision} is aborted; instances keep the template they have`,
  };
};

/**
 * Without `--to`, the target is the last good revision before the current revision. If there is
 * none, the target is the previous revision.
 */
export const rollback: DecideChange = ({ metadata, status }, { options }) => {
  if (options['undo'] === true)
    return { patch: update({ revision: null }), done: 'it follows its template again' };
  const revisions = status?.revisions ?? [];
  const target =
    options['to'] === undefined
      ? revisionBefore(revisions, status?.templateHash)
      : revisions.find(({ revision }) => revision === wholeNumber(String(options['to']), 1));
  if (target === undefined) {
    const kept = revisions.map(({ revision, image }) => `${revision} (${image})`).join(', ');
    throw new Error(`there is no such earlier revision; available: ${kept || 'none'}`);
  }
  return {
    patch: update({ revision: target.revision }),
    done:
      `rolling back to revision ${target.revision} (${target.image}) and pinning the job to it; ` +
      `\`mezzo job rollback ${metadata.name} --undo\` makes it follow its template again`,
  };
};

function wholeNumber(text: string, least: number): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < least)
    throw new UsageError(`${text} is not a whole number of at least ${least}`);
  return value;
}
