import { describe, expect, test } from '@jest/globals';
import {
  type AgentId,
  agentId,
  frameworkId,
  type RolePath,
  rolePath,
} from '../../../../common/model/ids.ts';
import type { Tier } from '../../../../common/model/job.ts';
import { TIER_RANK } from '../../../../common/model/job.ts';
import { fits, type Resources, subtract } from '../../../../common/model/resources.ts';
import * as fc from '../../../../test/support/fastCheck.ts';
import type { ClusterEvent } from '../../../../test/support/mesosMaster/events.ts';
import { MesosMaster } from '../../../../test/support/mesosMaster/mesosMaster.ts';
import {
  agentWith,
  preemptionState,
  roleWith,
  runningTask,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { decidePreemption, type PreemptionPlan } from './decidePreemption.ts';

/**
 * Executable version of the proof in design/evictions.md, without reclaim. It combines
 * fixed demand in a role tree with fair shares, quotas and preemption.
 *
 * - A1: Every preemption replaces tasks with a task of strictly higher (tier, priority), so the
 *   multiset of running ranks only grows in lexicographic order.
 * - A2: A launch from an offer adds to that multiset and removes nothing.
 * - A3: So no state repeats. With fixed demand the number of states is finite, so the system
 *   converges.
 */
const ROLES = ['a', 'a/b', 'a/c', 'a/b/d', 'e'].map(rolePath);
const AGENTS = ['A1', 'A2'].map(agentId);

interface Want {
  readonly key: string;
  readonly role: RolePath;
  readonly tier: Exclude<Tier, 'revocable'>;
  readonly priority: number;
  readonly resources: Resources;
}

interface Setting {
  readonly agents: readonly Resources[];
  readonly wants: readonly Want[];
  readonly quotas: readonly {
    readonly role: RolePath;
    readonly guarantee: number;
    readonly limit: number;
  }[];
}

const rankOf = (want: Pick<Want, 'tier' | 'priority'>): number =>
  TIER_RANK[want.tier] * 100 + want.priority;

const settings: fc.Arbitrary<Setting> = fc.record({
  agents: fc.array(
    fc.integer({ min: 2, max: 12 }).map((cpus) => ({ cpus })),
    {
      minLength: 1,
      maxLength: 2,
    },
  ),
  wants: fc
    .array(
      fc.record({
        role: fc.constantFrom(...ROLES),
        tier: fc.constantFrom('production' as const, 'preemptible' as const),
        priority: fc.nat(3),
        resources: fc.integer({ min: 1, max: 4 }).map((cpus) => ({ cpus })),
      }),
      { minLength: 5, maxLength: 14 },
    )
    // The lowest ranks arrive first, so that later tasks have victims to preempt.
    .map((all) => all.toSorted((left, right) => rankOf(left) - rankOf(right)))
    .map((all) => all.map((want, at) => ({ ...want, key: `t${at}` }))),
  quotas: fc.uniqueArray(
    fc.record({
      role: fc.constantFrom(...ROLES),
      guarantee: fc.nat(3),
      limit: fc.integer({ min: 3, max: 12 }),
    }),
    { selector: (entry) => entry.role, maxLength: 3 },
  ),
});

class Cluster {
  readonly master: MesosMaster;
  readonly #setting: Setting;
  /** The running tasks and their agents. */
  readonly running = new Map<string, { readonly want: Want; readonly agent: AgentId }>();
  #seed = 0;
  /**
   * Number of tasks submitted so far. Tasks arrive one at a time, so that later tasks find the
   * cluster full.
   */
  arrived = 0;

  constructor(setting: Setting) {
    this.#setting = setting;
    this.master = new MesosMaster({
      mode: 'mezzo',
      minAllocatable: [],
      fairnessExclude: [],
      sorter: 'drf',
      agentOrder: 'random',
      allocationIntervalMs: 0,
    });
    for (const { role, guarantee, limit } of setting.quotas)
      this.#apply({
        kind: 'setQuota',
        role,
        guarantees: { cpus: guarantee },
        limits: { cpus: limit },
      });
    setting.agents.forEach((total, at) => {
      this.#apply({ kind: 'addAgent', id: AGENTS[at] as AgentId, total });
    });
    for (const role of ROLES)
      this.#apply({ kind: 'addFramework', id: frameworkId(role), roles: [role] });
  }

  /**
   * Performs one allocation run. Each framework launches the tasks that fit, highest rank first,
   * and declines the remaining resources.
   */
  launchFromOffers(): number {
    let launched = 0;
    this.master.tick();
    for (const offer of this.master.allocate({ nowMs: 0, seed: ++this.#seed }).offers) {
      let left = offer.resources;
      for (const want of this.pending().filter((candidate) => candidate.role === offer.role)) {
        if (!fits(want.resources, left)) continue;
        left = subtract(left, want.resources);
        const holder = { framework: offer.framework, role: offer.role, agent: offer.agent };
        this.#apply({ kind: 'use', ...holder, parts: { resources: want.resources } });
        this.running.set(want.key, { want, agent: offer.agent });
        launched++;
      }
      const holder = { framework: offer.framework, role: offer.role, agent: offer.agent };
      if (Object.keys(left).length > 0)
        this.#apply({ kind: 'recover', ...holder, parts: { resources: left } });
    }
    return launched;
  }

  /** Returns the pending tasks, highest rank first. */
  pending(): readonly Want[] {
    return this.#setting.wants
      .slice(0, this.arrived)
      .filter((want) => !this.running.has(want.key))
      .toSorted((left, right) => rankOf(right) - rankOf(left) || (left.key < right.key ? -1 : 1));
  }

  /** Finds the first preemption allowed for any pending task, and applies it immediately. */
  preemptOnce(): PreemptionPlan | undefined {
    for (const want of this.pending()) {
      const plan = this.#decide(want);
      if (plan === undefined) continue;
      for (const victim of plan.victims) this.#end(victim.key);
      const role = want.role;
      const holder = { framework: frameworkId(role), role, agent: plan.agent.id };
      this.#apply({ kind: 'hold', ...holder, parts: { resources: want.resources } });
      this.#apply({ kind: 'unhold', ...holder });
      this.#place(want, plan.agent.id);
      return plan;
    }
    return undefined;
  }

  ranks(): readonly number[] {
    return [...this.running.values()].map((placed) => rankOf(placed.want)).sort((a, b) => b - a);
  }

  #decide(want: Want): PreemptionPlan | undefined {
    const state = preemptionState({
      agents: this.#setting.agents.map((total, at) => agentWith(AGENTS[at] as AgentId, total)),
      tasks: [...this.running.values()].map(({ want: running, agent }) =>
        runningTask(running.key, running.resources, { ...running, agent }),
      ),
      roles: this.#setting.quotas.map(({ role, guarantee, limit }) =>
        roleWith(role, { guarantees: { cpus: guarantee }, limits: { cpus: limit } }),
      ),
    });
    const [plan] = decidePreemption(state, waitingGroup(want.resources, want), { tasks: 1 }).plans;
    return plan?.victims.length ? plan : undefined;
  }

  #end(key: string): void {
    const { want, agent } = this.running.get(key) as { want: Want; agent: AgentId };
    this.running.delete(key);
    this.#apply({
      kind: 'recover',
      framework: frameworkId(want.role),
      role: want.role,
      agent,
      parts: { resources: want.resources },
    });
  }

  #place(want: Want, agent: AgentId): void {
    this.running.set(want.key, { want, agent });
    const used = { framework: frameworkId(want.role), role: want.role, resources: want.resources };
    this.#apply({ kind: 'updateAgent', id: agent, used: [used] });
  }

  #apply(event: ClusterEvent): void {
    const applied = this.master.apply(event, 0);
    if (applied.kind === 'refused') throw new Error(`${event.kind}: ${applied.message}`);
  }
}

/**
 * Compares two lists of ranks in the lexicographic order that A1 above uses. Negative if `left`
 * comes first.
 */
function compareRanks(left: readonly number[], right: readonly number[]): number {
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const difference = (left[at] ?? -1) - (right[at] ?? -1);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Step limit. No generated scenario needs this many steps to converge. */
const MAX_STEPS = 400;

describe('fair shares and preemption in a role tree', () => {
  test('converge, because every step raises the ranks of the running tasks and so no state repeats', () => {
    let preemptions = 0;
    fc.assert(
      fc.property(settings, (setting) => {
        const cluster = new Cluster(setting);
        let ranks = cluster.ranks();
        let idleRounds = 0;
        let steps = 0;
        // Offers rotate among frameworks, so it takes several idle rounds to be sure that no task
        // can launch.
        while (idleRounds < 8 || cluster.arrived < setting.wants.length) {
          if (++steps > MAX_STEPS) throw new Error('it does not come to rest');
          cluster.arrived++;
          const launched = cluster.launchFromOffers();
          const plan = cluster.preemptOnce();
          if (plan !== undefined) preemptions++;
          idleRounds = launched === 0 && plan === undefined ? idleRounds + 1 : 0;
          const now = cluster.ranks();
          if (idleRounds === 0) expect(compareRanks(now, ranks)).toBeGreaterThan(0);
          ranks = now;
          expect(cluster.master.view.audit()).toEqual([]);
        }
      }),
      { numRuns: 80 },
    );
    // The test means something only if preemptions happen in it.
    expect(preemptions).toBeGreaterThan(50);
  });
});

describe('guarantees', () => {
  const trees = fc
    .record({
      agents: fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 4 }),
      guarantees: fc.array(fc.nat(6), { minLength: ROLES.length, maxLength: ROLES.length }),
      slack: fc.array(fc.nat(3), { minLength: ROLES.length, maxLength: ROLES.length }),
      seed: fc.nat(),
    })
    .map((tree) => ({ ...tree, quotas: consistentQuotas(tree.guarantees, tree.slack) }));

  test('are all met in one allocation run if cluster capacity and the limits of ancestor roles allow it', () => {
    let met = 0;
    fc.assert(
      fc.property(trees, ({ agents, quotas, seed }) => {
        const capacity = agents.reduce((sum, cpus) => sum + cpus, 0);
        const due =
          Math.max(quotas.get('a')?.guarantee ?? 0, 0) + (quotas.get('e')?.guarantee ?? 0);
        fc.pre(due <= capacity);
        const master = new MesosMaster({
          mode: 'mezzo',
          minAllocatable: [],
          fairnessExclude: [],
          sorter: 'drf',
          agentOrder: 'random',
          allocationIntervalMs: 0,
        });
        for (const [role, { guarantee, limit }] of quotas)
          master.apply(
            {
              kind: 'setQuota',
              role: rolePath(role),
              guarantees: { cpus: guarantee },
              limits: { cpus: limit },
            },
            0,
          );
        // Add a greedy framework that has no guarantee and sorts first.
        master.apply({ kind: 'addFramework', id: frameworkId('0'), roles: [rolePath('0')] }, 0);
        for (const role of ROLES)
          master.apply({ kind: 'addFramework', id: frameworkId(role), roles: [role] }, 0);
        agents.forEach((cpus, at) => {
          master.apply({ kind: 'addAgent', id: agentId(`A${at}`), total: { cpus } }, 0);
        });
        master.allocate({ nowMs: 0, seed });
        for (const share of master.view.roles()) {
          const { guarantee = 0 } = quotas.get(share.role) ?? {};
          if (guarantee > 0) met++;
          expect(share.consumed['cpus'] ?? 0).toBeGreaterThanOrEqual(guarantee);
        }
      }),
      { numRuns: 300 },
    );
    expect(met).toBeGreaterThan(100);
  });

  /**
   * Builds quotas whose guarantees fit within the limits. A parent's guarantee is at least the sum
   * of its children's guarantees.
   */
  function consistentQuotas(
    guarantees: readonly number[],
    slack: readonly number[],
  ): ReadonlyMap<string, { readonly guarantee: number; readonly limit: number }> {
    const quotas = new Map<string, { guarantee: number; limit: number }>();
    for (const role of ROLES.toSorted((left, right) => right.length - left.length)) {
      const at = ROLES.indexOf(role);
      const children = ROLES.filter(
        (other) => other.startsWith(`${role}/`) && other.lastIndexOf('/') === role.length,
      );
      const below = children.reduce((sum, child) => sum + (quotas.get(child)?.guarantee ?? 0), 0);
      const guarantee = Math.max(guarantees[at] ?? 0, below);
      quotas.set(role, { guarantee, limit: guarantee + (slack[at] ?? 0) });
    }
    return quotas;
  }
});
