import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { shownPools } from '../../simulation/pools/shownPools.ts';
import { testRules } from './scrapedCluster.ts';

const ASSETS_TIMEOUT_MS = 20 * 60_000;
const DASHBOARD = join(REPOSITORY, 'charts/mezzo/files/dashboards/mezzo-pool.json');

test(
  "the operator's series fill every panel about pools, and raise their alerts",
  async () => {
    const { promtool } = await ensureAssets(['promtool']);
    const scraped = (await (await shownPools()).scrape()).matchAll(
      /^(mezzo_\w+)(?:\{(.*)\})? (\S+)$/gm,
    );
    const series = Array.from(scraped, ([, name, labels = '', value]) => ({
      series: `${name}{instance="a",${labels}}`,
      values: `${value}x31`,
    }));
    const text = (await readFile(DASHBOARD, 'utf8'))
      .replaceAll('$resource', 'gpus')
      .replaceAll(/\$(pool|role)/g, '.*');
    const { panels } = JSON.parse(text) as { panels: { targets: { expr: string }[] }[] };
    const gives = (expr: string, ...found: string[]) => ({
      expr,
      eval_time: '31m',
      exp_samples: found.map((labels) => ({ labels, value: 1 })),
    });
    const queries = [
      ...panels.flatMap(({ targets }) => targets.map(({ expr }) => gives(`group(${expr})`, '{}'))),
      gives(
        'count by (alertname, role, pool) (ALERTS{alertstate="firing", role!=""})',
        '{alertname="RoleStarvedInPool", role="b", pool="gpu/H100"}',
        '{alertname="PoolGuaranteeUnmet", role="b", pool="gpu/H100"}',
        '{alertname="RoleNearPoolLimit", role="b", pool="gpu/T4"}',
      ),
    ];
    expect(
      await testRules(promtool, [
        { interval: '1m', input_series: series, promql_expr_test: queries },
      ]),
    ).toBe('');
  },
  ASSETS_TIMEOUT_MS,
);
