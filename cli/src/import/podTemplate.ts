import type { Fields, Raw } from './fields.ts';
import { noteNodeAccess } from './nodeAccess.ts';
import type { Findings } from './types.ts';
import { refusePlaceholders } from './values.ts';

/** PodSpec fields that a job may not set, because Mezzo chooses the agent. */
const PLACED_BY_OTHERS = ['nodeName', 'schedulerName', 'schedulingGates', 'ephemeralContainers'];

/**
 * Returns the Pod template, without fields that are specific to the source cluster or to another
 * scheduler.
 */
export function podTemplateOf(
  template: Fields,
  findings: Findings,
): { readonly metadata?: Raw; readonly spec: Raw } {
  const { creationTimestamp: _exported, ...metadata } = template.at('metadata').all();
  const pod = template.at('spec');
  const spec = { ...pod.all() };
  for (const field of PLACED_BY_OTHERS) {
    if (pod.has(field) && pod.peek(field) !== 'default-scheduler')
      findings.note(`${field} is left out: Mezzo chooses the node`);
    delete spec[field];
  }
  const containers = pod.objects('containers');
  for (const container of containers) {
    const resources = container.at('resources');
    if (!resources.has('requests') && !resources.has('limits'))
      findings.note(
        `container ${container.text('name')} requests no CPU or memory: set its resources, or it is scheduled as if it used none`,
      );
  }
  if (containers.length === 0) findings.problem('its template has no containers');
  for (const container of [...containers, ...pod.objects('initContainers')])
    noteImage(container.text('image') ?? '', findings);
  noteClaims(pod, findings);
  noteNodeAccess(pod, findings);
  return Object.keys(metadata).length === 0 ? { spec } : { metadata, spec };
}

/**
 * Adds a note for a bare image name. It is either a Docker Hub image or a placeholder that a build
 * tool replaces.
 */
function noteImage(image: string, findings: Findings): void {
  refusePlaceholders(image, 'image', findings);
  if (/^[^/:@]+$/.test(image))
    findings.note(
      `image ${image} has neither registry nor tag: if a tool such as Skaffold fills them in, import what that tool writes`,
    );
}

function noteClaims(pod: Fields, findings: Findings): void {
  for (const volume of pod.objects('volumes'))
    if (volume.has('ephemeral'))
      findings.note(
        `volume ${volume.text('name')} is an ephemeral claim: for a job with constraints its storage class must have volumeBindingMode WaitForFirstConsumer`,
      );
}
