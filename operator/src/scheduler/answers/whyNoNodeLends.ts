import type { LENDING_FAULTS } from '../../../../common/model/agentMessages.ts';
import type { WaitCauseOf } from '../../../../common/model/causes/waitCause.ts';
import { memoize } from '../../../../common/model/memo.ts';
import type { AgentObject } from '../../../../common/schema/mezzoKinds.ts';
import type { World } from '../../runtime/world.ts';

interface Refusal {
  readonly cause: WaitCauseOf<'NoNodeLends'>;
  /** True if the cause is that node agents do not report. */
  readonly isUnreported: boolean;
}

const UNREPORTED: readonly string[] = [
  'NoNodeAgent',
  'NoRecentReport',
] satisfies (keyof typeof LENDING_FAULTS)[];

/** A cache returns the same list until an Agent changes, so all waiting workloads share one result. */
const refusalsOf = memoize((agents: readonly AgentObject[]): readonly Refusal[] => {
  const refusing = [];
  for (const { metadata, status } of agents) {
    const lending = status?.conditions?.find(({ type }) => type === 'Lending');
    if (lending?.status === 'True') return [];
    if (lending) refusing.push({ ...lending, node: metadata.name });
  }
  refusing.sort((left, right) => (left.node < right.node ? -1 : 1));
  const byReason = [...Map.groupBy(refusing, ({ reason }) => reason).values()];
  const [alike = []] = byReason.sort((left, right) => right.length - left.length);
  // The result has one entry, for the most common reason, or none.
  return alike.slice(0, 1).map(({ node, reason, message }) => ({
    cause: { code: 'NoNodeLends', nodes: [node], count: alike.length, message },
    isUnreported: UNREPORTED.includes(reason),
  }));
});

/** Returns the most common cause in the condition `Lending` of the Agents; undefined if a node lends. */
export const whyNoNodeLends = ({ agents }: Pick<World, 'agents'>): Refusal | undefined =>
  refusalsOf(agents.list())[0];
