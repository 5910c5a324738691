import { useEffect, useState } from 'preact/hooks';
import { callKube } from '../data/api.ts';
import type { Right } from './plan.ts';
import { rightText } from './rightText.ts';

interface Review {
  readonly status?: { readonly allowed?: boolean };
}

const KNOWN_MS = 60_000;
const known = new Map<string, { readonly allowed: Promise<boolean>; readonly atMs: number }>();

/**
 * Checks a permission like `kubectl auth can-i`. A failed check counts as allowed, because the API
 * server still authorizes the write itself.
 */
function may(right: Right): Promise<boolean> {
  const key = rightText(right);
  const former = known.get(key);
  if (former !== undefined && Date.now() - former.atMs < KNOWN_MS) return former.allowed;
  const allowed = callKube<Review>('apis/authorization.k8s.io/v1/selfsubjectaccessreviews', {
    method: 'POST',
    body: {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      spec: { resourceAttributes: right },
    },
  }).then(
    ({ status }) => status?.allowed === true,
    () => true,
  );
  known.set(key, { allowed, atMs: Date.now() });
  return allowed;
}

/** Returns why a button is disabled, or undefined if the permission is granted or not yet known. */
export const useRefusal = (right: Right): string | undefined =>
  useRight(right) === false ? `You may not: ${rightText(right)}` : undefined;

/** Whether the user has a permission; undefined until it is known. */
export function useRight(right: Right): boolean | undefined {
  const [allowed, setAllowed] = useState<boolean>();
  useEffect(() => {
    let isHere = true;
    void may(right).then((answer) => isHere && setAllowed(answer));
    return () => {
      isHere = false;
    };
  }, [rightText(right)]);
  return allowed;
}
