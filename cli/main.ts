import { CommanderError } from 'commander';
import { errorMessage } from '../common/model/errorMessage.ts';
import { endWithReader } from '../common/system/endWithReader.ts';
import { UsageError } from './src/command.ts';
import { written } from './src/print.ts';
import { createProgram } from './src/program.ts';
import { printNote } from './src/terminal.ts';
import { EXIT_CODES } from './src/whatIf.ts';

/** Exit codes: 0 for success, 1 for failure, 2 for an invalid command line. `--exit-code` has its own. */
export async function main(argv: readonly string[]): Promise<number> {
  endWithReader();
  try {
    let code = 0;
    const mezzo = createProgram((answer, format) => {
      process.stdout.write(written(answer, format));
      code = answer.exitCode ?? (answer.failed === true ? 1 : code);
    });
    await mezzo.parseAsync(argv);
    return code;
  } catch (error) {
    const isPrinted = error instanceof CommanderError;
    if (isPrinted && error.exitCode === 0) return 0;
    if (!isPrinted) printNote(`mezzo: ${errorMessage(error)}`);
    if (argv.includes('--exit-code')) return EXIT_CODES.failed;
    return isPrinted || error instanceof UsageError ? 2 : 1;
  }
}
