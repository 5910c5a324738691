import { CHANGE_CAUSE, CHANGE_CAUSE_AT } from '../../../../common/model/labels.ts';

type Open = { readonly [field: string]: unknown };
type Metadata = Open & { readonly annotations?: { readonly [name: string]: string } };

const metadataOf = (content: Open): Metadata => (content['metadata'] ?? {}) as Metadata;

/**
 * Removes the reason of the last change from an object, since it does not apply to the next one.
 */
export function withoutCause(content: Open): Open {
  const { annotations = {}, ...metadata } = metadataOf(content);
  const { [CHANGE_CAUSE]: _cause, [CHANGE_CAUSE_AT]: _at, ...others } = annotations;
  const isBare = Object.keys(others).length === 0;
  return { ...content, metadata: { ...metadata, ...(isBare ? {} : { annotations: others }) } };
}

/**
 * Adds the reason of a change to an object, in the annotation that kubectl and the revisions of a
 * job use.
 */
export function withCause(content: Open, message: string): Open {
  const cause = message.trim();
  if (cause === '') return content;
  const metadata = metadataOf(content);
  const annotations = { ...metadata.annotations, [CHANGE_CAUSE]: cause };
  return { ...content, metadata: { ...metadata, annotations } };
}
