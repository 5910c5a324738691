import { Fields } from './fields.ts';
import type { JobManifest } from './types.ts';

export const BASH_HINT =
  'Aurora ran all commands with bash; they now run with /bin/sh, unless a note above says otherwise';

export const SANDBOX_HINT =
  'only template.processes start in a writable sandbox; a template.command starts in the working directory of its image';

/** Returns the hints that apply to many imported jobs. They are printed once, after all jobs. */
export function hintsOf(
  objects: readonly JobManifest[],
  role: string | undefined,
): readonly string[] {
  const runs = objects.map(({ kind, spec }) =>
    kind === 'CronJob' ? new Fields(spec).at('jobTemplate').at('spec') : new Fields(spec),
  );
  const hasNoRole = (run: Fields): boolean => (run.text('role') ?? '*') === '*';
  const hasNoUser = (run: Fields): boolean =>
    run.has('template') && !run.at('template').has('runAsUser');
  return [
    ...(role === undefined && runs.some(hasNoRole)
      ? ['jobs without a role in their file have role *; use --role to choose another']
      : []),
    ...(runs.some(hasNoUser)
      ? [
          'programs run as user 65534; set template.runAsUser to change this, or use a podTemplate to run as root',
        ]
      : []),
  ];
}
