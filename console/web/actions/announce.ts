import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { ReportingKind } from '../../../common/model/progressReasons.ts';
import { refusalOf } from '../../../common/model/refusalOf.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { ApiError, callKube } from '../data/api.ts';
import { reloadObjects } from '../data/kube.ts';
import { closeToast, showToast } from './showToast.ts';
import type { Written } from './writeChange.ts';

const POLL_MS = 400;
const WAIT_MS = 10_000;

/**
 * Waits for the operator's answer to a write. Returns nothing if it has accepted the write, and
 * otherwise what to tell the user.
 */
export async function objectionTo({ path, before, after }: Written): Promise<string | undefined> {
  const { name, uid, generation = 0 } = (after ?? before)?.metadata ?? {};
  // The operator reports on specs only, and on no object but its own.
  if (uid === undefined || (after && before?.metadata.generation === generation)) return undefined;
  for (const untilMs = Date.now() + WAIT_MS; Date.now() < untilMs; ) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    const now = await callKube<ServiceJobObject>(path).catch((error: ApiError) => error);
    if (now instanceof ApiError && now.status !== 404) continue;
    if (now instanceof ApiError || now.metadata.uid !== uid) return after && `${name} is gone`;
    if (after === undefined || (now.status?.observedGeneration ?? 0) < generation) continue;
    const refusal = refusalOf(now.kind as ReportingKind, now.status?.conditions);
    return refusal && `${name} is saved, but the operator has not accepted it: ${refusal}`;
  }
  return after === undefined
    ? `${name} is marked for deletion, but is not gone yet`
    : `${name} is saved, but the operator has not answered yet; it may be busy or down`;
}

/**
 * Says `done` once the operator has accepted a write, and else what has become of it. `undo` is
 * offered for 30 seconds.
 */
export async function announce(written: Written, done: string, undo?: () => Promise<void>) {
  reloadObjects();
  const waiting = showToast('Waiting for the operator …');
  const objection = await objectionTo(written);
  closeToast(waiting);
  reloadObjects();
  const failed = (error: unknown): void => void showToast(`Not undone: ${errorMessage(error)}`);
  showToast(objection ?? done, undo && (() => undo().catch(failed)));
}
