import type { Core } from '../../../operator/src/allocator/engine/core.ts';
import { NONE } from '../../../operator/src/allocator/engine/roleTree.ts';
import type { AgentBook } from './agentBook.ts';

// Mesos hides agents and reservations from frameworks based on capabilities. All Mezzo agents and
// frameworks have those capabilities, so the allocator's input cannot express their absence. This
// file writes the capability bits directly into the engine instead.

/** Capability bits in addition to the engine's own `Need` bits. */
export const Need = { refinement: 8, remoteRegion: 16, singleRole: 32, topLevelRole: 64 } as const;
/**
 * A capability that every agent requires. A framework loses it for a role when it leaves that
 * role's offers unanswered.
 */
const ANSWERS_OFFERS = 128;
const ALL_NEEDS = 8 | 16 | 32 | 64 | ANSWERS_OFFERS;
/** The default capabilities of a framework that lists none. */
const DEFAULT_CAPABILITIES = ['MULTI_ROLE', 'RESERVATION_REFINEMENT'];

/** Returns the capability bits that a framework needs in order to be offered an agent. */
export function needsOf({ fields }: AgentBook, region: string): number {
  const has = (name: string): boolean => fields.capabilities?.includes(name) ?? true;
  // If the master has no region, every agent that has a region counts as remote.
  // Source: Mesos `hierarchical.hpp`, `isRemoteSlave`.
  const isRemote = fields.region !== undefined && fields.region !== region;
  return (
    (isRemote ? Need.remoteRegion : 0) |
    (has('MULTI_ROLE') ? 0 : Need.singleRole) |
    (has('HIERARCHICAL_ROLE') ? 0 : Need.topLevelRole)
  );
}

/** Returns the capability bits that a framework lacks in a role. */
export function lacksOf(capabilities: readonly string[] = DEFAULT_CAPABILITIES, role = ''): number {
  const has = new Set(capabilities);
  return (
    (has.has('RESERVATION_REFINEMENT') ? 0 : Need.refinement) |
    (has.has('REGION_AWARE') ? 0 : Need.remoteRegion) |
    (has.has('MULTI_ROLE') ? Need.singleRole : 0) |
    (role.includes('/') ? Need.topLevelRole : 0)
  );
}

/**
 * Writes an agent's capability bits into the engine. Call this function whenever the agent is
 * passed to the allocator.
 */
export function distinguishAgent({ ledger }: Core, book: AgentBook, region: string): void {
  const { agents, buckets } = ledger;
  const agent = agents.find(book.id);
  if (agent === undefined) return;
  agents.needs[agent] = (agents.needs[agent] as number) | needsOf(book, region) | ANSWERS_OFFERS;
  for (let bucket = agents.firstBucket[agent] as number; bucket !== NONE; ) {
    const { stack } = book.bucket(buckets.spec[bucket]?.reservationId ?? '') ?? { stack: [] };
    if (stack.length > 1)
      buckets.needs[bucket] = (buckets.needs[bucket] as number) | Need.refinement;
    bucket = buckets.next[bucket] as number;
  }
}

/**
 * Writes a framework's capability bits into the engine. Call this function whenever the framework
 * is passed to the allocator.
 */
export function distinguishFramework(
  { ledger }: Core,
  id: string,
  capabilities: readonly string[] | undefined,
  hoardedRoles: readonly string[],
): void {
  const { clients } = ledger;
  for (const [role, client] of ledger.frameworks.get(id)?.clients ?? [])
    clients.handles[client] =
      ((clients.handles[client] as number) | ALL_NEEDS) &
      ~lacksOf(capabilities, role) &
      ~(hoardedRoles.includes(role) ? ANSWERS_OFFERS : 0);
}
