import { Prometheus } from '../../local-cluster/prometheus.ts';
import { QUICK_ESTIMATES } from '../../local-cluster/up/hostProcesses.ts';
import { LendingNode } from '../support/lendingNode.ts';
import { AlertWatch } from './alertWatch.ts';
import type { Drill, Finding } from './drill.ts';
import { lendFromShop } from './lendingShop.ts';
import { shortRules } from './shortRules.ts';
import { SizedJobs } from './sizedJobs.ts';
import { tightMemory } from './tightMemory.ts';

/** The window over which a job's usage is measured, shortened from one week. */
const WINDOW_SECONDS = 70;
/** Longer than it takes for the agent's metrics to reach Prometheus. */
const BURST_SECONDS = 45;

export const waste: Drill = {
  judges: `on a real kubelet, with a week of ${WINDOW_SECONDS} seconds: jobs that ask for too much are reported, others are not; alerts about use and lending fire once, and resolve`,
  async run(say) {
    const node = await LendingNode.start({
      operatorArgs: ['--sizing-window-seconds', String(WINDOW_SECONDS)],
      agentArgs: QUICK_ESTIMATES,
    });
    let prometheus: Prometheus | undefined;
    try {
      prometheus = await Prometheus.start(node.cluster.dir, await shortRules());
      await prometheus.scrape([
        { address: new URL(node.operator.metricsUrl).host },
        { address: node.agentAddress, labels: { node: node.node.name } },
      ]);
      const watch = new AlertWatch(prometheus, say);
      const sizes = await showSizes(node, watch);
      await showLending(node, watch);
      await Promise.all([
        watch.show(['NodeAgentSilent'], {
          begin: () => node.killAgent(),
          end: () => node.startAgent(),
        }),
        watch.show(['MezzoMemoryHigh'], tightMemory(node)),
      ]);
      return [...sizes, ...(await watch.findings())];
    } finally {
      await prometheus?.stop();
      await node.stop();
    }
  },
};

async function showSizes(node: LendingNode, watch: AlertWatch): Promise<readonly Finding[]> {
  const jobs = new SizedJobs(node);
  const findings: Finding[] = [];
  await watch.show(['JobOversized'], {
    begin: async () => {
      await jobs.start();
      findings.push(...(await jobs.judged()));
    },
    end: async () => {
      findings.push(await jobs.takeAdvice());
    },
  });
  await jobs.stop();
  return findings;
}

async function showLending(node: LendingNode, watch: AlertWatch): Promise<void> {
  const shop = await lendFromShop(node);
  let burst: Promise<unknown> = Promise.resolve();
  await watch.show(['RevocableWithdrawn', 'EstimateViolated'], {
    begin: async () => {
      burst = shop.work(BURST_SECONDS).catch(() => undefined);
    },
    end: () => burst,
  });
}
