import type { Preemption } from './workload.ts';

/** Phases in which victims are being stopped. */
const LEAVING: ReadonlySet<Preemption['phase']> = new Set(['Intended', 'Evicting']);

/**
 * Describes the tasks that are being stopped to make room for pending instances. Returns undefined
 * if no tasks are being stopped.
 */
export function roomBeingMade(
  preemptions: readonly Pick<Preemption, 'phase' | 'agent' | 'victims'>[],
): string | undefined {
  const open = preemptions.filter(({ phase }) => LEAVING.has(phase));
  if (open.length === 0) return undefined;
  const count = open.flatMap(({ victims }) => victims).length;
  const agents = [...new Set(open.map(({ agent }) => agent))].join(', ');
  return `${count} ${count === 1 ? 'task is' : 'tasks are'} being stopped on ${agents} to make room`;
}
