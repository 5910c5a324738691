import { frameworkId, rolePath } from '../../common/model/ids.ts';
import type { Clock } from '../../common/ports/clock.ts';
import type { KubeApi } from '../../common/ports/kubeApi.ts';
import type { Metrics } from '../../common/ports/metrics.ts';
import { UsageBoard } from '../../operator/src/capacity/usage.ts';
import {
  type ControllerSet,
  createControllerSet,
} from '../../operator/src/manager/controllerSet.ts';
import { DEFAULT_CONFIG, type OperatorConfig } from '../../operator/src/manager/operatorConfig.ts';
import type { Offer } from '../../operator/src/offers/types.ts';
import { ChangeCauses } from '../../operator/src/runtime/changeCauses.ts';
import { type WorkResult } from '../../operator/src/runtime/workQueue.ts';
import { judgedLog } from './failures/judgedLog.ts';
import type { FakeClock } from './fakeClock.ts';
import { TEST_CONFIG } from './frameworkHarness.ts';
import { EventList, NO_METRICS, type OperatorWorld } from './operatorWorld.ts';

/**
 * The controllers of one process, on a fake API server. Nothing runs unless the test triggers it.
 */
export class ControllersByHand {
  readonly events = new EventList();
  readonly set: ControllerSet;
  readonly usage: UsageBoard;
  readonly #stopping = new AbortController();

  constructor(
    all: OperatorWorld,
    clock: Clock,
    options: {
      readonly kube?: KubeApi;
      readonly metrics?: Partial<Metrics>;
      readonly config?: Partial<OperatorConfig>;
    } = {},
  ) {
    this.usage = new UsageBoard(all.world, clock);
    this.set = createControllerSet({
      world: all.world,
      kube: options.kube ?? all.kube,
      clock,
      log: judgedLog(clock),
      metrics: { ...NO_METRICS, ...options.metrics },
      recorder: this.events,
      causes: new ChangeCauses([all.world.serviceJobs]),
      usage: this.usage,
      config: {
        ...DEFAULT_CONFIG,
        identity: 'test',
        namespace: 'mezzo-system',
        frameworks: TEST_CONFIG,
        ...options.config,
      },
      epoch: () => 1,
      previousLeaderWritesUntilMs: () => undefined,
      mayAct: () => !this.#stopping.signal.aborted,
      signal: this.#stopping.signal,
      observePod: () => undefined,
      revisePod: () => undefined,
      relistPods: () => Promise.resolve(),
    });
    this.set.holds.successors.inherit();
    this.set.loop.start();
  }

  async reconcile(name: string, key: string): Promise<WorkResult> {
    const controller = this.set.controllers.find((candidate) => candidate.name === name);
    if (controller === undefined) throw new Error(`there is no controller ${name}`);
    return await controller.reconcile(key);
  }

  /**
   * Starts all watches. `keys` collects the keys that the watches enqueue, as `<controller> <key>`.
   */
  watch(): { readonly keys: string[]; readonly stop: () => void } {
    const keys: string[] = [];
    const stops = this.set.controllers.flatMap(({ name, watches }) =>
      watches.map((watch) => watch((key) => keys.push(`${name} ${key}`))),
    );
    return {
      keys,
      stop: () => {
        for (const stop of stops) stop();
      },
    };
  }

  /** Registers a framework that never answers offers. Resolves with its first offer. */
  async hoard(clock: FakeClock, role: string): Promise<Offer> {
    const id = frameworkId('hoarder');
    this.set.scheduling.register(
      {
        id,
        roles: [rolePath(role)],
        suppressedRoles: [],
        capabilities: { revocable: false, gpu: false },
      },
      { onOffers: () => {}, onRescind: () => {}, onLaunchFailed: () => {} },
    );
    await clock.advance(50);
    const [offer] = this.set.scheduling.outstanding(id);
    if (offer === undefined) throw new Error('nothing was offered');
    return offer;
  }

  /** Stops all activity, as if the process were killed. */
  kill(): void {
    this.#stopping.abort(new Error('killed'));
    this.set.loop.stop();
  }
}
