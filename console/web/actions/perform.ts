import { DELETION_NOTICE } from '../../../common/model/deletionNotice.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { callKube } from '../data/api.ts';
import { withoutCause } from '../parts/yaml/cause.ts';
import { announce } from './announce.ts';
import type { Plan } from './plan.ts';
import { dated, signed } from './signed.ts';
import { readAgain, sendPatch, type Written, writeChange } from './writeChange.ts';

async function remove(path: string, seen: KubeObject): Promise<Written> {
  const before = await readAgain(path, seen);
  // The notice lets the journal name the user. A user who may not patch can still delete.
  const annotations = { [DELETION_NOTICE]: new Date().toISOString() };
  await sendPatch(path, { metadata: { annotations } }).catch(() => undefined);
  await callKube(path, { method: 'DELETE', body: { preconditions: { uid: seen.metadata.uid } } });
  return { path, before };
}

/** Makes the write of a plan. Errors: `Conflict` or `ApiError`, in which case nothing was changed. */
export async function send({ write, object: path, seen }: Plan): Promise<Written> {
  const { method, body } = write;
  if (method === 'POST') {
    const call = { method, body: dated(body, Date.now()) };
    return { path, after: await callKube(signed(write.path), call) };
  }
  // A Pod is no object of Mezzo's, and its plan has the precondition.
  if (seen === undefined) return callKube(path, { method, body }).then(() => ({ path }));
  if (method === 'DELETE') return remove(path, seen);
  const isScale = write.path !== path;
  const { spec } = body as { readonly spec?: { readonly replicas?: number } };
  const to = isScale ? { spec: { instances: spec?.replicas } } : (body as object);
  return writeChange({ path, to, seen, isScale });
}

function contentOf(object: KubeObject): object {
  const { labels, annotations } = object.metadata;
  return withoutCause({ ...object, metadata: { labels, annotations }, status: undefined });
}

/** Reverts a write, unless the spec has changed again: the later change may depend on this one. */
async function revert({ before, after, ...place }: Written): Promise<Written> {
  if (after === undefined) return place;
  const now = await readAgain(place.path, after);
  if (now.metadata.generation !== after.metadata.generation)
    throw new Error('somebody else has changed this object; review it, then try again');
  if (before === undefined) return remove(place.path, after);
  return writeChange({ ...place, from: contentOf(after), to: contentOf(before), seen: after });
}

/** Announces a write, with a button that reverts it. */
export function showDone(written: Written, done: string, undone?: string): void {
  const text = `Undone: ${undone ?? `the change “${done}” is reverted`}`;
  void announce(written, done, async () => announce(await revert(written), text));
}

/** Executes a plan and announces the result. Errors: those of `send`. */
export async function perform(plan: Plan): Promise<void> {
  const written = await send(plan);
  if (plan.noUndo === undefined) showDone(written, plan.done, plan.undone);
  else void announce(written, plan.done);
}
