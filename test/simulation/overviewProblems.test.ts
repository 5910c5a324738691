import { expect, test } from '@jest/globals';
import { ADHOC_JOBS, CRON_JOBS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { decideProblems } from '../../console/server/overview/decideProblems.ts';
import { followRows } from '../support/followRows.ts';
import { plainWorld } from './exampleWorld.ts';

const HOUR_MS = 3_600_000;

const spec = (image: string, cpus = '100m') => ({
  role: '*',
  template: { image, resources: { cpus, mem: '64Mi' } },
});

test('the overview lists each problem once, and a job that has failed for a day', async () => {
  const world = plainWorld([4], {
    stepsOf: (pod) =>
      pod.spec.containers[0]?.image === 'fails' ? [{ afterMs: 1_000, exitCode: 1 }] : [],
  });
  const rowsOf = followRows(await world.startLeader());
  const shown = (laterMs: number) =>
    decideProblems({
      state: { operator: 'live', since: 0 },
      jobs: rowsOf('jobs'),
      roles: rowsOf('roles'),
      agents: rowsOf('agents'),
      frameworks: [],
      objects: [],
      nowMs: world.clock.nowMs() + laterMs,
    })
      .map(({ about, title }) => `${about}: ${title}`)
      .toSorted();
  world.make(SERVICE_JOBS, 'crashes', { ...spec('fails'), instances: 2 });
  world.make(ADHOC_JOBS, 'failed', { ...spec('fails'), maxRetries: 0 });
  world.make(ADHOC_JOBS, 'huge', spec('app', '64'));
  world.make(CRON_JOBS, 'cron', {
    schedule: '* * * * *',
    jobTemplate: { spec: spec('app', '64') },
  });
  await world.clock.advance(8 * 60_000);
  const lasting = ['apps/crashes: Tasks failing', 'apps/cron: Cannot start', 'apps/huge: Waits'];
  expect(shown(23 * HOUR_MS)).toEqual([...lasting, 'apps/failed: Failed'].toSorted());
  expect(shown(24 * HOUR_MS)).toEqual(lasting);
}, 60_000);
