import { z } from 'zod';
import { ADMITTED_AS } from '../model/guest.ts';
import { controllerOf } from './guestOwner.ts';
import type { Pod } from './kubeObjects.ts';
import { parseJson } from './parseJson.ts';

const Release = z.object({ uid: z.string(), isStep: z.literal(true).optional() });

/** True for a Pod that ends by itself and has a controller other than a Job, as a step of a workflow does. */
export function isStep(pod: Pod): boolean {
  if ((pod.spec.restartPolicy ?? 'Always') === 'Always') return false;
  const controller = controllerOf(pod);
  return controller !== undefined && controller.kind !== 'Job';
}

/**
 * True if the rules for steps apply to the Pod: it has not started yet, or its release recorded them.
 * A step that started otherwise, as under an earlier release, keeps its rank until it ends.
 */
export function startsAsStep(pod: Pod): boolean {
  if (!isStep(pod)) return false;
  const { uid, annotations } = pod.metadata;
  const release = parseJson(Release, annotations?.[ADMITTED_AS]);
  return release && release.uid === uid ? release.isStep === true : !pod.spec.nodeName;
}
