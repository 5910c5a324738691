import { describe, expect, test } from '@jest/globals';
import type { KubeApi, KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { kubeError } from '../support/fakeApi/errors.ts';
import { OneJobWorld, SHOP } from './oneJobWorld.ts';

const DEADLINE_MS = 6_000;

/**
 * The worst that a create can do which lands late: the task was made a second time meanwhile, that Pod has died, has a
 * successor and was tidied away. The late one would run beside the successor.
 */
class LateCreate extends OneJobWorld {
  late: Pod | undefined;

  /** A client whose first create of a Pod is on its way and stays there; the caller hears nothing. */
  clientThatLosesOne(): KubeApi {
    const client = directClient(this.all.api);
    const create = client.create.bind(client);
    client.create = <T extends KubeObject>(
      ref: ResourceRef,
      object: T,
      options?: Parameters<KubeApi['create']>[2],
    ): Promise<T> => {
      if (this.late !== undefined || ref.plural !== PODS.plural)
        return create(ref, object, options);
      this.late = object as KubeObject as Pod;
      return new Promise((_resolve, reject) => {
        this.clock.setTimer(DEADLINE_MS, () => reject(kubeError('unknownOutcome', 'no reply')));
      });
    };
    return client;
  }

  /** The node evicts the Pod, it gets a successor, and a user deletes what is left of it. */
  async replaceAndTidy(name: string): Promise<void> {
    const { api } = this.all;
    const key = { name, namespace: SHOP.namespace };
    await this.until(
      `${name} runs`,
      () => (api.peek(PODS, key) as Pod | undefined)?.status?.phase === 'Running',
    );
    const evicted = {
      phase: 'Failed',
      reason: 'Evicted',
      message: 'The node was low on resource: memory.',
    };
    api.patch(PODS, key, 'merge', { status: evicted }, { subresource: 'status' });
    await this.until(`${name} has a successor`, () => this.live.length === 1);
    api.delete(PODS, key);
    await this.clock.advance(2_000);
  }

  /** The request arrives at last. */
  land(): void {
    try {
      this.all.api.create(PODS, this.late as KubeObject);
    } catch {
      // Its name is taken: that is what names are kept for.
    }
  }
}

describe('a create that lands when its Pod has come, died and been tidied away', () => {
  test('makes no second instance when this leader sent it', async () => {
    const world = new LateCreate();
    world.operator('a', world.clientThatLosesOne());
    await world.until('a Pod is asked for', () => world.late !== undefined);
    await world.replaceAndTidy(world.late?.metadata.name ?? '');
    world.land();
    expect(world.live).toHaveLength(1);
  });

  test('makes no second instance when a former leader sent it', async () => {
    const world = new LateCreate();
    const former = world.operator('a', world.clientThatLosesOne());
    await world.until('a Pod is asked for', () => world.late !== undefined);
    former.kill();
    world.operator('b');
    await world.replaceAndTidy(world.late?.metadata.name ?? '');
    world.land();
    expect(world.live).toHaveLength(1);
  });

  test('is what alone delays a deletion', async () => {
    const world = new LateCreate();
    world.operator('a');
    await world.until('its Pod runs', () => world.pods[0]?.status?.phase === 'Running');
    const name = world.pods[0]?.metadata.name ?? '';
    await world.replaceAndTidy(name);
    expect(world.pods.map(({ metadata }) => metadata.name)).not.toContain(name);
  });
});
