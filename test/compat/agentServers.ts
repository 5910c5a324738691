import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startExecutorServer } from '../../agent-daemonset/src/adapters/httpExecutorServer.ts';
import { HttpNodeViews } from '../../agent-daemonset/src/adapters/httpNodeViews.ts';
import { createNodeTaskFiles } from '../../agent-daemonset/src/adapters/nodeTaskFiles.ts';
import { startAgentServer } from '../../agent-daemonset/src/http/agentServer.ts';
import { startMesosServer } from '../../agent-daemonset/src/http/mesosServer.ts';
import { TaskSandbox } from '../../agent-daemonset/src/mesos/taskSandbox.ts';
import { AgentMetrics } from '../../agent-daemonset/src/telemetry/metrics.ts';
import type { Clock } from '../../common/ports/clock.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { NODE, type StoredTask } from './requests.ts';

export interface StoredAgent {
  readonly nodeUrl: string;
  readonly mesosUrl: string;
  readonly executorUrl: string;
  stop(): Promise<void>;
}

/** What a node agent serves, with the log of one task and no executor: the operator knows what is on the node. */
export async function startStoredAgent(
  operatorUrl: string,
  clock: Clock,
  task: StoredTask,
): Promise<StoredAgent> {
  const home = await mkdtemp(join(tmpdir(), 'mezzo-compat-'));
  const logs = join(home, `${task.namespace}_${task.pod}_${task.uid}`, 'task');
  await mkdir(logs, { recursive: true });
  await writeFile(join(logs, '0.log'), 'T stdout F tock\n');
  const common = { node: NODE, host: '127.0.0.1', port: 0, clock, log: silentLog };
  const views = new HttpNodeViews({
    ...common,
    operatorUrl,
    tokenFile: undefined,
    caFile: undefined,
  });
  const metrics = new AgentMetrics();
  const servers = {
    node: await startAgentServer(
      {
        health: () => ({ healthy: true, message: 'ok' }),
        usage: () => ({}),
        metrics: () => metrics.registry.metrics(),
      },
      0,
    ),
    mesos: await startMesosServer({
      ...common,
      views,
      sandbox: new TaskSandbox(createNodeTaskFiles(), { podsDir: home, logsDir: home }),
      newestSample: () => undefined,
    }),
    executor: await startExecutorServer({
      ...common,
      relay: { handle: () => Promise.resolve({ kind: 'reply', status: 202, message: '' }) },
    }),
  };
  const urlOf = ({ port }: { readonly port: number }) => `http://127.0.0.1:${port}`;
  return {
    nodeUrl: urlOf(servers.node),
    mesosUrl: urlOf(servers.mesos),
    executorUrl: urlOf(servers.executor),
    async stop() {
      for (const server of Object.values(servers)) await server.close();
      views.close();
      await rm(home, { recursive: true });
    },
  };
}
