import { CHANGE_CAUSE, CHANGE_CAUSE_AT } from '../../../../common/model/labels.ts';

type Open = { readonly [field: string]: unknown };
type Metadata = Open & { readonly annotations?: { readonly [name: string]: string } };

const metadataOf = (content: object): Metadata => ((content as Open)['metadata'] ?? {}) as Metadata;

/**
 * Removes the previous change's reason from an object, because that reason does not apply to the
 * next change.
 */
export function withoutCause(content: object): Open {
  const { annotations = {}, ...metadata } = metadataOf(content);
  const { [CHANGE_CAUSE]: _cause, [CHANGE_CAUSE_AT]: _at, ...others } = annotations;
  const isBare = Object.keys(others).length === 0;
  return { ...content, metadata: { ...metadata, ...(isBare ? {} : { annotations: others }) } };
}

/**
 * Stores the reason for a change in the object's change-cause annotation. kubectl and a job's
 * revision history read that annotation.
 */
export function withCause(content: Open, message: string): Open {
  const cause = message.trim();
  if (cause === '') return content;
  const metadata = metadataOf(content);
  const annotations = { ...metadata.annotations, [CHANGE_CAUSE]: cause };
  return { ...content, metadata: { ...metadata, annotations } };
}
