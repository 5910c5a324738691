import { type KubeObject, WRITTEN_BY } from '../../../../common/ports/kubeApi.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/** The client that wrote a spec, and when. A part is absent if the object does not prove it. */
export interface Author {
  readonly by?: string | undefined;
  readonly atMs?: number | undefined;
}

interface SpecWrite {
  readonly previous?: KubeObject;
  readonly object: KubeObject;
  readonly nowMs: number;
}

/** The operator's name as a field manager. */
export const OPERATOR = 'mezzo';
/** Times of field managers are whole seconds, so two quick writes may have the same time. */
const SAME_SECOND_MS = 2_000;
/** A notice that is older than this belongs to a deletion that failed. */
const MAX_NOTICE_AGE_MS = 15_000;

/**
 * Returns the author of the newest generation. That is not always the newest field manager: a write
 * through `scale` has no time, and a write that only removes fields has no manager.
 */
export function decideAuthor({ previous, object, nowMs }: SpecWrite): Author {
  const { generation = 1, creationTimestamp, [WRITTEN_BY]: writer } = object.metadata;
  const { manager: by, time, scaledBy } = writer ?? {};
  if (generation === 1) return { by, atMs: timeOf(creationTimestamp ?? time) };
  const atMs = timeOf(time);
  if (previous === undefined) return scaledBy === undefined ? { by, atMs } : {};
  if (scaledBy !== undefined && instancesOf(previous) !== instancesOf(object))
    return { by: scaledBy };
  if (atMs === undefined || by === OPERATOR) return { by };
  const previousMs = timeOf(previous.metadata[WRITTEN_BY]?.time) ?? 0;
  return atMs > previousMs || Math.abs(nowMs - atMs) < SAME_SECOND_MS ? { by, atMs } : {};
}

const instancesOf = (object: KubeObject): unknown =>
  (object as { readonly spec?: { readonly instances?: unknown } }).spec?.instances;

/** Returns the client that announced the deletion of an object just before it happened. */
export function decideDeleter({ metadata }: KubeObject, nowMs: number): string | undefined {
  const { manager, time } = metadata[WRITTEN_BY]?.deletion ?? {};
  const ageMs = (timeOf(metadata.deletionTimestamp) ?? nowMs) - (timeOf(time) ?? 0);
  return Math.abs(ageMs) <= MAX_NOTICE_AGE_MS ? manager : undefined;
}
