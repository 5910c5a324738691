import type { AccessVerdict } from '../ports/access.ts';
import type { AccessQuestion } from './accessReview.ts';

/**
 * Maximum number of namespaces checked per request. Tasks in any further namespace are visible only
 * to callers who may list all namespaces.
 */
const MAX_NAMESPACES = 256;

export class ReviewUnavailable extends Error {}

export function isAllowed(verdict: AccessVerdict): boolean {
  if (verdict.kind === 'unavailable') throw new ReviewUnavailable(verdict.message);
  return verdict.kind === 'allowed';
}

/**
 * Returns the namespaces in which the caller may list a resource. Only the first `maxNamespaces`
 * namespaces of `things` are checked.
 */
export async function namespacesOf(
  group: string,
  resource: string,
  things: readonly { readonly namespace: string | undefined }[],
  may: (question: AccessQuestion) => Promise<boolean>,
  maxNamespaces = MAX_NAMESPACES,
): Promise<{ readonly sees: (namespace: string) => boolean; readonly seen: unknown }> {
  if (await may({ group, resource, verb: 'list' })) return { sees: () => true, seen: '*' };
  const namespaces = [...new Set(things.flatMap((item) => item.namespace ?? []))].slice(
    0,
    maxNamespaces,
  );
  const verdicts = await Promise.all(
    namespaces.map((namespace) => may({ group, resource, verb: 'list', namespace })),
  );
  const seen = new Set(namespaces.filter((_one, index) => verdicts[index]));
  return { sees: (namespace) => seen.has(namespace), seen: [...seen].toSorted() };
}
