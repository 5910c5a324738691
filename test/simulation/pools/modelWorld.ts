import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isRunning } from '../guests/guestFacts.ts';
import { GuestWorld } from '../guests/guestWorld.ts';

/** Test fixture: nodes such as `t4-1`, whose label `model` and whose Pool have the name `t4`. */
export class ModelWorld extends GuestWorld {
  /** `models` has the CPUs of each node. The Pools get their order from it. */
  static async of(
    models: Readonly<Record<string, readonly number[]>>,
    { hasPools = true } = {},
  ): Promise<ModelWorld> {
    const world = new ModelWorld({ nodes: [] });
    for (const [order, [model, sizes]] of Object.entries(models).entries()) {
      for (const [at, cpus] of sizes.entries())
        world.apply({ kind: 'node', name: `${model}-${at + 1}`, cpus, labels: { model } });
      if (hasPools) world.pool(model, order);
    }
    world.startOperator();
    await world.pass(1);
    return world;
  }

  pool(model: string, order = 0): void {
    this.apply({ kind: 'create', of: 'pool', name: model, spec: { selector: { model }, order } });
  }

  /** Limits the CPUs of role `web` in one pool. */
  async limit(name: string, cpus: number): Promise<void> {
    this.quota('web', { pools: [{ name, limits: { cpus: String(cpus) } }] });
    await this.pass(2);
  }

  running(app: string, model = ''): readonly Pod[] {
    return this.pods.filter(
      (pod) =>
        pod.metadata.labels?.['app'] === app &&
        isRunning(pod) &&
        pod.spec.nodeName?.startsWith(model),
    );
  }

  /** Returns the model under each running Pod of a job or guest, as in `h100 t4 t4`. */
  models(app: string): string {
    return this.running(app)
      .map(({ spec }) => spec.nodeName?.split('-')[0] ?? '')
      .sort()
      .join(' ');
  }

  untilOn(app: string, models: string, withinSeconds = 30): Promise<void> {
    return this.until(() => this.models(app) === models, withinSeconds);
  }

  /** Deletes one running Pod, as a user does. */
  async deleteOne(app: string, model: string): Promise<void> {
    this.deletePod(this.running(app, model)[0]);
    await this.pass(5);
  }
}
