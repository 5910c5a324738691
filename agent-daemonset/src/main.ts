import { errorMessage } from '../../common/model/errorMessage.ts';
import { createSeededRng } from '../../common/model/seededRng.ts';
import type { Clock } from '../../common/ports/clock.ts';
import type { Logger } from '../../common/ports/logger.ts';
import { runCommand } from '../../common/system/commandLine.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { readAccess } from './adapters/apiServerAccess.ts';
import { HttpKubePatch } from './adapters/httpKubePatch.ts';
import { HttpReportSender } from './adapters/httpReportSender.ts';
import { createJsonLogger } from './adapters/jsonLogger.ts';
import type { MesosServers } from './adapters/mesosServers.ts';
import { createNodeHostFiles } from './adapters/nodeHostFiles.ts';
import { AGENT_COMMAND, type AgentConfig, parseConfig } from './config.ts';
import { LeftLimits } from './estimator/leftLimits.ts';
import { LendingStatusReader } from './estimator/lendingStatusReader.ts';
import { MemoryLender } from './estimator/memoryLender.ts';
import { startAgentServer, startScrapersServer } from './http/agentServer.ts';
import { NodeAgent } from './nodeAgent.ts';
import { withOwnCgroupRoot } from './nodeFlags.ts';
import { Backoff, LONGEST_OPERATOR_DELAY_MS } from './report/backoff.ts';
import { StatusPublisher } from './report/statusPublisher.ts';
import { UsageReporter } from './report/usageReporter.ts';
import { AgentMetrics } from './telemetry/metrics.ts';
import { UsageSampler } from './usage/usageSampler.ts';

/** Exit codes: 0 after SIGTERM or SIGINT, 1 after a failure, 2 for invalid flags. */
const main = (args: readonly string[]): Promise<number> =>
  runCommand(AGENT_COMMAND, args, {
    parse: parseConfig,
    run: (config) => runAgent(withOwnCgroupRoot(config, createNodeHostFiles())),
  });

async function runAgent(config: AgentConfig): Promise<number> {
  const clock = createSystemClock();
  const log = createJsonLogger(config.logLevel);
  const stop = new AbortController();
  const onSignal = (name: string): void => {
    log.info('stopping', { signal: name });
    stop.abort(new Error(`stopped by ${name}`));
  };
  process.once('SIGTERM', onSignal);
  process.once('SIGINT', onSignal);

  // Fail at startup if the kubeconfig is invalid, instead of on every write.
  await readAccess(config.kubeconfig);
  const kube = new HttpKubePatch({ kubeconfig: config.kubeconfig, clock });
  const sender = senderOf(config);
  const agent = createAgent(config, { clock, log, kube, sender });
  const { httpPort, scrapers } = config;
  const server = await startAgentServer(agent, httpPort, scrapers ? 'nobody' : 'thisMachine');
  const secure = scrapers && (await startScrapersServer(agent, { ...scrapers, clock, log }));
  const optionalServers = await startOptionalServers(config, agent, { clock, log }, stop.signal);
  log.info('node agent started', {
    node: config.node,
    httpPort: server.port,
    ...(optionalServers?.mesos === undefined ? {} : { mesosPort: optionalServers.mesos.port }),
    ...(optionalServers?.executors === undefined
      ? {}
      : { executorPort: optionalServers.executors.port }),
    cgroupRoot: config.cgroupRoot,
    reportUrl: config.reportUrl ?? 'none',
  });
  try {
    await agent.run(stop.signal);
  } finally {
    await server.close();
    await secure?.close();
    await optionalServers?.close();
    sender?.close();
    kube.close();
  }
  log.info('stopped');
  return 0;
}

/**
 * Starts the Mesos API servers. Their code is loaded only if they are enabled, because that code
 * alone takes as much memory as the rest of the agent's code.
 */
async function startOptionalServers(
  config: AgentConfig,
  agent: NodeAgent,
  tools: { readonly clock: Clock; readonly log: Logger },
  signal: AbortSignal,
): Promise<MesosServers | undefined> {
  if (config.mesos === undefined && config.executors === undefined) return undefined;
  const { startMesosServers } = await import('./adapters/mesosServers.ts');
  return await startMesosServers(config, agent, tools, signal);
}

function senderOf(config: AgentConfig): HttpReportSender | undefined {
  if (config.reportUrl === undefined) return undefined;
  return new HttpReportSender({
    url: config.reportUrl,
    tokenFile: config.tokenFile,
    caFile: config.reportCaFile,
  });
}

function createAgent(
  config: AgentConfig,
  adapters: {
    readonly clock: Clock;
    readonly log: Logger;
    readonly kube: HttpKubePatch;
    readonly sender: HttpReportSender | undefined;
  },
): NodeAgent {
  const { clock, log, kube, sender } = adapters;
  const { node, paths, cgroupRoot, nodeUsage } = config;
  const metrics = new AgentMetrics();
  const files = createNodeHostFiles((path, code) => {
    metrics.readFailed(code);
    log.debug('host file not read', { path, code });
  });
  // Used only for jitter, so that agents that start together do not report together.
  const rng = createSeededRng(`${node} ${clock.nowMs()}`);
  const memory =
    config.memory && new MemoryLender({ files, clock, paths, cgroupRoot, config: config.memory });
  const publisher = new StatusPublisher({
    kube,
    clock,
    log,
    node,
    backoff: new Backoff(clock, rng),
    onOutcome: (outcome) => metrics.statusWrite(outcome),
    learned: {
      cpuRises: { restore: (text) => agent.restore(text), save: () => agent.save() },
      memoryRises: memory,
    },
  });
  const reporter =
    sender &&
    new UsageReporter({
      node,
      sender,
      log,
      backoff: new Backoff(clock, rng, LONGEST_OPERATOR_DELAY_MS),
      onOutcome: (outcome) => metrics.report(outcome),
      onAnswer: (answer) => agent.learn(answer),
    });
  const agent: NodeAgent = new NodeAgent({
    node,
    paths,
    intervalMs: config.intervalMs,
    estimator: config.estimator,
    files,
    clock,
    log,
    metrics,
    sampler: new UsageSampler(files, clock, { paths, cgroupRoot, nodeUsage }),
    publisher,
    reporter,
    lendingStatus:
      config.lendingFile === undefined
        ? new LeftLimits(files, clock, paths, cgroupRoot)
        : new LendingStatusReader(files, clock, config.lendingFile),
    memory,
  });
  return agent;
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  const message = errorMessage(error);
  process.stderr.write(`mezzo-agent: cannot run: ${message}\n`);
  process.exitCode = 1;
}
