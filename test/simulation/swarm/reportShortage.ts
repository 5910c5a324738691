import { isActive, stopIntent } from '../model/facts/podRecord.ts';
import { refusingBudgets } from '../model/fit/reference.ts';
import { pronounce } from './judges/judge.ts';
import type { Run } from './run.ts';
import type { ScarceResource } from './story.ts';

const NEEDS = {
  cpu: { kind: 'cpu', wantedMillis: 500 },
  memory: { kind: 'memory', availableBytes: 0 },
} as const;
const REPORT_EVERY_MS = 5000;
/** These outlast the writes that fail after an event, and a new leader's wait for the former one. */
const MAX_REPORTS = 20;

/**
 * The actuator of each node with a borrower reports that the owners lack a resource, until a borrower
 * stops there. That must happen, unless budgets protect them all. `safety/victims.ts` allows one
 * borrower for each report.
 */
export function reportShortage(run: Run, resource: ScarceResource): void {
  const borrowers = run.stage.facts.live.filter(({ tier }) => tier === 'revocable');
  for (const node of new Set(borrowers.map((borrower) => borrower.node)))
    reportUntilRelieved(run, node, resource);
}

function reportUntilRelieved(run: Run, node: string, resource: ScarceResource): void {
  const { stage, observer } = run;
  const { facts } = stage;
  const startMs = facts.nowMs;
  let reports = 0;
  let isOver = false;
  const end = (fault?: string, excuse?: string | false): void => {
    isOver = true;
    pronounce(run, 'shortages', 'reclaim', { subject: `${resource} on ${node}`, fault, excuse });
  };
  const report = (): void => {
    const borrowers = facts
      .aliveSince(startMs)
      .filter((record) => record.node === node && record.tier === 'revocable');
    const staying = borrowers.filter(isActive).map(({ pod }) => pod.metadata.uid);
    const isRelieved = borrowers.some(
      (record) => stopIntent(record) && (record.stopped?.atMs ?? 0) >= startMs,
    );
    if (isRelieved || staying.length === 0 || !stage.kubelets.isUp(node)) return end();
    if (reports === MAX_REPORTS) {
      const { cluster } = observer;
      const isProtected = cluster.pods
        .filter(({ uid }) => staying.includes(uid))
        .every((pod) => refusingBudgets(cluster, [pod]).length > 0);
      return end('no borrower gives way to the owners', isProtected && 'a disruption budget');
    }
    if (stage.operator?.isLeader()) {
      if (!stage.isDisturbed) reports += 1;
      facts.shortages.push({ node, atMs: facts.nowMs });
      stage.operator.onLending({ node, isLimiting: true, need: NEEDS[resource] });
    }
    stage.clock.setTimer(REPORT_EVERY_MS, report);
  };
  run.judges.push({ isAtRest: () => isOver });
  report();
}
