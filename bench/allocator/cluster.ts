import { type AgentId, agentId, frameworkId, type RolePath } from '../../common/model/ids.ts';
import type { Resources } from '../../common/model/resources.ts';
import { IncrementalAllocator } from '../../operator/src/allocator/incrementalAllocator.ts';
import type {
  AgentFacts,
  AllocateOptions,
  Allocation,
  AllocatorAgent,
  AllocatorFramework,
  PlannedOffer,
} from '../../operator/src/allocator/types.ts';

const MB = 1024 * 1024;

/**
 * Converts the recipes' units (whole or fractional CPUs, memory and disk in MB) to resource
 * amounts.
 */
export function amounts(cpus: number, memMb: number, diskMb = 0): Record<string, number> {
  const all: Record<string, number> = { cpus: Math.round(cpus * 1000), mem: memMb * MB };
  if (diskMb > 0) all['disk'] = diskMb * MB;
  return all;
}

const OPTIONS: Omit<AllocateOptions, 'nowMs' | 'seed'> = {
  mode: 'mezzo',
  minAllocatable: [{ cpus: 10 }, { mem: 32 * MB }],
  fairnessExclude: [],
};

/**
 * Clock for measuring durations, in milliseconds. It uses either wall time or this thread's CPU
 * time. CPU time is less affected by other programs on a shared machine.
 */
export const stopwatch = {
  kind: 'wall' as 'wall' | 'cpu',
  now(): number {
    if (this.kind === 'wall') return performance.now();
    const { user, system } = process.threadCpuUsage();
    return (user + system) / 1000;
  },
};

/**
 * Drives the allocator with the same input as the operator does: agent updates and decline filters.
 */
export class BenchCluster {
  readonly allocator = new IncrementalAllocator(OPTIONS);
  nowMs = 0;
  offers: readonly PlannedOffer[] = [];
  /**
   * The tasks on each agent, excluding offers. When an agent has two offers, the recipes always
   * respond to both or to neither.
   */
  readonly #tasks = new Map<AgentId, AgentFacts>();
  #seed = 0;

  addFramework(id: string, role: RolePath, suppressed = false): void {
    const framework: AllocatorFramework = {
      id: frameworkId(id),
      roles: [role],
      suppressedRoles: suppressed ? [role] : [],
      active: true,
      capabilities: { revocable: false, gpu: false },
    };
    this.allocator.setFramework(framework);
  }

  addAgent(name: string, total: Resources, tasks: readonly TaskOn[] = []): void {
    const id = agentId(name);
    const agent: AllocatorAgent = {
      id,
      total,
      revocable: {},
      reservations: [],
      attributes: {},
      schedulable: true,
      hasGpus: false,
    };
    this.#tasks.set(id, { agent, allocations: tasks.map((task) => taskOn(id, task)) });
    this.allocator.setAgent(id, this.#tasks.get(id) as AgentFacts);
  }

  /** One run of the allocator, with the offers built as they are sent to frameworks. */
  run(): number {
    const startedMs = stopwatch.now();
    const run = this.allocator.begin({ nowMs: this.nowMs, seed: ++this.#seed });
    while (!run.step(Number.MAX_SAFE_INTEGER));
    this.offers = run.take();
    return stopwatch.now() - startedMs;
  }

  /** Responds to an offer: `used` becomes a running task, and the rest is freed. */
  answer(offer: PlannedOffer, used?: Resources): void {
    const { framework, role, agent: id } = offer;
    let facts = this.#tasks.get(id) as AgentFacts;
    if (used !== undefined) {
      const task = taskOn(id, { framework, role, resources: used });
      facts = { ...facts, allocations: [...facts.allocations, task] };
      this.#tasks.set(id, facts);
    }
    this.allocator.setAgent(id, facts);
  }

  refuse(offer: PlannedOffer, forMs: number): void {
    this.allocator.refuse(this.#filterOf(offer, forMs));
  }

  /** Declines all offers. Returns the allocator's time for it, without that of making its input. */
  declineAll(refuseMs: number): number {
    const freed = this.offers.map(({ agent }) => ({ agent, facts: this.#tasks.get(agent) }));
    const filters = refuseMs > 0 ? this.offers.map((offer) => this.#filterOf(offer, refuseMs)) : [];
    return timed(() => {
      for (const { agent, facts } of freed) this.allocator.setAgent(agent, facts as AgentFacts);
      for (const filter of filters) this.allocator.refuse(filter);
    });
  }

  #filterOf({ framework, role, agent, resources, revocable }: PlannedOffer, forMs: number) {
    const untilMs = this.nowMs + forMs;
    return { framework, role, agent, refused: resources, refusedRevocable: revocable, untilMs };
  }

  /** Checks after the measurement that the ledger is exact. */
  verify(): void {
    const { allocator } = this;
    // Rescind the outstanding offers.
    for (const [id, facts] of this.#tasks) allocator.setAgent(id, facts);
    const faults = [
      ...[...allocator.agentIds()].flatMap((id) => allocator.faultOn(id) ?? []),
      ...allocator.faultsOfFrameworks(),
    ];
    if (faults.length > 0) throw new Error(`ledger differs: ${faults.slice(0, 5).join('; ')}`);
  }
}

type TaskOn = Pick<Allocation, 'framework' | 'role' | 'resources'>;

const taskOn = (agent: Allocation['agent'], task: TaskOn): Allocation => ({
  ...task,
  agent,
  revocable: {},
  kind: 'task',
});

/** Returns the duration of `work` in milliseconds. */
export function timed(work: () => void): number {
  const startedMs = stopwatch.now();
  work();
  return stopwatch.now() - startedMs;
}
