import { groupBy } from '../../../common/model/groupBy.ts';
import { type Case, type Check, SEVERITIES, type Severity } from './check.ts';
import { BORROWER_CHECKS } from './checks/borrowers.ts';
import { INSTALLATION_CHECKS, NOT_INSTALLED, STRANDED_PODS } from './checks/installation.ts';
import { NAMESPACE_CHECKS } from './checks/namespaces.ts';
import { OTHER_PROGRAM_CHECKS } from './checks/otherPrograms.ts';
import { QUEUE_CHECKS } from './checks/queues.ts';
import { SECURITY_CHECKS } from './checks/security.ts';
import { SERVICE_CHECKS } from './checks/services.ts';
import { SHARING_CHECKS } from './checks/sharing.ts';
import { UPGRADE_CHECKS } from './checks/upgrade.ts';
import type { Basics, Facts, Snapshot } from './facts.ts';

/** All checks, by the heading under which the reference lists them. */
export const CHECKS = {
  Installation: INSTALLATION_CHECKS,
  Namespaces: NAMESPACE_CHECKS,
  'Changes since 0.6.0': UPGRADE_CHECKS,
  Services: SERVICE_CHECKS,
  'Roles, quotas and waiting work': SHARING_CHECKS,
  'Revocable work': BORROWER_CHECKS,
  'Autoscalers, schedulers and other controllers': OTHER_PROGRAM_CHECKS,
  "Kueue's queues": QUEUE_CHECKS,
  Security: SECURITY_CHECKS,
} as const;

export interface Finding {
  readonly check: string;
  readonly severity: Severity;
  readonly problem: string;
  readonly remedy: string;
  readonly cases: readonly Case[];
}

export interface Report {
  /** False if a serious check has a finding, or could not run. */
  readonly ok: boolean;
  /** The most severe first. */
  readonly findings: readonly Finding[];
  /** The checks that could not run, by their cause. */
  readonly unchecked: readonly { readonly why: string; readonly checks: readonly string[] }[];
}

export function decideReport(snapshot: Snapshot): Report {
  const isAbsent = runChecks([NOT_INSTALLED], snapshot).findings.length > 0;
  return runChecks(
    isAbsent ? [NOT_INSTALLED, STRANDED_PODS] : Object.values(CHECKS).flat(),
    snapshot,
  );
}

export function runChecks(checks: readonly Check[], { facts, unread }: Snapshot): Report {
  const missingFor = ({ needs }: Check) => needs.find((name) => facts[name] === undefined);
  const skipped = checks.filter(missingFor);
  const findings = checks
    .filter((entry) => !skipped.includes(entry))
    .flatMap((entry) => findingsOf(entry, entry.find(facts as Basics & Facts)));
  const byCause = groupBy(skipped, (entry) => unread[missingFor(entry) as keyof Facts] ?? '');
  return {
    ok: ![...findings, ...skipped].some(isSerious),
    findings: bySeverity(findings),
    unchecked: Array.from(byCause, ([why, entries]) => ({
      why,
      checks: entries.map(({ name }) => name),
    })),
  };
}

export const findingsOf = (
  { name, severity, problem, remedy }: Omit<Check, 'needs' | 'find'>,
  cases: readonly Case[],
): readonly Finding[] =>
  cases.length === 0 ? [] : [{ check: name, severity, problem, remedy, cases }];

export const isSerious = ({ severity }: Pick<Finding, 'severity'>): boolean =>
  severity === 'serious';

export const bySeverity = (findings: readonly Finding[]): readonly Finding[] =>
  SEVERITIES.flatMap((wanted) => findings.filter(({ severity }) => severity === wanted));
