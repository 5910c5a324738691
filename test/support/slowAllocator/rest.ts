import type { AgentLedger } from './agentLedger.ts';
import { type Candidate, judge } from './checks.ts';
import { type Cycle, grant, poolCycle } from './cycle.ts';
import type { Funnel } from './funnel.ts';

/**
 * Second stage: offers each agent's remaining resources to roles and frameworks in order of their
 * shares. Offers stay within limits, and leave the headroom for unmet guarantees. The first
 * eligible framework gets as much as it is allowed.
 * Source: Mesos `hierarchical.cpp`, second loop of `__generateOffers`.
 */
export function offerRest(cycle: Cycle, ledgers: readonly AgentLedger[], funnel: Funnel): void {
  for (const ledger of ledgers)
    for (const path of poolCycle(cycle, ledger).roleSorter.sort()) {
      const role = path as Candidate['role'];
      for (const id of poolCycle(cycle, ledger).frameworkSorters.get(role)?.sort() ?? []) {
        const framework = cycle.frameworks.get(id as Candidate['framework']['id']);
        if (framework === undefined) continue;
        const verdict = judge({ cycle, ledger, framework, role });
        if (verdict.fit) grant(cycle, ledger, framework.id, role, verdict.draft);
        else funnel.note(framework, role, ledger.agent.id, verdict);
      }
    }
}
