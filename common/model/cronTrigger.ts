/** The fields of a CronJob's spec that define what starts its runs. */
export interface TriggerSpec {
  readonly schedule?: string | undefined;
  readonly after?: readonly { readonly job: string }[] | undefined;
  readonly onDemand?: boolean | undefined;
}

export type Trigger = 'schedule' | 'after' | 'onDemand';

/** Returns the field that starts the runs. The API server accepts exactly one. */
export function triggerField({ schedule, onDemand }: TriggerSpec): Trigger {
  if (schedule !== undefined) return 'schedule';
  return onDemand === true ? 'onDemand' : 'after';
}

const MAX_NAMED_PARENTS = 3;

/** Formats the trigger for a table cell: `30 2 * * *`, `on demand` or `after clean, count`. */
export function triggerText({ schedule, after = [] }: TriggerSpec): string {
  if (after.length === 0) return schedule ?? 'on demand';
  const named = after.slice(0, MAX_NAMED_PARENTS).map(({ job }) => job);
  const more = after.length - named.length;
  return `after ${named.join(', ')}${more === 0 ? '' : ` and ${more} more`}`;
}
