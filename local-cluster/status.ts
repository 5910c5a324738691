import { errorMessage } from '../common/model/errorMessage.ts';
import { endWithReader } from '../common/system/endWithReader.ts';
import { clusterDir } from './support/paths.ts';
import { calling } from './up/calling.ts';
import { parseNameFlag } from './up/nameFlag.ts';
import { UsageError } from './up/options.ts';
import { report } from './up/report.ts';
import { readState } from './up/state.ts';
import { handleVersionFlag } from './up/versionFlag.ts';

const write = (text: string): void => void process.stdout.write(text);

/**
 * Exit codes: 0 if the cluster is up, 1 if a component is down, 3 if no cluster with this name is
 * running.
 */
async function main(args: readonly string[]): Promise<number> {
  if (handleVersionFlag(args)) return 0;
  const name = parseNameFlag(args);
  if (name === undefined) {
    const usage = calling('status', { flags: '[--name NAME]' });
    write(`${usage}   show the cluster's components, jobs and tasks\n`);
    return 0;
  }
  const state = await readState(clusterDir(name));
  if (state === undefined) {
    write(`nothing runs under the name "${name}"; ${calling('up', { name })} starts it\n`);
    return 3;
  }
  const { text, healthy } = await report(state);
  write(text);
  return healthy ? 0 : 1;
}

endWithReader();
try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  write(`${calling('status')}: ${errorMessage(error)}\n`);
  process.exitCode = error instanceof UsageError ? 2 : 1;
}
