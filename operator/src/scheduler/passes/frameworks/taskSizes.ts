import { BoundedMap } from '../../../../../common/model/boundedMap.ts';
import { amountOf } from '../../../../../common/model/resources.ts';
import type { Allocation } from '../../../allocator/types.ts';

const MAX_CLIENTS = 10_000;

/**
 * Learns how large the tasks of each framework are, because frameworks do not declare it. The size
 * is remembered after the last task has ended. A new leader learns it again from the next task.
 */
export class TaskSizes {
  readonly #cpuMillis = new BoundedMap<string, number>(MAX_CLIENTS);

  /** Returns the CPU of the framework's smallest task in the role, or 0 if it has run none. */
  smallestCpuMillis(allocations: readonly Allocation[], framework: string, role: string): number {
    const key = `${framework} ${role}`;
    const sizes = allocations
      .filter((task) => task.kind === 'task' && task.framework === framework && task.role === role)
      .map(({ resources }) => amountOf(resources, 'cpus'));
    if (sizes.length > 0)
      this.#cpuMillis.set(
        key,
        sizes.reduce((left, right) => Math.min(left, right)),
      );
    return this.#cpuMillis.get(key) ?? 0;
  }
}
