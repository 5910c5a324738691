import { CHANGE_CAUSE } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { ApiError, callKube } from '../data/api.ts';
import { withoutCause } from '../parts/yaml/cause.ts';
import { type FieldChange, mergeChange, patchBetween } from './mergeChange.ts';
import { dated, strict } from './signed.ts';
import { causeOf } from './writes.ts';

/**
 * Maximum number of write attempts. A changing job's status is written every second, so a slow
 * connection can conflict many times.
 */
const ATTEMPTS = 12;
const TOO_BUSY = 'the status of this object changes faster than it can be written; try again';

/** A change of a stored object. Without `from`, every field in `to` counts as changed. */
interface Wish {
  readonly path: string;
  readonly from?: object;
  readonly to: object;
  /** The object as the user saw it. */
  readonly seen: KubeObject;
  /** Writes through `scale`, for which a user may have the only permission. */
  readonly isScale?: boolean;
}

/** An object before and after a write. A created one has no `before`, a deleted one no `after`. */
export interface Written extends Pick<Wish, 'path' | 'isScale'> {
  readonly before?: KubeObject;
  readonly after?: KubeObject;
}

/** Somebody else has changed these fields too. To overwrite them, write again with `now` as `seen`. */
export class Conflict extends Error {
  readonly now: KubeObject;
  readonly fields: readonly FieldChange[];
  constructor(now: KubeObject, fields: readonly FieldChange[]) {
    super(`somebody else has changed ${fields.map(({ field }) => field).join(', ')}`);
    this.now = now;
    this.fields = fields;
  }
}

/** Reads an object. Errors: it is gone, or another object has taken its name. */
export async function readAgain(path: string, { metadata }: KubeObject): Promise<KubeObject> {
  const now = await callKube(path);
  if (now.metadata.uid === metadata.uid) return now;
  throw new Error(`${metadata.name} was deleted and created again; close this form and review it`);
}

/** Sends a merge patch. */
export const sendPatch = (path: string, body: object, isTrial = false): Promise<KubeObject> =>
  callKube(strict(path, isTrial), {
    method: 'PATCH',
    body: dated(body, Date.now()),
    contentType: 'application/merge-patch+json',
  });

/**
 * The one way to change an object: sends only the fields that the user changed, on the condition that
 * the object is still the one that they were compared with. Errors: `Conflict`, `ApiError`.
 */
export async function writeChange(
  wish: Wish,
  isTrial = false,
  attempts = ATTEMPTS,
): Promise<Required<Written>> {
  const { path, from = {}, to, seen, isScale = false } = wish;
  const now = await readAgain(path, seen);
  const versions = { from: withoutCause(from), to: withoutCause(to), seen, now };
  const { merged, changes } = mergeChange(versions);
  const conflicts = changes.filter(({ isConflict }) => isConflict);
  if (conflicts.length > 0) throw new Conflict(now, conflicts);
  const patch = patchBetween(now, merged) as Partial<KubeObject>;
  const metadata = { resourceVersion: now.metadata.resourceVersion };
  // The reason describes the last change, so each write replaces or removes it.
  const cause = (to as Partial<KubeObject>).metadata?.annotations?.[CHANGE_CAUSE] ?? null;
  const annotations = { ...patch.metadata?.annotations, [CHANGE_CAUSE]: cause };
  const reason = (cause ?? causeOf(now)) === undefined ? {} : { annotations };
  const replicas = (merged as { spec?: { instances?: number } }).spec?.instances;
  try {
    const after = await (isScale
      ? sendPatch(`${path}/scale`, { metadata, spec: { replicas } }).then(() => callKube(path))
      : sendPatch(
          path,
          { ...patch, metadata: { ...patch.metadata, ...metadata, ...reason } },
          isTrial,
        ));
    return { path, isScale, before: now, after };
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 409) throw error;
    if (attempts === 1) throw new ApiError(409, TOO_BUSY);
    return await writeChange(wish, isTrial, attempts - 1);
  }
}
