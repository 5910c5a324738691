import type { AGENT_REASONS } from './reasons/agents.ts';
import type { JOB_REASONS } from './reasons/jobs.ts';
import type { PLATFORM_REASONS } from './reasons/platform.ts';
import type { SCHEDULING_REASONS } from './reasons/scheduling.ts';
import type { TASK_REASONS } from './reasons/tasks.ts';

type Section = (
  | typeof AGENT_REASONS
  | typeof JOB_REASONS
  | typeof PLATFORM_REASONS
  | typeof SCHEDULING_REASONS
  | typeof TASK_REASONS
)[number];
type NamesIn<Each> = Each extends { readonly reasons: infer Table } ? keyof Table : never;

type RelayedReason = string & { readonly isRelayed: true };

/**
 * The reason of a condition, an event or a task's state. To add one, explain it in a table of
 * `reasons/` and run `npm run generate`. Programs import only the types of these tables.
 */
export type Reason = NamesIn<Section> | RelayedReason;

/** Passes on a reason that was read from an object, such as a kubelet's. Never give it a literal. */
export function relayed(text: string): Reason;
export function relayed(text: string | undefined): Reason | undefined;
export function relayed(text: string | undefined): Reason | undefined {
  return text as RelayedReason | undefined;
}
