import type { ReclaimPreview, ReclaimVictim } from '../../common/schema/http/whatIf.ts';
import { type Answer, type Call, type OptionEntry, UsageError } from './command.ts';
import { OLD_OPERATOR, withOperator } from './operator/askOperator.ts';
import { type Column, formatTable } from './table.ts';

export const RECLAIM_OPTIONS: readonly OptionEntry[] = [
  [
    '--reclaim <policy>',
    'instead of -f: list the tasks that Guarantee or FairShare would evict for the pending jobs',
  ],
  [
    '--role <path>',
    'with --reclaim: the role between whose children the policy applies; default: the top level',
  ],
];

export const VICTIM_COLUMNS: readonly Column<ReclaimVictim>[] = [
  ['TASK', ({ pod }) => pod],
  ['ROLE', ({ role }) => role],
  ['AGENT', ({ agent }) => agent],
  ['FOR JOB', ({ forJob }) => forJob],
  ['RULE', ({ rule }) => rule],
];

/** Exposed for tests. */
export function describePreview(policy: string, preview: ReclaimPreview): string {
  const { victims, hiddenVictims = 0, truncated } = preview;
  const count = victims.length + hiddenVictims;
  const lines = [
    `${policy} would stop ${count} ${count === 1 ? 'task' : 'tasks'} for the jobs that wait now`,
  ];
  if (truncated) lines.push('the search ended at its limit, so more tasks may be stopped');
  if (hiddenVictims > 0) lines.push(`this service account may not list ${hiddenVictims} of them`);
  if (victims.length > 0) lines.push('', formatTable(VICTIM_COLUMNS, victims));
  return lines.join('\n');
}

export async function whatIfReclaim(call: Call): Promise<Answer> {
  const { reclaim, role, filename } = call.options;
  if (filename !== undefined)
    throw new UsageError(
      '-f cannot be combined with --reclaim or --role; ask one question at a time',
    );
  if (reclaim !== 'Guarantee' && reclaim !== 'FairShare')
    throw new UsageError('--reclaim must be Guarantee or FairShare');
  const data = await withOperator(call, {
    work: (ask) => ask<ReclaimPreview>('/api/what-if/reclaim', { reclaim, role }),
    absent: OLD_OPERATOR,
  });
  const level = role === undefined ? 'between top-level roles' : `within role ${String(role)}`;
  return { text: describePreview(`${reclaim} ${level}`, data), data };
}
