import type { Pod } from '../../../common/schema/kubeObjects.ts';

const COMPONENTS = new Set(['operator', 'watchdog', 'agent', 'journal', 'console', 'test']);

export const componentOf = ({ metadata }: Pod): string =>
  metadata.labels?.['app.kubernetes.io/component'] ?? '';

export const releaseOf = ({ metadata }: Pod): string | undefined =>
  metadata.labels?.['app.kubernetes.io/version'];

/** True for a Pod of Mezzo's chart. No tenant may create Pods in the namespace of the release. */
export const isChartPod = (pod: Pod, namespace: string): boolean =>
  pod.metadata.namespace === namespace && COMPONENTS.has(componentOf(pod));
