import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { AGENTS, type AgentObject } from '../../../common/schema/mezzoKinds.ts';
import {
  asBorrower,
  requestsLentCpu,
  withLentCpuAsLimit,
} from '../../../operator/src/tasks/borrowerShape.ts';
import type { Admission, FakeApiServer } from '../../support/fakeApiServer.ts';
import { settingOf } from '../model/facts/podRecord.ts';
import { isGated } from './guestFacts.ts';

/** The chart counts as having the actuator while any node reports one. */
const hasActuator = (api: FakeApiServer): boolean =>
  ([...api.all(AGENTS)] as AgentObject[]).some(({ status }) => status?.revocable?.limitsBorrowers);

/** Makes revocable guests borrowers, as the chart does. Add it after the gate. */
export const borrowPolicy =
  (api: FakeApiServer): Admission =>
  (object, { ref, old }) => {
    if (ref.plural !== PODS.plural || old !== undefined) return object;
    const pod = object as Pod;
    const borrows = settingOf(pod, 'tier') === 'revocable' || requestsLentCpu(pod.spec);
    if (!isGated(pod) || !borrows) return pod;
    const spec = asBorrower(pod.spec);
    return { ...pod, spec: hasActuator(api) ? spec : withLentCpuAsLimit(spec) };
  };
