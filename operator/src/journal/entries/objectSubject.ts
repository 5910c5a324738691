import type { JournalEntry, JournalKind } from '../../../../common/ports/journal.ts';

const KINDS: { readonly [objectKind: string]: JournalKind } = {
  ServiceJob: 'job',
  AdhocJob: 'job',
  CronJob: 'cron',
  Agent: 'agent',
  MaintenanceWindow: 'agent',
  Framework: 'framework',
};

/**
 * Returns the entry fields that identify an object, so that all entries about the object match the
 * same filters.
 */
export function objectSubject(
  objectKind: string,
  name: string,
  namespace = '',
): Pick<JournalEntry, 'kind' | 'namespace' | 'subject' | 'job'> {
  const kind = KINDS[objectKind] ?? 'cluster';
  const job = kind === 'job' || kind === 'cron' ? `${objectKind}/${namespace}/${name}` : '';
  return { kind, namespace, subject: name, job };
}
