import {
  type AgentId,
  agentId,
  JOBS_FRAMEWORK,
  type OfferId,
} from '../../../../common/model/ids.ts';
import { problemsIn } from '../../../../common/model/problems/problemOf.ts';
import type { AccessScope } from '../../../../common/ports/access.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { AGENTS, FRAMEWORKS } from '../../../../common/schema/mezzoKinds.ts';
import { withOffers } from '../../capacity/sums.ts';
import type { UsageBoard } from '../../capacity/usage.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { Offer } from '../../offers/types.ts';
import type { World } from '../../runtime/world.ts';
import { nodeFigures } from '../nodeFigures.ts';
import { agentRow, offerRow, roundedSums } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import type { FrameworkRows } from './frameworkRows.ts';
import { problemsCell } from './problemCells.ts';
import { markByRotation, readMarked } from './readMarked.ts';

interface AgentRowsOptions {
  readonly allocation: Pick<AllocationState, 'followAgents' | 'lastFigures'>;
  readonly clock: Clock;
  readonly world: Pick<World, 'nodes' | 'agents' | 'pods'>;
  readonly usage: Pick<UsageBoard, 'sums'>;
  readonly tables: FeedTables;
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
  readonly #markNext = markByRotation(this.#marked);

  constructor(options: AgentRowsOptions) {
    this.#options = options;
  }

  /**
   * Marks every agent for refresh immediately, and again whenever it changes. Returns a function
   * that unsubscribes.
   */
  follow(): () => void {
    const { allocation, world } = this.#options;
    const stops = [
      allocation.followAgents((agent) => this.#marked.add(agent)),
      world.agents.subscribeToChanges(({ object }) =>
        this.#marked.add(agentId(object.metadata.name)),
      ),
    ];
    return () => {
      for (const stop of stops) stop();
    };
  }

  /** Updates the rows of the marked agents. */
  *refresh(): Generator<void, void> {
    this.#markNext(this.#offers);
    yield* readMarked(this.#marked, (agent) => this.#read(agent));
  }

  #read(agent: AgentId): void {
    const { allocation, usage, tables, lostAt, world } = this.#options;
    const figures = allocation.lastFigures(agent);
    this.#readOffers(agent, figures?.offers ?? []);
    if (figures === undefined) {
      this.#offers.delete(agent);
      tables.delete('agents', agent);
      return;
    }
    const sums = withOffers(usage.sums().agents.of(agent), figures.offers);
    const guests = figures.ledger.tasks.filter(({ pod }) => pod.guest).length || undefined;
    const awaited = world.nodes.get({ name: agent })?.status?.daemons?.held;
    const borrowers = usage.sums().borrowers.get(agent)?.sums();
    const { conditions } = world.agents.get({ name: agent })?.status ?? {};
    const row = {
      ...agentRow(figures.agent, roundedSums(sums), awaited),
      figures: nodeFigures(world, figures.agent, sums),
      lostAt: lostAt(agent),
      guests,
      problems: problemsCell(problemsIn('Agent', conditions)),
      borrowers: borrowers && {
        used: roundedSums(borrowers).used,
        unmeasured: borrowers.unmeasured,
      },
    };
    tables.set('agents', agent, { row, access: { ref: AGENTS } });
  }

  #readOffers(agent: AgentId, offers: readonly Offer[]): void {
    const { clock, tables } = this.#options;
    const former = this.#offers.get(agent) ?? new Map<OfferId, Offer>();
    const now = new Map(offers.map((offer) => [offer.id, offer] as const));
    for (const id of former.keys()) if (!now.has(id)) tables.delete('offers', id);
    for (const [id, offer] of now) {
      if (former.has(id)) continue;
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
