import { expect, test } from '@jest/globals';
import { type KubeApi, KubeApiError } from '../../common/ports/kubeApi.ts';
import { LEASES, PODS } from '../../common/schema/kubeKinds.ts';
import { allowErrors } from '../support/failures/judgedLog.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { waitFor } from '../support/waitFor.ts';
import { OneJobWorld } from './oneJobWorld.ts';

/**
 * A client whose server can be restored from a backup. After a restore, watches break and lists
 * return older versions than the client has already seen.
 */
class RestorableServer {
  readonly #end = Promise.withResolvers<never>();
  readonly client: KubeApi;
  #isRestored = false;

  constructor({ api, clock }: OneJobWorld) {
    allowErrors(
      clock,
      'the history of the API server went backward',
      'HistoryWentBackwards: the API server was restored from a backup; no tasks are killed during the quarantine',
    );
    const client = directClient(api);
    const [list, watch] = [client.list.bind(client), client.watch.bind(client)];
    client.list = async (ref, options, signal) => {
      const page = await list(ref, options, signal);
      const isOld = this.#isRestored && ref.plural === PODS.plural;
      return { ...page, ...(isOld && { resourceVersion: '1' }) } as never;
    };
    client.watch = (ref, options, onEvent, signal) =>
      this.#isRestored
        ? watch(ref, options, onEvent, signal)
        : Promise.race([watch(ref, options, onEvent, signal), this.#end.promise]);
    this.client = client;
  }

  restore(): void {
    this.#isRestored = true;
    this.#end.reject(new KubeApiError('unavailable', 'server died'));
  }
}

async function expectQuarantine(world: OneJobWorld): Promise<void> {
  world.editService('shop', { instances: 0 });
  await world.clock.advance(200_000);
  expect(world.live).toHaveLength(1);
  await waitFor(world.clock, () => world.live.length === 0, 600_000);
}

test('no task is killed for five minutes after a backup is restored, even if the operator that detected the restore has exited', async () => {
  const world = new OneJobWorld();
  const server = new RestorableServer(world);
  const former = world.operator('a', server.client);
  await world.until('its Pod runs', () => world.pods[0]?.status?.phase === 'Running');
  server.restore();
  await world.clock.advance(5_000);
  former.kill();
  world.operator('b');
  await world.clock.advance(30_000);
  await expectQuarantine(world);
});

test('if a standby detects a restored backup, the next leader also observes the quarantine and kills no task', async () => {
  const world = new OneJobWorld();
  const server = new RestorableServer(world);
  const former = world.operator('a', server.client);
  await world.until('its Pod runs', () => world.pods[0]?.status?.phase === 'Running');
  const standby = world.operator('b', server.client);
  await world.clock.advance(5_000);
  former.kill();
  server.restore();
  await world.clock.advance(5_000);
  standby.kill();
  world.operator('c');
  await world.clock.advance(30_000);
  await expectQuarantine(world);
});

test('an administrator can start the restore quarantine by annotating the lease, even while an operator is the leader', async () => {
  const world = new OneJobWorld();
  world.operator('a');
  await world.until('its Pod runs', () => world.pods[0]?.status?.phase === 'Running');
  const { name, namespace = '' } = [...world.api.all(LEASES)][0]?.metadata ?? { name: '' };
  const until = new Date(world.clock.nowMs() + 300_000).toISOString();
  const metadata = { annotations: { 'mezzo.dev/quarantined-until': until } };
  world.api.patch(LEASES, { name, namespace }, 'merge', { metadata });
  await world.clock.advance(10_000);
  await expectQuarantine(world);
});
