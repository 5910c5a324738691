import { CHANGE_CAUSE, CHANGE_CAUSE_AT } from '../../common/model/labels.ts';
import type { Call, OptionEntry } from './command.ts';
import type { KubeObject } from './objects.ts';

/** The `--message` option, which every command that writes objects accepts. */
export const MESSAGE_OPTION: OptionEntry = ['--message <text>', 'reason, recorded in the journal'];

type CauseInput = Pick<Call, 'options' | 'now'>;

/**
 * Returns the change-cause annotations, or undefined if --message was not given. They include a
 * timestamp, so that two changes with the same message can be told apart.
 */
function annotationsOf({
  options,
  now,
}: CauseInput): { readonly [name: string]: string } | undefined {
  const { message } = options;
  const cause = typeof message === 'string' ? message.trim() : '';
  if (cause === '') return undefined;
  return { [CHANGE_CAUSE]: cause, [CHANGE_CAUSE_AT]: now.toISOString() };
}

const NO_CAUSE = { [CHANGE_CAUSE]: null, [CHANGE_CAUSE_AT]: null };

/**
 * Adds the change cause to a merge patch, or removes the previous cause if no message was given.
 */
export function withCause(patch: object, { metadata }: KubeObject, given: CauseInput): object {
  const annotations = annotationsOf(given);
  if (annotations === undefined && metadata.annotations?.[CHANGE_CAUSE] === undefined) return patch;
  return { ...patch, metadata: { annotations: annotations ?? NO_CAUSE } };
}

/** Adds the change cause to a new object. */
export function madeWithCause(
  object: { readonly metadata: object & { readonly annotations?: object } },
  given: CauseInput,
): object {
  const annotations = annotationsOf(given);
  if (annotations === undefined) return object;
  return {
    ...object,
    metadata: {
      ...object.metadata,
      annotations: { ...object.metadata.annotations, ...annotations },
    },
  };
}
