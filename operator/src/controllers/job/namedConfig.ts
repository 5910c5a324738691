import type { PodTemplateSpec } from '../../schema/kubeObjects.ts';

/** A config map or secret that instances read. */
export interface NamedConfig {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  /** Instances start without it too. */
  readonly isOptional: boolean;
}

interface Reference {
  readonly name: string;
  readonly optional?: boolean | undefined;
}

/** The maximum length of `status.config`. */
const MOST = 64;

/** As in messages: `ConfigMap web`. */
export const configName = ({ kind, name }: Pick<NamedConfig, 'kind' | 'name'>): string =>
  `${kind} ${name}`;

/** The CRD has no types for these fields. The dry run reports a wrong one. */
const listOf = <T>(list: readonly T[] | undefined): readonly T[] =>
  Array.isArray(list) ? list.filter((entry) => entry !== null) : [];

/** The config maps and secrets that a template names, each once; without the secrets for pulling images. */
export function namedConfig({ spec }: PodTemplateSpec): readonly NamedConfig[] {
  const { initContainers = [], containers, volumes = [] } = spec;
  const all = [...initContainers, ...containers];
  const variables = all.flatMap(({ env = [] }) => env.map(({ valueFrom }) => valueFrom));
  const sets = all.flatMap(({ envFrom }) => listOf(envFrom));
  const parts = volumes.flatMap(({ projected }) => listOf(projected?.sources));
  const configMaps: readonly (Reference | undefined)[] = [
    ...variables.map((one) => one?.configMapKeyRef),
    ...sets.map((one) => one.configMapRef),
    ...[...volumes, ...parts].map((one) => one.configMap),
  ];
  const secrets: readonly (Reference | undefined)[] = [
    ...variables.map((one) => one?.secretKeyRef),
    ...sets.map((one) => one.secretRef),
    ...volumes.map(({ secret }) => secret && { ...secret, name: secret.secretName }),
    ...parts.map((one) => one.secret),
  ];
  return [...once('ConfigMap', configMaps), ...once('Secret', secrets)].slice(0, MOST);
}

/** It is optional only if it is optional wherever it is named. */
function once(
  kind: NamedConfig['kind'],
  references: readonly (Reference | undefined)[],
): readonly NamedConfig[] {
  const found = new Map<string, NamedConfig>();
  for (const one of references) {
    if (typeof one?.name !== 'string' || found.get(one.name)?.isOptional === false) continue;
    found.set(one.name, { kind, name: one.name, isOptional: one.optional === true });
  }
  return [...found.values()];
}
