import { describe, expect, test } from '@jest/globals';
import type { KubeApi, KubeObject } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { kubeError } from '../support/fakeApi/errors.ts';
import { OneJobWorld, SHOP } from './oneJobWorld.ts';

const DEADLINE_MS = 6_000;

/**
 * The worst case for a delayed create request. While the request is in flight, the task's Pod is
 * created by a second request, dies, is replaced and is deleted. If the delayed request then
 * succeeded, its Pod would run next to the replacement.
 */
class LateCreate extends OneJobWorld {
  late: Pod | undefined;

  /** Returns a client whose first Pod create stays in flight and never gets a response. */
  clientThatLosesOne(): KubeApi {
    const client = directClient(this.api);
    const create = client.create.bind(client);
    client.create = (ref, object, options) => {
      if (this.late !== undefined || ref.plural !== PODS.plural || options?.dryRun === true)
        return create(ref, object, options);
      this.late = object as KubeObject as Pod;
      return new Promise((_resolve, reject) => {
        this.clock.setTimer(DEADLINE_MS, () => reject(kubeError('unknownOutcome', 'no reply')));
      });
    };
    return client;
  }

  /** Evicts the Pod, waits for its replacement, and deletes the old Pod as a user would. */
  async replaceAndTidy(name: string): Promise<void> {
    const { api } = this;
    const key = { name, namespace: SHOP.namespace };
    await this.until(
      `${name} runs`,
      () => (api.peek(PODS, key) as Pod | undefined)?.status?.phase === 'Running',
    );
    const message = 'The node was low on resource: memory.';
    this.setStatus(PODS, key, { phase: 'Failed', reason: 'Evicted', message });
    await this.until(`${name} has a successor`, () => this.live.length === 1);
    api.delete(PODS, key);
    await this.clock.advance(2_000);
  }

  /** Delivers the delayed request. */
  land(): void {
    try {
      this.api.create(PODS, this.late as KubeObject);
    } catch {
      // The name is still taken, which is why dead Pods are retained.
    }
  }
}

describe('a delayed Pod create request that arrives after a retry created the Pod, and that Pod ended and was deleted', () => {
  test.each(['current', 'previous'])(
    'creates no duplicate if the %s leader sent it',
    async (who) => {
      const world = new LateCreate();
      const former = world.operator('a', world.clientThatLosesOne());
      await world.until('a Pod is asked for', () => world.late !== undefined);
      if (who === 'previous') {
        former.kill();
        world.operator('b');
      }
      await world.replaceAndTidy(world.late?.metadata.name ?? '');
      world.land();
      expect(world.live).toHaveLength(1);
    },
  );

  test('is the only reason to delay deleting a dead Pod: without such a request, the deletion is not delayed', async () => {
    const world = new LateCreate();
    world.operator('a');
    await world.until('its Pod runs', () => world.pods[0]?.status?.phase === 'Running');
    const name = world.pods[0]?.metadata.name ?? '';
    await world.replaceAndTidy(name);
    expect(world.pods.map(({ metadata }) => metadata.name)).not.toContain(name);
  });
});
