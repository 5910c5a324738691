import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import type { Tier } from '../../../common/model/job.ts';
import { add, type Resources, resources, sumOf } from '../../../common/model/resources.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import type {
  ClusterEvent,
  MesosOffer,
  Parts,
  ReservedPart,
} from '../../../test/support/mesosMaster/events.ts';
import { type MasterOptions, MesosMaster } from '../../../test/support/mesosMaster/mesosMaster.ts';
import { slowAllocate } from '../../../test/support/slowAllocator/slowAllocate.ts';
import type { Allocation, AllocatorSnapshot } from './types.ts';

const AGENTS = ['A1', 'A2', 'A3'].map(agentId);
const FRAMEWORKS = ['F1', 'F2', 'F3'].map(frameworkId);
const ROLES = ['a', 'a/b', 'a/b/c', 'a/d', 'e', '*'].map(rolePath);
const OPTIONS: MasterOptions = {
  mode: 'mezzo',
  minAllocatable: [{ cpus: 1 }, { mem: 1 }],
  fairnessExclude: [],
  sorter: 'drf',
  agentOrder: 'random',
  allocationIntervalMs: 1000,
  offerTimeoutMs: 20_000,
};

/** One step of a history: an event, the passing of time, or a response to an outstanding offer. */
type Step =
  | { readonly kind: 'event'; readonly event: ClusterEvent }
  | { readonly kind: 'advance'; readonly ms: number }
  | {
      readonly kind: 'answer';
      readonly pick: number;
      readonly how: 'use' | 'decline' | 'half';
      readonly tier: Tier;
    }
  | { readonly kind: 'finish'; readonly pick: number }
  | { readonly kind: 'hold'; readonly pick: number };

const amounts = (most: number): fc.Arbitrary<Resources> =>
  fc.record({ cpus: fc.nat(most), mem: fc.nat(most) }).map(resources);
const agent = fc.constantFrom(...AGENTS);
const framework = fc.constantFrom(...FRAMEWORKS);
const role = fc.constantFrom(...ROLES);
const owner = fc.constantFrom('a', 'a/b', 'e').map(rolePath);
const ports = fc.constantFrom([], [[1, 9]] as const, [[3, 5]] as const);
const reserved = fc.array(
  fc.record({ stack: owner.map((path) => [path]), resources: amounts(5) }),
  {
    maxLength: 2,
  },
);

/**
 * Generates an agent's usage. The usage sometimes names reservations that do not exist, and the
 * agent must then be rejected.
 */
const someUse = fc.array(
  fc.record({
    framework,
    role: owner,
    resources: amounts(3),
    reserved: fc.array(fc.record({ stack: owner.map((path) => [path]), resources: amounts(2) }), {
      maxLength: 1,
    }),
    tier: fc.constantFrom('production', 'preemptible', 'revocable'),
  }),
  { maxLength: 1 },
);

const tier = fc.constantFrom('production', 'preemptible', 'revocable');
const tierLimits = fc.record(
  {
    production: fc.record({ cpus: fc.nat(6) }),
    preemptible: fc.record({ cpus: fc.nat(6), mem: fc.nat(6) }),
    revocable: fc.record({ cpus: fc.nat(3) }),
  },
  { requiredKeys: [] },
);

const event: fc.Arbitrary<ClusterEvent> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('addAgent' as const),
      id: agent,
      total: amounts(12),
      revocable: amounts(4),
      reserved,
      ports,
      volumes: fc.constantFrom([], [{ id: 'm1', sizeBytes: 2 }]),
      used: someUse,
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('addFramework' as const),
      id: framework,
      roles: fc.uniqueArray(role, { minLength: 1, maxLength: 3 }),
      capabilities: fc.subarray([
        'REVOCABLE_RESOURCES',
        'SHARED_RESOURCES',
        'MULTI_ROLE',
        'RESERVATION_REFINEMENT',
        'GPU_RESOURCES',
      ]),
    }),
  },
  fc.record({
    kind: fc.constant('updateAgent' as const),
    id: agent,
    total: amounts(12),
    revocable: amounts(4),
  }),
  fc.record({ kind: fc.constant('updateAgent' as const), id: agent, schedulable: fc.boolean() }),
  fc.record({ kind: fc.constant('removeAgent' as const), id: agent }),
  fc.record({ kind: fc.constant('removeFramework' as const), id: framework }),
  fc.record({ kind: fc.constantFrom('activate' as const, 'deactivate' as const), id: framework }),
  fc.record({ kind: fc.constant('suppress' as const), framework }),
  fc.record({ kind: fc.constant('revive' as const), framework }),
  fc.record({
    kind: fc.constant('updateFramework' as const),
    id: framework,
    roles: fc.uniqueArray(role, { minLength: 1, maxLength: 3 }),
  }),
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('setQuota' as const),
      role,
      guarantees: fc.oneof(fc.constant({}), amounts(6)),
      limits: fc.record({ cpus: fc.nat(10), mem: fc.nat(10) }, { requiredKeys: [] }),
      tierLimits,
      force: fc.boolean(),
    }),
  },
  fc.record({ kind: fc.constant('removeQuota' as const), role }),
  fc.record({
    kind: fc.constant('setWeight' as const),
    role,
    weightMilli: fc.constantFrom(0, 500, 1000, 3000),
  }),
  fc.record({
    kind: fc.constant('setSorter' as const),
    role,
    sorter: fc.constantFrom('drf' as const, 'random' as const),
  }),
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constantFrom('reserve' as const, 'unreserve' as const),
      agent,
      stack: owner.map((path) => [path]),
      resources: amounts(4),
    }),
  },
  fc.record({
    kind: fc.constantFrom('reserve' as const, 'unreserve' as const),
    agent,
    framework,
    role: owner,
    stack: owner.map((path) => [path]),
    resources: amounts(4),
  }),
  fc.record({
    kind: fc.constant('createVolume' as const),
    agent,
    id: fc.constantFrom('v1', 'v2'),
    sizeBytes: fc.constant(1),
    shared: fc.boolean(),
    stack: fc.oneof(
      fc.constant([]),
      owner.map((path) => [path]),
    ),
  }),
  fc.record({
    kind: fc.constant('destroyVolume' as const),
    agent,
    id: fc.constantFrom('v1', 'v2'),
  }),
  fc.record({
    kind: fc.constant('hold' as const),
    framework,
    role,
    agent,
    parts: amounts(4).map((generated) => ({ resources: generated })),
  }),
  fc.record({ kind: fc.constant('unhold' as const), framework, role, agent }),
  fc.record({
    kind: fc.constant('whitelist' as const),
    agents: fc.subarray(AGENTS, { minLength: 1 }),
  }),
);

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 5,
    arbitrary: event.map((generated) => ({ kind: 'event' as const, event: generated })),
  },
  {
    weight: 1,
    arbitrary: fc.constantFrom(10, 1000, 5000).map((ms) => ({ kind: 'advance' as const, ms })),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('answer' as const),
      pick: fc.nat(20),
      how: fc.constantFrom('use' as const, 'decline' as const, 'half' as const),
      tier,
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constantFrom('finish' as const, 'hold' as const),
      pick: fc.nat(20),
    }),
  },
);
const histories = fc.array(step, { minLength: 5, maxLength: 40 });
const variants = fc.record({
  mode: fc.constantFrom('mezzo' as const, 'mesos' as const),
  agentOrder: fc.constantFrom('random' as const, 'bestFit' as const),
  sorter: fc.constantFrom('drf' as const, 'random' as const),
});

/** Every pair of framework and role on every agent. */
const HOLDERS = AGENTS.flatMap((on) =>
  FRAMEWORKS.flatMap((by) => ROLES.map((path) => ({ framework: by, role: path, agent: on }))),
);

function isNothing(parts: Parts): boolean {
  return Object.keys(parts).length === 0;
}

/** Replays a history on a master and records its results, so that two masters can be compared. */
class Replay {
  readonly master: MesosMaster;
  readonly said: unknown[] = [];
  nowMs = 0;
  #seed = 0;

  constructor(options: MasterOptions) {
    this.master = new MesosMaster(options);
  }

  /** Carries out one step; returns its event, if any. */
  perform(current: Step): ClusterEvent | undefined {
    if (current.kind === 'advance') {
      this.nowMs += current.ms;
      this.master.tick();
      return undefined;
    }
    const chosen = current.kind === 'event' ? current.event : this.#chosen(current);
    if (chosen !== undefined) this.said.push(this.master.apply(chosen, this.nowMs));
    return chosen;
  }

  run(): readonly MesosOffer[] {
    const { offers } = this.master.allocate({ nowMs: this.nowMs, seed: ++this.#seed });
    this.said.push(offers);
    return offers;
  }

  #chosen(
    current: Extract<Step, { kind: 'answer' | 'finish' | 'hold' }>,
  ): ClusterEvent | undefined {
    const what = current.kind === 'finish' ? 'used' : 'offered';
    const out = HOLDERS.filter((holder) => !isNothing(this.master.view.held(holder)[what]));
    const holder = out[current.pick % Math.max(1, out.length)];
    if (holder === undefined) return undefined;
    const parts = this.master.view.held(holder)[what];
    if (current.kind === 'finish') return { kind: 'recover', ...holder, parts };
    // Put the hold on an agent that the framework was offered, so that holds get offered, answered
    // and ended.
    if (current.kind === 'hold')
      return { kind: 'hold', ...holder, parts: { resources: { cpus: 2 } } };
    if (current.how === 'use') return { kind: 'use', ...holder, tier: current.tier };
    if (current.how === 'decline') return { kind: 'recover', ...holder, refuseMs: 3000 };
    return { kind: 'recover', ...holder, parts: { resources: halved(parts.resources ?? {}) } };
  }
}

function halved(of: Resources): Resources {
  return resources(
    Object.fromEntries(Object.entries(of).map(([name, amount]) => [name, Math.floor(amount / 2)])),
  );
}

/** Returns a flat map of the amounts by which agent capacities and role limits are exceeded. */
function excess(master: MesosMaster): ReadonlyMap<string, number> {
  const all = new Map<string, number>();
  for (const condition of master.view.conditions()) {
    if (condition.kind === 'GuaranteesOverCapacity') continue;
    const of =
      condition.kind === 'LimitExceeded'
        ? `${condition.role} ${condition.tier ?? ''}`
        : condition.agent;
    for (const name in condition.over)
      all.set(`${condition.kind} ${of} ${name}`, condition.over[name] ?? 0);
  }
  return all;
}

const figures = (master: MesosMaster): string =>
  JSON.stringify([
    master.view.roles(),
    master.view.conditions(),
    HOLDERS.map((holder) => master.view.held(holder)),
  ]);

describe('the allocator over random histories', () => {
  test('keeps every incrementally derived value equal to a full recount', () => {
    fc.assert(
      fc.property(histories, variants, (history, variant) => {
        const replay = new Replay({ ...OPTIONS, ...variant });
        for (const current of history) {
          replay.perform(current);
          expect(replay.master.view.audit()).toEqual([]);
          if (replay.master.isDue()) replay.run();
          expect(replay.master.view.audit()).toEqual([]);
        }
      }),
      { numRuns: 300 },
    );
  });

  test('never overcommits an agent in an allocation cycle, and in mezzo mode never exceeds the limit of a role or its ancestors', () => {
    fc.assert(
      fc.property(histories, variants, (history, variant) => {
        const replay = new Replay({ ...OPTIONS, ...variant });
        for (const current of history) {
          replay.perform(current);
          const before = excess(replay.master);
          replay.run();
          for (const [what, over] of excess(replay.master)) {
            if (variant.mode === 'mesos' && what.startsWith('LimitExceeded')) continue;
            expect([what, over]).toEqual([what, Math.min(over, before.get(what) ?? 0)]);
          }
        }
      }),
      { numRuns: 200 },
    );
  });

  test('never lets a launch exceed a tier limit of a role or its ancestors', () => {
    fc.assert(
      fc.property(histories, (history) => {
        const replay = new Replay(OPTIONS);
        for (const current of history) {
          const before = excess(replay.master);
          const happened = replay.perform(current);
          for (const [what, over] of excess(replay.master))
            if (happened?.kind === 'use')
              expect([what, over]).toEqual([what, Math.min(over, before.get(what) ?? 0)]);
          if (replay.master.isDue()) replay.run();
        }
      }),
      { numRuns: 200 },
    );
  });

  test('leaves the state unchanged when an event is rejected', () => {
    fc.assert(
      fc.property(histories, variants, (history, variant) => {
        const replay = new Replay({ ...OPTIONS, ...variant });
        for (const current of history) {
          const before = figures(replay.master);
          const isRefused =
            replay.perform(current) !== undefined &&
            (replay.said.at(-1) as { kind: string }).kind === 'refused';
          if (isRefused) expect(figures(replay.master)).toBe(before);
          if (replay.master.isDue()) replay.run();
        }
      }),
      { numRuns: 100 },
    );
  });

  test('gives the same results for the same history and seeds, even when a run is split into steps', () => {
    fc.assert(
      fc.property(histories, variants, (history, variant) => {
        const whole = new Replay({ ...OPTIONS, ...variant });
        const sliced = new Replay({ ...OPTIONS, ...variant });
        let seed = 0;
        for (const current of history) {
          whole.perform(current);
          sliced.perform(current);
          const offers = whole.run();
          seed++;
          const progress = sliced.master.begin({ nowMs: sliced.nowMs, seed });
          while (!progress.step(1));
          expect(progress.plan().offers).toEqual(offers);
          expect(sliced.master.isDue()).toBe(false);
        }
        expect(figures(sliced.master)).toBe(figures(whole.master));
      }),
      { numRuns: 60 },
    );
  });

  test('leaks no resources after all agents and frameworks are removed', () => {
    fc.assert(
      fc.property(histories, variants, (history, variant) => {
        const replay = new Replay({ ...OPTIONS, ...variant });
        for (const current of history) {
          replay.perform(current);
          if (replay.master.isDue()) replay.run();
        }
        for (const id of FRAMEWORKS) replay.master.apply({ kind: 'removeFramework', id }, 0);
        for (const id of AGENTS) replay.master.apply({ kind: 'removeAgent', id }, 0);
        for (const path of ROLES) replay.master.apply({ kind: 'removeQuota', role: path }, 0);
        expect(replay.master.view.audit()).toEqual([]);
        for (const share of replay.master.view.roles())
          expect({
            ...share.consumed,
            ...share.allocated,
            ...share.reserved,
            ...share.revocable,
          }).toEqual({});
        expect(replay.master.view.metrics()['allocator/mesos/resources/cpus/total']).toBe(0);
      }),
      { numRuns: 100 },
    );
  });
});

type Outstanding = (typeof HOLDERS)[number] & { readonly parts: Parts };

function outstanding(master: MesosMaster): readonly Outstanding[] {
  return HOLDERS.map((holder) => ({ ...holder, parts: master.view.held(holder).offered }));
}

/**
 * Removes from a step the features that the reference allocator cannot model. These are tier
 * limits, whole disks, ports and existing usage. Ports matter because an offer passes a filter if
 * it has ports that were not declined. Existing usage matters because the reference does not count
 * it as an earlier allocation.
 *
 * If the history has filters, reservations are removed too: the reference stores declined amounts
 * as sums, but the master stores them per reservation.
 */
function plainStep(current: Step, hasFilters: boolean): Step {
  if (current.kind !== 'event') return current;
  if (current.event.kind === 'setQuota') {
    const { tierLimits: _, ...quota } = current.event;
    return { kind: 'event', event: quota };
  }
  if (current.event.kind !== 'addAgent') return current;
  const kept = hasFilters ? [] : (current.event.reserved ?? []);
  return {
    kind: 'event',
    event: { ...current.event, used: [], volumes: [], ports: [], reserved: kept },
  };
}

/** Converts `Parts` to an allocation for a snapshot. */
function allocation(
  holder: (typeof HOLDERS)[number],
  parts: Parts,
  kind: Allocation['kind'],
): Allocation {
  const inReservations = sumOf((parts.reserved ?? []).map((part) => part.resources));
  return {
    ...holder,
    kind,
    resources: add(parts.resources ?? {}, inReservations),
    revocable: parts.revocable ?? {},
    reserved: inReservations,
  };
}

describe('the incremental allocator and the reference allocator', () => {
  const plainEvents = new Set<ClusterEvent['kind']>([
    'addAgent',
    'removeAgent',
    'addFramework',
    'removeFramework',
    'activate',
    'deactivate',
    'suppress',
    'revive',
    'setQuota',
    'removeQuota',
    'setWeight',
  ]);

  test('make the same decisions at every tick of a long history', () => {
    fc.assert(
      fc.property(histories, fc.boolean(), (drawn, hasFilters) => {
        // A history has either decline filters or reservations, but not both.
        const history = drawn
          .filter(
            (candidate) => hasFilters || candidate.kind !== 'answer' || candidate.how !== 'decline',
          )
          .map((candidate) => plainStep(candidate, hasFilters));
        const replay = new Replay({ ...OPTIONS, mode: 'mesos', offerTimeoutMs: 1e12 });
        const world = new World();
        let seed = 0;
        for (const current of history) {
          if (current.kind === 'event' && !plainEvents.has(current.event.kind)) continue;
          if (current.kind === 'hold') continue;
          const before = outstanding(replay.master);
          const happened = replay.perform(current);
          const said = replay.said.at(-1) as { kind?: string } | undefined;
          if (happened !== undefined && said?.kind === 'ok')
            world.note(happened, before, replay.nowMs);
          const snapshot = world.snapshot(replay.master);
          replay.master.tick();
          seed++;
          const slow = slowAllocate(snapshot, {
            nowMs: replay.nowMs,
            seed,
            minAllocatable: OPTIONS.minAllocatable,
            mode: 'mesos',
            fairnessExclude: [],
          });
          const offers = replay.run().map((offer) => ({
            where: `${offer.framework} ${offer.role} ${offer.agent}`,
            resources: add(offer.resources, sumOf(offer.reserved.map((part) => part.resources))),
            revocable: offer.revocable,
          }));
          const expected = slow.offers.map((offer) => ({
            where: `${offer.framework} ${offer.role} ${offer.agent}`,
            resources: offer.resources,
            revocable: offer.revocable,
          }));
          const order = (left: { where: string }, right: { where: string }): number =>
            left.where < right.where ? -1 : 1;
          expect(offers.sort(order)).toEqual(expected.sort(order));
          world.counts(
            offers.map((offer) => offer.where),
            slow,
          );
        }
      }),
      { numRuns: 150 },
    );
  });
});

/** The test's own model of the cluster state, independent of the master. It produces snapshots. */
class World {
  readonly #agents = new Map<string, Extract<ClusterEvent, { kind: 'addAgent' }>>();
  readonly #frameworks = new Map<string, AllocatorSnapshot['frameworks'][number]>();
  readonly #roles = new Map<string, AllocatorSnapshot['roles'][number]>();
  #counts: AllocatorSnapshot['counts'] = [];
  #filters: AllocatorSnapshot['filters'][number][] = [];

  counts(
    _granted: readonly string[],
    slow: { readonly counts: AllocatorSnapshot['counts'] },
  ): void {
    this.#counts = slow.counts;
  }

  note(happened: ClusterEvent, before: readonly Outstanding[], nowMs: number): void {
    this.#noteFilters(happened, before, nowMs);
    switch (happened.kind) {
      case 'addAgent':
        this.#agents.set(happened.id, happened);
        break;
      case 'removeAgent':
        this.#agents.delete(happened.id);
        break;
      case 'addFramework':
        this.#frameworks.set(happened.id, {
          id: happened.id,
          roles: happened.roles ?? [],
          suppressedRoles: [],
          active: true,
          capabilities: {
            revocable: happened.capabilities?.includes('REVOCABLE_RESOURCES') ?? false,
            gpu: true,
          },
        });
        break;
      case 'removeFramework':
        this.#frameworks.delete(happened.id);
        this.#counts = this.#counts?.filter((entry) => entry.framework !== happened.id);
        break;
      case 'activate':
      case 'deactivate':
        this.#patch(happened.id, { active: happened.kind === 'activate' });
        break;
      case 'suppress':
      case 'revive': {
        const roles = this.#frameworks.get(happened.framework)?.roles ?? [];
        this.#patch(happened.framework, {
          suppressedRoles: happened.kind === 'suppress' ? roles : [],
        });
        break;
      }
      case 'setQuota':
        this.#role(happened.role, { guarantees: happened.guarantees, limits: happened.limits });
        break;
      case 'removeQuota':
        this.#role(happened.role, { guarantees: {}, limits: {} });
        break;
      case 'setWeight':
        this.#role(happened.role, { weightMilli: happened.weightMilli });
        break;
      default:
    }
  }

  snapshot(master: MesosMaster): AllocatorSnapshot {
    const held = HOLDERS.flatMap((holder) => {
      const { offered, used } = master.view.held(holder);
      return [allocation(holder, offered, 'offer'), allocation(holder, used, 'task')];
    });
    return {
      agents: [...this.#agents.values()].map((added) => ({
        id: added.id,
        total: sumOf([added.total ?? {}, ...(added.reserved ?? []).map((part) => part.resources)]),
        revocable: added.revocable ?? {},
        reservations: joined(added.reserved ?? []),
        attributes: {},
        schedulable: true,
        hasGpus: false,
      })),
      roles: [...this.#roles.values()],
      frameworks: [...this.#frameworks.values()],
      allocations: held.filter(
        (entry) => Object.keys(entry.resources).length + Object.keys(entry.revocable).length > 0,
      ),
      filters: this.#filters,
      counts: this.#counts ?? [],
    };
  }

  /** Tracks the filters of declined offers. Activation, revival and removal clear them. */
  #noteFilters(happened: ClusterEvent, before: readonly Outstanding[], nowMs: number): void {
    if (happened.kind === 'recover' && (happened.refuseMs ?? 0) > 0) {
      const { framework: by, role: path, agent: on } = happened;
      const offer = before.find(
        (candidate) =>
          candidate.framework === by && candidate.role === path && candidate.agent === on,
      );
      if (offer !== undefined)
        this.#filters.push({
          framework: by,
          role: path,
          agent: on,
          refused: offer.parts.resources ?? {},
          refusedRevocable: offer.parts.revocable ?? {},
          untilMs: nowMs + (happened.refuseMs ?? 0),
        });
    }
    const ended = (filter: { framework: string; agent: string }): boolean =>
      ((happened.kind === 'deactivate' || happened.kind === 'removeFramework') &&
        happened.id === filter.framework) ||
      (happened.kind === 'revive' && happened.framework === filter.framework) ||
      (happened.kind === 'removeAgent' && happened.id === filter.agent);
    this.#filters = this.#filters.filter((filter) => !ended(filter));
  }

  #patch(id: string, patch: Partial<AllocatorSnapshot['frameworks'][number]>): void {
    const before = this.#frameworks.get(id);
    if (before !== undefined) this.#frameworks.set(id, { ...before, ...patch });
  }

  #role(path: (typeof ROLES)[number], patch: Partial<AllocatorSnapshot['roles'][number]>): void {
    const before = this.#roles.get(path) ?? { path, weightMilli: 1000, guarantees: {}, limits: {} };
    this.#roles.set(path, { ...before, ...patch });
  }
}

/** Merges a role's reservations on an agent, as the master does. */
function joined(
  parts: readonly ReservedPart[],
): AllocatorSnapshot['agents'][number]['reservations'] {
  const byRole = Map.groupBy(parts, (part) => part.stack[0] as (typeof ROLES)[number]);
  return [...byRole].map(([path, same]) => ({
    role: path,
    resources: sumOf(same.map((part) => part.resources)),
    reservationId: path,
  }));
}
