import { type AgentId, JOBS_FRAMEWORK, type OfferId } from '../../../../common/model/ids.ts';
import type { AccessScope } from '../../../../common/ports/access.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { AGENTS, FRAMEWORKS } from '../../../../common/schema/mezzoKinds.ts';
import { countSums, offerSums, type Sums } from '../../capacity/sums.ts';
import type { UsageBoard } from '../../capacity/usage.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { Offer } from '../../offers/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { agentRow, offerRow, roundedSums } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import type { FrameworkRows } from './frameworkRows.ts';
import { readMarked } from './readMarked.ts';
import type { RunningSums } from './runningSums.ts';

interface AgentRowsOptions {
  readonly allocation: Pick<AllocationState, 'followAgents' | 'lastFigures'>;
  readonly clock: Clock;
  readonly usage: Pick<UsageBoard, 'usedBy'>;
  readonly tables: FeedTables;
  readonly sums: RunningSums;
  readonly frameworks: Pick<FrameworkRows, 'object'>;
  /** Returns the time at which the tasks of an unreachable agent will be replaced. */
  readonly lostAt: (agent: AgentId) => number | undefined;
}

/** Updates the rows of agents and offers from the allocation loop's latest data. */
export class AgentRows {
  readonly #options: AgentRowsOptions;
  readonly #marked = new Set<AgentId>();
  /** The offers in the feed, by agent. */
  readonly #offers = new Map<AgentId, ReadonlyMap<OfferId, Offer>>();
  /** The figures of each agent's tasks, until its next turn. Most changes are only offers. */
  readonly #ofTasks = new WeakMap<
    readonly TaskView[],
    { readonly sums: Sums; readonly guests: number }
  >();
  #round: Iterator<AgentId> = [].values();

  constructor(options: AgentRowsOptions) {
    this.#options = options;
  }

  /**
   * Marks every agent for refresh immediately, and again whenever it changes. Returns a function
   * that unsubscribes.
   */
  follow(): () => void {
    return this.#options.allocation.followAgents((agent) => this.#marked.add(agent));
  }

  /**
   * Marks the next few agents for refresh and yields each agent's tasks. All agents are covered
   * once every `turns` calls. This is enough, because usage changes constantly and readers do not
   * need it every second.
   */
  *takeTurn(turns: number): Generator<readonly TaskView[], void> {
    for (let left = Math.ceil(this.#offers.size / turns); left > 0; left -= 1) {
      const next = this.#round.next();
      if (next.done === true) {
        this.#round = this.#offers.keys();
        break;
      }
      this.#marked.add(next.value);
      const tasks = this.#options.allocation.lastFigures(next.value)?.ledger.tasks ?? [];
      this.#ofTasks.delete(tasks);
      yield tasks;
    }
  }

  /** Updates the rows of the marked agents. */
  *refresh(): Generator<void, void> {
    yield* readMarked(this.#marked, (agent) => this.#read(agent));
  }

  #read(agent: AgentId): void {
    const { allocation, usage, tables, lostAt } = this.#options;
    const figures = allocation.lastFigures(agent);
    this.#readOffers(agent, figures?.offers ?? []);
    if (figures === undefined) {
      this.#offers.delete(agent);
      tables.delete('agents', agent);
      return;
    }
    const { tasks } = figures.ledger;
    const ofTasks = this.#ofTasks.get(tasks) ?? {
      sums: countSums(tasks, [], usage),
      guests: tasks.filter(({ pod }) => pod.guest).length,
    };
    this.#ofTasks.set(tasks, ofTasks);
    const sums = { ...ofTasks.sums, offered: countSums([], figures.offers).offered };
    const guests = ofTasks.guests || undefined;
    const row = { ...agentRow(figures.agent, roundedSums(sums)), lostAt: lostAt(agent), guests };
    tables.set('agents', agent, { row, access: { ref: AGENTS } });
  }

  #readOffers(agent: AgentId, offers: readonly Offer[]): void {
    const { clock, tables, sums } = this.#options;
    const former = this.#offers.get(agent) ?? new Map<OfferId, Offer>();
    const now = new Map(offers.map((offer) => [offer.id, offer] as const));
    for (const [id, offer] of former) {
      if (now.has(id)) continue;
      sums.add(offer, offerSums(offer), -1);
      tables.delete('offers', id);
    }
    for (const [id, offer] of now) {
      if (former.has(id)) continue;
      sums.add(offer, offerSums(offer), 1);
      // Convert the offer's monotonic timestamp to wall-clock time.
      const since = clock.nowMs() - Math.round(clock.monotonicMs() - offer.issuedAtMs);
      tables.set('offers', id, { row: offerRow(offer, since), access: this.#accessTo(offer) });
    }
    this.#offers.set(agent, now);
  }

  /**
   * A user who may see a framework may also see its offers. Mezzo's own job scheduler has no
   * Framework object, so its offers are visible to users who may see the agents.
   */
  #accessTo({ framework }: Offer): AccessScope {
    if (framework === JOBS_FRAMEWORK) return { ref: AGENTS };
    const { metadata, spec } = this.#options.frameworks.object(framework) ?? {};
    return { ref: FRAMEWORKS, namespace: metadata?.namespace, owner: spec?.principal };
  }
}
