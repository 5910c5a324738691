import { parseTime } from '../../../../common/model/timestamps.ts';
import type { Preemption } from '../workload.ts';

/** Phases in which victims are being stopped. */
const LEAVING: ReadonlySet<Preemption['phase']> = new Set(['Intended', 'Evicting']);

/** If the victims' grace period is longer than this, `roomBeingMade` says when it ends. */
const USUAL_GRACE_MS = 60_000;

/**
 * Describes the tasks that are being stopped to make room for pending instances. Returns undefined
 * if no tasks are being stopped.
 */
export function roomBeingMade(
  preemptions: readonly Pick<
    Preemption,
    'phase' | 'agent' | 'victims' | 'startedAt' | 'graceDeadline'
  >[],
): string | undefined {
  const open = preemptions.filter(({ phase }) => LEAVING.has(phase));
  if (open.length === 0) return undefined;
  const count = open.flatMap(({ victims }) => victims).length;
  const agents = [...new Set(open.map(({ agent }) => agent))].join(', ');
  const deadline = open
    .filter(
      ({ startedAt, graceDeadline }) =>
        parseTime(graceDeadline) - parseTime(startedAt) > USUAL_GRACE_MS,
    )
    .map(({ graceDeadline }) => graceDeadline)
    .toSorted()
    .at(-1);
  const until = deadline === undefined ? '' : `, with a grace period until ${deadline}`;
  return `${count} ${count === 1 ? 'task is' : 'tasks are'} being stopped to make room on ${agents}${until}`;
}
