import { beforeEach, describe, expect, test } from '@jest/globals';
import {
  FRAMEWORKS,
  QUOTAS,
  type QuotaObject,
  ROLES,
} from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { atOnce } from '../../runtime/inSlices.ts';
import { gatherClusterView } from '../state/gatherClusterView.ts';
import type { ClusterView } from '../state/types.ts';
import { decideQuota, decideSetQuota } from './decideQuota.ts';

/**
 * One agent with 4 CPUs. A task in role `a/x` holds one CPU. Neither `a` nor `a/x` has a Role
 * object.
 */
let all: OperatorWorld;
let clock: FakeClock;
let operator: ControllersByHand;
beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '4', memory: '8Gi' });
  all.pod(taskPod({ job: 'one', role: 'a/x', cpus: '1', status: RUNNING }));
  operator = new ControllersByHand(all, clock);
});

const view = (): ClusterView =>
  atOnce(
    gatherClusterView({
      ...operator.set.viewInput(),
      plan: operator.set.allocation.lastPlan(),
      summaries: [],
      outstanding: (framework) => operator.set.scheduling.outstanding(framework),
      nowMs: clock.nowMs(),
      portsIn: () => [],
      inverseAnswers: [],
    }),
  );

const cpusOf = (value: number) => ({ cpus: { value } });
const update = (role: string, cpus: number) =>
  decideQuota(
    { force: false, quota_configs: [{ role, guarantees: {}, limits: cpusOf(cpus) }] },
    view(),
  );

describe('UPDATE_QUOTA', () => {
  test.each([
    [1, true],
    [0.9, false],
  ])('checks a limit of %d CPUs when the child roles consume 1 CPU', (cpus, isTaken) => {
    const plan = update('a', cpus);
    expect(plan.ok).toBe(isTaken);
    if (!plan.ok) expect(plan.refusal.message).toContain("role 'a' consumes 1 of cpus");
  });

  test('does not count offered or just declined resources as consumed', async () => {
    const { id, framework } = await operator.hoard(clock, 'a/x');
    all.make(FRAMEWORKS, framework, { frameworkId: framework, roles: ['a/x'] });
    expect(update('a/x', 1).ok).toBe(true);
    operator.set.scheduling.decline(framework, [id], 0);
    expect(update('a/x', 1).ok).toBe(true);
    expect(update('a/x', 0.9).ok).toBe(false);
  });
});

describe('SET_QUOTA', () => {
  const set = (cpus: number) =>
    decideSetQuota(
      {
        quota_request: {
          role: 'a',
          force: false,
          guarantee: [{ name: 'cpus', scalar: { value: cpus } }],
        },
      } as never,
      view(),
    );

  test.each([
    ['exactly the consumed amount', 1, false],
    ['less than the consumed amount, and sets force so that it takes effect', 0.5, true],
  ])('accepts a quota of %s', async (_what, cpus, force) => {
    const plan = set(cpus);
    const amount = `${cpus * 1000}m`.replace('1000m', '1');
    const spec = { role: 'a', guarantees: { cpus: amount }, limits: { cpus: amount }, force };
    expect(plan).toMatchObject({ ok: true, value: [{ verb: 'create', object: { spec } }] });
    all.make(ROLES, 'a', { path: 'a' });
    all.make(QUOTAS, 'a', spec);
    await operator.reconcile('quota', 'a');
    const { status } = all.api.get(QUOTAS, { name: 'a' }) as QuotaObject;
    expect(status?.conditions?.find((condition) => condition.type === 'Ready')?.status).toBe(
      'True',
    );
  });

  test('refuses a quota above the total capacity of all agents as a conflict', () => {
    expect(set(5)).toMatchObject({ ok: false, refusal: { kind: 'conflict' } });
  });
});

describe('UPDATE_QUOTA with Kubernetes names', () => {
  const limit = (...names: string[]) => {
    const limits = Object.fromEntries(names.map((name) => [name, { value: 2 }]));
    const quota_configs = [{ role: 'ml', guarantees: {}, limits }];
    return decideQuota({ force: false, quota_configs }, view());
  };
  test('replaces a stored limit of nvidia.com/gpu', () => {
    all.make(QUOTAS, 'ml', { role: 'ml', limits: { 'nvidia.com/gpu': 1 } });
    expect(limit('nvidia.com/gpu')).toMatchObject({
      value: [{ patch: { spec: { limits: { gpus: '2', 'nvidia.com/gpu': null } } } }],
    });
  });
  test.each([
    [['memory'], 'write mem'],
    [['ephemeral-storage'], 'write disk'],
    [['gpus', 'nvidia.com/gpu'], 'remove one of the two'],
  ])('refuses %j with the advice "%s"', (names, advice) => {
    expect(JSON.stringify(limit(...names))).toContain(advice);
  });
});
