import { mezzoNameOf } from '../../../../common/schema/quantity.ts';
import { AGENT_STATE_NAMES } from '../../../words/states.ts';

const MEASURED: ReadonlySet<string> = new Set(['cpus', 'mem', 'gpus', 'disk']);

export type Needs = { readonly [resource: string]: string | number };

/**
 * Returns the filter text that finds the agents failing a check. Returns undefined if agent rows
 * lack the data for that check. `needs` is the resource request of one instance.
 */
export function filterFor(check: string, needs: Needs): string | undefined {
  const [kind = '', resource = ''] = check.split(':', 2);
  // A check that excludes an agent for all tasks is also the state of that agent.
  if (AGENT_STATE_NAMES.codes.includes(kind)) return `state:${kind}`;
  const amount = Object.entries(needs).find(([name]) => mezzoNameOf(name) === resource)?.[1];
  return kind === 'Insufficient' && MEASURED.has(resource) && amount !== undefined
    ? `state:open -${resource}:${amount}`
    : undefined;
}
