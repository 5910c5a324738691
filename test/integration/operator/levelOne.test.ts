import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import {
  FRAMEWORKS,
  MAINTENANCE_WINDOWS,
  QUOTAS,
  type QuotaObject,
  RESERVATIONS,
  type ReservationObject,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { parseQuantity } from '../../../common/schema/quantity.ts';
import { MesosHttpClient } from '../../support/mesosHttpClient.ts';
import {
  eventually,
  NAMESPACE,
  OperatorCluster,
  type OperatorProcess,
  template,
} from './operatorCluster.ts';

let all: OperatorCluster;
let operator: OperatorProcess;
let frameworks: MesosHttpClient[] = [];

/** Two nodes of 2 CPUs each. */
beforeAll(async () => {
  all = await OperatorCluster.start();
  for (const path of ['eng', 'ops', 'dev', 'dev/db'])
    await all.make(ROLES, path.replace('/', '-'), { path });
  await lead('operator');
}, 240_000);
afterAll(async () => {
  await all?.stop();
}, 60_000);

/** Cleans up after every test, whether it passed or failed. */
afterEach(async () => {
  for (const framework of frameworks) {
    await framework.call('TEARDOWN').catch(() => undefined);
    framework.close();
  }
  frameworks = [];
  for (const ref of [MAINTENANCE_WINDOWS, QUOTAS, RESERVATIONS, SERVICE_JOBS, FRAMEWORKS]) {
    const { items } = await all.kube.list(ref, {});
    for (const { metadata } of items) await all.remove(ref, metadata.name);
  }
  await eventually('no Pod', async () =>
    (await all.podsOf('web')).length === 0 ? true : undefined,
  );
}, 90_000);

async function lead(name: string, flags: readonly string[] = []): Promise<void> {
  operator = await all.startOperator(name, ['--framework-namespace', NAMESPACE, ...flags]);
  await eventually(`${name} to lead`, async () =>
    (await operator.isLeading()) ? true : undefined,
  );
}

async function join(role: string): Promise<MesosHttpClient> {
  const capabilities = [{ type: 'MULTI_ROLE' }, { type: 'RESERVATION_REFINEMENT' }];
  const framework = new MesosHttpClient(operator.url, {
    failoverTimeoutSeconds: 0,
    frameworkInfo: { name: role, roles: [role], capabilities },
    holdsOffers: true,
  });
  frameworks.push(framework);
  // A new leader returns 503 until its caches are synced.
  await eventually(`${role} to subscribe`, async () => {
    await framework.subscribe();
    return true;
  });
  return framework;
}

const cpusOf = (amounts: { readonly [name: string]: string } | undefined): number =>
  (parseQuantity('cpus', amounts?.['cpus'] ?? '0') ?? 0) / 1000;

describe('resource amounts in status', () => {
  test("add up to the nodes' capacity across the top-level roles", async () => {
    await all.make(RESERVATIONS, 'kept', {
      role: 'dev',
      resources: { cpus: '500m', mem: '1Gi' },
      selector: {},
      count: 2,
    });
    await all.condition(RESERVATIONS, 'kept', { type: 'Ready', reason: 'Bound' });
    await all.make(SERVICE_JOBS, 'web', { role: 'eng', instances: 2, template: template('600m') });
    await all.running('web', 2);
    await join('ops');
    await eventually('the figures to add up', async () => {
      const roles = await Promise.all(
        ['eng', 'ops', 'dev'].map((name) => all.get<RoleObject>(ROLES, name)),
      );
      const [eng, ops, dev] = roles.map((role) => role.status);
      expect([eng, ops, dev].map((status) => cpusOf(status?.allocated))).toEqual([1.2, 0, 0]);
      expect([eng, ops, dev].map((status) => cpusOf(status?.reserved))).toEqual([0, 0, 1]);
      expect([eng, ops, dev].map((status) => cpusOf(status?.consumed))).toEqual([1.2, 0, 1]);
      // 4 CPUs in all: 1.2 allocated, 1 reserved and unused; the rest is offered.
      expect(cpusOf(ops?.offered)).toBeCloseTo(1.8);
      return true;
    });
    const columns = await all.cluster.kubectl(['get', 'mrole,mquota,mres']);
    expect(columns).toMatch(/role\.mezzo\.dev\/eng +eng +1 +30\.0% +1200m +128Mi .* True/);
    const wide = await all.cluster.kubectl(['get', 'mrole', 'ops', '-o', 'wide']);
    expect(wide).toMatch(/ops +ops +1 +\d+\.\d% +0 +0 .* 1800m .* True/);
    expect(columns).toMatch(/reservation\.mezzo\.dev\/kept +dev +500m +1Gi +2 +2 +0 +0 +True/);
  }, 120_000);
});

describe('a Quota', () => {
  test('with a limit below current consumption is rejected, naming both amounts, and takes effect once consumption fits the limit', async () => {
    await all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '3' } });
    await all.make(SERVICE_JOBS, 'web', { role: 'eng', instances: 3, template: template('600m') });
    await all.running('web', 3);
    await all.condition(QUOTAS, 'eng', { type: 'Ready', reason: 'InEffect' });
    await all.change(QUOTAS, 'eng', { spec: { limits: { cpus: '1' } } });
    const condition = await all.condition(QUOTAS, 'eng', {
      type: 'Ready',
      reason: 'LimitBelowConsumption',
    });
    expect(condition.message).toBe(
      'limits.cpus 1 is below the 1800m that role eng already consumes; raise the limit, free 800m cpus (for example by stopping Pods), or set spec.force to true, which lets Mezzo evict the excess for Pods that wait. Mezzo accepts the new amounts as soon as they fit. Until then the previous ones apply: limits.cpus 3.',
    );
    const columns = await all.cluster.kubectl(['get', 'mquota', 'eng', '-o', 'wide']);
    expect(columns).toMatch(/eng +eng +3 +1800m .* False +False +LimitBelowConsumption/);
    await all.change(SERVICE_JOBS, 'web', { spec: { instances: 1 } });
    await all.condition(QUOTAS, 'eng', { type: 'Ready', reason: 'InEffect' });
    const quota = await all.get<QuotaObject>(QUOTAS, 'eng');
    expect(quota.status).toMatchObject({
      inEffect: { generation: 2, limits: { cpus: '1' } },
      headroom: { cpus: '400m' },
    });
  }, 120_000);

  test("has no effect if its guarantees exceed the cluster's capacity, until it is forced", async () => {
    await all.make(QUOTAS, 'dev', { role: 'dev', guarantees: { cpus: '5' } });
    const condition = await all.condition(QUOTAS, 'dev', {
      type: 'Ready',
      reason: 'GuaranteesAboveCapacity',
    });
    expect(condition.message).toMatch(
      /add up to 5 including this quota, but the live nodes have only 4; lower guarantees by 1/,
    );
    const ops = await join('ops');
    await eventually('offers of both nodes', () =>
      Promise.resolve(ops.held.length === 2 ? true : undefined),
    );
    await all.change(QUOTAS, 'dev', { spec: { force: true } });
    await all.condition(QUOTAS, 'dev', { type: 'OverCommitted', reason: 'AboveBounds' });
    await eventually('all offered CPUs to be taken back', () =>
      Promise.resolve(
        ops.held.every((offer) => Object.keys(offer.cpus).length === 0) ? true : undefined,
      ),
    );
  }, 120_000);
});

describe('a Reservation', () => {
  test('rescinds the offer that contains its resources, and survives an operator restart', async () => {
    const ops = await join('ops');
    await eventually('offers of both nodes', () =>
      Promise.resolve(ops.held.length === 2 ? true : undefined),
    );
    await all.make(RESERVATIONS, 'kept', {
      role: 'dev',
      resources: { cpus: '1500m', mem: '1Gi' },
      selector: { 'kubernetes.io/hostname': 'mezzo-fake-2' },
    });
    await all.condition(RESERVATIONS, 'kept', { type: 'Ready', reason: 'Bound' });
    await eventually('less to be offered of that node', () => {
      const here = ops.held.filter((offer) => offer.agent === 'mezzo-fake-2');
      return Promise.resolve(here.length === 1 && here[0]?.cpus['*'] === 0.5 ? true : undefined);
    });
    expect(ops.held.filter((offer) => offer.agent === 'mezzo-fake-1')).toHaveLength(1);
    const before = await all.get<ReservationObject>(RESERVATIONS, 'kept');
    await all.kill(operator);
    await lead('second');
    const dev = await join('dev');
    await eventually('the reserved part to be offered to its role', () =>
      Promise.resolve(dev.held.some((offer) => offer.cpus['dev'] === 1.5) ? true : undefined),
    );
    const after = await all.get<ReservationObject>(RESERVATIONS, 'kept');
    expect(after.status?.agents).toEqual(before.status?.agents);
  }, 180_000);

  test('can be partly reserved again for a sub-role, which then has exclusive use of that part', async () => {
    const where = { agent: 'mezzo-fake-1' };
    await all.make(RESERVATIONS, 'base', { role: 'dev', resources: { cpus: '1' }, ...where });
    await all.condition(RESERVATIONS, 'base', { type: 'Ready', reason: 'Bound' });
    await all.make(RESERVATIONS, 'fine', {
      role: 'dev/db',
      resources: { cpus: '600m' },
      parent: 'base',
      ...where,
    });
    await all.condition(RESERVATIONS, 'fine', { type: 'Ready', reason: 'Bound' });
    await all.make(RESERVATIONS, 'more', {
      role: 'dev/db',
      resources: { cpus: '600m' },
      parent: 'base',
      ...where,
    });
    const condition = await all.condition(RESERVATIONS, 'more', {
      type: 'Ready',
      reason: 'NotEnoughFree',
    });
    expect(condition.message).toMatch(/the closest match, mezzo-fake-1, lacks 200m cpus/);
    const dev = await join('dev');
    await eventually('the rest of the base to be offered to its role', () =>
      Promise.resolve(dev.held.some((offer) => offer.cpus['dev'] === 0.4) ? true : undefined),
    );
    expect(dev.offers.some((offer) => 'dev/db' in offer.cpus)).toBe(false);
  }, 120_000);
});

test('declined resources are offered again within milliseconds', async () => {
  const ops = await join('ops');
  await eventually('an offer', () => Promise.resolve(ops.held[0] === undefined ? undefined : true));
  const tookMs: number[] = [];
  for (let round = 0; round < 21; round += 1) {
    const { id, agent } = ops.held[0] ?? { id: '', agent: '' };
    const seen = ops.offers.length;
    const fromMs = performance.now();
    await ops.decline(id);
    const next = await eventually('the next offer', () =>
      Promise.resolve(ops.offers.slice(seen).find((offer) => offer.agent === agent)),
    );
    tookMs.push(next.atMs - fromMs);
    await new Promise((resolve) => setTimeout(resolve, 30));
  }
  const median = tookMs.toSorted((left, right) => left - right)[10] ?? Infinity;
  process.stdout.write(`declined to offered again: median ${median.toFixed(1)} ms\n`);
  // If only the periodic fallback cycle made offers, this would take seconds. The benchmarks
  // measure the exact latency.
  expect(median).toBeLessThan(100);
}, 120_000);

test('planned maintenance appears in offers, and frameworks with resources on the agent get inverse offers', async () => {
  const ops = await join('ops');
  await eventually('offers of both nodes', () =>
    Promise.resolve(ops.held.length === 2 ? true : undefined),
  );
  await all.make(MAINTENANCE_WINDOWS, 'tomorrow', {
    agents: ['mezzo-fake-1'],
    start: new Date(Date.now() + 86_400_000).toISOString(),
    durationSeconds: 3600,
  });
  await eventually('an offer that announces it', () =>
    Promise.resolve(
      ops.held.some((offer) => offer.unavailability !== undefined) ? true : undefined,
    ),
  );
  const drained = ops.held.filter((offer) => offer.unavailability !== undefined);
  expect(drained.map((offer) => offer.agent)).toEqual(['mezzo-fake-1']);
  await eventually('the question to leave', () =>
    Promise.resolve(ops.events.includes('INVERSE_OFFERS') ? true : undefined),
  );
}, 90_000);

test('a framework that never accepts or declines its offers gets no new offers for a while, and an event explains why', async () => {
  await all.kill(operator);
  await lead('impatient', ['--offer-timeout-seconds', '2']);
  const ops = await join('ops');
  const { items } = await eventually('its object', async () => {
    const list = await all.kube.list(FRAMEWORKS, {});
    return list.items.length === 1 ? list : undefined;
  });
  const name = items[0]?.metadata.name ?? '';
  await eventually('the event', async () => {
    const notes = (await all.notesOn(name)).join('\n');
    return /Warning OffersHoarded: .* 2 times in a row and gets no offers for 2 s/.test(notes)
      ? true
      : undefined;
  });
  const metrics = await (await fetch(`${operator.metricsUrl}/metrics`)).text();
  expect(metrics).toMatch(/mezzo_framework_backoffs_total\{framework="[^"]+",[^}]*\} [1-9]/);
  expect(metrics).toMatch(/mezzo_offer_age_seconds_count\{end="expired"\} [1-9]/);
  expect(ops.events).toContain('RESCIND');
}, 120_000);
