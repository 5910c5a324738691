import { CommanderError } from 'commander';
import { errorMessage } from '../common/model/errorMessage.ts';
import { endWithReader } from '../common/system/endWithReader.ts';
import { UsageError } from './src/command.ts';
import { written } from './src/print.ts';
import { createProgram } from './src/program.ts';
import { printNote } from './src/terminal.ts';

/** Exit codes: 0 for success, 1 for failure, 2 for an invalid command line. */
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
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
    printNote(`mezzo: ${errorMessage(error)}`);
    return error instanceof UsageError ? 2 : 1;
  }
}
