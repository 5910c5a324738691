import type { KubeErrorCode } from '../../../common/ports/kubeApi.ts';

/**
 * Error codes for a write that validation, authorization or admission rejected. The API server
 * itself is healthy.
 */
export const REFUSALS = [
  'badRequest',
  'invalid',
  'forbidden',
  'quotaExceeded',
  'undecided',
] as const satisfies readonly KubeErrorCode[];
