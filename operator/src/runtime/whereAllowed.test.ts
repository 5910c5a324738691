import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { KubeApiError, type KubeObject } from '../../../common/ports/kubeApi.ts';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { Cache } from './cache.ts';
import { Reflector } from './reflector.ts';
import { whereAllowed } from './whereAllowed.ts';

test('treats a resource kind as having no objects while listing it is forbidden, and lists it once permission is granted', async () => {
  const clock = new FakeClock();
  const { kube, api } = new OperatorWorld(clock);
  api.create(NAMESPACES, { metadata: { name: 'apps' } });
  let isAllowed = false;
  const reading = whereAllowed(
    {
      async list(...call) {
        if (!isAllowed) throw new KubeApiError('forbidden', 'may not list namespaces');
        return await kube.list(...call);
      },
      watch: () => Promise.reject(new KubeApiError('forbidden', 'may not watch namespaces')),
    },
    new Cache({ log: silentLog }),
    clock,
  );
  const { signal } = new AbortController();
  expect((await reading.list(NAMESPACES, {}, signal)).items).toEqual([]);
  const watching = reading.watch(
    NAMESPACES,
    { resourceVersion: '0', timeoutSeconds: 300 },
    () => undefined,
    signal,
  );
  await clock.advance(300_000);
  expect(await watching).toEqual({ kind: 'closed' });
  isAllowed = true;
  expect((await reading.list(NAMESPACES, {}, signal)).items).toHaveLength(1);
});

test('losing a permission during a leader change is not mistaken for a restore from a backup', async () => {
  const clock = new FakeClock();
  const { kube, api } = new OperatorWorld(clock);
  api.create(NAMESPACES, { metadata: { name: 'apps' } });
  const cache = new Cache<KubeObject>({ log: silentLog });
  let isAllowed = true;
  const isBackward: boolean[] = [];
  const listAnew = async (): Promise<void> => {
    const reading = whereAllowed(
      {
        watch: (...call) => kube.watch(...call),
        async list(...call) {
          if (!isAllowed) throw new KubeApiError('forbidden', 'may not list namespaces');
          return await kube.list(...call);
        },
      },
      cache,
      clock,
    );
    const reflector = new Reflector({
      api: reading,
      ref: NAMESPACES,
      cache,
      clock,
      rng: createSeededRng('1'),
      log: silentLog,
      onHistoryWentBackwards: () => isBackward.push(true),
    });
    reflector.start();
    await reflector.whenSynced();
    await reflector.stop();
  };
  await listAnew();
  expect(cache.size).toBe(1);
  isAllowed = false;
  await listAnew();
  expect(cache.size).toBe(0);
  expect(isBackward).toEqual([]);
});
