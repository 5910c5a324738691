import { expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import {
  CONTROLLER_REVISIONS,
  DISRUPTION_BUDGETS,
  SERVICES,
} from '../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import { KEY, Shop } from './shop.ts';

const RESTORED = 'velero.io/restore-name';
const MIGRATE = { ...KEY, name: 'migrate' };
const RUN = { role: 'eng', template: { image: 'completes:1', resources: { cpus: '1' } } };

/**
 * Deletes all objects of these kinds, and creates them again without uid, owners and status.
 * Source: Velero 1.16 `pkg/restore/restore.go`, `resetMetadataAndStatus` and `addRestoreLabels`.
 */
async function loseAndRestore(shop: Shop, ...kinds: readonly ResourceRef[]): Promise<void> {
  const { api } = shop;
  const backup = kinds.flatMap((ref) => Array.from(api.all(ref), (object) => ({ ref, object })));
  // Owners go first, or the operator would replace what they own.
  for (const ref of kinds.toReversed()) {
    for (const { metadata } of Array.from(api.all(ref))) api.delete(ref, metadata);
    await shop.clock.advance(1_000);
  }
  await shop.until('no tasks', () => shop.live.length === 0);
  await shop.clock.advance(2_000);
  for (const { ref, object } of backup) {
    const { status: _status, ...rest } = object as KubeObject & { readonly status?: unknown };
    const { name, labels, annotations = {} } = object.metadata;
    const metadata = { ...KEY, name, annotations, labels: { ...labels, [RESTORED]: 'monday' } };
    api.create(ref, { ...rest, metadata });
  }
  await shop.clock.advance(5_000);
}

const migration = (shop: Shop) => shop.api.get(ADHOC_JOBS, MIGRATE) as AdhocJobObject;

async function restoredMigration() {
  const shop = new Shop({ instances: 0 });
  shop.make(ADHOC_JOBS, MIGRATE.name, RUN);
  await shop.until('finished', () => migration(shop).status?.result === 'Succeeded');
  const { status } = migration(shop);
  await loseAndRestore(shop, ADHOC_JOBS);
  return { shop, status };
}

test('the Services and the budget of a restored ServiceJob select its new Pods', async () => {
  const shop = await Shop.running({
    instances: 2,
    discovery: { enabled: true },
    sla: { minAvailable: 1 },
  });
  await loseAndRestore(shop, SERVICES, CONTROLLER_REVISIONS, DISRUPTION_BUDGETS, SERVICE_JOBS);
  await shop.untilRolledOut('good:1');
  const selector = { [LABEL.jobUid]: shop.job.metadata.uid };
  const { api } = shop;
  expect([...api.all(SERVICES)]).toMatchObject([{ spec: { selector } }, { spec: { selector } }]);
  expect([...api.all(DISRUPTION_BUDGETS)]).toMatchObject([
    { spec: { selector: { matchLabels: selector } } },
  ]);
});

test('an AdhocJob that is restored without its status runs again only on request', async () => {
  const { shop } = await restoredMigration();
  expect(shop.live).toEqual([]);
  expect(JSON.stringify(migration(shop).status)).toContain(
    `kubectl label aj migrate -n apps ${RESTORED}-`,
  );
  shop.api.patch(ADHOC_JOBS, MIGRATE, 'merge', { metadata: { labels: { [RESTORED]: null } } });
  await shop.until('running', () => shop.live.length === 1, 5_000);
});

test('an AdhocJob whose status is restored later stays finished', async () => {
  const { shop, status } = await restoredMigration();
  shop.api.update(ADHOC_JOBS, { ...migration(shop), status } as AdhocJobObject, {
    subresource: 'status',
  });
  await shop.clock.advance(5_000);
  expect([shop.live, migration(shop).status?.result]).toEqual([[], 'Succeeded']);
});

test('restored runs neither start nor block the next run of their CronJob', async () => {
  const shop = new Shop({ instances: 0 });
  shop.make(CRON_JOBS, 'report', {
    schedule: '* * * * *',
    collisionPolicy: 'CancelNew',
    jobTemplate: { spec: RUN },
  });
  const running = () => shop.live.map(({ metadata }) => metadata.labels?.[LABEL.job]);
  await shop.until('a run', () => running().length === 1);
  const first = running();
  await loseAndRestore(shop, ADHOC_JOBS, CRON_JOBS);
  await shop.until('the next run', () => running().length === 1);
  expect(running()).not.toEqual(first);
});
