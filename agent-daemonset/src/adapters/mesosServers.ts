import { systemFigures } from '../../../common/http/systemFigures.ts';
import { withDefaultPort } from '../../../common/model/addresses.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { AgentConfig } from '../config.ts';
import { ExecutorRelay } from '../executor/executorRelay.ts';
import { agentAtLeast } from '../http/agentAlone.ts';
import type { Listener } from '../http/listen.ts';
import { type MesosReadsOptions, mesosReads, startMesosServer } from '../http/mesosServer.ts';
import { TaskSandbox } from '../mesos/taskSandbox.ts';
import type { NodeAgent } from '../nodeAgent.ts';
import { startExecutorServer } from './httpExecutorServer.ts';
import { HttpNodeViews } from './httpNodeViews.ts';
import { HttpOperatorLink } from './httpOperatorLink.ts';
import { createNodeTaskFiles } from './nodeTaskFiles.ts';

export interface MesosServers {
  readonly mesos: Listener | undefined;
  readonly executors: Listener | undefined;
  close(): Promise<void>;
}

/**
 * Starts the APIs for old clients and custom executors. `main.ts` loads this file only if one of
 * these APIs is enabled.
 */
export async function startMesosServers(
  config: AgentConfig,
  agent: NodeAgent,
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
  signal: AbortSignal,
): Promise<MesosServers> {
  const reads = readsOf(config, agent, clock, log);
  const mesos = await startMesos(config, reads);
  const executors = await startExecutors(config, reads, signal);
  return {
    mesos,
    executors,
    close: async () => {
      await mesos?.close();
      await executors?.close();
      reads?.views.close();
    },
  };
}

type Reads = MesosReadsOptions & { readonly views: HttpNodeViews };

/**
 * Builds the options of the API for legacy Mesos clients. Returns undefined without an operator
 * URL, because the operator authorizes the clients.
 */
function readsOf(
  { node, mesos, reportUrl, tokenFile, reportCaFile }: AgentConfig,
  agent: NodeAgent,
  clock: Clock,
  log: Logger,
): Reads | undefined {
  if (reportUrl === undefined) return undefined;
  const caFile = reportCaFile;
  return {
    node,
    clock,
    log,
    views: new HttpNodeViews({ node, operatorUrl: reportUrl, tokenFile, caFile, clock, log }),
    sandbox: mesos && new TaskSandbox(createNodeTaskFiles(), mesos),
    newestSample: () => agent.newestSample(),
    system: systemFigures,
  };
}

async function startMesos(
  { mesos }: AgentConfig,
  reads: Reads | undefined,
): Promise<Listener | undefined> {
  if (mesos === undefined || reads === undefined) return undefined;
  return await startMesosServer({ ...reads, host: mesos.host, port: mesos.port });
}

async function startExecutors(
  { node, executors, reportUrl, tokenFile, reportCaFile }: AgentConfig,
  reads: Reads | undefined,
  signal: AbortSignal,
): Promise<Listener | undefined> {
  if (executors === undefined || reportUrl === undefined || reads === undefined) return undefined;
  const { clock, log } = reads;
  const { host, port, advertised } = executors;
  const link = new HttpOperatorLink({
    operatorUrl: reportUrl,
    tokenFile,
    caFile: reportCaFile,
    onFault: (error) => log.warn('failed to forward an executor call', { error }),
  });
  let listening = port;
  const relay = new ExecutorRelay({
    node,
    endpoint: () => withDefaultPort(advertised, listening),
    link,
    clock,
    log,
  });
  const server = await startExecutorServer({
    host,
    port,
    relay,
    reads: mesosReads({ ...reads, views: agentAtLeast(reads.views) }),
    clock,
    log,
  });
  listening = server.port;
  const running = relay.run(signal).catch((error: unknown) => {
    log.error('executor relay failed', { error });
  });
  return {
    port: server.port,
    close: async () => {
      await running;
      await server.close();
      link.close();
    },
  };
}
