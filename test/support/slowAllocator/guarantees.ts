import { add, capTo, isEmpty, min, subtract } from '../../../common/model/resources.ts';
import type { AgentLedger, Draft } from './agentLedger.ts';
import {
  agentFault,
  type Candidate,
  groupOf,
  headroomLeft,
  isAllocatable,
  isRefused,
  visibleDraft,
} from './checks.ts';
import { type Cycle, grant } from './cycle.ts';
import { roomAfter } from './quotaTree.ts';

/**
 * First stage: roles with an unmet guarantee take the missing amounts from each agent before any
 * other role is served. Tainted agents come last.
 *
 * The offer also includes the role's own reservations, revocable capacity, and as much more as
 * limits and other roles' guarantees allow. Guarantees are honoured even if their sum exceeds the
 * cluster.
 * Source: Mesos `hierarchical.cpp`, first loop of `__generateOffers`.
 */
export function satisfyGuarantees(cycle: Cycle, ledgers: readonly AgentLedger[]): void {
  const rank = ({ agent }: AgentLedger): number => (groupOf(cycle, agent) === 'tainted' ? 1 : 0);
  for (const ledger of ledgers.toSorted((left, right) => rank(left) - rank(right)))
    for (const path of cycle.roleSorter.sort()) {
      if (ledger.isExhausted()) break;
      const role = path as Candidate['role'];
      if (isEmpty(cycle.quota.claim(role))) continue;
      for (const id of cycle.frameworkSorters.get(role)?.sort() ?? []) {
        const framework = cycle.frameworks.get(id as Candidate['framework']['id']);
        if (framework === undefined) continue;
        const draft = guaranteedDraft({ cycle, ledger, framework, role });
        if (draft !== undefined) grant(cycle, ledger, framework.id, role, draft);
      }
    }
}

function guaranteedDraft(candidate: Candidate): Draft | undefined {
  const { cycle, role } = candidate;
  if (agentFault(candidate) !== undefined) return undefined;
  const visible = visibleDraft(candidate, 'own');
  if (!isAllocatable(candidate, visible)) return undefined;
  const granted = capTo(
    min(visible.unreserved, cycle.quota.claim(role)),
    cycle.quota.hardRoom(role),
  );
  if (isEmpty(granted)) return undefined;
  const withinLimits = capTo(
    subtract(visible.unreserved, granted),
    roomAfter(cycle.quota.roomBesideGuarantees(role), granted),
  );
  const additional = capTo(withinLimits, headroomLeft(candidate, granted));
  const draft = { ...visible, unreserved: add(granted, additional) };
  return isAllocatable(candidate, draft) && !isRefused(candidate, draft) ? draft : undefined;
}
