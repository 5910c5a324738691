import { Prometheus } from '../../local-cluster/prometheus.ts';
import { QUICK_ESTIMATES } from '../../local-cluster/up/hostProcesses.ts';
import { LendingNode } from '../support/lendingNode.ts';
import { AlertWatch } from './alertWatch.ts';
import type { Drill } from './drill.ts';
import { lendFromShop } from './lendingShop.ts';
import { shortRules } from './shortRules.ts';
import { tightMemory } from './tightMemory.ts';

/** Longer than it takes for the agent's metrics to reach Prometheus. */
const BURST_SECONDS = 45;

export const nodeAlerts: Drill = {
  async run(say) {
    const node = await LendingNode.start({ agentArgs: QUICK_ESTIMATES });
    let prometheus: Prometheus | undefined;
    try {
      prometheus = await Prometheus.start(node.cluster.dir, await shortRules());
      await prometheus.scrape([
        { address: new URL(node.operator.metricsUrl).host },
        { address: node.agentAddress, labels: { node: node.node.name } },
      ]);
      const watch = new AlertWatch(prometheus, say);
      await showLending(node, watch);
      await Promise.all([
        watch.show(['NodeAgentSilent'], {
          begin: () => node.killAgent(),
          end: () => node.startAgent(),
        }),
        watch.show(['MezzoMemoryHigh'], tightMemory(node)),
      ]);
      return await watch.findings();
    } finally {
      await prometheus?.stop();
      await node.stop();
    }
  },
};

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
