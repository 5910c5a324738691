import type { KubeErrorCode } from '../../ports/kubeApi.ts';

/**
 * Errors with which validation, authorization or admission stops a write. The API server itself
 * works.
 */
export const REFUSALS = [
  'badRequest',
  'invalid',
  'forbidden',
  'quotaExceeded',
  'undecided',
] as const satisfies readonly KubeErrorCode[];
