import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import {
  BATCH_JOBS,
  DEPLOYMENTS,
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
} from '../../../common/schema/kubeKinds.ts';
import type { PersistentVolumeClaim, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, QUOTAS, ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob, Deployment } from '../guests/controllers.ts';
import { type GuestPlan, guestTemplate } from '../guests/guestPlan.ts';
import type { GuestWorld } from '../guests/guestWorld.ts';
import { buildJobSpec } from '../model/changes.ts';
import { POD_GROUPS } from '../model/facts/demand.ts';
import type { Case, WorkPlan } from './generate.ts';

/** An object of a manifest. `work` is set if Pods come from it. */
export interface Written {
  readonly ref: ResourceRef;
  readonly object: KubeObject & { readonly spec?: object };
  readonly work?: WorkPlan;
}

const write = (ref: ResourceRef, metadata: KubeObject['metadata'], spec?: object): Written => ({
  ref,
  object: {
    apiVersion: [ref.group || [], ref.version].flat().join('/'),
    kind: ref.kind,
    metadata,
    ...(spec && { spec }),
  },
});

export function writePolicy({ newRole, peacefulRole, quotas }: Case['manifest']): Written[] {
  const namespace = (name: string) => ({
    name,
    labels: { 'mezzo.dev/admit': 'true' },
    annotations: { 'mezzo.dev/role': name },
  });
  return [
    newRole ? write(NAMESPACES, namespace(newRole)) : [],
    newRole ? write(ROLES, { name: newRole }, { path: newRole }) : [],
    peacefulRole
      ? write(ROLES, { name: peacefulRole }, { path: peacefulRole, preemption: { enabled: false } })
      : [],
    quotas.map(({ role, kind, cpus }) => write(QUOTAS, { name: role }, { role, [kind]: { cpus } })),
  ].flat();
}

export function writeWork(work: WorkPlan): Written[] {
  const { name, role: namespace, claim } = work;
  const spec = { accessModes: [claim], storageClassName: 'disks' };
  const claims = claim ? [write(PERSISTENT_VOLUME_CLAIMS, { name, namespace }, spec)] : [];
  const objects = objectsOf(work).map((each) =>
    each.ref === POD_GROUPS ? each : { ...each, work },
  );
  return [...claims, ...objects];
}

function objectsOf(work: WorkPlan): Written[] {
  const { name, form, role, instances, cpus, tier, priority, claim } = work;
  const at = (suffix = '') => ({ name: name + suffix, namespace: role });
  const volumes = claim && [{ name: 'data', persistentVolumeClaim: { claimName: name } }];
  const template = (plan: GuestPlan = {}) =>
    guestTemplate(name, {
      cpus,
      tier,
      priority,
      ...(volumes && { podSpec: { volumes } }),
      ...plan,
    });
  const job = (suffix: string, parallelism: number, plan?: GuestPlan) =>
    write(BATCH_JOBS, at(suffix), { parallelism, template: template(plan) });
  const own = (ref: ResourceRef, more: object = {}) => {
    const podTemplate = guestTemplate(name, { cpus, ...(volumes && { podSpec: { volumes } }) });
    const plan = { name, role, instances, cpus, tier, priority, isAdhoc: ref === ADHOC_JOBS };
    return write(ref, at(), { ...buildJobSpec(plan), template: undefined, podTemplate, ...more });
  };
  switch (form) {
    case 'ServiceJob':
      return [own(SERVICE_JOBS)];
    case 'AdhocJob':
      return [own(ADHOC_JOBS)];
    case 'ownGang':
      return [own(ADHOC_JOBS, { gang: { minCount: instances } })];
    case 'Deployment':
      return [write(DEPLOYMENTS, at(), { replicas: instances, template: template() })];
    case 'Job':
      return [job('', instances)];
    case 'podGroup':
      return [
        write(POD_GROUPS, at(), { schedulingPolicy: { gang: { minCount: instances } } }),
        job('', instances, { podSpec: { schedulingGroup: { podGroupName: name } } }),
      ];
    case 'twoJobs': {
      const labels = { 'mezzo.dev/gang': name, 'mezzo.dev/gang-size': `${instances}` };
      return [job('-a', 1, { labels }), job('-b', instances - 1, { labels })];
    }
    case 'kueuePods': {
      const { metadata, spec } = template({
        labels: { 'kueue.x-k8s.io/pod-group-name': name },
        annotations: { 'kueue.x-k8s.io/pod-group-total-count': `${instances}` },
      });
      return Array.from({ length: instances }, (_, index) =>
        write(PODS, { ...metadata, ...at(`-${index}`) }, { ...spec, restartPolicy: 'Never' }),
      );
    }
  }
}

interface OwnerSpec {
  readonly replicas?: number;
  readonly parallelism?: number;
  readonly template: PodTemplateSpec;
}

/** Does what `kubectl apply` does, and starts the controller or provisioner of the object. */
export function applyObject({ api }: GuestWorld, { ref, object: written }: Written): void {
  const object = JSON.parse(JSON.stringify(written)) as Written['object'];
  const { name, namespace = '' } = object.metadata;
  if (ref === DEPLOYMENTS || ref === BATCH_JOBS) {
    const { parallelism = 1, replicas = parallelism, template } = object.spec as OwnerSpec;
    const Controller = ref === DEPLOYMENTS ? Deployment : BatchJob;
    void new Controller({ api, name, namespace, replicas, template });
  } else if (ref === PERSISTENT_VOLUME_CLAIMS) {
    const { spec } = object as PersistentVolumeClaim;
    const volume = { metadata: { name }, spec: { accessModes: spec.accessModes } };
    const bound = { ...object, spec: { ...spec, volumeName: name }, status: { phase: 'Bound' } };
    api.create(PERSISTENT_VOLUMES, volume);
    api.create(ref, bound);
  } else if (api.peek(ref, object.metadata)) {
    const spec = { limits: null, guarantees: null, ...object.spec };
    api.patch(ref, object.metadata, 'merge', { spec: ref === QUOTAS ? spec : object.spec });
  } else api.create(ref, object, { by: 'user' });
}
