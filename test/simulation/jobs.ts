import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { ServiceJobObject } from '../../common/schema/mezzoKinds.ts';

/** Builders for the objects that simulated users create. */

export const NAMESPACE = 'apps';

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
