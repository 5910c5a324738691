import { ownValue } from '../../../../common/model/ownKeys.ts';
import { parseQuantity } from '../../../../common/schema/quantity.ts';

/** Returns the shortest form of a field, or undefined if the field can be omitted. */
type Shorten = (value: unknown, siblings: { readonly [field: string]: unknown }) => unknown;

/**
 * Maps each field to its default, to the rules of its subfields or list entries, or to a function
 * that shortens it.
 */
export interface Rules {
  readonly [field: string]: Rules | readonly [Rules] | string | number | boolean | Shorten;
}

/** Returns `value` without its defaults, so that equivalent templates compare as equal. */
export function shortestForm(value: unknown, rules: Rules): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const fields = value as { readonly [field: string]: unknown };
  const form: { [field: string]: unknown } = {};
  for (const [name, field] of Object.entries(fields)) {
    const short = field === null ? undefined : shortened(field, ownValue(rules, name), fields);
    if (short !== undefined) form[name] = short;
  }
  return form;
}

function shortened(value: unknown, rule: Rules[string] | undefined, siblings: object): unknown {
  if (rule === undefined) return value;
  if (typeof rule === 'function') return rule(value, siblings as Parameters<Shorten>[1]);
  if (typeof rule !== 'object') return value === rule ? undefined : value;
  if (isList(rule))
    return Array.isArray(value) && value.length > 0
      ? value.map((entry) => shortestForm(entry, rule[0]))
      : undefined;
  const form = shortestForm(value, rule);
  return typeof form === 'object' && form !== null && Object.keys(form).length === 0
    ? undefined
    : form;
}

const isList = (rule: Rules | readonly [Rules]): rule is readonly [Rules] => Array.isArray(rule);

const NAMES: { readonly [kube: string]: string } = { memory: 'mem', 'ephemeral-storage': 'disk' };

/** Writes `1024Mi` as `1Gi`. */
const quantity = (name: string, text: unknown): unknown =>
  typeof text === 'string' || typeof text === 'number'
    ? (parseQuantity(ownValue(NAMES, name) ?? name, text) ?? text)
    : text;

const amounts: Shorten = (value) => {
  const entries = Object.entries(value ?? {}).map(([name, text]) => [name, quantity(name, text)]);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
};

const pullPolicy: Shorten = (policy, { image }) => {
  const tag = /:([^/:@]+)(@|$)/.exec(String(image))?.[1];
  const isNewest = !String(image).includes('@') && (tag === undefined || tag === 'latest');
  return policy === (isNewest ? 'Always' : 'IfNotPresent') ? undefined : policy;
};

const HTTP: Rules = { path: '/', scheme: 'HTTP' };
const PROBE: Rules = {
  httpGet: HTTP,
  timeoutSeconds: 1,
  periodSeconds: 10,
  successThreshold: 1,
  failureThreshold: 3,
};
const FIELD: Rules = { fieldRef: { apiVersion: 'v1' } };
const RESOURCES: Rules = { requests: amounts, limits: amounts };
const CONTAINER: Rules = {
  imagePullPolicy: pullPolicy,
  env: [{ value: '', valueFrom: FIELD }],
  ports: [{ protocol: 'TCP' }],
  resources: RESOURCES,
  livenessProbe: PROBE,
  readinessProbe: PROBE,
  startupProbe: PROBE,
  lifecycle: { postStart: { httpGet: HTTP }, preStop: { httpGet: HTTP } },
  volumeMounts: [{ readOnly: false }],
  securityContext: {},
  stdin: false,
  stdinOnce: false,
  tty: false,
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
};
const FILES = { defaultMode: 0o644 };
const VOLUME: Rules = {
  emptyDir: { sizeLimit: (value) => quantity('memory', value) },
  secret: FILES,
  configMap: FILES,
  downwardAPI: { ...FILES, items: [FIELD] },
  projected: {
    ...FILES,
    sources: [
      { serviceAccountToken: { expirationSeconds: 3600 }, downwardAPI: { items: [FIELD] } },
    ],
  },
  hostPath: { type: '' },
};

/** Stored hashes have the value of this key as an object. Another form would replace running Pods. */
const OF_USER: Rules = { constructor: (value: unknown): unknown => Object(value) };
const METADATA: Rules = { labels: OF_USER, annotations: OF_USER, finalizers: [{}] };

/**
 * Defaults that the API server adds to a PodTemplateSpec, and `kubectl get -o yaml` shows.
 * Source: Kubernetes `pkg/apis/core/v1/defaults.go`.
 */
export const POD_TEMPLATE: Rules = {
  // Other fields of the metadata have no effect.
  metadata: (value) => {
    const { labels, annotations, finalizers } = value as { readonly [field: string]: unknown };
    return shortened({ labels, annotations, finalizers }, METADATA, {});
  },
  spec: {
    containers: [CONTAINER],
    initContainers: [CONTAINER],
    volumes: [VOLUME],
    resources: RESOURCES,
    overhead: amounts,
    securityContext: {},
    restartPolicy: 'Always',
    dnsPolicy: 'ClusterFirst',
    schedulerName: 'default-scheduler',
    terminationGracePeriodSeconds: 30,
    enableServiceLinks: true,
    serviceAccount: (name, { serviceAccountName }) =>
      name === serviceAccountName ? undefined : name,
    hostNetwork: false,
    hostPID: false,
    hostIPC: false,
  },
};
