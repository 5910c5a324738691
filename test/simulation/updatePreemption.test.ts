import { describe, expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import { KubeApiError } from '../../common/ports/kubeApi.ts';
import { RESOURCE_QUOTAS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { QUOTAS, RESERVATIONS, ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { isReplaced } from '../../operator/src/tasks/successor.ts';
import { onNode } from './jobs.ts';
import { imageOf, KEY, Shop, shortTemplate } from './shop.ts';

/** Tests updates whose successors compete with other jobs for room or quota. */

const template = (cpus: number, image = 'good:1') => shortTemplate(image, `${cpus}`);
const resize = (shop: Shop, cpus: number) => shop.change({ template: template(cpus, 'good:2') });

/** Starts the production job `shop` on one or two nodes with 8 CPUs each. */
async function productionShop(instances: number, cpus: number, nodes = 1): Promise<Shop> {
  const update = { watchSeconds: 1 };
  const shop = new Shop({ tier: 'production', instances, template: template(cpus), update });
  if (nodes === 1) shop.cordon('node-2');
  shop.role('ml');
  await shop.untilRolledOut('good:1');
  return shop;
}

async function addJob(shop: Shop, name: string, spec: object): Promise<void> {
  shop.make(SERVICE_JOBS, name, { role: 'ml', instances: 1, ...spec });
  await shop.clock.advance(20_000);
}

const readyImages = (shop: Shop, job = KEY.name): readonly string[] =>
  shop
    .ready()
    .filter(({ metadata }) => metadata.labels?.[LABEL.job] === job)
    .map(imageOf)
    .toSorted();

/** Lets time pass, and returns the number of seconds in which the job lacked a ready instance. */
async function secondsShort(shop: Shop, seconds: number): Promise<number> {
  let short = 0;
  for (let second = 0; second < seconds; second += 1) {
    await shop.clock.advance(1_000);
    if (readyImages(shop).length < (shop.job.spec.instances ?? 1)) short += 1;
  }
  return short;
}

const phases = ({ job }: Shop) => job.status?.preemptions?.map(({ phase }) => phase);

const refuseEvictions = (what: string) => (what.startsWith('evict') ? 'not now' : undefined);

test.each([0, 12_000])(
  'a later job does not take the victims of a successor whose old task stops in %i ms',
  async (stopMs) => {
    const shop = await productionShop(1, 4);
    shop.cordon('node-2', false);
    shop.cordon('node-1');
    await addJob(shop, 'train', { template: template(8, 'good:t') });
    shop.stopMs.set('good:1', stopMs);
    const rival = { role: 'ml', tier: 'production', template: template(8, 'good:r') };
    shop.make(SERVICE_JOBS, 'rival', rival);
    resize(shop, 6);
    await shop.clock.advance(60_000);
    expect(shop.images).toEqual(['good:2']);
  },
);

test.each([
  { what: 'limit', quota: { limits: { cpus: '8' } } },
  { what: 'tier limit', quota: { tierLimits: [{ tier: 'production', limits: { cpus: '8' } }] } },
])('later tasks take only the rest of a $what while the victims of a task stop', async (row) => {
  const shop = await productionShop(1, 6, 2);
  shop.change({ instances: 0 });
  shop.quota('eng', { ...row.quota });
  await addJob(shop, 'train', { template: template(8, 'good:slow'), ...onNode('node-1') });
  shop.stopMs.set('good:slow', 25_000);
  shop.change({ instances: 1, ...onNode('node-1') });
  await shop.until('the victim stops', () => readyImages(shop, 'train').length === 0);
  const small = { role: 'eng', tier: 'production', instances: 4, template: template(1) };
  await addJob(shop, 'small', { ...small, ...onNode('node-2') });
  expect(readyImages(shop, 'small')).toHaveLength(2);
  await shop.clock.advance(60_000);
  expect([readyImages(shop).length, readyImages(shop, 'small').length]).toEqual([1, 2]);
});

test('a broken instance keeps no quota for a size that no update has checked', async () => {
  const shop = new Shop({ tier: 'production', instances: 1, template: template(1, 'hangs:1') });
  shop.quota('eng', { limits: { cpus: '4' } });
  shop.stopMs.set('hangs:1', 25_000);
  await shop.clock.advance(70_000);
  resize(shop, 4);
  await shop.until('the instance stops', () => shop.live.some(isReplaced));
  await addJob(shop, 'small', {
    role: 'eng',
    tier: 'production',
    instances: 4,
    template: template(1),
  });
  expect(readyImages(shop, 'small')).toHaveLength(3);
});

test('a batch stops only when its victim has freed the quota for all successors', async () => {
  const shop = await productionShop(2, 2, 2);
  shop.quota('eng', { limits: { cpus: '6' } });
  await addJob(shop, 'train', { role: 'eng', template: template(2, 'good:t') });
  shop.stopMs.set('good:1', 5_000);
  shop.change({ template: template(3, 'good:2'), update: { batchSize: 2 } });
  await shop.until('both stop', () => readyImages(shop).length === 0);
  expect(shop.images).not.toContain('good:t');
  await shop.clock.advance(10_000);
  expect(readyImages(shop)).toEqual(['good:2', 'good:2']);
});

test.each([0, 1])(
  'a larger gang is preempted instead of a gang whose member %i cannot be evicted',
  async (instance) => {
    const shop = await productionShop(1, 2);
    await addJob(shop, 'train', { instances: 2, template: template(1), gang: { minCount: 2 } });
    await addJob(shop, 'important', { instances: 4, template: template(1), gang: { minCount: 4 } });
    const member = new RegExp(`train-\\w+-${instance}-`);
    shop.refusal = (what) => (member.test(what) ? refuseEvictions(what) : undefined);
    await addJob(shop, 'urgent', { tier: 'production', template: template(1) });
    const counts = ['urgent', 'train', 'important'].map((job) => readyImages(shop, job).length);
    expect(counts).toEqual([1, 2, 0]);
  },
);

test.each([1, 2])(
  'an update in batches of %i preempts nothing once its extra instance completes the job',
  async (batchSize) => {
    const shop = await productionShop(1, 2);
    await addJob(shop, 'train', { instances: 2, template: template(1) });
    shop.change({
      template: template(4, 'good:2'),
      update: { maxSurge: 1, batchSize, watchSeconds: 5 },
    });
    expect(await secondsShort(shop, 30)).toBe(0);
    expect([readyImages(shop), phases(shop)]).toEqual([['good:2'], undefined]);
  },
);

describe('an extra instance whose quota the larger instances need', () => {
  async function growUnder(limit: number, spec: object = {}): Promise<Shop> {
    const shop = await productionShop(3, 1, 2);
    shop.quota('eng', { limits: { cpus: `${limit}` } });
    await shop.clock.advance(5_000);
    shop.change({ template: template(2, 'good:2'), update: { maxSurge: 1 }, ...spec });
    await shop.clock.advance(150_000);
    return shop;
  }

  test('stops, and the update ends', async () => {
    const shop = await growUnder(6);
    expect([shop.images, shop.fewestReady]).toEqual([['good:2', 'good:2', 'good:2'], 2]);
    expect(shop.job.status?.update?.state).toBe('ROLLED_FORWARD');
  });

  test('stays if sla.minAvailable needs it', async () => {
    const shop = await growUnder(6, { sla: { minAvailable: 3 } });
    expect([shop.ready().length, shop.fewestReady]).toEqual([4, 3]);
    expect(shop.report).toMatch(/^UpdateHeld: .*only if you lower spec.sla.minAvailable/);
  });

  test('stays while the limit has room for all', async () => {
    const shop = await growUnder(8);
    expect([shop.images, shop.fewestReady]).toEqual([['good:2', 'good:2', 'good:2'], 3]);
  });
});

describe('an update to a larger size on a full node', () => {
  /** `shop` has 4 CPUs of node-1, and two tasks of `train` have the rest. */
  async function besideTraining(spec: object = {}): Promise<Shop> {
    const shop = await productionShop(1, 4);
    await addJob(shop, 'train', { instances: 2, template: template(2), ...spec });
    return shop;
  }

  test('moves at once to a node that opens, although its old room uses up its limit', async () => {
    const shop = await besideTraining();
    shop.quota('eng', { limits: { cpus: '6' } });
    await shop.clock.advance(5_000);
    resize(shop, 6);
    await shop.until('the instance is stopped', () => readyImages(shop).length === 0);
    shop.cordon('node-2', false);
    expect(await secondsShort(shop, 30)).toBeLessThan(5);
    expect([readyImages(shop), readyImages(shop, 'train').length]).toEqual([['good:2'], 2]);
  });

  test('preempts a task that its budget allows to go', async () => {
    const shop = await besideTraining();
    shop.budget('train', { maxUnavailable: 1 }, { [LABEL.job]: 'train' });
    await shop.clock.advance(5_000);
    resize(shop, 6);
    await shop.clock.advance(30_000);
    expect([readyImages(shop), readyImages(shop, 'train')]).toEqual([['good:2'], ['good:1']]);
  });

  test('stops nothing for a gang whose budget allows only one member to go', async () => {
    const shop = await besideTraining({ gang: { minCount: 2 } });
    shop.budget('train', { maxUnavailable: 1 }, { [LABEL.job]: 'train' });
    await shop.clock.advance(5_000);
    resize(shop, 6);
    expect(await secondsShort(shop, 60)).toBe(0);
    expect(shop.report).toMatch(
      /^UpdateHeld: .*PodDisruptionBudget apps\/train.*relax that budget/,
    );
  });

  test('stops nothing if the evictions are refused, also under a new leader', async () => {
    const shop = await besideTraining();
    shop.refusal = refuseEvictions;
    resize(shop, 6);
    expect(await secondsShort(shop, 60)).toBe(0);
    shop.replaceOperator('two');
    expect(await secondsShort(shop, 120)).toBe(0);
    expect(shop.report).toMatch(/^UpdateHeld: .*refused to evict apps\/train/);
  });

  test.each([0, 1])('preempts the other task if task %i cannot be evicted', async (instance) => {
    const shop = await besideTraining();
    const isKept = (name: string) => new RegExp(`train-\\w+-${instance}-`).test(name);
    shop.refusal = (what) => (isKept(what) ? refuseEvictions(what) : undefined);
    resize(shop, 6);
    await shop.until('it is updated', () => readyImages(shop).includes('good:2'), 8_000);
    expect(shop.live.filter(({ metadata }) => isKept(metadata.name))).toHaveLength(1);
  });

  test('stops nothing for a gang of which one member cannot be evicted', async () => {
    const shop = await besideTraining({ gang: { minCount: 2 } });
    let dryRuns = 0;
    shop.refusal = (what) => {
      if (!what.startsWith('evict')) return undefined;
      dryRuns += 1;
      if (dryRuns > 10) return undefined;
      return /train-\w+-1-/.test(what) ? 'not now' : undefined;
    };
    resize(shop, 6);
    expect(await secondsShort(shop, 60)).toBe(0);
    expect(dryRuns).toBe(6);
    expect(shop.report).toMatch(/^UpdateHeld: .*refused to evict apps\/train/);
  });

  test('stops nothing if the evictions are refused after their dry run', async () => {
    const shop = await besideTraining();
    shop.refusal = (what) => shop.job.status?.preemptions && refuseEvictions(what);
    resize(shop, 6);
    expect(await secondsShort(shop, 60)).toBe(0);
    expect(phases(shop)).toEqual(['Abandoned']);
    expect(shop.report).toMatch(/^UpdateHeld: .*refused to evict apps\/train/);
  });

  test('backs off if its node is cordoned anew after each stop', async () => {
    const shop = await productionShop(1, 4);
    shop.addNode('node-3', { cpu: '4' });
    shop.stopMs.set('good:1', 3_000);
    resize(shop, 6);
    const reports = new Set<string>();
    let stops = 0;
    for (let second = 0, isClosed = false; second < 600; second += 1) {
      await shop.clock.advance(1_000);
      reports.add(shop.report);
      if (isClosed === (readyImages(shop).length === 0)) continue;
      isClosed = !isClosed;
      stops += Number(isClosed);
      shop.cordon('node-1', isClosed);
    }
    expect(stops).toBe(6);
    expect([...reports].join()).toMatch(/UpdateHeld: .*instance 0 .* is tried again after 2026-/);
    await shop.until('it is updated', () => readyImages(shop).includes('good:2'), 400_000);
  });

  test('does not fall back to the former template while a slow pass prepares the preemption', async () => {
    const shop = await besideTraining();
    await addJob(shop, 'waiting', { instances: 4, template: template(1) });
    resize(shop, 8);
    await shop.until('it is stopped', () => readyImages(shop).length === 0);
    shop.callMs = 500;
    await shop.until('it is back', () => readyImages(shop).length === 1);
    expect(readyImages(shop)).toEqual(['good:2']);
  });

  test('tries refused evictions again', async () => {
    const shop = await besideTraining();
    shop.refusal = refuseEvictions;
    resize(shop, 6);
    await shop.clock.advance(60_000);
    expect(readyImages(shop)).toEqual(['good:1']);
    shop.refusal = () => undefined;
    await shop.clock.advance(30_000);
    expect(readyImages(shop)).toEqual(['good:2']);
  });
});

describe('an update of two instances to a larger size', () => {
  /** Each node has one instance of `shop`, and is filled by a job with the node's name. */
  async function onFullNodes(firstTier: string): Promise<Shop> {
    const shop = await productionShop(2, 4, 2);
    await addJob(shop, 'node-1', {
      tier: firstTier,
      template: template(4),
      ...onNode('node-1'),
    });
    await addJob(shop, 'node-2', { template: template(4), ...onNode('node-2') });
    return shop;
  }

  test('replaces the second instance if only its successor can get room', async () => {
    const shop = await onFullNodes('production');
    resize(shop, 6);
    await shop.clock.advance(60_000);
    expect(readyImages(shop)).toEqual(['good:1', 'good:2']);
  });

  test('restarts the second instance if it is lost while its victim stops', async () => {
    const shop = await productionShop(2, 4, 2);
    await addJob(shop, 'train', { instances: 2, template: template(4, 'good:slow') });
    shop.stopMs.set('good:slow', 40_000);
    resize(shop, 6);
    await shop.until('it evicts again', () => phases(shop)?.[1] === 'Evicting');
    shop.deletePod(shop.live.find((pod) => imageOf(pod) === 'good:1'));
    expect(await secondsShort(shop, 60)).toBeLessThanOrEqual(18);
    expect(readyImages(shop)).toEqual(['good:2', 'good:2']);
  });

  test('keeps the instance whose victim cannot be evicted, and updates the other', async () => {
    const shop = await onFullNodes('preemptible');
    shop.refusal = (what) => (what.includes('node-2') ? refuseEvictions(what) : undefined);
    resize(shop, 6);
    expect(await secondsShort(shop, 200)).toBeLessThanOrEqual(10);
    expect(readyImages(shop)).toEqual(['good:1', 'good:2']);
  });
});

test('the former template preempts for a stopped instance whose node has been cordoned', async () => {
  const shop = await productionShop(1, 4);
  shop.addNode('node-3', { cpu: '4' });
  await addJob(shop, 'train', { template: template(4, 'good:slow'), ...onNode('node-3') });
  shop.stopMs.set('good:1', 3_000).set('good:slow', 8_000);
  resize(shop, 6);
  await shop.until('it is stopped', () => readyImages(shop).length === 0);
  shop.cordon('node-1');
  await shop.until('it is back', () => readyImages(shop).length === 1, 25_000);
  expect([readyImages(shop), readyImages(shop, 'train')]).toEqual([['good:1'], []]);
});

describe('an update whose victim needs 40 s to stop', () => {
  /** `shop` has 4 CPUs of node-1 and asks for 6. `train` has the rest, and more of its tasks wait. */
  async function growing(before: (shop: Shop) => unknown = () => undefined): Promise<Shop> {
    const shop = await productionShop(1, 4);
    await addJob(shop, 'train', { instances: 4, template: template(2, 'good:slow') });
    shop.stopMs.set('good:slow', 40_000);
    await before(shop);
    resize(shop, 6);
    return shop;
  }

  async function evicting(): Promise<Shop> {
    const shop = await growing();
    await shop.clock.advance(5_000);
    expect(phases(shop)).toEqual(['Evicting']);
    return shop;
  }

  async function expectUpdate(shop: Shop, image = 'good:2'): Promise<void> {
    expect(await secondsShort(shop, 90)).toBeLessThanOrEqual(3);
    expect([readyImages(shop), phases(shop)?.at(-1)]).toEqual([[image], 'Completed']);
    expect(shop.serviceStatus('train').preempted).toHaveLength(1);
  }

  test('serves meanwhile, and says what it waits for', async () => {
    const shop = await evicting();
    expect(shop.report).toMatch(/^Updating: .*keep running .*1 task is being stopped .* node-1/);
    await expectUpdate(shop);
  });

  test('does not waste the eviction for a guarantee that lacks room by then', async () => {
    const shop = await evicting();
    shop.role('db');
    shop.quota('db', { guarantees: { cpus: '4' }, force: true });
    await expectUpdate(shop);
  });

  test('serves meanwhile on a node that its successor must leave', async () => {
    const shop = await productionShop(1, 4);
    shop.cordon('node-1');
    shop.cordon('node-2', false);
    await addJob(shop, 'train', { instances: 2, template: template(8, 'good:slow') });
    shop.stopMs.set('good:slow', 40_000);
    resize(shop, 4);
    await expectUpdate(shop);
  });

  test.each(['Intended', 'Evicting', 'Held'])(
    'is continued by a new leader in the phase %s',
    async (phase) => {
      const shop = await growing();
      const isReached = () => phases(shop)?.[0] === phase;
      shop.hangs = isReached;
      await shop.until(phase, isReached);
      expect(readyImages(shop)).toEqual(['good:1']);
      shop.hangs = () => false;
      shop.replaceOperator('two');
      await expectUpdate(shop);
    },
  );

  test.each([
    { what: 'paused', change: { update: { paused: true } } },
    { what: 'aborted', change: { update: { abort: 2 } } },
    { what: 'rolled back', change: { update: { revision: 1 } } },
    { what: 'given a size that fits nowhere', change: { template: template(9, 'good:3') } },
  ])('frees the room and stops nothing if it is $what', async ({ change }) => {
    const shop = await evicting();
    shop.change(change);
    expect(await secondsShort(shop, 50)).toBe(0);
    expect([readyImages(shop), phases(shop)]).toEqual([['good:1'], ['Abandoned']]);
    expect(readyImages(shop, 'train')).toHaveLength(2);
    expect(shop.job.status?.preemptions?.[0]?.message).toMatch(/^instance 0 keeps running/);
  });

  test.each<[string, (shop: Shop, isAway: boolean) => void]>([
    ['a pause', (shop, paused) => shop.change({ update: { paused } })],
    ['a short cordon', (shop, isAway) => shop.cordon('node-1', isAway)],
    ['too large a size', (shop, isAway) => resize(shop, isAway ? 9 : 6)],
  ])('needs no second victim after %s', async (_what, set) => {
    const shop = await evicting();
    set(shop, true);
    await shop.clock.advance(5_000);
    set(shop, false);
    await expectUpdate(shop);
  });

  test('frees the room if the job is scaled to 0', async () => {
    const shop = await evicting();
    shop.change({ instances: 0 });
    await shop.clock.advance(50_000);
    expect([phases(shop), readyImages(shop, 'train').length]).toEqual([['Abandoned'], 4]);
  });

  test('keeps its preemption for another image of the same size', async () => {
    const shop = await evicting();
    shop.change({ template: template(6, 'good:3') });
    await expectUpdate(shop, 'good:3');
  });

  test.each([
    { what: 'room', role: 'ml' },
    { what: 'quota', role: 'eng' },
  ])('restarts an old task that is lost, and keeps the $what of the victim', async ({ role }) => {
    const shop = await productionShop(1, 4, role === 'eng' ? 2 : 1);
    shop.quota('eng', { limits: { cpus: '8' } });
    await addJob(shop, 'train', { role, instances: 4, template: template(2, 'good:slow') });
    shop.stopMs.set('good:slow', 40_000);
    resize(shop, 6);
    await shop.clock.advance(5_000);
    shop.deletePod(shop.live.find((pod) => imageOf(pod) === 'good:1'));
    expect(await secondsShort(shop, 30)).toBeLessThanOrEqual(15);
    await expectUpdate(shop);
  });

  test.each([
    { hard: '9', image: 'good:1', victims: 0, report: /ResourceQuota team/ },
    { hard: '10', image: 'good:2', victims: 1, report: /^AllInstancesRunning/ },
  ])('has $victims victims under a ResourceQuota of $hard CPUs', async (row) => {
    const shop = await growing((each) => {
      const metadata = { ...KEY, name: 'team' };
      const status = { hard: { 'requests.cpu': row.hard }, used: { 'requests.cpu': '8' } };
      each.api.create(RESOURCE_QUOTAS, { metadata, status } as never);
      each.admit = (ref, pod) => {
        if (
          ref.plural === 'pods' &&
          imageOf(pod as Pod) === 'good:2' &&
          each.images.includes('good:1')
        )
          throw new KubeApiError('quotaExceeded', 'pods is forbidden: exceeded quota: team');
      };
    });
    expect(await secondsShort(shop, 60)).toBeLessThanOrEqual(3);
    expect([readyImages(shop), phases(shop)?.length ?? 0]).toEqual([[row.image], row.victims]);
    expect(shop.report).toMatch(row.report);
  });
});

test.each([
  { what: 'goes on', paused: false, image: 'good:2' },
  { what: 'is paused', paused: true, image: 'good:1' },
])(
  'a gang within its fair share is not reclaimed while its update reclaims and $what',
  async ({ paused, image }) => {
    const spec = { role: 'org/web', instances: 2, template: template(1), gang: { minCount: 2 } };
    const shop = new Shop({ ...spec, update: { watchSeconds: 1 } });
    shop.cordon('node-2');
    shop.make(ROLES, 'org', { path: 'org', sharing: { reclaim: 'FairShare' } });
    for (const name of ['web', 'ml']) shop.make(ROLES, `org.${name}`, { path: `org/${name}` });
    await shop.untilRolledOut('good:1');
    await addJob(shop, 'train', {
      role: 'org/ml',
      instances: 9,
      template: template(1, 'good:slow'),
    });
    await shop.clock.advance(300_000);
    shop.stopMs.set('good:slow', 10_000);
    resize(shop, 2);
    await shop.until('it evicts', () => phases(shop)?.[0] === 'Evicting');
    // While the job's status cannot be written, the record of a withdrawn successor stays open.
    shop.refusal = (what) => (/servicejobs.*shop/.test(what) ? 'not now' : undefined);
    shop.change({ update: { paused } });
    await shop.clock.advance(5_000);
    shop.refusal = () => undefined;
    expect(shop.serviceStatus('train').preemptions).toBeUndefined();
    await shop.clock.advance(60_000);
    expect([readyImages(shop), shop.job.status?.preempted]).toEqual([[image, image], undefined]);
  },
);

test('an update says that it waits for a task that is stopping anyway', async () => {
  const shop = await productionShop(1, 2);
  await addJob(shop, 'train', { instances: 3, template: template(2, 'good:slow') });
  shop.stopMs.set('good:slow', 25_000);
  shop.editService('train', { instances: 2 });
  await shop.clock.advance(2_000);
  resize(shop, 4);
  await shop.clock.advance(10_000);
  expect(shop.report).toMatch(/^UpdateHeld: .*about to end will free enough/);
  await shop.clock.advance(40_000);
  expect(readyImages(shop)).toEqual(['good:2']);
  expect(shop.job.status?.preemptions).toMatchObject([{ phase: 'Completed', victims: [] }]);
});

test('a successor starts while a third job waits for the room that another update leaves', async () => {
  const shop = await productionShop(1, 3);
  await addJob(shop, 'other', { tier: 'production', template: template(3) });
  await addJob(shop, 'small', { template: template(2, 'good:small'), ...onNode('node-1') });
  shop.cordon('node-2', false);
  await addJob(shop, 'train', { template: template(8, 'good:slow') });
  shop.stopMs.set('good:small', 15_000).set('good:slow', 50_000);
  shop.change({ template: template(5, 'good:2'), ...onNode('node-1') });
  await shop.clock.advance(3_000);
  const spec = { template: template(8, 'good:2') };
  shop.editService('other', spec);
  await shop.clock.advance(3_000);
  shop.make(SERVICE_JOBS, 'third', { role: 'ml', tier: 'production', template: template(3) });
  expect(await secondsShort(shop, 45)).toBeLessThanOrEqual(3);
  expect(readyImages(shop)).toEqual(['good:2']);
});

describe('an update whose old task started in a Reservation', () => {
  async function inReservation(): Promise<Shop> {
    const shop = await productionShop(1, 4);
    shop.change({ instances: 0 });
    shop.reserve('eng', { role: 'eng', agent: 'node-1', resources: { cpus: '2' } });
    await shop.clock.advance(10_000);
    shop.change({ instances: 1 });
    await shop.clock.advance(10_000);
    return shop;
  }

  test.each<{ what: string; change: (shop: Shop) => unknown }>([
    { what: 'its node is cordoned', change: (shop) => shop.cordon('node-1') },
    { what: 'it has gone', change: ({ api }) => api.delete(RESERVATIONS, { name: 'eng' }) },
  ])('takes over the quota of the Reservation after $what', async ({ change }) => {
    const shop = await inReservation();
    shop.quota('eng', { limits: { cpus: '5' } });
    shop.cordon('node-2', false);
    change(shop);
    await shop.clock.advance(5_000);
    resize(shop, 5);
    await shop.clock.advance(20_000);
    expect(readyImages(shop)).toEqual(['good:2']);
  });

  test('lets a gang start in the rest of the node while that task stops', async () => {
    const shop = await inReservation();
    shop.stopMs.set('good:1', 28_000);
    resize(shop, 6);
    await shop.until('it is stopped', () => readyImages(shop).length === 0);
    await addJob(shop, 'train', { instances: 2, template: template(1), gang: { minCount: 2 } });
    expect(readyImages(shop, 'train')).toHaveLength(2);
  });
});

test('two updates do not count on the same victim', async () => {
  const shop = await productionShop(1, 3);
  await addJob(shop, 'other', { tier: 'production', template: template(3) });
  await addJob(shop, 'train', { template: template(2) });
  const spec = { template: template(5, 'good:2') };
  const before = new Set(shop.live.map(({ metadata }) => metadata.uid));
  shop.stopMs.set('good:1', 3_000);
  shop.change(spec);
  await shop.clock.advance(1_000);
  shop.editService('other', spec);
  await shop.clock.advance(60_000);
  const spared = shop.live.filter(({ metadata }) => before.has(metadata.uid));
  expect(spared.map(({ metadata }) => metadata.labels?.[LABEL.job])).toEqual(['other']);
  expect(readyImages(shop)).toEqual(['good:2']);
});

test.each([0, 3_000])(
  'a larger successor does not pass its limit before its victim has ended (old task stops in %i ms)',
  async (stopMs) => {
    const shop = await productionShop(1, 2);
    shop.quota('eng', { limits: { cpus: '4' } });
    await addJob(shop, 'batch', { role: 'eng', template: template(2, 'good:batch') });
    shop.stopMs.set('good:1', stopMs).set('good:batch', 2_000);
    resize(shop, 3);
    await shop.until('it is updated', () => shop.images.includes('good:2'), 15_000);
    expect(shop.images).toEqual(['good:2']);
  },
);

describe("while another role's guarantee lacks room", () => {
  async function besideGuarantee(parent = ''): Promise<Shop> {
    const role = `${parent}web`;
    const shop = new Shop({ role, instances: 2, template: template(2) });
    for (const path of [role, `${parent}db`]) shop.make(ROLES, path.replace('/', '.'), { path });
    await shop.untilRolledOut('good:1');
    const guarantees = { cpus: parent === '' ? '16' : '6' };
    shop.quota('eng', { limits: { cpus: '6' } });
    shop.make(QUOTAS, 'db', { role: `${parent}db`, guarantees, force: true });
    await shop.clock.advance(5_000);
    return shop;
  }

  test.each([
    { what: 'of the same size', cpus: 2 },
    { what: 'to a smaller size', cpus: 1 },
    { what: 'whose old tasks stop slowly', cpus: 2, stopMs: 20_000 },
    { what: 'that must leave a cordoned node', cpus: 2, stopMs: 5_000, cordoned: 'node-1' },
    { what: 'under a limit that both roles share', cpus: 2, stopMs: 5_000, parent: 'eng/' },
  ])('an update $what goes on', async ({ cpus, stopMs = 0, cordoned, parent }) => {
    const shop = await besideGuarantee(parent);
    if (cordoned !== undefined) shop.cordon(cordoned);
    shop.stopMs.set('good:1', stopMs);
    shop.callMs = 300;
    resize(shop, cpus);
    await shop.untilRolledOut('good:2');
    expect(readyImages(shop)).toEqual(['good:2', 'good:2']);
  });

  test('a failed update is rolled back', async () => {
    const shop = await besideGuarantee();
    shop.change({ image: 'hangs:2', update: { progressDeadlineSeconds: 20 } });
    await shop.untilState('ROLLED_BACK');
    expect(readyImages(shop)).toEqual(['good:1', 'good:1']);
  });

  test.each([
    { what: 'to a larger size', change: { template: template(3) } },
    { what: 'to a higher tier', change: { tier: 'production' as const } },
  ])('an update $what is held', async ({ change }) => {
    const shop = await besideGuarantee();
    shop.change(change);
    await shop.clock.advance(30_000);
    expect(shop.report).toMatch(/^UpdateHeld: .*guaranteed to role db/);
    expect(shop.fewestReady).toBe(2);
  });
});
