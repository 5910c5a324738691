import type { Command } from 'commander';
import { COMMANDS } from '../../cli/src/commands.ts';
import { createProgram } from '../../cli/src/program.ts';

/** More arguments than any command has that does not take a list. */
const MAX_ARGUMENTS = 3;

/**
 * Everything that `mezzo` accepts, one line each: `mezzo job list -A`,
 * `mezzo job rollback --to VALUE`, `mezzo job scale: 2 arguments`. Aliases have lines of their own.
 */
export function commandLines(): readonly string[] {
  const defaults = COMMANDS.filter(({ isDefault }) => isDefault === true).map(({ usage }) => {
    const [group, name] = usage.split(' ');
    return `mezzo ${group}: runs ${name} by default`;
  });
  return [
    ...linesOf(
      createProgram(() => undefined),
      'mezzo',
    ),
    ...defaults,
  ].toSorted();
}

function linesOf(command: Command, path: string): readonly string[] {
  const flags = command.options.flatMap(({ short, long, required }) =>
    [short, long]
      .filter((flag) => flag !== undefined)
      .map((flag) => `${path} ${flag}${required ? ' VALUE' : ''}`),
  );
  const below = command.commands.flatMap((inner) =>
    [inner.name(), ...inner.aliases()].flatMap((name) => linesOf(inner, `${path} ${name}`)),
  );
  if (below.length > 0) return [...flags, ...below];
  return [...flags, ...argumentCounts(command).map((count) => `${path}: ${count} arguments`)];
}

function argumentCounts({ registeredArguments: all }: Command): readonly number[] {
  const min = all.filter(({ required }) => required).length;
  const max = all.some(({ variadic }) => variadic) ? MAX_ARGUMENTS : all.length;
  return Array.from({ length: max - min + 1 }, (_, index) => min + index);
}
