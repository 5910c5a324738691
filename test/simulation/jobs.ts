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

/** Returns the fields of a job's spec that keep it on these nodes. */
export const onNode = (...values: string[]) => ({
  constraints: [{ attribute: 'hostname', operator: 'In' as const, values }],
});

/** Returns a Pod template with the one container `web`. */
export const podTemplateOf = (image: string, container: object = {}, spec: object = {}) => ({
  spec: { containers: [{ name: 'web', image, ...container }], ...spec },
});

export const ONE_CPU = { resources: { requests: { cpu: '1' } } };

/** Returns the fields of a SUBSCRIBE that ask only for agents whose attribute has this value. */
export function offersOnly(role: string, attribute: string, value: string) {
  const selector =
    attribute === 'HOSTNAME' ? { pseudoattribute_type: attribute } : { attribute_name: attribute };
  const attribute_constraints = [{ selector, predicate: { text_equals: { value } } }];
  return {
    offer_constraints: { role_constraints: { [role]: { groups: [{ attribute_constraints }] } } },
  };
}
