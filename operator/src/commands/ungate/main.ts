import { createKubeApi } from '../../../../common/kube/createKubeApi.ts';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { runCommand } from '../../../../common/system/commandLine.ts';
import { endWithReader } from '../../../../common/system/endWithReader.ts';
import { createLogger } from '../../../../common/system/logger.ts';
import { stopRequested } from '../../../../common/system/stopRequested.ts';
import { createSystemClock } from '../../../../common/system/systemClock.ts';
import { parseUngateFlags, UNGATE_COMMAND, type UngateFlags, ungateOnce } from './command.ts';
import { runWatchdog, ungateIfRemoved } from './watchdog.ts';

// This is a program of its own, so that it stays small and starts even if the operator cannot.

async function run(flags: UngateFlags): Promise<number> {
  const { kubeconfig: path, afterSeconds, releaseNamespace } = flags;
  // The blocking Pods are in Mezzo's own namespace.
  const namespaces = flags.namespaces && [
    ...new Set([flags.namespaces, releaseNamespace ?? []].flat()),
  ];
  const clock = createSystemClock();
  const log = createLogger('info');
  const api = createKubeApi({
    source: path === undefined ? { kind: 'default' } : { kind: 'file', path },
    clock,
    log,
  });
  const tools = { api, clock, log };
  try {
    if (afterSeconds === undefined)
      return await ungateOnce(tools, flags, (line) => void process.stdout.write(`${line}\n`));
    const stop = new AbortController();
    void stopRequested().then(() => stop.abort());
    await runWatchdog(tools, { afterSeconds, releaseNamespace, namespaces }, stop.signal);
    if (releaseNamespace !== undefined)
      await ungateIfRemoved(tools, { releaseNamespace, namespaces });
    return 0;
  } finally {
    await api.close();
  }
}

endWithReader();
process.exitCode = await runCommand(UNGATE_COMMAND, process.argv.slice(2), {
  parse: parseUngateFlags,
  run,
}).catch((error: unknown) => {
  process.stderr.write(`ungate: ${errorMessage(error)}\n`);
  return 1;
});
