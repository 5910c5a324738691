import { equalJson } from '../../../common/model/hash.ts';
import type { AgentId } from '../../../common/model/ids.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { Hold } from '../capacity/hold.ts';
import { isLaunchCached } from '../capacity/ledger.ts';
import {
  NO_PROMISES,
  type Promises,
  type QuotaLedger,
  quotaLedgerOf,
} from '../capacity/quotaLedger.ts';
import { gatherRoleTable, quotasOver } from '../capacity/roleTable.ts';
import { rollbackQuotasIn } from '../capacity/rollbackQuota.ts';
import { holdAllocation, openHoldsNow, taskAllocation } from '../capacity/snapshot.ts';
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
    if (this.#options.world.quotas.size === 0) return [];
    return this.#ledgerOf([...this.#agentCache.holds.values()].flat(), this.promises());
  }

  /** Returns the current entries under the limits of a role. It reads only agents with holds or Reservations. */
  ledgerFor(role: string): QuotaLedger {
    const [{ world, launcher, holds }, agentCache] = [this.#options, this.#agentCache];
    const top = quotasOver(world, role).at(-1)?.spec.role;
    if (top === undefined) return [];
    agentCache.updateReservations();
    const counts = (promise: { readonly role: string }): boolean => isWithin(promise.role, top);
    const held = openHoldsNow(world, launcher.assumed(), holds().filter(counts));
    const { starts, rollbacks, launches } = this.promises();
    const own = { starts: starts.filter(counts), rollbacks: rollbacks.filter(counts), launches };
    const agents = [...held, ...own.starts].map(({ agent }) => agentCache.freshRecord(agent));
    // The holds of all roles share the reserved room of an agent.
    if (agents.some((record) => record?.facts.agent?.reservations.length)) agentCache.update();
    return this.#ledgerOf(held, own);
  }

  #ledgerOf(holds: readonly Hold[], promises: Promises): QuotaLedger {
    const cluster = {
      roles: gatherRoleTable(this.#options.world).specs,
      holds: holds.map(holdAllocation),
      factsOf: (agent: AgentId) => this.#agentCache.records.get(agent)?.facts,
    };
    return quotaLedgerOf(cluster, promises);
  }
}
