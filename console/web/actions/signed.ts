import { CHANGE_CAUSE, CHANGE_CAUSE_AT } from '../../../common/model/labels.ts';
import { session } from '../data/api.ts';

/** The limit of Kubernetes. */
const LONGEST = 128;

/**
 * The path of a write, with the name of the person. Kubernetes records only which program wrote an object, and the journal
 * shows that.
 */
export function signed(path: string): string {
  const user = session.peek()?.user;
  if (user === undefined) return path;
  const name = encodeURIComponent(user.slice(0, LONGEST));
  return `${path}${path.includes('?') ? '&' : '?'}fieldManager=${name}`;
}

interface Explained {
  readonly metadata?: { readonly annotations?: { readonly [name: string]: string | null } };
}

/** Adds the time to the reason of a change: the journal would ignore the same words as those of the change before. */
export function dated<Body>(body: Body, nowMs: number): Body {
  const { metadata } = (body ?? {}) as Explained;
  const cause = metadata?.annotations?.[CHANGE_CAUSE];
  if (cause === undefined) return body;
  const at = cause === null ? null : new Date(nowMs).toISOString();
  const annotations = { ...metadata?.annotations, [CHANGE_CAUSE_AT]: at };
  return { ...body, metadata: { ...metadata, annotations } };
}
