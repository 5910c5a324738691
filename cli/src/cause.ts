import { CHANGE_CAUSE, CHANGE_CAUSE_AT } from '../../common/model/labels.ts';
import type { Cluster, Manifest } from './cluster.ts';
import type { Call, OptionEntry } from './command.ts';
import type { KubeObject } from './objects.ts';

/** Option of every command that writes objects. */
export const MESSAGE_OPTION: OptionEntry = ['--message <text>', 'reason, recorded in the journal'];

type Given = Pick<Call, 'options' | 'now'>;

/** The annotations with the reason; undefined without one. The time distinguishes it from an equal one before. */
function annotationsOf({ options, now }: Given): { readonly [name: string]: string } | undefined {
  const { message } = options;
  const cause = typeof message === 'string' ? message.trim() : '';
  if (cause === '') return undefined;
  return { [CHANGE_CAUSE]: cause, [CHANGE_CAUSE_AT]: now.toISOString() };
}

const NO_CAUSE = { [CHANGE_CAUSE]: null, [CHANGE_CAUSE_AT]: null };

/** A merge patch of `object` with the reason of the change. It removes the reason of the previous change. */
export function withCause(patch: object, { metadata }: KubeObject, given: Given): object {
  const annotations = annotationsOf(given);
  if (annotations === undefined && metadata.annotations?.[CHANGE_CAUSE] === undefined) return patch;
  return { ...patch, metadata: { annotations: annotations ?? NO_CAUSE } };
}

/** A new object with the reason why it is created. */
export function madeWithCause(object: { readonly metadata: object }, given: Given): object {
  const annotations = annotationsOf(given);
  if (annotations === undefined) return object;
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** A manifest whose objects have the reason why they are applied. */
export async function manifestWithCause(
  cluster: Cluster,
  manifest: Manifest,
  given: Given,
): Promise<Manifest> {
  const annotations = annotationsOf(given);
  return annotations === undefined ? manifest : await cluster.annotated(manifest, annotations);
}
