import type { Container, JobSpec, PodFields, Source } from './types.ts';

/** A ConfigMap or Secret that a job names. */
export interface Reference {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  /** The keys that are read by name. */
  readonly keys: readonly string[];
  /** True if a task can start without the object. */
  readonly isOptional: boolean;
}

/** The API server does not check every list of a podTemplate, and rendered charts contain null. */
const entries = <T>(list: readonly T[] | undefined): readonly T[] =>
  Array.isArray(list) ? (list as readonly T[]).filter(Boolean) : [];

export const podFieldsOf = ({ template, podTemplate, jobTemplate }: JobSpec): PodFields =>
  jobTemplate === undefined ? (template ?? podTemplate?.spec ?? {}) : podFieldsOf(jobTemplate.spec);

export const containersIn = (pod: PodFields): readonly Container[] => [
  ...(pod.containers ?? [pod]),
  ...entries(pod.initContainers),
];

const referenceTo = (kind: Reference['kind'], source: Source | undefined): readonly Reference[] => {
  const name = source?.secretName ?? source?.name;
  if (!source || typeof name !== 'string') return [];
  const keys = [source, ...entries(source.items)]
    .map(({ key }) => key)
    .filter((key) => typeof key === 'string');
  return [{ kind, name, keys, isOptional: source.optional === true }];
};

/** Returns one entry for each place in a job's spec that names a ConfigMap or Secret. */
export function referencesIn(spec: object): readonly Reference[] {
  const pod = podFieldsOf(spec as JobSpec);
  const containers = containersIn(pod);
  const files = entries(pod.volumes).flatMap((volume) => [
    volume,
    ...entries(volume.projected?.sources),
  ]);
  const pairs = [
    ...containers
      .flatMap(({ env }) => entries(env))
      .map(({ valueFrom }) => [valueFrom?.configMapKeyRef, valueFrom?.secretKeyRef]),
    ...containers
      .flatMap(({ envFrom }) => entries(envFrom))
      .map(({ configMapRef, secretRef }) => [configMapRef, secretRef]),
    ...files.map(({ configMap, secret }) => [configMap, secret]),
    ...entries(pod.imagePullSecrets).map((secret) => [undefined, { ...secret, optional: true }]),
  ];
  return pairs.flatMap(([configMap, secret]) => [
    ...referenceTo('ConfigMap', configMap),
    ...referenceTo('Secret', secret),
  ]);
}
