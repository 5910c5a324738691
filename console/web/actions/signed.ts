import { CHANGE_CAUSE, CHANGE_CAUSE_AT } from '../../../common/model/labels.ts';
import { session } from '../data/api.ts';

/** Maximum length of a field manager name in Kubernetes. */
const MAX_FIELD_MANAGER_LENGTH = 128;

/**
 * Adds the user name to a write path as `fieldManager`. Kubernetes records only the field manager
 * of a write, and the journal shows that name.
 */
export function signed(path: string): string {
  const user = session.peek()?.user;
  if (user === undefined) return path;
  const name = encodeURIComponent(user.slice(0, MAX_FIELD_MANAGER_LENGTH));
  return `${path}${path.includes('?') ? '&' : '?'}fieldManager=${name}`;
}

/** Signs a write, and has unknown fields rejected. A trial is validated, but not stored. */
export const strict = (path: string, isTrial: boolean): string =>
  signed(`${path}?fieldValidation=Strict${isTrial ? '&dryRun=All' : ''}`);

interface AnnotatedBody {
  readonly metadata?: { readonly annotations?: { readonly [name: string]: string | null } };
}

/**
 * Adds a timestamp to the change cause. Without it, the journal would ignore a reason identical to
 * the previous one.
 */
export function dated<Body>(body: Body, nowMs: number): Body {
  const { metadata } = (body ?? {}) as AnnotatedBody;
  const cause = metadata?.annotations?.[CHANGE_CAUSE];
  if (cause === undefined) return body;
  const at = cause === null ? null : new Date(nowMs).toISOString();
  const annotations = { ...metadata?.annotations, [CHANGE_CAUSE_AT]: at };
  return { ...body, metadata: { ...metadata, annotations } };
}
