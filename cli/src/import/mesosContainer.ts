import type { Fields } from './fields.ts';
import type { Findings } from './types.ts';

export const HOST_NETWORK = 'host network: each task has its own IP address';

/**
 * Reads a container's `docker run` parameters. Returns the environment variables, and adds notes
 * about the other parameters.
 */
export function dockerOptions(
  docker: Fields,
  findings: Findings,
): { readonly [name: string]: string } {
  if (docker.text('network')?.toUpperCase() === 'HOST') findings.note(HOST_NETWORK);
  if (docker.isTrue('privileged'))
    findings.note('privileged: use podTemplate, where the namespace allows it');
  const variables: { [name: string]: string } = {};
  const others: string[] = [];
  for (const [key, value] of parametersOf(docker)) {
    const [name = '', ...rest] = value.split('=');
    if (key === 'env' || key === 'e') variables[name] = rest.join('=');
    else others.push(`${key}=${value}`);
  }
  if (others.length > 0) findings.note(`unsupported Docker parameters: ${others.join(', ')}`);
  return variables;
}

/**
 * Returns the Docker parameters as pairs. Singularity may also give them as an object, and Aurora
 * uses `name` instead of `key`.
 */
function parametersOf(docker: Fields): readonly (readonly [key: string, value: string])[] {
  const listed = [...docker.objects('parameters'), ...docker.objects('dockerParameters')];
  return [
    ...listed.map(
      (parameter) =>
        [
          parameter.text('key') ?? parameter.text('name') ?? '',
          parameter.text('value') ?? '',
        ] as const,
    ),
    ...(listed.length > 0 ? [] : Object.entries(docker.at('parameters').asTexts())).map(
      ([key, value = '']) => [key, value] as const,
    ),
  ];
}

/** Adds a note about volumes that were host directories. */
export function noteHostFolders(volumes: readonly Fields[], findings: Findings): void {
  const paths = volumes.map(
    (volume) => volume.text('containerPath') ?? volume.text('container_path'),
  );
  for (const volume of volumes) volume.skip();
  if (paths.length > 0)
    findings.note(
      `${paths.length === 1 ? 'volume' : 'volumes'} ${paths.join(', ')}: host directories are not mounted; copy the data to a PersistentVolumeClaim`,
    );
}
