import type { Core } from '../../../operator/src/allocator/engine/core.ts';
import { whyNot } from '../../../operator/src/allocator/engine/why.ts';
import type { HeldBack } from '../../../operator/src/allocator/types.ts';
import type { AgentBook } from './agentBook.ts';
import { lacksOf, Need, needsOf } from './capabilities.ts';

/** The allocator's checks, plus those that only the master makes. */
type Check =
  | HeldBack['check']
  | 'AgentNotListed'
  | 'RemoteRegion'
  | 'AgentLacksCapability'
  | 'HoardingOffers';

export interface Reason extends Pick<HeldBack, 'agents' | 'nearest'> {
  readonly check: Check;
}

interface Asking {
  readonly framework: string;
  readonly role: string;
  readonly capabilities: readonly string[] | undefined;
  readonly isHoarding: boolean;
}

/**
 * Explains which agents were withheld from a framework in a role, and why. Uses the allocator's
 * reasons, with separate names for Mesos-specific rules.
 */
export function reasonsFor(
  core: Core,
  { framework, role, capabilities, isHoarding }: Asking,
  agents: readonly AgentBook[],
  region: string,
): readonly Reason[] {
  const counts = new Map<Check, Reason>(
    whyNot(core, framework, role).map((reason) => [reason.check, reason]),
  );
  // If a framework is inactive or suppressed, no other reason is reported for it.
  if (isHoarding && !counts.has('FrameworkInactive') && !counts.has('RoleSuppressed')) {
    const hidden = [...counts.values()].reduce((sum, reason) => sum + reason.agents, 0);
    return hidden === 0 ? [] : [{ check: 'HoardingOffers', agents: hidden }];
  }
  const rename = (from: Check, to: Check): void => {
    const before = counts.get(from);
    if (before === undefined) return;
    const left = before.agents - 1;
    if (left === 0) counts.delete(from);
    else counts.set(from, { ...before, agents: left });
    counts.set(to, { check: to, agents: (counts.get(to)?.agents ?? 0) + 1 });
  };
  for (const book of agents) {
    const lacking = needsOf(book, region) & lacksOf(capabilities, role);
    if (!book.isListed) rename('AgentUnschedulable', 'AgentNotListed');
    else if ((lacking & Need.remoteRegion) !== 0) rename('ConstraintNotMet', 'RemoteRegion');
    else if (lacking !== 0) rename('ConstraintNotMet', 'AgentLacksCapability');
  }
  return [...counts.values()];
}
