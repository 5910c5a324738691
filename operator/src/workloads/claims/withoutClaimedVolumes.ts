import { claimedVolumesOf } from '../../../../common/schema/instanceClaims.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { RevisionSpec } from '../revisionSpec.ts';

/**
 * Leaves out the volumes that the instances' own claims replace. Manifests of StatefulSets often
 * list them with the name of a claim that does not exist.
 */
export function withoutClaimedVolumes(spec: RevisionSpec, job: JobObject): RevisionSpec {
  const claimed = claimedVolumesOf(job.spec);
  const { template, podTemplate } = spec;
  if (claimed.length === 0) return spec;
  const isKept = ({ name }: { readonly name: string }): boolean => !claimed.includes(name);
  if (template !== undefined)
    return { ...spec, template: { ...template, volumes: template.volumes?.filter(isKept) } };
  if (podTemplate === undefined) return spec;
  const volumes = podTemplate.spec.volumes?.filter(isKept);
  return { ...spec, podTemplate: { ...podTemplate, spec: { ...podTemplate.spec, volumes } } };
}
