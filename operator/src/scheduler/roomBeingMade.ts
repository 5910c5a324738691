import type { z } from 'zod';
import type { PreemptionRecord } from '../../../common/schema/crd/common.ts';

type Preemption = Pick<z.infer<typeof PreemptionRecord>, 'phase' | 'agent' | 'victims'>;

/** Phases in which victims are being stopped. */
const LEAVING: ReadonlySet<Preemption['phase']> = new Set(['Intended', 'Evicting']);

/** Describes the tasks that are being stopped for pending instances of a job; undefined without any. */
export function roomBeingMade(preemptions: readonly Preemption[] = []): string | undefined {
  const open = preemptions.filter(({ phase }) => LEAVING.has(phase));
  if (open.length === 0) return undefined;
  const count = open.flatMap(({ victims }) => victims).length;
  const agents = [...new Set(open.map(({ agent }) => agent))].join(', ');
  return `${count} ${count === 1 ? 'task is' : 'tasks are'} being stopped on ${agents} to make room`;
}
