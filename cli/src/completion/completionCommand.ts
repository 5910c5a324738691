import { type CommandEntry, UsageError } from '../command.ts';
import { levelsOf } from './levels.ts';
import { SCRIPTS } from './scripts.ts';

/** Builds the `completion` command. `table` returns all commands, including this command. */
export const completionCommand = (
  table: () => readonly CommandEntry[],
  groups: { readonly [word: string]: string },
): CommandEntry => ({
  usage: 'completion <shell>',
  does: 'prints a completion script for bash, zsh or fish; its first line explains how to load it',
  run: async ({ args: [shell = ''] }) => {
    const write = Object.hasOwn(SCRIPTS, shell) ? SCRIPTS[shell] : undefined;
    if (write === undefined)
      throw new UsageError(`there is no completion for ${shell}; write bash, zsh or fish`);
    const levels = levelsOf(table(), groups);
    return { text: write(levels), data: levels };
  },
});
