import { fetchItemOf, type WantedFile } from '../../../common/model/fetchItem.ts';
import type { JobFault } from '../../../common/model/job.ts';
import { processFaults } from '../../../common/model/processes/processFaults.ts';
import { PULLABLE, PULLABLE_MUST } from '../../../common/schema/crd/image.ts';
import type { Container, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { whyTooManyResources } from '../../../common/schema/podRequests.ts';
import {
  gpuConflictMessage,
  hasGpuConflict,
  parseQuantity,
} from '../../../common/schema/quantity.ts';
import { borrowingObstacleOf, describeObstacle } from '../tasks/borrowerShape.ts';
import { type JobTemplateFields, podTemplateOf, readTemplate } from '../tasks/podTemplateOf.ts';

/** Returns a fault in a template that the API server's validation did not catch. */
export function templateFault(fields: JobTemplateFields): JobFault | undefined {
  const { template } = fields;
  if (template === undefined) return podTemplateFault(fields);
  return (
    unpullable('spec.template.image', template.image) ??
    unreadable('spec.template.resources', template.resources) ??
    invalidProcesses(template) ??
    unfetchable(template.fetch) ??
    (hasGpuConflict(template.resources) ? GPU_CONFLICT : undefined)
  );
}

function unfetchable(files: readonly WantedFile[] = []): JobFault | undefined {
  for (const [index, file] of files.entries()) {
    const item = fetchItemOf(file);
    if (item.ok) continue;
    const { field, message } = item.refusal;
    return { reason: 'PodInvalid', message: `spec.template.fetch[${index}].${field}: ${message}` };
  }
  return undefined;
}

function invalidProcesses(
  template: NonNullable<JobTemplateFields['template']>,
): JobFault | undefined {
  if (template.processes === undefined) return undefined;
  const faults = knownFaults.get(template) ?? processFaults(template);
  knownFaults.set(template, faults);
  return faults.length === 0
    ? undefined
    : { reason: 'InvalidProcesses', message: `spec.template.processes: ${faults[0]}` };
}

/** Objects are immutable, so each plan is played once. */
const knownFaults = new WeakMap<object, readonly string[]>();

const GPU_CONFLICT: JobFault = {
  reason: 'InvalidQuantity',
  message: gpuConflictMessage('spec.template.resources', 'the request is ambiguous'),
};

function podTemplateFault(fields: JobTemplateFields): JobFault | undefined {
  const { pod, wrongType } = readTemplate(fields);
  const { spec } = pod;
  const where = 'spec.podTemplate.spec';
  if (wrongType !== undefined) {
    const message = `${where}.${wrongType}, but has the wrong type or is missing; compare it with kubectl explain pod.spec`;
    return { reason: 'PodInvalid', message };
  }
  const faults = [
    ...spec.containers.map((container) => containerFault(`${where}.containers`, container)),
    ...(spec.initContainers ?? []).map((container) =>
      containerFault(`${where}.initContainers`, container),
    ),
    unreadable(`${where}.resources.requests`, spec.resources?.requests),
    unreadable(`${where}.resources.limits`, spec.resources?.limits),
    unreadable(`${where}.overhead`, spec.overhead),
  ];
  return faults.find((fault) => fault !== undefined) ?? tooLarge(spec) ?? borrowingFault(fields);
}

function tooLarge(spec: PodTemplateSpec['spec']): JobFault | undefined {
  const why = whyTooManyResources(spec);
  return why === undefined
    ? undefined
    : { reason: 'PodInvalid', message: `spec.podTemplate: ${why}` };
}

function borrowingFault(fields: JobTemplateFields): JobFault | undefined {
  const obstacle = fields.tier === 'revocable' && borrowingObstacleOf(podTemplateOf(fields).spec);
  // The requests of the containers will move.
  if (!obstacle || obstacle.kind === 'cpuRequests') return undefined;
  return { reason: 'PodInvalid', message: `spec.podTemplate: ${describeObstacle(obstacle, '')}` };
}

function containerFault(list: string, container: Container): JobFault | undefined {
  const { name, image, resources } = container;
  const where = `${list}[${name}]`;
  return (
    unpullable(`${where}.image`, image) ??
    unreadable(`${where}.resources.requests`, resources?.requests) ??
    unreadable(`${where}.resources.limits`, resources?.limits) ??
    unknownPort(where, container)
  );
}

/**
 * Reports a probe that names an unknown port. The task would never become ready, because the
 * kubelet ignores the results of such a probe. A livenessProbe is not checked, because a task still
 * runs if that probe is ignored.
 * Source: Kubernetes `pkg/probe/util.go`, ResolveContainerPort.
 */
function unknownPort(
  where: string,
  { ports = [], startupProbe, readinessProbe }: Container,
): JobFault | undefined {
  for (const [field, probe] of Object.entries({ startupProbe, readinessProbe })) {
    const port = probe?.httpGet?.port ?? probe?.tcpSocket?.port;
    const isKnown = typeof port !== 'string' || /^\d+$/.test(port);
    if (isKnown || ports.some(({ name }) => name === port)) continue;
    const message = `${where}.${field} uses port \`${port}\`, which the container does not define; correct the probe, or give a container port this name`;
    return { reason: 'UnknownPort', message };
  }
  return undefined;
}

/**
 * Reports an invalid image name that was stored before the API server began refusing such names.
 */
function unpullable(where: string, image: string | undefined): JobFault | undefined {
  if (image !== undefined && PULLABLE.test(image)) return undefined;
  return { reason: 'InvalidImage', message: `${where} \`${image ?? ''}\` ${PULLABLE_MUST}` };
}

/**
 * Reports an amount that cannot be parsed, for example because it is too large. It would otherwise
 * count as zero.
 */
function unreadable(
  where: string,
  amounts: { readonly [name: string]: string | number } = {},
): JobFault | undefined {
  for (const [name, text] of Object.entries(amounts)) {
    if (parseQuantity(name, text) !== undefined) continue;
    return {
      reason: 'InvalidQuantity',
      message: `${where}.${name}: \`${text}\` is not a valid amount; write one such as 500m, 2 or 512Mi`,
    };
  }
  return undefined;
}
