import type { PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { buildPodTemplate, type PodPlan } from '../model/changes.ts';
import type { Labels } from '../model/observed/cluster.ts';

/** A guest as its author describes it. By default it requests one CPU and runs until it is stopped. */
export interface GuestPlan extends Partial<Omit<PodPlan, 'name'>> {
  readonly role?: string;
  readonly tier?: string;
  readonly priority?: number | string;
  readonly labels?: Labels;
  readonly annotations?: Labels;
  /** Further fields of the Pod's spec. */
  readonly podSpec?: object;
}

export function guestTemplate(name: string, plan: GuestPlan): PodTemplateSpec {
  const { role, tier, priority, annotations, podSpec } = plan;
  const { metadata, spec } = buildPodTemplate({ cpus: 1, ...plan, name });
  const labels = {
    ...metadata?.labels,
    ...plan.labels,
    ...(role !== undefined && { 'mezzo.dev/role': role.replaceAll('/', '.') }),
    ...(tier !== undefined && { 'mezzo.dev/tier': tier }),
    ...(priority !== undefined && { 'mezzo.dev/priority': String(priority) }),
  };
  const list = plan.pools && { 'mezzo.dev/pools': plan.pools.join() };
  return {
    metadata: { labels, annotations: { ...metadata?.annotations, ...list, ...annotations } },
    spec: { ...spec, ...podSpec },
  };
}

/** Returns the spec of a Pod that has exactly these requests. */
export const withRequests = (requests: object) => ({
  containers: [{ name: 'main', image: 'app:1', resources: { requests, limits: requests } }],
});

export const onHost = (node: string) => ({ nodeSelector: { 'kubernetes.io/hostname': node } });
