/** Checks that exclude an agent for all tasks: its row shows the same reason. */
const CLOSED: ReadonlySet<string> = new Set([
  'NodeNotReady',
  'AgentSuspect',
  'NodeDeleting',
  'NodeCordoned',
  'NodeTainted',
  'AgentFrozen',
  'InMaintenance',
  'PodLimitReached',
]);
const MEASURED: ReadonlySet<string> = new Set(['cpus', 'mem', 'gpus', 'disk']);

export type Needs = { readonly [resource: string]: string | number };

/**
 * The filter for the agents that fail a check; undefined if their rows do not show it. `needs`:
 * requests of one instance.
 */
export function filterFor(check: string, needs: Needs): string | undefined {
  const [kind = '', resource = ''] = check.split(':', 2);
  if (CLOSED.has(kind)) return `state:${kind}`;
  const amount = needs[resource];
  return kind === 'Insufficient' && MEASURED.has(resource) && amount !== undefined
    ? `state:open -${resource}:${amount}`
    : undefined;
}
