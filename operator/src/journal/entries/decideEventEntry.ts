import { shortHash } from '../../../../common/model/hash.ts';
import type { JournalEntry } from '../../../../common/ports/journal.ts';
import { objectSubject } from './objectSubject.ts';

export interface RecordedEvent {
  readonly event: {
    readonly regarding: {
      readonly ref: { readonly kind: string };
      readonly name: string;
      readonly namespace?: string | undefined;
    };
    readonly type: string;
    readonly reason: string;
    readonly note: string;
  };
  /** The key of the owner, if the event is about guests. */
  readonly owner?: string | undefined;
  readonly role?: string | undefined;
  readonly nowMs: number;
  readonly scheduler: string;
}

/** Matches the reasons of preemption events, on both the preempting and the preempted job. */
const PREEMPTION = /^(Preemption|TaskPreempted|KubeSchedulerPreempted)/;

/** The journal entry for an event: what the operator did to an object, and why. */
export function decideEventEntry(recorded: RecordedEvent): JournalEntry {
  const { event, owner, role = '', nowMs, scheduler } = recorded;
  const { regarding, reason, note, type } = event;
  const { name, namespace = '', ref } = regarding;
  const subject = {
    ...objectSubject(ref.kind, name, namespace),
    ...(owner === undefined ? {} : { kind: 'job' as const, job: owner }),
  };
  return {
    ...subject,
    // Includes the note, since several tasks of a job may be stopped in the same millisecond.
    id: `event/${ref.kind}/${namespace}/${name}/${reason}/${nowMs}/${shortHash(note, 10)}`,
    timestampMs: nowMs,
    kind: PREEMPTION.test(reason) ? 'preemption' : subject.kind,
    role,
    status: reason,
    message: note,
    scheduler,
    details: { object: ref.kind, type },
  };
}
