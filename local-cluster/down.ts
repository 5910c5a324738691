import { errorMessage } from '../common/model/errorMessage.ts';
import { endWithReader } from '../common/system/endWithReader.ts';
import { clusterDir } from './support/paths.ts';
import { alone } from './up/alone.ts';
import { calling } from './up/calling.ts';
import { endCluster } from './up/endCluster.ts';
import { parseNameFlag } from './up/nameFlag.ts';
import { UsageError } from './up/options.ts';
import { handleVersionFlag } from './up/versionFlag.ts';

const write = (text: string): void => void process.stdout.write(text);

async function main(args: readonly string[]): Promise<void> {
  if (handleVersionFlag(args)) return;
  const name = parseNameFlag(args);
  if (name === undefined) {
    const usage = calling('down', { flags: '[--name NAME]' });
    write(`${usage}   removes everything that ${calling('up')} created\n`);
    return;
  }
  const dir = clusterDir(name);
  const removed = await alone(dir, () => endCluster(dir));
  for (const line of removed) write(`${line}\n`);
  write(removed.length === 0 ? `"${name}" is not up; nothing to remove\n` : `"${name}" is gone\n`);
}

endWithReader();
try {
  await main(process.argv.slice(2));
} catch (error) {
  write(`${calling('down')}: ${errorMessage(error)}\n`);
  process.exitCode = error instanceof UsageError ? 2 : 1;
}
