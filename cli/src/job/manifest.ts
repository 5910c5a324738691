import type { UpdateFields } from '../../../common/model/update/outcome.ts';
import type { KubeObject } from '../objects.ts';

/** The annotation in which `kubectl apply` records the object as the manifest has it. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Returns `spec.update` as the manifest of an object that was just applied has it. */
export function appliedUpdateOf({ metadata }: KubeObject): UpdateFields {
  const { spec } = JSON.parse(metadata.annotations?.[LAST_APPLIED] ?? '{}') as {
    readonly spec?: { readonly update?: UpdateFields | null };
  };
  return spec?.update ?? {};
}
