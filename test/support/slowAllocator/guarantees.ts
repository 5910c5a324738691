import {
  add,
  capTo,
  isEmpty,
  max,
  min,
  type Resources,
  subtract,
} from '../../../common/model/resources.ts';
import type { AgentLedger, Draft } from './agentLedger.ts';
import {
  agentFault,
  besidePools,
  type Candidate,
  groupOf,
  headroomLeft,
  inPool,
  isAllocatable,
  isRefused,
  visibleDraft,
} from './checks.ts';
import { type Cycle, grant, poolCycle } from './cycle.ts';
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
  const rank = ({ agent }: AgentLedger): number => Number(groupOf(cycle, agent) === 'tainted');
  for (const ledger of ledgers.toSorted((left, right) => rank(left) - rank(right)))
    for (const path of poolCycle(cycle, ledger).roleSorter.sort()) {
      if (ledger.isExhausted()) break;
      const role = path as Candidate['role'];
      for (const id of poolCycle(cycle, ledger).frameworkSorters.get(role)?.sort() ?? []) {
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
  const pool = inPool(candidate);
  const poolGuaranteeRoom = pool.cycle.quota.guaranteeRoom(role);
  const { allowed } = withGuaranteeRoom(
    pool,
    besidePools(candidate, visible.unreserved),
    poolGuaranteeRoom,
  );
  const inCluster = withGuaranteeRoom(
    candidate,
    allowed,
    max(cycle.quota.guaranteeRoom(role), poolGuaranteeRoom),
  );
  if (isEmpty(inCluster.granted)) return undefined;
  const draft = { ...visible, unreserved: inCluster.allowed };
  return isAllocatable(candidate, draft) && !isRefused(candidate, draft) ? draft : undefined;
}

/** Returns the part of `free` that a guarantee covers, and the part that the quotas allow. */
function withGuaranteeRoom(candidate: Candidate, free: Resources, guaranteeRoom: Resources) {
  const { cycle, role } = candidate;
  const granted = capTo(min(free, guaranteeRoom), cycle.quota.hardRoom(role));
  const withinLimits = capTo(
    subtract(free, granted),
    roomAfter(cycle.quota.roomBesideGuarantees(role), granted),
  );
  return { granted, allowed: add(granted, capTo(withinLimits, headroomLeft(candidate, granted))) };
}
