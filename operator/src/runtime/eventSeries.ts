import type { Reason } from '../../../common/model/reason.ts';
import { microTime } from '../../../common/model/timestamps.ts';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';

/** The object an event is about. */
export interface EventSubject {
  readonly ref: Pick<ResourceRef, 'group' | 'version' | 'kind'>;
  readonly name: string;
  readonly namespace?: string | undefined;
  readonly uid?: string | undefined;
}

export interface EventInput {
  readonly regarding: EventSubject;
  readonly related?: EventSubject;
  readonly type: 'Normal' | 'Warning';
  /** CamelCase and specific: `TaskPreempted`, not `Stopped`. */
  readonly reason: Reason;
  /** The action in CamelCase: `Preempt`. */
  readonly action: string;
  /** Truncated to 1,024 bytes, the limit of the API server. */
  readonly note: string;
}

const MAX_NOTE_BYTES = 1_024;
const MAX_NAME_CHARS = 253;
/** The namespace of events about cluster-scoped objects, as the API server requires. */
const CLUSTER_EVENTS_NAMESPACE = 'default';

export const namespaceOfEvent = (input: EventInput): string =>
  input.regarding.namespace ?? CLUSTER_EVENTS_NAMESPACE;

/** Events that look the same to a reader belong to one series. */
export const seriesKey = ({ regarding, related, type, reason, action, note }: EventInput): string =>
  JSON.stringify([
    [regarding.ref.kind, regarding.namespace, regarding.name, regarding.uid],
    [related?.ref.kind, related?.namespace, related?.name],
    type,
    reason,
    action,
    note,
  ]);

/**
 * Returns an event name that starts with the subject's name, so that `kubectl get events` sorts by
 * subject.
 */
export function eventName(subjectName: string, unique: string): string {
  const room = MAX_NAME_CHARS - unique.length - 1;
  return `${subjectName.slice(0, room).replace(/[^a-z0-9]+$/, '')}.${unique}`;
}

/** The body of a new event. Source: Kubernetes API reference, `events.k8s.io/v1` Event. */
export function eventObject(
  input: EventInput,
  by: { readonly controller: string; readonly instance: string },
  name: string,
  nowMs: number,
): { readonly metadata: { readonly name: string; readonly namespace: string } } & {
  readonly [field: string]: unknown;
} {
  return {
    metadata: { name, namespace: namespaceOfEvent(input) },
    eventTime: microTime(nowMs),
    reportingController: by.controller,
    reportingInstance: by.instance,
    action: input.action,
    reason: input.reason,
    type: input.type,
    note: cut(input.note),
    regarding: reference(input.regarding),
    ...(input.related !== undefined && { related: reference(input.related) }),
  };
}

/** The patch that sets the number of repetitions. */
export const seriesPatch = (count: number, lastMs: number): unknown => ({
  series: { count, lastObservedTime: microTime(lastMs) },
});

/** Truncates a note by bytes, because the API server's limit is in bytes. */
function cut(note: string): string {
  const encoder = new TextEncoder();
  if (encoder.encode(note).length <= MAX_NOTE_BYTES) return note;
  const room = new Uint8Array(MAX_NOTE_BYTES - encoder.encode('…').length);
  return `${note.slice(0, encoder.encodeInto(note, room).read)}…`;
}

function reference({ ref, name, namespace, uid }: EventSubject): unknown {
  return {
    apiVersion: ref.group === '' ? ref.version : `${ref.group}/${ref.version}`,
    kind: ref.kind,
    name,
    ...(namespace !== undefined && { namespace }),
    ...(uid !== undefined && { uid }),
  };
}
