import { writeFile } from 'node:fs/promises';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { fetchAll } from './fetchAll.ts';
import { parseFetchSpec } from './fetchSpec.ts';

/**
 * The fetcher runs as the init container of tasks that have URIs. It also writes errors to this
 * termination log, which the kubelet reads.
 */

const TERMINATION_LOG = '/dev/termination-log';

const USAGE = `usage: fetcher

Fetches the files of a task into its sandbox, as an init container of its Pod. What to fetch is JSON in MEZZO_FETCH,
which the operator writes.
`;

async function run(): Promise<void> {
  if (process.argv.includes('--version')) {
    console.log(programVersion());
    return;
  }
  if (process.argv.includes('--help')) {
    console.log(USAGE);
    return;
  }
  await fetchAll(parseFetchSpec(process.env['MEZZO_FETCH']), (line) => console.log(line));
}

// undici calls its decompression experimental, which the owner of a task can do nothing about.
process.removeAllListeners('warning').on('warning', (warning) => {
  if (warning.name !== 'ExperimentalWarning') console.error(warning);
});

try {
  await run();
} catch (error) {
  const message = `Failed to fetch all URIs: ${errorMessage(error)}`;
  console.error(message);
  // The file exists only in a Pod.
  await writeFile(TERMINATION_LOG, message.slice(0, 4096)).catch(() => undefined);
  process.exitCode = 1;
}
