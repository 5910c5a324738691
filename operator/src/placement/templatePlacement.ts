import type { PodPlacement } from '../../../common/model/podPlacement.ts';
import type { FrameworkObject } from '../../../common/schema/mezzoKinds.ts';
import { podTemplateOf } from '../tasks/podTemplateOf.ts';
import { readPlacement } from './podRules/placementOf.ts';

/**
 * Returns the placement rules of the tasks that name a template of the Framework, or that name none.
 * Returns undefined if there is no such template, or if it cannot be read.
 * Does not: read where the template's claims can be mounted.
 */
export function templatePlacement(
  { metadata, spec }: Pick<FrameworkObject, 'metadata' | 'spec'>,
  name: string | undefined,
): PodPlacement | undefined {
  const named = spec.templates?.find((template) => template.name === name);
  const pod = named && podTemplateOf(named);
  if (name !== undefined && pod?.spec.containers[0] === undefined) return undefined;
  const tolerations = [...(spec.podTemplate?.tolerations ?? []), ...(pod?.spec.tolerations ?? [])];
  return readPlacement({ ...pod, spec: { ...pod?.spec, tolerations } }, metadata.namespace ?? '');
}
