import { equalJson } from '../../../common/model/hash.ts';
import type { AgentId } from '../../../common/model/ids.ts';
import { isLaunchCached } from '../capacity/ledger.ts';
import {
  NO_PROMISES,
  type Promises,
  type QuotaLedger,
  quotaLedgerOf,
} from '../capacity/quotaLedger.ts';
import { roleTableOf } from '../capacity/roleTable.ts';
import { rollbackQuotasIn } from '../capacity/rollbackQuota.ts';
import { holdAllocation, taskAllocation } from '../capacity/snapshot.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { AgentCache } from './agents/agentCache.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';

/** Gathers the inputs of the ledger of promised quota from the agent cache and the scheduler. */
export class PromiseReader {
  readonly #options: Pick<SchedulingOptions, 'world' | 'launcher' | 'holds' | 'promisedStarts'>;
  readonly #agentCache: AgentCache;
  #last = NO_PROMISES;
  #lastParts: unknown;

  constructor(options: SchedulingOptions, agentCache: AgentCache) {
    this.#options = options;
    this.#agentCache = agentCache;
  }

  /** Returns the promises that no hold carries. The result is the same object until they change. */
  promises(): Promises {
    const { world, launcher, promisedStarts } = this.#options;
    if (world.quotas.size === 0) return NO_PROMISES;
    const rollbacks = rollbackQuotasIn(world);
    const updating = new Set<string | undefined>(rollbacks.map(({ jobKey }) => jobKey));
    const launches = (updating.size === 0 ? [] : launcher.assumed())
      .map(taskViewOf)
      .filter(({ jobKey, pod }) => updating.has(jobKey) && !isLaunchCached(world.pods, pod))
      .map((task) => ({ ...taskAllocation(task), jobKey: task.jobKey }));
    // A list that is still the same object is not read.
    const parts = { starts: promisedStarts?.() ?? [], rollbacks, launches };
    if (!equalJson(parts, this.#lastParts)) this.#last = { ...parts, starts: parts.starts.flat() };
    this.#lastParts = parts;
    return this.#last;
  }

  /** Returns the ledger with the holds that the agent cache has last read. */
  lastLedger(): QuotaLedger {
    const { roles, quotas } = this.#options.world;
    if (quotas.size === 0) return [];
    const cluster = {
      roles: roleTableOf(roles.list(), quotas.list()).specs,
      holds: [...this.#agentCache.holds.values()].flat().map(holdAllocation),
      factsOf: (agent: AgentId) => this.#agentCache.record(agent)?.facts,
    };
    return quotaLedgerOf(cluster, this.promises());
  }

  /** Returns the current ledger. While no room is held, it reads no agent. */
  ledger(): QuotaLedger {
    const { world, holds } = this.#options;
    if (world.quotas.size > 0 && this.#agentCache.holds.size + holds().length > 0)
      this.#agentCache.update();
    return this.lastLedger();
  }
}
