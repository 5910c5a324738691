import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { isEmpty, type Resources, resources } from '../../../common/model/resources.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { inSomePool, poolQuotas } from '../../../test/support/poolArbitraries.ts';
import { allocate } from '../../../test/support/snapshotAllocator/allocate.ts';
import { IncrementalAllocator } from './incrementalAllocator.ts';
import type {
  AgentFacts,
  Allocation,
  AllocationCount,
  AllocatorFramework,
  AllocatorSnapshot,
  OfferFilter,
  PlannedOffer,
  RoleSpec,
} from './types.ts';

const AGENTS = ['A1', 'A2', 'A3', 'A4'].map(agentId);
const FRAMEWORKS = ['F1', 'F2', 'F3'].map(frameworkId);
const ROLES = ['a', 'a/b', 'a/b/c', 'a/d', 'e', '*'].map(rolePath);
const OPTIONS = {
  mode: 'mezzo' as const,
  minAllocatable: [{ cpus: 1 }, { mem: 1 }],
  fairnessExclude: [],
};

type Step =
  | { readonly kind: 'agent'; readonly id: (typeof AGENTS)[number]; readonly facts: AgentFacts }
  | { readonly kind: 'framework'; readonly framework: AllocatorFramework }
  | { readonly kind: 'leave'; readonly id: (typeof FRAMEWORKS)[number] }
  | { readonly kind: 'roles'; readonly specs: readonly RoleSpec[] }
  | { readonly kind: 'refuse'; readonly filter: OfferFilter }
  | { readonly kind: 'clear'; readonly id: (typeof FRAMEWORKS)[number] }
  | { readonly kind: 'wait'; readonly ms: number }
  /**
   * A response to some of the offers: `use` accepts them, `return` declines them without a filter,
   * and `refuse` declines them with a filter.
   */
  | { readonly kind: 'answer'; readonly how: 'use' | 'return' | 'refuse'; readonly pick: number }
  | { readonly kind: 'run'; readonly seed: number };

const amounts = (most: number): fc.Arbitrary<Resources> =>
  fc.record({ cpus: fc.nat(most), mem: fc.nat(most) }).map(resources);
const role = fc.constantFrom(...ROLES);
const framework = fc.constantFrom(...FRAMEWORKS);
const agentName = fc.constantFrom(...AGENTS);

const allocationOn = (agent: (typeof AGENTS)[number]): fc.Arbitrary<Allocation> =>
  fc
    .record({
      framework,
      role,
      resources: amounts(4),
      revocable: amounts(2),
      kind: fc.constantFrom('task' as const, 'task' as const, 'hold' as const),
      tier: fc.constantFrom('production' as const, 'preemptible' as const, 'revocable' as const),
      isReserved: fc.boolean(),
    })
    .map(({ isReserved, ...rest }) => ({
      ...rest,
      agent,
      revocable: rest.kind === 'hold' ? {} : rest.revocable,
      ...(isReserved ? { reserved: rest.resources } : {}),
    }));

const factsOf = (id: (typeof AGENTS)[number]): fc.Arbitrary<AgentFacts> =>
  fc.record({
    agent: fc.option(
      fc
        .record({
          total: amounts(14),
          revocable: fc.oneof(fc.constant({}), amounts(4)),
          owners: fc.array(fc.record({ role, resources: amounts(4) }), { maxLength: 2 }),
          schedulable: fc.nat(9).map((tenth) => tenth > 0),
          hasGpus: fc.nat(9).map((tenth) => tenth === 0),
        })
        .map(({ owners, ...rest }) => ({
          ...rest,
          id,
          attributes: {},
          reservations: owners.map((owner, at) => ({ ...owner, reservationId: `${id}-${at}` })),
        })),
      { nil: undefined, freq: 6 },
    ),
    allocations: fc.array(allocationOn(id), { maxLength: 3 }),
  });

const spec = (path: (typeof ROLES)[number], isLimited: boolean): fc.Arbitrary<RoleSpec> =>
  fc
    .record({
      path: fc.constant(path),
      weightMilli: fc.constantFrom(500, 1000, 2000),
      guarantees: isLimited ? fc.oneof(fc.constant({}), amounts(6)) : fc.constant({}),
      limits: isLimited
        ? (fc.record({ cpus: fc.nat(12), mem: fc.nat(12) }, { requiredKeys: [] }) as never)
        : fc.constant({}),
      tierLimits: fc.record(
        { production: amounts(8), preemptible: amounts(4), revocable: amounts(4) },
        { requiredKeys: [] },
      ),
      isRandom: fc.boolean(),
    })
    .map(({ tierLimits, isRandom, ...rest }) => ({
      ...rest,
      ...(isLimited ? { tierLimits } : {}),
      ...(isRandom ? { sorter: 'random' as const } : {}),
    }));

const steps = (isLimited: boolean): fc.Arbitrary<readonly Step[]> =>
  fc.array(
    fc.oneof(
      {
        weight: 5,
        arbitrary: agentName.chain((id) =>
          factsOf(id).map((facts): Step => ({ kind: 'agent', id, facts })),
        ),
      },
      {
        weight: 3,
        arbitrary: fc
          .record({
            id: framework,
            roles: fc.uniqueArray(role, { minLength: 1, maxLength: 3 }),
            suppressedRoles: fc.oneof(fc.constant([]), fc.array(role, { maxLength: 1 })),
            active: fc.nat(9).map((tenth) => tenth > 0),
            capabilities: fc.record({ revocable: fc.boolean(), gpu: fc.boolean() }),
          })
          .map((generated): Step => ({ kind: 'framework', framework: generated })),
      },
      framework.map((id): Step => ({ kind: 'leave', id })),
      {
        weight: isLimited ? 3 : 1,
        arbitrary: fc
          .subarray(ROLES)
          .chain((some) => fc.tuple(...some.map((path) => spec(path, isLimited))))
          .map((specs): Step => ({ kind: 'roles', specs })),
      },
      fc
        .record({
          framework,
          role,
          agent: agentName,
          refused: amounts(14),
          refusedRevocable: amounts(4),
          untilMs: fc.nat(4000),
        })
        .map((filter): Step => ({ kind: 'refuse', filter })),
      framework.map((id): Step => ({ kind: 'clear', id })),
      fc.nat(1500).map((ms): Step => ({ kind: 'wait', ms })),
      {
        weight: 5,
        arbitrary: fc
          .record({
            how: fc.constantFrom('use' as const, 'return' as const, 'refuse' as const),
            pick: fc.nat(7),
          })
          .map((answer): Step => ({ kind: 'answer', ...answer })),
      },
      { weight: 8, arbitrary: fc.nat(99).map((seed): Step => ({ kind: 'run', seed })) },
    ),
    { minLength: 1, maxLength: 60 },
  );

/** The pools have equal order, because the order of unequal pools depends on earlier declines. */
function withPools(step: Step): fc.Arbitrary<Step> {
  if (step.kind === 'roles')
    return fc
      .tuple(...step.specs.map((given) => poolQuotas.map((pools) => ({ ...given, pools }))))
      .map((specs) => ({ ...step, specs }));
  if (step.kind !== 'agent') return fc.constant(step);
  const { agent, allocations } = step.facts;
  return inSomePool(0).map((pool) => ({
    ...step,
    facts: { agent: agent && { ...agent, ...pool }, allocations },
  }));
}

/** Replays steps, tracks the facts given to the allocator, and checks the result after each run. */
class Replay {
  readonly allocator = new IncrementalAllocator(OPTIONS);
  readonly #facts = new Map<(typeof AGENTS)[number], AgentFacts>();
  readonly #frameworks = new Map<string, AllocatorFramework>();
  #roles: readonly RoleSpec[] = [];
  #counts: readonly AllocationCount[] = [];
  #nowMs = 0;
  #runs = 0;

  play(step: Step): void {
    switch (step.kind) {
      case 'agent':
        // Outstanding offers stay: this test rescinds none.
        this.#set(step.id, {
          ...step.facts,
          allocations: [...this.#offersOn(step.id), ...step.facts.allocations],
        });
        break;
      case 'framework':
        this.#frameworks.set(step.framework.id, step.framework);
        this.#forgetCounts(step.framework.id, step.framework.roles);
        this.allocator.setFramework(step.framework);
        break;
      case 'leave':
        this.#frameworks.delete(step.id);
        this.#forgetCounts(step.id, []);
        this.allocator.removeFramework(step.id);
        break;
      case 'roles':
        this.#roles = step.specs;
        this.allocator.setRoles(step.specs);
        break;
      case 'refuse':
        this.allocator.refuse(step.filter);
        break;
      case 'clear':
        this.allocator.clearRefusals(step.id);
        break;
      case 'wait':
        this.#nowMs += step.ms;
        break;
      case 'answer':
        this.#answer(step.how, step.pick);
        break;
      case 'run':
        this.#run(step.seed);
    }
  }

  /** Drops the allocation counts of roles that the framework has left. */
  #forgetCounts(id: string, kept: readonly string[]): void {
    this.#counts = this.#counts.filter(
      (entry) => entry.framework !== id || kept.includes(entry.role),
    );
  }

  #offersOn(id: (typeof AGENTS)[number]): readonly Allocation[] {
    return (this.#facts.get(id)?.allocations ?? []).filter(
      (allocation) => allocation.kind === 'offer',
    );
  }

  #set(id: (typeof AGENTS)[number], facts: AgentFacts): void {
    this.#facts.set(id, facts);
    this.allocator.setAgent(id, facts);
    // A pool forgets its counts with its last agent, unless it is the default pool.
    const agents = [...this.#facts.values()].flatMap(({ agent }) => agent ?? []);
    this.#counts = this.#counts.filter(
      ({ pool }) => pool === undefined || agents.some((agent) => poolOf(agent).name === pool),
    );
  }

  #answer(how: 'use' | 'return' | 'refuse', pick: number): void {
    const offers = [...this.#facts.values()].flatMap((entry) =>
      entry.allocations.filter((allocation) => allocation.kind === 'offer'),
    );
    const offer = offers[pick % Math.max(1, offers.length)];
    if (offer === undefined) return;
    const facts = this.#facts.get(offer.agent) as AgentFacts;
    const rest = facts.allocations.filter((allocation) => allocation !== offer);
    const task = { ...offer, fromHold: {}, kind: 'task' as const };
    const allocations = how === 'use' ? [...rest, task] : rest;
    this.#set(offer.agent, { ...facts, allocations });
    if (how !== 'refuse') return;
    const { framework: who, role: where, agent } = offer;
    const [refused, refusedRevocable] = [offer.resources, offer.revocable];
    const untilMs = this.#nowMs + 500;
    this.allocator.refuse({
      framework: who,
      role: where,
      agent,
      refused,
      refusedRevocable,
      untilMs,
    });
  }

  #snapshot(): AllocatorSnapshot {
    return {
      agents: [...this.#facts.values()].flatMap((entry) => entry.agent ?? []),
      roles: this.#roles,
      frameworks: [...this.#frameworks.values()],
      allocations: [...this.#facts.values()].flatMap((entry) => entry.allocations),
      // The run itself removes expired filters, once an earlier run has applied them.
      filters: this.allocator.refusals().map((filter) => ({ ...filter, untilMs: Infinity })),
      counts: this.#counts,
    };
  }

  #run(seed: number): void {
    const isFull = this.#runs++ % 2 === 0 || this.#roles.some(hasQuota);
    if (isFull) this.allocator.markAllDue();
    const options = { ...OPTIONS, nowMs: this.#nowMs, seed };
    const run = this.allocator.begin(options);
    const before = this.#snapshot();
    const plan = allocate(before, options);
    const offers: PlannedOffer[] = [];
    while (!run.step(2)) offers.push(...run.take());
    offers.push(...run.take());
    if (isFull) expect(sorted(offers)).toEqual(plan.offers);
    else expect(offers.length > 0).toBe(plan.offers.length > 0);
    this.#enter(offers);
    const faults = [...this.#facts.keys()].flatMap((id) => this.allocator.faultOn(id) ?? []);
    expect([...faults, ...this.allocator.faultsOfFrameworks()]).toEqual([]);
    const allocator = this.allocator.plan();
    this.#counts = allocator?.counts ?? [];
    if (isFull) {
      expect(allocator?.counts).toEqual(plan.counts);
      expect(allocator?.shares).toEqual(plan.shares);
      expect(allocator?.reasons).toEqual(plan.reasons);
    }
    if (this.#roles.some(hasQuota)) return;
    const again = allocate(this.#snapshot(), options);
    expect(again.offers).toEqual([]);
    expect(again.shares).toEqual(allocator?.shares);
  }

  #enter(offers: readonly PlannedOffer[]): void {
    for (const [id, made] of Map.groupBy(offers, (offer) => offer.agent)) {
      const facts = this.#facts.get(id) as AgentFacts;
      const more = made.map((offer) => ({ ...offer, kind: 'offer' as const }));
      const now = { ...facts, allocations: [...facts.allocations, ...more] };
      const isPlain =
        made.every((offer) => isEmpty(offer.reserved)) &&
        facts.allocations.every((allocation) => allocation.kind !== 'hold');
      this.#facts.set(id, now);
      if (isPlain) this.allocator.noteOffers(id, now);
      else this.allocator.setAgent(id, now);
    }
  }
}

const hasQuota = ({ guarantees, limits, pools = [] }: RoleSpec): boolean =>
  pools.length + Object.keys(guarantees).length + Object.keys(limits).length > 0;

const sorted = (offers: readonly PlannedOffer[]): readonly PlannedOffer[] => {
  const key = (offer: PlannedOffer): string => `${offer.framework} ${offer.role} ${offer.agent}`;
  return offers.toSorted((left, right) => (key(left) < key(right) ? -1 : 1));
};

describe('the incremental allocator', () => {
  test.each([
    ['without quotas', steps(false)],
    ['with quotas', steps(true)],
    ['with pools', steps(true).chain((history) => fc.tuple(...history.map(withPools)))],
  ])(
    'makes the same plan after any history as it does from a snapshot of the final state, %s',
    (_, histories) => {
      fc.assert(
        fc.property(histories, (history) => {
          const played = new Replay();
          for (const step of history) played.play(step);
        }),
        { numRuns: 400 },
      );
    },
  );

  test('reports differences between its ledger and the agent and framework data it was given', () => {
    const allocator = new IncrementalAllocator(OPTIONS);
    const id = agentId('A1');
    const agent = { id, total: { cpus: 9 }, revocable: {}, reservations: [], attributes: {} };
    const who = { framework: frameworkId('F1'), role: rolePath('a') };
    const task = { ...who, agent: id, revocable: {}, kind: 'task' as const };
    const facts = (cpus: number): AgentFacts => ({
      agent: { ...agent, schedulable: true, hasGpus: false },
      allocations: [{ ...task, resources: { cpus } }],
    });
    allocator.setAgent(id, facts(3));
    expect(allocator.faultOn(id)).toBeUndefined();
    expect(allocator.faultsOfFrameworks()).toEqual([]);
    allocator.noteOffers(id, facts(5));
    expect(allocator.faultOn(id)).toBe('node A1: what is taken, cpus: 3, not 5');
    expect(allocator.faultsOfFrameworks()).toEqual(['F1 in a, cpus: 3, not 5']);
  });
});
