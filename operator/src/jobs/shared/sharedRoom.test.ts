import { expect, test } from '@jest/globals';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { QUOTAS, ROLES, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';

/** A role with one waiting job, and the number of its tasks that must start. */
interface Team {
  readonly path: string;
  readonly weight?: number;
  readonly quota?: object;
  readonly cpus?: number;
  readonly job?: object;
  readonly starts: number;
}

interface Row {
  readonly name: string;
  /** The CPUs of each new node. */
  readonly nodes: readonly number[];
  readonly pods?: number;
  readonly teams: readonly Team[];
}

const NOWHERE = { constraints: [{ attribute: 'rack', operator: 'Exists' }] };

test.each<Row>([
  {
    name: 'equally among equal roles',
    nodes: [8],
    teams: [
      { path: 'a', starts: 4 },
      { path: 'b', starts: 4 },
    ],
  },
  {
    name: 'by weight',
    nodes: [14, 14],
    teams: [
      { path: 'a', starts: 4 },
      { path: 'b', weight: 2, starts: 8 },
      { path: 'c', weight: 4, starts: 16 },
    ],
  },
  {
    name: 'at each level of nested roles',
    nodes: [12],
    teams: [
      { path: 'a', starts: 2 },
      { path: 'a/x', weight: 2, starts: 4 },
      { path: 'b', starts: 6 },
    ],
  },
  {
    name: 'by its Pod limit if that is what is scarce',
    nodes: [64],
    pods: 6,
    teams: [
      { path: 'a', starts: 3 },
      { path: 'b', starts: 3 },
    ],
  },
  {
    name: 'without the roles that cannot use it',
    nodes: [37],
    teams: [
      { path: 'a', starts: 18 },
      { path: 'b', weight: 100, job: NOWHERE, starts: 0 },
      { path: 'c', weight: 100, quota: { limits: { cpus: '1' } }, starts: 1 },
      { path: 'd', starts: 18 },
    ],
  },
  {
    name: 'after guarantees are met',
    nodes: [8],
    teams: [
      { path: 'a', starts: 2 },
      { path: 'b', quota: { guarantees: { cpus: '6' }, force: true }, starts: 6 },
    ],
  },
  {
    name: "so that a task larger than its role's part starts",
    nodes: [8],
    teams: [
      { path: 'a', weight: 100, job: { instances: 1 }, starts: 1 },
      { path: 'b', cpus: 7, starts: 1 },
    ],
  },
  {
    name: 'without tasks that production would preempt',
    nodes: [8],
    teams: [
      { path: 'a', job: { tier: 'production' }, starts: 8 },
      { path: 'b', starts: 0 },
    ],
  },
])('new capacity is divided $name, within 200 ms', async ({ nodes, pods = 110, teams }) => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  for (const [index, { path, weight = 1, quota, cpus = 1, job }] of teams.entries()) {
    const name = `team-${index}`;
    const template = { image: 'app:1', resources: { cpus: String(cpus), mem: '64Mi' } };
    all.make(ROLES, name, { path, weight });
    if (quota !== undefined) all.make(QUOTAS, name, { role: path, ...quota });
    all.make(SERVICE_JOBS, name, { role: path, instances: 20, template, ...job });
    await operator.reconcile('serviceJob', `apps/${name}`);
  }
  await clock.advance(100);
  for (const [index, cpus] of nodes.entries())
    all.node(`node-${index}`, { cpu: String(cpus), memory: '64Gi', pods: String(pods) });
  operator.set.loop.trigger();
  await clock.advance(200);
  const jobs = ([...all.api.all(PODS)] as Pod[]).map(
    (pod) => pod.metadata.labels?.['mezzo.dev/job'],
  );
  const started = teams.map((_, index) => jobs.filter((job) => job === `team-${index}`).length);
  expect(started).toEqual(teams.map(({ starts }) => starts));
});
