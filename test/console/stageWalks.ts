import { strict as assert } from 'node:assert';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import type { Walk } from './walks.ts';

export const STAGE_WALKS: readonly Walk[] = [
  {
    name: 'one button creates a stage with an overridden job',
    go: async (page, { url, cluster }) => {
      await page.goto(`${url}stages`);
      await page.click('button:has-text("New environment")');
      await page.getByLabel('Name', { exact: true }).fill('ann');
      await page.getByLabel('Override a job').selectOption('search-api');
      await page.getByLabel('Image of search-api').fill('search-api:3');
      await page.click('button:has-text("Create environment")');
      await page.waitForSelector('text=stage-ann is set up');
      const key = { namespace: 'stage-ann', name: 'search-api' };
      const { spec } = cluster.operator.api.get(SERVICE_JOBS, key) as ServiceJobObject;
      assert.deepEqual([spec.instances, spec.template?.image], [1, 'search-api:3']);
    },
  },
];
