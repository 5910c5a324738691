import { NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Admission, FakeApiServer } from '../../support/fakeApiServer.ts';
import { WHOLE_CONFIG } from '../../support/testOperator.ts';
import { isMezzo, isTerminal } from '../podFacts.ts';

// How the simulation reads guests. Names are spelled as users write them, and no code is shared
// with the operator.

export const GATE = 'mezzo.dev/admission';

export const isGated = ({ spec }: Pod): boolean =>
  spec.schedulingGates?.some(({ name }) => name === GATE) === true;

/** Whether the Pod's controller counts it as a replica. */
export const isActive = (pod: Pod): boolean =>
  !isTerminal(pod) && pod.metadata.deletionTimestamp === undefined;

export const isRunning = (pod: Pod): boolean => isActive(pod) && pod.status?.phase === 'Running';

/** Whether the Pod belongs to its node or to the cluster, so that it is never gated or evicted. */
export const isExempt = ({ metadata, spec }: Pod): boolean =>
  metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet' || kind === 'Node') === true ||
  spec.priorityClassName?.startsWith('system-') === true;

export const isInAdmittedNamespace = (api: FakeApiServer, { metadata }: Pod): boolean =>
  api.peek(NAMESPACES, { name: metadata.namespace ?? '' })?.metadata.labels?.['mezzo.dev/admit'] ===
  'true';

/** Gates the new Pods of labelled namespaces, as the chart's admission policy does. */
export const gatePolicy =
  (api: FakeApiServer): Admission =>
  (object, { ref, old }) => {
    if (ref.plural !== PODS.plural || old !== undefined) return object;
    const pod = object as Pod;
    const { namespace = '' } = pod.metadata;
    const isSystem = namespace.startsWith('kube-') || namespace === WHOLE_CONFIG.namespace;
    if (isSystem || !isInAdmittedNamespace(api, pod)) return pod;
    if (pod.spec.nodeName || isMezzo(pod) || isExempt(pod) || isGated(pod)) return pod;
    const schedulingGates = [...(pod.spec.schedulingGates ?? []), { name: GATE }];
    return { ...pod, spec: { ...pod.spec, schedulingGates } };
  };
