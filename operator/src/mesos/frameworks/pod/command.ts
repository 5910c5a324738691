import { ok, refuse } from '../../../../../common/model/result.ts';
import type { Container } from '../../../../../common/schema/kubeObjects.ts';
import type { CommandInfo } from '../../../../../common/schema/mesos/command.ts';
import { literal } from '../../../tasks/literal.ts';
import type { Translated } from './podContext.ts';

export interface ImageChoice {
  /** The task sets its own image. */
  readonly own: boolean;
  readonly docker: boolean;
}

/**
 * Translates a CommandInfo to a container's command and arguments. With `shell` (the default),
 * `value` runs in `/bin/sh -c`. Otherwise `value` is the program and `arguments` is its whole argv,
 * including argv[0]. With a Docker image, every entry of `arguments` is passed as an argument.
 * Without `value`, the image's entrypoint gets the arguments.
 * Source: Mesos `docs/container-image.md`, `src/docker/docker.cpp`.
 */
export function commandOf(
  command: CommandInfo,
  image: ImageChoice,
): Translated<Pick<Container, 'command' | 'args'>> {
  const { value = '', shell } = command;
  const argv = command.arguments.map(literal);
  if (value === '') {
    if (image.own) return ok(argv.length === 0 ? {} : { args: argv });
    return refuse(
      shell === false
        ? 'command.value: must be set when the task has neither a shell command nor an image'
        : 'command.value: must be set for a shell command',
    );
  }
  if (shell !== false) return ok({ command: ['/bin/sh', '-c', literal(value)] });
  if (image.docker) return ok({ args: [literal(value), ...argv] });
  return ok({ command: [literal(value)], ...(argv.length > 1 ? { args: argv.slice(1) } : {}) });
}

/** The argv of a check's command, which runs in the task's container. */
export function checkCommandOf(command: CommandInfo, field: string): Translated<readonly string[]> {
  const { value } = command;
  if (value === undefined || value === '')
    return refuse(`${field}: must contain a shell command or the path of a program`);
  if ((command.environment?.variables.length ?? 0) > 0)
    return refuse(
      `${field}.environment: not supported for checks; set the variables in the command of the task`,
    );
  if (command.uris.length > 0)
    return refuse(`${field}.uris: not supported for checks; add them to the command of the task`);
  if (command.shell !== false) return ok(['/bin/sh', '-c', literal(value)]);
  return ok([value, ...command.arguments.slice(1)].map(literal));
}
