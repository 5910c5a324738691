import { describe, expect, test } from '@jest/globals';
import { CONTROLLER_REVISIONS, PODS } from '../../common/schema/kubeKinds.ts';
import { isOperator } from './model/facts/podRecord.ts';
import { imageOf, Shop } from './shop.ts';

const four = (image: string): readonly string[] => [image, image, image, image];

describe('a new version that does not work', () => {
  test.each([
    ['crashes', 'crashes:2', 60_000, 'exited with 3'],
    ['never gets ready', 'hangs:2', 700_000, 'not ready within 600 s'],
    ['has no image', 'missing:2', 700_000, /\(not ready within 600 s: instance 0 .*ErrImagePull/],
  ])(
    '%s: the job automatically rolls back to the last good revision',
    async (_what, image, withinMs, why) => {
      const shop = await Shop.updatingTo(image);
      await shop.untilState('ROLLED_BACK', withinMs);
      expect(shop.images).toEqual(four('good:1'));
      expect(shop.fewestReady).toBe(3);
      expect(shop.report).toMatch(
        /^RolledBack: 4 of 4 instances run; revision 1 runs, since revision 2 failed/,
      );
      expect(shop.report).toMatch(why);
      expect(shop.job.status?.revisions).toMatchObject([
        { revision: 2, image },
        { revision: 1, image: 'good:1', good: true },
      ]);
    },
  );

  test.each(['crashes:2', 'missing:2', 'hangs:2'])(
    '%s: is rolled back when the failed instances exceed spec.update.maxFailedInstances',
    async (image) => {
      const shop = await Shop.updatingTo(image, {
        update: { maxFailedInstances: 1, progressDeadlineSeconds: 60 },
      });
      await shop.untilState('ROLLED_BACK', 300_000);
      expect(shop.job.status?.update?.failed).toBe('0-1');
      expect(shop.fewestReady).toBe(2);
    },
  );

  test('still rolls out if it fails on only one instance and maxFailedInstances allows that', async () => {
    const shop = await Shop.running({ update: { maxFailedInstances: 1 } });
    let isBad = true;
    shop.breaks = ({ metadata }) => isBad && metadata.labels?.['mezzo.dev/instance'] === '0';
    shop.change({ image: 'good:2' });
    await shop.untilState('ROLLED_FORWARD');
    expect(shop.ready().map(imageOf)).toEqual(['good:2', 'good:2', 'good:2']);
    expect(shop.job.status?.update?.message).toBe(
      'spec.update.maxFailedInstances tolerates the failure of these instances: 0',
    );
    const good = (): string | undefined =>
      shop.job.status?.revisions?.find((revision) => revision.good)?.image;
    expect(good()).toBe('good:1');
    isBad = false;
    await shop.until('known to be good once all run', () => good() === 'good:2', 300_000);
  });

  test('is not retried when it is reapplied, until a user requests a retry', async () => {
    const shop = await Shop.updatingTo('crashes:2');
    await shop.untilState('ROLLED_BACK');
    const uids = shop.live.map(({ metadata }) => metadata.uid);
    for (let round = 0; round < 10; round++) {
      shop.change({ image: 'crashes:2' });
      await shop.clock.advance(60_000);
    }
    expect(shop.live.map(({ metadata }) => metadata.uid)).toEqual(uids);
    shop.change({ update: { restart: 'again' } });
    await shop.untilState('ROLLING_BACK');
    await shop.untilState('ROLLED_BACK');
    expect(shop.images).toEqual(four('good:1'));
  });

  test('does not block the next version from rolling out or rolling back', async () => {
    const shop = await Shop.running();
    for (const image of ['crashes:2', 'crashes:3']) {
      shop.change({ image });
      await shop.until(`${image} is tried`, () => shop.images.includes(image));
    }
    await shop.untilState('ROLLED_BACK');
    expect(shop.images).toEqual(four('good:1'));
    await shop.rollOut('good:4');
    expect(shop.job.status?.update?.state).toBe('ROLLED_FORWARD');
    expect(shop.report).toBe('AllInstancesRunning: 4 of 4 instances run');
  });

  test('takes down only one instance, even if several broken versions are applied in a row', async () => {
    const shop = await Shop.running({ instances: 6 });
    for (const image of ['hangs:2', 'hangs:3', 'hangs:4']) {
      shop.change({ image });
      await shop.until(`${image} is tried`, () => shop.images.includes(image));
      await shop.clock.advance(30_000);
    }
    expect(shop.fewestReady).toBe(5);
    await shop.rollOut('good:5');
  });

  test('is also rolled back if it supersedes another broken version while no task is running', async () => {
    const shop = await Shop.updatingTo('crashes:2', { instances: 1 });
    await shop.until('nothing is left', () => shop.live.length === 0);
    await shop.rollBackFrom('crashes:3');
    expect(shop.images).toEqual(['good:1']);
  });

  test('is not rolled back when spec.update.rollbackOnFailure is false', async () => {
    const shop = await Shop.updatingTo('crashes:2', { update: { rollbackOnFailure: false } });
    await shop.untilState('FAILED');
    await shop.clock.advance(300_000);
    expect(shop.ready().map(imageOf)).toEqual(['good:1', 'good:1', 'good:1']);
    expect(shop.report).toMatch(/^UpdateFailed: .*revision 2 failed .*exited with 3/);
  });

  test('is not started on any more instances after the update has failed, even if other instances are lost', async () => {
    const shop = await Shop.running({
      instances: 5,
      update: { rollbackOnFailure: false, batchSize: 2 },
    });
    shop.breaks = (pod) =>
      imageOf(pod) === 'good:2' && pod.metadata.labels?.['mezzo.dev/instance'] === '1';
    shop.change({ image: 'good:2' });
    await shop.untilState('FAILED');
    const [lost, unready] = shop.ready().filter((pod) => imageOf(pod) === 'good:1');
    shop.deletePod(lost);
    const conditions = [{ type: 'Ready', status: 'False' }];
    const key = { name: unready?.metadata.name ?? '', namespace: 'apps' };
    shop.setStatus(PODS, key, { conditions });
    await shop.clock.advance(60_000);
    expect(shop.images.filter((image) => image === 'good:1')).toHaveLength(3);
    expect(shop.live.map(({ metadata }) => metadata.uid)).toContain(unready?.metadata.uid);
  });

  test('is not rolled back if no earlier revision is known to be good', async () => {
    const shop = new Shop({ update: { watchSeconds: 60 } });
    await shop.until('all run', () => shop.ready().length === 4);
    // Five instances were never ready together.
    shop.refusing.add('node-1').add('node-2');
    shop.change({ instances: 5 });
    await shop.untilReport('4 of 5');
    shop.refusing.clear();
    shop.change({ image: 'crashes:2', instances: 4 });
    await shop.untilState('FAILED');
    await shop.clock.advance(300_000);
    expect(shop.ready().map(imageOf)).toEqual(['good:1', 'good:1', 'good:1']);
    expect(shop.report).toContain(
      'and no earlier revision is known to work; working instances are not changed',
    );
  });

  test('ends in FAILED when the rollback also fails, and working instances keep running', async () => {
    const shop = await Shop.running();
    shop.gone.add('good:1');
    shop.change({ image: 'crashes:2' });
    await shop.untilState('FAILED');
    const uids = shop.ready().map(({ metadata }) => metadata.uid);
    expect(uids).toHaveLength(3);
    await shop.clock.advance(300_000);
    expect(shop.ready().map(({ metadata }) => metadata.uid)).toEqual(uids);
    expect(shop.report).toContain('the rollback failed too');
  });

  test('is rolled back even if the operator is killed at every step', async () => {
    const shop = await Shop.updatingTo('crashes:2');
    for (const [index, state] of ['ROLLING_FORWARD', 'ROLLING_BACK'].entries()) {
      await shop.until(state, shop.state(state));
      shop.replaceOperator(`next-${index}`);
    }
    await shop.untilState('ROLLED_BACK');
    expect(shop.images).toEqual(four('good:1'));
    expect(shop.fewestReady).toBe(3);
  });
});

test('an update has the same result if the operator is killed after any one of its writes', async () => {
  for (let last = 1, wasKilled = true; wasKilled; last++) {
    const shop = await Shop.running({ instances: 2, update: { maxSurge: 1 } });
    let writes = 0;
    shop.api.onCommit(({ by, ref }) => {
      if (!isOperator(by) || ref.plural === 'leases' || ref.plural === 'events') return;
      writes += 1;
      if (writes === last) shop.replaceOperator('next');
    });
    shop.change({ image: 'crashes:2' });
    await shop.until(`rolled back, killed after write ${last}`, shop.state('ROLLED_BACK'), 600_000);
    expect(shop.images).toEqual(['good:1', 'good:1']);
    expect(shop.fewestReady).toBe(2);
    wasKilled = writes >= last;
    expect(wasKilled || last > 5).toBe(true);
  }
});

describe('an update', () => {
  test('that is paused replaces lost instances with their previous revision', async () => {
    const shop = await Shop.updatingTo('good:2', { update: { watchSeconds: 20 } });
    await shop.until('one is new', () => shop.images[0] === 'good:2');
    shop.change({ update: { paused: true } });
    await shop.clock.advance(5_000);
    for (const pod of shop.live)
      if (/-[012]-/.test(pod.metadata.name.slice(4))) shop.deletePod(pod);
    await shop.clock.advance(60_000);
    expect(shop.images).toEqual(['good:2', 'good:1', 'good:1', 'good:1']);
    shop.replaceOperator('next');
    await shop.clock.advance(60_000);
    expect(shop.images).toEqual(['good:2', 'good:1', 'good:1', 'good:1']);
    shop.change({ update: { paused: false } });
    await shop.untilRolledOut('good:2');
  });

  test('that is paused uses the previous revision for replacements, even if that revision was never marked good', async () => {
    const shop = new Shop({ update: { watchSeconds: 60 } });
    await shop.until('all run', () => shop.ready().length === 4);
    shop.change({ image: 'good:2', update: { paused: true } });
    await shop.clock.advance(2_000);
    shop.deletePod(shop.live[0]);
    await shop.clock.advance(30_000);
    expect(shop.images).toEqual(four('good:1'));
  });

  test('keeps the instance count when it rolls forward or back', async () => {
    const shop = await Shop.running();
    shop.change({ instances: 6 });
    await shop.until('six run', () => shop.ready().length === 6);
    await shop.rollBackFrom('crashes:2');
    expect(shop.images).toHaveLength(6);
    expect(shop.job.spec.instances).toBe(6);
  });

  test('can go to any earlier revision by its number, and forward again', async () => {
    const shop = await Shop.running();
    await shop.rollOut('good:2');
    shop.change({ update: { revision: 1 } });
    await shop.untilReport('1 of them with revision 1');
    await shop.untilRolledOut('good:1');
    expect(shop.job.status?.update).toMatchObject({
      state: 'ROLLED_BACK',
      revision: 1,
      message: 'a rollback to revision 1 was requested',
    });
    await shop.clock.advance(30_000);
    expect(shop.report).toBe(
      `AllInstancesRunning: 4 of 4 instances run revision 1, as spec.update.revision asks; to follow the template again: kubectl patch sj shop -n apps --type=merge -p '{"spec":{"update":{"revision":null}}}'`,
    );
    shop.change({ image: 'good:2', update: { revision: 7 } });
    await shop.clock.advance(30_000);
    expect(shop.images).toEqual(four('good:1'));
    expect(shop.report).toBe(
      'RevisionNotFound: 4 of 4 instances run; spec.update.revision 7 is not a stored revision; choose one of 2, 1, or remove the field',
    );
    shop.editService('shop', { update: { revision: null } });
    await shop.untilRolledOut('good:2');
  });

  test('that finished long ago is not affected by later failures', async () => {
    const shop = await Shop.running();
    await shop.rollOut('good:2');
    await shop.clock.advance(3_600_000);
    const [first] = shop.live;
    const evicted = { phase: 'Failed', reason: 'Evicted', message: 'low on memory' };
    const key = { name: first?.metadata.name ?? '', namespace: 'apps' };
    shop.setStatus(PODS, key, evicted);
    await shop.until('all run', () => shop.ready().length === 4);
    expect(shop.job.status?.update?.state).toBe('ROLLED_FORWARD');
    expect(shop.images).toEqual(four('good:2'));
  });
});

describe('an update with a surge instance', () => {
  test('never has fewer ready instances than requested', async () => {
    const shop = await Shop.updatingTo('good:2', { update: { maxSurge: 1 } });
    await shop.untilState('ROLLED_FORWARD');
    await shop.untilRolledOut('good:2');
    expect(shop.images).toHaveLength(4);
    await shop.rollBackFrom('crashes:3');
    expect(shop.images).toEqual(four('good:2'));
    expect(shop.fewestReady).toBe(4);
  });

  test('is chosen automatically if spec.sla.minAvailable does not allow any instance to stop', async () => {
    const shop = await Shop.updatingTo('good:2', { sla: { minAvailable: 4 } });
    await shop.untilState('ROLLED_FORWARD');
    expect(shop.fewestReady).toBe(4);
  });

  test('stops old instances first when there is no capacity for the surge instance', async () => {
    const shop = await Shop.updatingTo('good:2', {
      instances: 16,
      update: { maxSurge: 2, batchSize: 4 },
    });
    await shop.untilState('ROLLED_FORWARD', 600_000);
  });

  test('keeps the extra instance if the last old one has no room for a successor', async () => {
    const shop = await Shop.running({ instances: 2, sla: { minAvailable: 2 } });
    shop.change({ template: { image: 'good:2', resources: { cpus: '5' } } });
    await shop.untilState('ROLLED_FORWARD', 180_000);
    await shop.untilRolledOut('good:2');
    expect([shop.fewestReady, shop.images]).toEqual([2, ['good:2', 'good:2']]);
  });

  test('reports that it is blocked if there is no spare capacity and spec.sla.minAvailable does not allow any instance to stop', async () => {
    const shop = await Shop.updatingTo('good:2', { instances: 16, sla: { minAvailable: 16 } });
    await shop.untilReason('UpdateHeld');
    await shop.untilReport('nodes');
    expect(shop.report).toContain(
      'spec.sla.minAvailable 16 allows no working instance to be stopped, and an extra instance has found no capacity; lower minAvailable, or free capacity: none of',
    );
    expect(shop.fewestReady).toBe(16);
    shop.change({ sla: { minAvailable: 15 } });
    await shop.untilState('ROLLED_FORWARD', 600_000);
  });
});

test('a job keeps its ten newest revisions and the last good revision', async () => {
  const shop = await Shop.running({ instances: 1 });
  for (let version = 2; version <= 13; version++) {
    shop.change({ image: `crashes:${version}` });
    await shop.untilState('ROLLED_BACK');
  }
  const kept = shop.job.status?.revisions?.map((entry) => entry.revision);
  expect(kept).toEqual([13, 12, 11, 10, 9, 8, 7, 6, 5, 4, 1]);
  expect([...shop.api.all(CONTROLLER_REVISIONS)]).toHaveLength(11);
});

test('the revision named in spec.update.revision stays in the history, even if it is not known to be good', async () => {
  const shop = new Shop({ instances: 1, update: { watchSeconds: 3_600 } });
  await shop.until('it runs', () => shop.ready().length === 1);
  shop.change({ image: 'good:2', update: { revision: 1 } });
  for (let restart = 2; restart <= 15; restart++) {
    shop.change({ update: { restart: `${restart}` } });
    await shop.clock.advance(2_000);
  }
  await shop.clock.advance(30_000);
  expect(shop.images).toEqual(['good:1']);
  expect(shop.job.status?.revisions?.map((entry) => entry.revision)).toContain(1);
});
