import { describe, expect, test } from '@jest/globals';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { KIND_TABLE } from '../../common/schema/kindTable.ts';
import { EVENTS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { MAINTENANCE_WINDOWS, POD_SETS, QUOTAS, ROLES } from '../../common/schema/mezzoKinds.ts';
import { RELEASES, storedObjects } from '../compat/release.ts';
import { resubscription, send } from '../compat/requests.ts';
import { LONGER_THAN_ANY_TIMEOUT_MS } from '../compat/storedChanges.ts';
import { openStoredCluster } from '../compat/storedCluster.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import { serveOperator } from '../support/wholeOperator.ts';
import type { StoredEvent } from './guests/guestFacts.ts';
import { podsIn } from './podFacts.ts';
import { Shop } from './shop.ts';

// What the operator finds after a rollback: objects with settings that it does not know.

const unreadableEvents = (api: FakeApiServer): readonly StoredEvent[] =>
  ([...api.all(EVENTS)] as StoredEvent[]).filter(({ reason }) => reason === 'Unreadable');
const uidOf = ({ metadata }: KubeObject) => metadata.uid;
const LATER = { spec: { later: true } };

describe('a cluster in which every object has a field of a later release', () => {
  const refs: readonly ResourceRef[] = KIND_TABLE.map(({ ref }) => ref).filter(
    (ref) => ref !== POD_SETS,
  );
  const isLater = ({ apiVersion, kind }: KubeObject): boolean =>
    apiVersion?.startsWith('mezzo.dev/') === true && refs.some((ref) => ref.kind === kind);

  async function open() {
    const objects = (await storedObjects(RELEASES.at(-1) ?? RELEASES[0])).map((object) => {
      const { spec } = object as { spec?: object };
      return isLater(object) ? { ...object, spec: { ...spec, ...LATER.spec } } : object;
    });
    const cluster = await openStoredCluster(objects);
    return { ...cluster, objects, stop: () => cluster.stop() };
  }

  test('keeps its objects and tasks as they are, and each object gets an event', async () => {
    const { objects, api, clock, stop } = await open();
    const parts = (object: KubeObject) => {
      const { spec, status } = object as { spec?: object; status?: object };
      return [uidOf(object), { spec, status, finalizers: object.metadata.finalizers }];
    };
    await clock.advance(LONGER_THAN_ANY_TIMEOUT_MS);
    const later = objects.filter(isLater);
    const now = refs.flatMap((ref) => [...api.all(ref)]);
    expect(Object.fromEntries(now.map(parts))).toEqual(Object.fromEntries(later.map(parts)));

    const isStaying = ({ metadata, status }: Pod) =>
      metadata.deletionTimestamp === undefined && status?.phase === 'Running';
    const before = objects.filter(({ kind }) => kind === 'Pod') as Pod[];
    const after = podsIn(api).filter((pod) => !pod.metadata.deletionTimestamp);
    expect(after.map(uidOf)).toEqual(expect.arrayContaining(before.filter(isStaying).map(uidOf)));
    expect(before.map(uidOf)).toEqual(expect.arrayContaining(after.map(uidOf)));

    const events = unreadableEvents(api).filter(({ note }) => note.includes('spec.later: unknown'));
    expect(new Set(events.map(({ regarding }) => regarding.uid))).toEqual(
      new Set(later.map(uidOf)),
    );
    await stop();
  });

  test('asks a framework to subscribe again later, and says why', async () => {
    const { operator, clock, stop } = await open();
    const server = await serveOperator(operator, clock, { anonymousPrincipal: 'local' });
    const asked = resubscription('mezzo-1-0000', { name: 'tick-tock' });
    const answer = await send(`http://127.0.0.1:${server.port}`, 'local', asked);
    const refusal = answer.ok ? await answer.body?.cancel() : await answer.text();
    await Promise.all([server.close(100), clock.advance(1_000)]);
    await stop();
    expect([answer.status, refusal]).toEqual([503, expect.stringContaining('spec.later: unknown')]);
  });
});

describe('a service with a setting of a later release', () => {
  async function shopWithLaterField(): Promise<Shop> {
    const shop = await Shop.running();
    const template = { image: 'good:2', later: true };
    shop.editService('shop', { instances: 2, template });
    return shop;
  }

  test('is left alone by a running and by a new leader, and is updated once the setting is gone', async () => {
    const shop = await shopWithLaterField();
    const [job, pods] = [shop.job, shop.live.map(uidOf)];
    await shop.clock.advance(60_000);
    shop.replaceOperator('next');
    await shop.clock.advance(60_000);
    expect([shop.job, shop.live.map(uidOf)]).toEqual([job, pods]);
    expect(unreadableEvents(shop.api)[0]?.note).toContain('spec.template.later: unknown');

    shop.editService('shop', { template: { later: null } });
    await shop.untilRolledOut('good:2');
  });

  test('holds up a drain until its deadline, because nothing would replace its tasks', async () => {
    const shop = await shopWithLaterField();
    const pods = shop.live.map(uidOf);
    shop.drain(['node-1', 'node-2'], { deadlineSeconds: 300 });
    await shop.clock.advance(120_000);
    expect(shop.live.map(uidOf)).toEqual(pods);
    expect(JSON.stringify(shop.get(MAINTENANCE_WINDOWS, 'repair'))).toContain(
      'cannot read its job',
    );
    await shop.until('it is drained', () => shop.live.length === 0, 600_000);
  });
});

test('the known settings of a Role and a Quota with later ones stay in force', async () => {
  const shop = new Shop();
  shop.quota('eng', { limits: { cpus: '5' } });
  await shop.untilRolledOut('good:1');
  const eng = { name: 'eng' };
  const role = shop.api.patch(ROLES, eng, 'merge', LATER);
  const quota = shop.api.patch(QUOTAS, eng, 'merge', LATER);
  shop.replaceOperator('next');
  await shop.clock.advance(60_000);
  shop.change({ instances: 7 });
  await shop.clock.advance(120_000);
  expect(shop.live).toHaveLength(5);
  expect([shop.api.get(ROLES, eng), shop.api.get(QUOTAS, eng)]).toEqual([role, quota]);
});
