import type { Resources } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import { POOLS } from '../../../../common/schema/mezzoKinds.ts';
import { isInOtherPool } from '../../capacity/poolBook.ts';
import { taskTableOf } from '../../capacity/taskTable.ts';
import { versionsIn } from '../../runtime/cache.ts';
import { type Controller, isSpecChange, watch } from '../../runtime/controller.ts';
import { writeStatus } from '../../runtime/statusWriter.ts';
import type { World } from '../../runtime/world.ts';
import { decidePoolStatus, objectOf } from './decidePoolStatus.ts';

interface PoolControllerOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  /** Returns the resources that the agents of a pool may offer. */
  readonly capacityOf: (pool: string) => Resources;
}

/** Interval between status updates. Metrics are current at every scrape. */
const REFRESH_MS = 15_000;

/** Updates the status of Pools. A Pool takes effect without it: see `PoolBook`. */
export function createPoolController({
  world,
  kube,
  clock,
  capacityOf,
}: PoolControllerOptions): Controller {
  const { pools, nodes, pods } = world;
  const allocatedOn = (agent: string) => taskTableOf(pods).sums.agents.of(agent).allocated;
  return {
    name: 'pool',
    watches: [
      watch(pools, (event) =>
        isSpecChange(event) ? pools.list().map(({ metadata }) => metadata.name) : [],
      ),
      watch(nodes, (event) =>
        isInOtherPool(...versionsIn(event))
          ? versionsIn(event).flatMap((node) => objectOf(node?.status?.pool) ?? [])
          : [],
      ),
    ],
    async reconcile(name) {
      const pool = pools.get({ name });
      if (
        pool === undefined ||
        pool.metadata.deletionTimestamp !== undefined ||
        pools.isUnreadable({ name })
      )
        return { kind: 'awaitChange' };
      const facts = { objects: pools.list(), nodes: nodes.list(), capacityOf, allocatedOn };
      await writeStatus(kube, POOLS, pool, decidePoolStatus(pool, facts, isoTime(clock.nowMs())));
      return { kind: 'requeueAfter', delayMs: REFRESH_MS };
    },
  };
}
