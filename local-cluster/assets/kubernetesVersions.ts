/**
 * Kubernetes versions that can be obtained without downloading the official release, oldest first.
 * Each comes from a conda-forge package or from building the module `go/kubernetes-<version>`.
 */
export const KUBERNETES_VERSIONS = [
  { version: '1.31.4', hasPackage: true, hasBuild: true },
  { version: '1.32.3', hasPackage: true, hasBuild: false },
  { version: '1.33.4', hasPackage: true, hasBuild: false },
  { version: '1.34.3', hasPackage: true, hasBuild: true },
  { version: '1.36.3', hasPackage: false, hasBuild: true },
  { version: '1.37.2', hasPackage: false, hasBuild: true },
] as const;

/** The newest version available from every source, so that all machines test the same version. */
export const DEFAULT_KUBERNETES = '1.34.3';

/** The oldest version that the chart allows. */
export const OLDEST_KUBERNETES = KUBERNETES_VERSIONS[0].version;

export const NEWEST_KUBERNETES = KUBERNETES_VERSIONS.at(-1)?.version ?? DEFAULT_KUBERNETES;

/** The minor number in a version: 34 for `1.34.3` and for `Kubernetes v1.34.3`. */
export const minorVersion = (text: string): number => Number(/\d+\.(\d+)/.exec(text)?.[1]);

/**
 * Parses a version such as `1.33.4`, `v1.33.4` or `1.33`. A missing patch number is taken from
 * `KUBERNETES_VERSIONS`. Returns undefined for empty input.
 */
export function parseKubernetes(text: string | undefined): string | undefined {
  if (text === undefined || text === '') return undefined;
  const known = KUBERNETES_VERSIONS.map(({ version }) => version);
  const problem = (what: string) =>
    new Error(`--kubernetes (or MEZZO_KUBERNETES) is "${text}"; ${what}`);
  const [, minor, patch] = /^v?1\.(\d\d?)(?:\.(\d+))?$/.exec(text.trim()) ?? [];
  if (minor === undefined) throw problem(`use a version such as ${known.join(', ')}`);
  if (Number(minor) < minorVersion(OLDEST_KUBERNETES))
    throw problem(`Mezzo needs 1.${minorVersion(OLDEST_KUBERNETES)} or newer`);
  if (patch !== undefined) return `1.${minor}.${patch}`;
  const match = known.find((version) => minorVersion(version) === Number(minor));
  if (match === undefined) throw problem(`add the patch number, as in 1.${minor}.0`);
  return match;
}

/**
 * Returns the Kubernetes version for a cluster: `given`, else `MEZZO_KUBERNETES`, else the default.
 */
export const chooseKubernetes = (given?: string, env: NodeJS.ProcessEnv = process.env): string =>
  given ?? parseKubernetes(env['MEZZO_KUBERNETES']) ?? DEFAULT_KUBERNETES;

/** Returns the feature gates that all of the control plane needs. PodGroups are beta and off in 1.37. */
export const sharedGates = (version: string): readonly string[] =>
  minorVersion(version) === 37 ? ['--feature-gates=GenericWorkload=true'] : [];
