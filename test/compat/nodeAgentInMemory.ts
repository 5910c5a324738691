import { DEFAULT_ESTIMATOR_CONFIG } from '../../agent-daemonset/src/estimator/types.ts';
import { NodeAgent } from '../../agent-daemonset/src/nodeAgent.ts';
import { Backoff } from '../../agent-daemonset/src/report/backoff.ts';
import { StatusPublisher } from '../../agent-daemonset/src/report/statusPublisher.ts';
import { AgentMetrics } from '../../agent-daemonset/src/telemetry/metrics.ts';
import { UsageSampler } from '../../agent-daemonset/src/usage/usageSampler.ts';
import { createSeededRng } from '../../common/model/seededRng.ts';
import { hostOf, procFiles, somePods, v2Files } from '../support/agent/cgroupTrees.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import type { FakeClock } from '../support/fakeClock.ts';
import { silentLog as log } from '../support/frameworkHarness.ts';

export const NODE = 'mezzo-node-1';

/** Today's node agent on an idle machine in memory; it writes the status of the stored Agent. */
export function nodeAgentInMemory(api: FakeApiServer, clock: FakeClock): NodeAgent {
  const files = hostOf(v2Files(somePods(), 'systemd'), procFiles(2, 1_000));
  const paths = { proc: '/proc', sys: '/sys' };
  const agent: NodeAgent = new NodeAgent({
    node: NODE,
    paths,
    intervalMs: 5_000,
    estimator: DEFAULT_ESTIMATOR_CONFIG,
    files,
    clock,
    log,
    metrics: new AgentMetrics(),
    sampler: new UsageSampler(files, clock, { paths, cgroupRoot: '/', nodeUsage: 'machine' }),
    publisher: new StatusPublisher({
      kube: directClient(api),
      clock,
      log,
      node: NODE,
      backoff: new Backoff(clock, createSeededRng(NODE)),
      onOutcome: () => undefined,
      learned: { cpuRises: { restore: (text) => agent.restore(text), save: () => agent.save() } },
    }),
    reporter: undefined,
    lendingStatus: undefined,
    memory: undefined,
  });
  return agent;
}
