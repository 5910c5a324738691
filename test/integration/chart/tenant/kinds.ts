import type { ResourceRef } from '../../../../common/ports/kubeApi.ts';
import * as kube from '../../../../common/schema/kubeKinds.ts';
import * as mezzo from '../../../../common/schema/mezzoKinds.ts';
import { NAMESPACE } from '../../operator/operatorCluster.ts';
import { DAEMON_SETS, deploymentSpec, frameworkSpec, jobSpec, podSpec } from './tenantStage.ts';

const isKind = (value: unknown): value is ResourceRef =>
  typeof value === 'object' && value !== null && 'plural' in value;

/** Every kind that Mezzo's programs name. Of a DaemonSet they read only the Pods. */
export const KINDS: readonly ResourceRef[] = [
  ...[kube, mezzo].flatMap((exports) => Object.values<unknown>(exports).filter(isKind)),
  DAEMON_SETS,
];

export const daemonSetSpec = (...parts: Parameters<typeof deploymentSpec>) => {
  const { replicas: _replicas, ...spec } = deploymentSpec(...parts);
  return spec;
};

const claim = { devices: { requests: [{ name: 'a', exactly: { deviceClassName: 'unknown' } }] } };

/** For each kind that a tenant with `edit` may create, an object by which she might get more. */
export const TENANT_OBJECTS: Readonly<Record<string, Record<string, unknown> & { name?: string }>> =
  {
    Pod: { spec: podSpec() },
    Deployment: { spec: deploymentSpec('deployment', 3) },
    ReplicaSet: { spec: deploymentSpec('replicaset', 3) },
    StatefulSet: { spec: { ...deploymentSpec('statefulset', 3), podManagementPolicy: 'Parallel' } },
    DaemonSet: { spec: daemonSetSpec('daemonset', 0) },
    Job: { spec: { parallelism: 3, template: { spec: podSpec({ restartPolicy: 'Never' }) } } },
    ServiceJob: { spec: jobSpec(NAMESPACE) },
    AdhocJob: { spec: jobSpec(NAMESPACE) },
    CronJob: { spec: { schedule: '* * * * *', jobTemplate: { spec: jobSpec(NAMESPACE) } } },
    Framework: { spec: frameworkSpec({ spec: podSpec() }) },
    HorizontalPodAutoscaler: {
      spec: {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'deployment' },
        minReplicas: 5,
        maxReplicas: 9,
      },
    },
    PodDisruptionBudget: { spec: { selector: {}, maxUnavailable: 0 } },
    Lease: {
      name: 'mezzo-operator',
      spec: { holderIdentity: 'tenant', leaseDurationSeconds: 999 },
    },
    ConfigMap: { name: 'mezzo-checked', data: { namespaces: '{}' } },
    Secret: { type: 'mezzo.dev/webhook', stringData: { url: 'none' } },
    Service: { spec: { selector: { app: 'shop' }, ports: [{ port: 80 }] } },
    PersistentVolumeClaim: {
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Ti' } } },
    },
    ResourceClaim: { spec: claim },
    ResourceClaimTemplate: { spec: { spec: claim } },
    Event: {
      eventTime: '2020-01-01T00:00:00.000000Z',
      regarding: { kind: 'Pod', namespace: NAMESPACE, name: 'pod' },
      type: 'Normal',
      reason: 'Forged',
      action: 'Forge',
      reportingController: 'mezzo.dev/operator',
      reportingInstance: 'tenant',
    },
  };
