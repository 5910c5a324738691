import type { Pod } from '../../../../../common/schema/kubeObjects.ts';

/**
 * Returns the image pull Secrets without duplicates. If there are none, the field is omitted so
 * that Kubernetes adds the service account's Secrets.
 */
export function pullSecretsOf(
  names: readonly (string | undefined)[],
): Pick<Pod['spec'], 'imagePullSecrets'> {
  const known = new Set(names.filter((name) => name !== undefined));
  return known.size === 0 ? {} : { imagePullSecrets: [...known].map((name) => ({ name })) };
}
