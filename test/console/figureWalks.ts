import { strict as assert } from 'node:assert';
import { isoTime } from '../../common/model/timestamps.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import { MAINTENANCE_WINDOWS } from '../../common/schema/mezzoKinds.ts';
import { nodeOf, taskPod } from '../support/operatorWorld.ts';
import type { Walk } from './walks.ts';

export const FIGURE_WALKS: readonly Walk[] = [
  {
    name: 'figures of a drained node count the Pods that remain, and the pages name them',
    go: async (page, { url, cluster }) => {
      const { api } = cluster.operator;
      const [name, taints] = ['old-1', [{ key: 'old', effect: 'NoSchedule' as const }]];
      api.create(
        NODES,
        nodeOf(name, { cpu: '8', memory: '8Gi', pods: '10' }, { spec: { taints } }),
      );
      const { spec } = taskPod({ agent: name, cpus: '5' });
      const dns = { metadata: { name: 'dns', namespace: 'kube-system' }, spec };
      api.create(PODS, dns);
      cluster.operator.make(MAINTENANCE_WINDOWS, 'retire', {
        agents: [name],
        start: isoTime(api.clock.nowMs()),
        durationSeconds: 600,
        mode: 'Drain',
      });
      const remains = '.note:has-text("kube-system/dns on old-1")';
      try {
        await page.goto(`${url}agents/${name}`);
        await page.waitForSelector('tr:has-text("5 of 8"):has-text("0 idle, 3 unavailable")');
        await page.waitForSelector(remains);
        await page.goto(`${url}agents?view=table&q=${name}`);
        await page.waitForSelector('td:text-is("5 of 8")');
        await page.goto(`${url}maintenance`);
        await page.waitForSelector(remains);
        assert.ok(await page.isVisible('h2:has-text("retire: 0 of 1 node ready")'));
        assert.ok(await page.isVisible('tr:has-text("old-1"):has-text("1 other Pod left")'));
      } finally {
        api.delete(MAINTENANCE_WINDOWS, { name: 'retire' });
        api.delete(PODS, dns.metadata, { gracePeriodSeconds: 0 });
        api.delete(NODES, { name });
      }
    },
  },
];
