import { mezzoNameOf } from '../../../../common/schema/quantity.ts';

/**
 * Checks that exclude an agent for all tasks. The agent's row shows the check's name as its state.
 */
const CLOSED: ReadonlySet<string> = new Set([
  'NodeNotReady',
  'AgentSuspect',
  'AwaitingDaemonSets',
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
 * Returns the filter text that finds the agents failing a check. Returns undefined if agent rows
 * lack the data for that check. `needs` is the resource request of one instance.
 */
export function filterFor(check: string, needs: Needs): string | undefined {
  const [kind = '', resource = ''] = check.split(':', 2);
  if (CLOSED.has(kind)) return `state:${kind}`;
  const amount = Object.entries(needs).find(([name]) => mezzoNameOf(name) === resource)?.[1];
  return kind === 'Insufficient' && MEASURED.has(resource) && amount !== undefined
    ? `state:open -${resource}:${amount}`
    : undefined;
}
