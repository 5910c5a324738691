import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { withMovedCpu } from '../../../operator/src/tasks/borrowerShape.ts';
import type { Admission } from '../../support/fakeApiServer.ts';
import { settingOf } from '../safety/facts/podRecord.ts';
import { isGated } from './guestFacts.ts';

/** Moves the CPU requests of revocable guests, as a chart with the actuator does. Add it after the gate. */
export const borrowPolicy: Admission = (object, { ref, old }) => {
  if (ref.plural !== PODS.plural || old !== undefined) return object;
  const pod = object as Pod;
  const borrows = isGated(pod) && settingOf(pod, 'tier') === 'revocable';
  return borrows ? { ...pod, spec: withMovedCpu(pod.spec) } : pod;
};
