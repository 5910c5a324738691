import type { JournalEntry } from '../../../../common/ports/journal.ts';

/** The meaning of a stored entry for the life of an object or a task. */
export interface LifeStep {
  /** Uid of the object, or of the task's Pod. */
  readonly uid: string;
  /** Identifies the object or task. Several tasks may share a Pod. */
  readonly key: string;
  readonly isEnd: boolean;
}

/** KILLING and the like are left out, because their entries may be dated after the task's end. */
const BEGINNINGS: ReadonlySet<string> = new Set(['CREATED', 'CHANGED', 'ASSIGNED', 'RUNNING']);
const ENDS = /^(DELETED|FINISHED|FAILED|KILLED|LOST|ERROR|DROPPED|GONE|GONE_BY_OPERATOR)$/;

/** Returns undefined if the entry shows neither that its subject exists nor that it has ended. */
export function lifeStepOf({ id, subject, status }: JournalEntry): LifeStep | undefined {
  const [source, uid = ''] = id.split('/', 2);
  if (source !== 'object' && source !== 'task') return undefined;
  const isEnd = ENDS.test(status);
  return isEnd || BEGINNINGS.has(status) ? { uid, key: `${uid}/${subject}`, isEnd } : undefined;
}

/** Returns the entry that ends the history of an object or task that disappeared unobserved. */
export function decideMissedEnd(
  last: JournalEntry,
  { nowMs, scheduler }: { readonly nowMs: number; readonly scheduler: string },
): JournalEntry {
  const prefix = last.id.split('/', 2).join('/');
  const { by: _by, ...details } = last.details;
  const common = { ...last, timestampMs: nowMs, scheduler };
  return prefix.startsWith('task/')
    ? {
        ...common,
        id: `${prefix}/${last.subject}/LOST`,
        status: 'LOST',
        message: 'its Pod was removed earlier; no operator recorded when or how the task ended',
        details: { ...details, reason: 'PodRemoved' },
      }
    : {
        ...common,
        id: `${prefix}/DELETED`,
        status: 'DELETED',
        message: 'was deleted earlier; no operator recorded when',
        details,
      };
}
