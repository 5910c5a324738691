import { DELETION_NOTICE } from '../../../common/model/deletionNotice.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { CHANGE_CAUSE } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { callKube } from '../data/api.ts';
import { unchanged, writeBesideStatus } from './besideStatus.ts';
import type { Plan, Write } from './plan.ts';
import { showToast } from './showToast.ts';
import { dated, signed } from './signed.ts';
import { causeOf } from './writes.ts';

const MERGE = 'application/merge-patch+json';

export const CHANGED_SINCE = 'somebody else has changed this object; review it, then try again';

/**
 * Reports a change and offers to undo it for 30 seconds. `back` performs the undo, and throws if
 * that is no longer possible.
 */
export function showDone(
  done: string,
  back: () => Promise<unknown>,
  undone = `the change “${done}” is reverted`,
): void {
  showToast(done, async () => {
    try {
      await back();
      showToast(`Undone: ${undone}`);
    } catch (error) {
      showToast(`Not undone: ${errorMessage(error)}`);
    }
  });
}

export const send = ({ method, path, body }: Write): Promise<KubeObject> =>
  method === 'DELETE'
    ? announceDeletion(path).then(() => callKube(path, { method, body }))
    : callKube(signed(path), {
        method,
        body: dated(body, Date.now()),
        ...(method === 'PATCH' ? { contentType: MERGE } : {}),
      });

/** Lets the journal name the user who deletes. A user who may not patch can still delete. */
async function announceDeletion(path: string): Promise<void> {
  if (!path.includes('apis/mezzo.dev/')) return;
  const body = { metadata: { annotations: { [DELETION_NOTICE]: new Date().toISOString() } } };
  await send({ method: 'PATCH', path, body }).catch(() => undefined);
}

function revertPatch(path: string, patch: object, found: KubeObject): Promise<KubeObject> {
  const { resourceVersion } = found.metadata;
  // Clear the change cause, because it describes the original change and not the undo.
  const annotations = causeOf(found) === undefined ? {} : { annotations: { [CHANGE_CAUSE]: null } };
  const body = { ...patch, metadata: { resourceVersion, ...annotations } };
  return send({ method: 'PATCH', path, body });
}

async function undo(
  { undo: way, object: path }: Plan,
  generation: number | undefined,
): Promise<void> {
  const expected = { path, generation, ifChanged: CHANGED_SINCE };
  if (way.kind === 'patch')
    await writeBesideStatus(expected, (found) => revertPatch(path, way.patch, found));
  if (way.kind !== 'delete') return;
  await unchanged(expected);
  await send({ method: 'DELETE', path });
}

/**
 * Executes a plan and offers to undo it for 30 seconds. Errors: `ApiError`, in which case nothing
 * was changed.
 */
export async function perform(plan: Plan): Promise<void> {
  await send(plan.write);
  if (plan.undo.kind === 'none') {
    showToast(plan.done);
    return;
  }
  const generation = await callKube(plan.object)
    .then(({ metadata }) => metadata.generation)
    .catch(() => undefined);
  showDone(plan.done, () => undo(plan, generation), plan.undone);
}
