import { controllerOf } from './guestOwner.ts';
import type { Pod } from './kubeObjects.ts';
import { recordedTermsOf } from './recordedTerms.ts';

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
  const terms = recordedTermsOf(pod);
  return terms ? terms.isStep === true : !pod.spec.nodeName;
}
