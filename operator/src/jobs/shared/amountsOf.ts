import type { TaskGroup } from '../../../../common/model/job.ts';
import { add } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { addedRequests, requestsAsked } from '../../../../common/schema/podRequests.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import { needsOf } from '../../tasks/shortTemplate.ts';

/** Returns what one task needs. `admitted` is its Pod after a dry run. */
export function amountsOf(
  spec: JobObject['spec'],
  admitted: Pod['spec'] | undefined,
): Pick<TaskGroup, 'resources' | 'revocable'> {
  const written = podTemplateOf(spec).spec;
  if (spec.template === undefined || spec.tier !== 'revocable')
    return { resources: requestsAsked(admitted ?? written), revocable: {} };
  // The Pod of a revocable task does not request the resources that the task owns.
  const { resources, revocable } = needsOf(spec.template, spec.tier);
  return { resources: add(resources, addedRequests(written, admitted ?? written)), revocable };
}
