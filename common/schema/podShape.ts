import { z } from 'zod';

/**
 * The lists and maps of a PodSpec that Mezzo reads before the API server has validated a Pod. The
 * CRD has no types for them, so a podTemplate may hold anything there.
 */

const map = (fields: z.ZodRawShape = {}) => z.looseObject(fields).optional();
const list = (entry: z.ZodRawShape = {}) => z.array(z.looseObject(entry)).optional();
const values = z.array(z.unknown()).optional();
const text = z.string().optional();

const requirements = list({ key: text, values });
const labelSelector = map({ matchLabels: map(), matchExpressions: requirements });
const nodeTerm = z.looseObject({ matchExpressions: requirements, matchFields: requirements });
const podTerm = z.looseObject({
  labelSelector,
  namespaceSelector: labelSelector,
  namespaces: values,
  matchLabelKeys: values,
  mismatchLabelKeys: values,
});
const podAffinity = map({
  requiredDuringSchedulingIgnoredDuringExecution: z.array(podTerm).optional(),
  preferredDuringSchedulingIgnoredDuringExecution: list({ podAffinityTerm: podTerm }),
});
const probe = map({ httpGet: map(), tcpSocket: map(), exec: map({ command: values }) });
const containers = list({
  command: values,
  args: values,
  env: list({ valueFrom: map() }),
  envFrom: list(),
  volumeMounts: list(),
  startupProbe: probe,
  readinessProbe: probe,
  livenessProbe: probe,
  restartPolicyRules: list(),
});

const PodSpec = z.looseObject({
  containers,
  initContainers: containers,
  volumes: list({ projected: map({ sources: list() }), ephemeral: map() }),
  nodeSelector: map(),
  tolerations: list({ key: text }),
  affinity: map({
    nodeAffinity: map({
      requiredDuringSchedulingIgnoredDuringExecution: map({ nodeSelectorTerms: z.array(nodeTerm) }),
      preferredDuringSchedulingIgnoredDuringExecution: list({ preference: nodeTerm }),
    }),
    podAffinity,
    podAntiAffinity: podAffinity,
  }),
  topologySpreadConstraints: list({ labelSelector, matchLabelKeys: values }),
  imagePullSecrets: list(),
  resourceClaims: list(),
  readinessGates: list(),
});

const TYPE_NAMES: { readonly [type: string]: string } = { array: 'list', object: 'map' };

/**
 * Describes the first field of a PodSpec that has the wrong type, such as `tolerations must be a
 * list`. Assumes that null fields were removed.
 */
export function wrongTypeIn(spec: unknown): string | undefined {
  const [issue] = PodSpec.safeParse(spec).error?.issues ?? [];
  if (issue?.code !== 'invalid_type') return undefined;
  return `${z.core.toDotPath(issue.path)} must be a ${TYPE_NAMES[issue.expected] ?? issue.expected}`;
}
