import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import { httpReady } from '../../../local-cluster/support/httpReady.ts';
import {
  type ManagedProcess,
  startProcess,
} from '../../../local-cluster/support/managedProcess.ts';
import { faultsOf, launchBrowser } from '../../console/browser.ts';
import { CHART, type ChartCluster, NAMESPACE, needChart, RELEASE } from './cluster.ts';

const ACCOUNT = `--serviceaccount=${NAMESPACE}:viewer`;
/** As in docs/guide/console.md. */
const VIEWER = [
  `create serviceaccount viewer -n ${NAMESPACE}`,
  `create clusterrolebinding viewer --clusterrole=view ${ACCOUNT}`,
  `create clusterrolebinding viewer-mezzo --clusterrole=${NAMESPACE}-mezzo-platform-viewer ${ACCOUNT}`,
];

/**
 * Tests the web console that the chart deploys. The tests enable and open the console as its guide
 * describes.
 */
export function consoleSuite(cluster: () => ChartCluster): void {
  let forward: ManagedProcess | undefined;
  let browser: Browser | undefined;
  let origin: string;

  describe('with the web console', () => {
    beforeAll(async () => {
      const { serviceCidr, scratch, kubeconfigPath } = cluster();
      await needChart(cluster());
      // This cluster has no DNS.
      const operator = `https://${serviceCidr.replace(/\.\d+\/\d+$/, '.200')}:8443`;
      const values = `--set=console.enabled=true,console.extraArgs={--operator-url,${operator}}`;
      const upgrade = ['upgrade', RELEASE, CHART, '-n', NAMESPACE, '--reuse-values', '--wait'];
      await cluster().helm('helm', ...upgrade, '--timeout=8m', values);
      const [port] = await freePorts(1);
      const service = ['service/mezzo-console', `${port}:8090`];
      forward = await startProcess({
        name: 'port-forward',
        command: (await ensureAssets(['kubectl'])).kubectl,
        args: [`--kubeconfig=${kubeconfigPath}`, '-n', NAMESPACE, 'port-forward', ...service],
        dir: scratch,
        lifetime: 'parent',
      });
      origin = `http://127.0.0.1:${port}`;
      await httpReady('the web console', `${origin}/readyz`, forward);
    }, 400_000);

    afterAll(async () => {
      await browser?.close();
      await forward?.stop();
    }, 60_000);

    test("a viewer logs in with a token and sees the agents, which the console's own account cannot read", async () => {
      const { kubectl } = cluster();
      for (const command of VIEWER) await kubectl(command.split(' '));
      browser = await launchBrowser();
      const page = await browser.newPage();
      page.setDefaultTimeout(90_000);
      const faults = faultsOf(page);
      await page.goto(origin);
      await page.fill(
        '.login input',
        await kubectl(['create', 'token', 'viewer', '-n', NAMESPACE]),
      );
      await page.click('button:text("Log in")');
      await page.waitForSelector('.rail a[href="/console/agents"]:has-text("2")');
      expect(faults).toEqual([]);
      const own = `--as=system:serviceaccount:${NAMESPACE}:mezzo-console`;
      await expect(kubectl(['get', 'agents.mezzo.dev', own])).rejects.toThrow('forbidden');
    });
  });
}
