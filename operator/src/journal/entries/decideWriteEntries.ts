import type { JournalEntry } from '../../../../common/ports/journal.ts';
import type { PlannedWrite, WrittenCall } from '../../mesosAdmin/calls/types.ts';
import { objectSubject } from './objectSubject.ts';

export interface WriteEntriesInput {
  readonly call: WrittenCall;
  readonly nowMs: number;
  readonly scheduler: string;
}

/** The journal entries for a call of the operator API, one for each changed object. */
export function decideWriteEntries(written: WriteEntriesInput): readonly JournalEntry[] {
  const { call, nowMs, scheduler } = written;
  return call.writes.map((write) => {
    const { kind } = write.ref;
    const { name, namespace } = keyOf(write);
    return {
      ...objectSubject(kind, name, namespace),
      id: `api/${call.kind}/${kind}/${namespace ?? ''}/${name}/${nowMs}`,
      timestampMs: nowMs,
      role: '',
      status: call.kind,
      message: `${VERBS[write.verb]} by ${call.principal}`,
      scheduler,
      details: { object: kind, principal: call.principal },
    };
  });
}

const VERBS = {
  create: 'created',
  patch: 'changed',
  delete: 'deleted',
} as const satisfies Record<PlannedWrite['verb'], string>;

function keyOf(write: PlannedWrite): { readonly name: string; readonly namespace?: string } {
  if (write.verb === 'create') return write.object.metadata;
  const namespace = write.verb === 'delete' ? write.namespace : undefined;
  return { name: write.name, ...(namespace === undefined ? {} : { namespace }) };
}
