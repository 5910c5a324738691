import type { CommandEntry } from './command.ts';
import { continueAs, tooOldFor } from './continueAs.ts';

export const SANDBOX_COMMAND: CommandEntry = {
  usage: 'sandbox [options...]',
  does: 'runs the operator in memory, to test frameworks; --help shows its options',
  readsOwnOptions: true,
  run: continueAs({
    command: 'sandbox',
    source: 'sandbox/main.ts',
    bundle: 'sandbox',
    obstacle: () => tooOldFor('the sandbox', process.version),
  }),
};
