import { LABEL } from '../../../../../common/model/labels.ts';
import { isHugePages } from '../../../../../common/model/resources.ts';
import { ok, refuse } from '../../../../../common/model/result.ts';
import type { PodTemplateSpec } from '../../../../../common/schema/kubeObjects.ts';
import { printable } from '../../../../../common/schema/mesos/framework.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import type { FrameworkObject } from '../../../../../common/schema/mezzoKinds.ts';
import { requestsAsked } from '../../../../../common/schema/podRequests.ts';
import { readPlacement } from '../../../placement/podRules/placementOf.ts';
import { podTemplateOf } from '../../../tasks/podTemplateOf.ts';
import { templateFor } from '../../../tasks/templateFor.ts';
import { isLeftToScheduler } from '../../../workloads/leftToScheduler.ts';
import { templateFault } from '../../../workloads/templateFault.ts';
import { ownContainerField } from './containerInfo.ts';
import { DIVIDED } from './divideResources.ts';
import type { PodContext, Translated } from './podContext.ts';

export type NamedTemplate = NonNullable<FrameworkObject['spec']['templates']>[number];

/** Returns the name in the label of a task or an executor. An empty label names nothing. */
const labelOf = ({ labels }: Pick<TaskInfo, 'labels'>): string | undefined =>
  labels?.labels.findLast(({ key }) => key === LABEL.template)?.value || undefined;

/** Returns the name of the template of a task that has a Pod to itself. */
export const templateNameOf = (info: TaskInfo, { templates }: PodContext): string | undefined =>
  templateFor(templates, {
    template: labelOf(info),
    hasOwnContainer: ownContainerField(info) !== undefined,
  });

/** Refuses a template for a Pod that several tasks share. */
export const sharedPodFault = (info: TaskInfo): string | undefined =>
  (labelOf(info) ?? labelOf(info.executor ?? {})) === undefined
    ? undefined
    : `labels: ${LABEL.template} is not supported for task groups and custom executors; use LAUNCH without an executor`;

/** Returns a template of the Framework, or why no task can use it. */
export function findTemplate(
  name: string,
  { templates = [], place }: PodContext,
): Translated<PodTemplateSpec> {
  const found = templates.find((template) => template.name === name);
  if (found === undefined)
    return refuse(
      `labels: Framework ${place.namespace}/${place.objectName} has no template '${printable(name)}' (it has ${templates.map((it) => it.name).join(', ') || 'none'}); add it to spec.templates of a Framework with this program's name and principal`,
    );
  const fault = templateFault(found)?.message ?? unsupportedIn(found);
  return fault === undefined ? ok(podTemplateOf(found)) : refuse(aboutTemplate(name, fault));
}

/** Rewrites a message about a job's podTemplate. */
export const aboutTemplate = (name: string, message: string): string =>
  `template '${name}': ${message.replaceAll('spec.podTemplate', 'podTemplate')}`;

/** A template may take nothing that the task's offer does not cover. */
function unsupportedIn(template: NamedTemplate): string | undefined {
  const { spec } = podTemplateOf(template);
  if (spec.containers.length !== 1)
    return 'it must have one container; list sidecars in initContainers, with restartPolicy Always';
  if (spec.resources !== undefined)
    return 'the task sets the resources of the Pod; remove podTemplate.spec.resources';
  if (Object.keys(requestsAsked(spec)).some(isHugePages))
    return 'frameworks are offered no huge pages; remove them, or use a job';
  if (readPlacement({ spec }, '').hostPorts.length > 0)
    return "host ports come from offers; remove them, and give the task 'ports' resources";
  if (isLeftToScheduler(template, undefined) || spec.volumes?.some(({ ephemeral }) => ephemeral))
    return 'it needs kube-scheduler, but a framework chooses the node itself; remove device claims, ephemeral volumes, inline disks and features that only some kubelets have';
  const other = (spec.initContainers ?? [])
    .flatMap(({ resources }) => Object.keys({ ...resources?.requests, ...resources?.limits }))
    .find((name) => !Object.hasOwn(DIVIDED, name));
  return other && `an init container asks for ${other}; only the task may ask for that`;
}
