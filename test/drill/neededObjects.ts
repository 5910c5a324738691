import type { Deployment } from './standIns.ts';

/** Pod fields that reference another object, mapped to that object's kind. */
const KINDS: ReadonlyMap<string, string> = new Map([
  ['secretKeyRef', 'Secret'],
  ['secretRef', 'Secret'],
  ['secret', 'Secret'],
  ['configMapKeyRef', 'ConfigMap'],
  ['configMapRef', 'ConfigMap'],
  ['configMap', 'ConfigMap'],
  ['persistentVolumeClaim', 'PersistentVolumeClaim'],
]);

interface NeededObject {
  readonly kind: string;
  readonly [field: string]: unknown;
}

interface Reference {
  readonly kind: string;
  readonly name: string;
  readonly keys: readonly string[];
}

/**
 * Returns the objects that the Deployments' Pods need in order to start. Each Secret and ConfigMap
 * contains the keys that the Pods reference.
 */
export function neededBy(deployments: readonly Deployment[]): readonly NeededObject[] {
  const pods = deployments.map(({ spec }) => spec.template.spec);
  const accounts = new Set(pods.flatMap((pod) => pod.serviceAccountName ?? []));
  const references = Map.groupBy(referencesIn(pods), ({ kind, name }) => `${kind}/${name}`);
  return [
    ...[...accounts].map((name) => object('ServiceAccount', name)),
    ...[...references.values()].map(objectFor),
  ];
}

/**
 * Returns the features that a typical modern service uses, but that are missing from all of these
 * Deployments.
 */
export function lackOf(deployments: readonly Deployment[]): readonly string[] {
  const kinds = new Set(neededBy(deployments).map(({ kind }) => kind));
  const hasSidecar = deployments.some(({ spec }) =>
    spec.template.spec.initContainers?.some(({ restartPolicy }) => restartPolicy === 'Always'),
  );
  const lacks = {
    'a third Deployment': deployments.length < 3,
    'a secret': !kinds.has('Secret'),
    'a config map': !kinds.has('ConfigMap'),
    'a claim': !kinds.has('PersistentVolumeClaim'),
    'a sidecar': !hasSidecar,
  };
  return Object.entries(lacks).flatMap(([what, isLacking]) => (isLacking ? [what] : []));
}

function referencesIn(value: unknown): readonly Reference[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) => {
    const kind = KINDS.get(field);
    return [...(kind === undefined ? [] : referenceTo(kind, inner)), ...referencesIn(inner)];
  });
}

function referenceTo(kind: string, written: unknown): readonly Reference[] {
  const { name, secretName, claimName, key, items, optional } = (written ?? {}) as {
    readonly name?: string;
    readonly secretName?: string;
    readonly claimName?: string;
    readonly key?: string;
    readonly items?: readonly { readonly key: string }[];
    readonly optional?: boolean;
  };
  const keys = [...(key === undefined ? [] : [key]), ...(items ?? []).map((item) => item.key)];
  const named = secretName ?? claimName ?? name;
  return optional === true || named === undefined ? [] : [{ kind, name: named, keys }];
}

function objectFor(references: readonly Reference[]): NeededObject {
  const [{ kind, name } = { kind: '', name: '' }] = references;
  const keys = references.flatMap((reference) => reference.keys);
  const data = Object.fromEntries(keys.map((key) => [key, 'stand-in']));
  switch (kind) {
    case 'Secret':
      return { ...object(kind, name), stringData: data };
    case 'ConfigMap':
      return { ...object(kind, name), data };
    default:
      return { ...object(kind, name), spec: CLAIM };
  }
}

const CLAIM = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

const object = (kind: string, name: string) => ({ apiVersion: 'v1', kind, metadata: { name } });
