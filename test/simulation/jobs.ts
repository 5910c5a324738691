import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { PersistentVolumeClaim } from '../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../common/schema/mezzoKinds.ts';

/** Builders for the objects that simulated users create. */

export const NAMESPACE = 'apps';
/** A job that requests more than its role's limit, so half of its instances must stay pending. */
export const CAPPED = {
  role: 'capped',
  job: 'capped',
  limitMillis: 1000,
  instances: 4,
  eachMillis: 500,
} as const;

/**
 * A lowest-tier job that fills the cluster in runs with small nodes, so that every other job must
 * preempt it.
 */
export const FILLER = { role: 'ops', job: 'filler', eachMillis: 500 } as const;

export function keyOf({ metadata }: KubeObject): {
  readonly name: string;
  readonly namespace: string;
} {
  return { name: metadata.name, namespace: metadata.namespace ?? '' };
}

export interface Script {
  readonly seconds: number;
  readonly exitCode: number;
}

export function task(
  image: string,
  cpuMillis: number,
  script?: Script,
): ServiceJobObject['spec']['template'] & { env: { name: string; value: string }[] } {
  const env =
    script === undefined
      ? []
      : [
          { name: 'SIM_DURATION_SECONDS', value: String(script.seconds) },
          { name: 'SIM_EXIT_CODE', value: String(script.exitCode) },
        ];
  return { image, resources: { cpus: `${cpuMillis}m`, mem: '128Mi' }, killGraceSeconds: 5, env };
}

/**
 * Update settings that tolerate failures, so that the update always reaches the newest template.
 */
export const TOLERANT_UPDATE = {
  maxPerInstanceFailures: 100,
  maxFailedInstances: 10_000,
  rollbackOnFailure: false,
} as const;

/**
 * Builds a claim whose volume is provisioned when its first Pod is placed. The volume can be
 * mounted on any node, so it survives the loss of a node.
 */
export const waitingClaim = (name: string): PersistentVolumeClaim => ({
  metadata: { name, namespace: NAMESPACE },
  spec: { accessModes: ['ReadWriteMany'], storageClassName: 'shared' },
  status: { phase: 'Pending' },
});

/** Adds a volume to the job. The volume uses the claim that has the job's name. */
export function withClaim({ metadata, spec }: ServiceJobObject): ServiceJobObject {
  const claim = { persistentVolumeClaim: { claimName: metadata.name } };
  const volumes = [{ name: 'data', mountPath: '/data', ...claim }];
  return {
    metadata,
    spec: { ...spec, template: { ...spec.template, volumes } },
  } as ServiceJobObject;
}

export function serviceJob(
  name: string,
  role: string,
  instances: number,
  cpuMillis: number,
): ServiceJobObject {
  return {
    metadata: { name, namespace: NAMESPACE },
    spec: {
      role,
      instances,
      template: task('service:1', cpuMillis),
      update: { watchSeconds: 2, ...TOLERANT_UPDATE },
    },
  };
}
