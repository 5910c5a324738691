import type { ServiceJobFacts } from './types.ts';

/** The command that changes `spec.update` of the job; null removes a field. */
export const patchLine = (
  { name, namespace }: Pick<ServiceJobFacts, 'name' | 'namespace'>,
  update: { readonly [field: string]: string | number | boolean | null },
): string =>
  `kubectl patch sj ${name} -n ${namespace} --type=merge -p '${JSON.stringify({ spec: { update } })}'`;
