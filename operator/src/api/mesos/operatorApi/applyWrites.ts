import type { AccessQuestion, AccessReviewer } from '../../../../../common/access/accessReview.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import {
  isKubeError,
  type KubeApi,
  type KubeErrorCode,
  type WriteOptions,
} from '../../../../../common/ports/kubeApi.ts';
import { OperatorError } from '../../../../../common/system/errors.ts';
import type { CallRefusal, PlannedWrite } from '../../../mesosAdmin/calls/types.ts';

export interface Writer {
  readonly kube: KubeApi;
  readonly access: AccessReviewer;
  readonly principal: Principal;
  /** Write as the caller instead of as the operator. */
  readonly impersonate: boolean;
}

/**
 * Applies a call's writes if the caller could make all of them with kubectl. Checks all permissions
 * first, then dry-runs all writes, and then applies them.
 * Output: undefined if everything was written, otherwise the reason for the failure.
 */
export async function applyWrites(
  writes: readonly PlannedWrite[],
  writer: Writer,
): Promise<CallRefusal | undefined> {
  for (const write of writes) {
    const verdict = await writer.access.may(writer.principal, questionOf(write));
    if (verdict.kind === 'denied')
      return { kind: 'forbidden', message: `Missing: ${missingText(write, verdict.missing)}` };
    if (verdict.kind === 'unavailable') return { kind: 'unavailable', message: verdict.message };
  }
  const { name, groups } = writer.principal;
  const options: WriteOptions = writer.impersonate ? { impersonate: { user: name, groups } } : {};
  for (const dryRun of [true, false]) {
    let done = 0;
    for (const write of writes) {
      try {
        await send(writer.kube, write, { ...options, dryRun });
        done += 1;
      } catch (error) {
        return refusalOf(error, write, dryRun ? 0 : done);
      }
    }
  }
  return undefined;
}

/**
 * Describes the missing permission. For the deletion of a namespaced object, the text omits the
 * object's name and namespace, because the caller may not be allowed to see them.
 */
const missingText = (write: PlannedWrite, missing: string): string =>
  write.verb === 'delete' && write.namespace !== undefined
    ? `delete ${write.ref.plural}.${write.ref.group} in the namespace of this ${write.ref.kind}`
    : missing;

function questionOf(write: PlannedWrite): AccessQuestion {
  const { verb, ref } = write;
  const what = { group: ref.group, resource: ref.plural, verb };
  if (write.verb === 'create') return what;
  const named = { ...what, name: write.name };
  return write.verb === 'delete' && write.namespace !== undefined
    ? { ...named, namespace: write.namespace }
    : named;
}

async function send(kube: KubeApi, write: PlannedWrite, options: WriteOptions): Promise<void> {
  switch (write.verb) {
    case 'create':
      await kube.create(write.ref, write.object, options);
      return;
    case 'patch':
      await kube.patch(write.ref, { name: write.name }, 'merge', write.patch, options);
      return;
    case 'delete': {
      const { name, namespace } = write;
      await kube.delete(
        write.ref,
        { name, ...(namespace === undefined ? {} : { namespace }) },
        options,
      );
    }
  }
}

const REFUSALS = {
  badRequest: 'badRequest',
  invalid: 'badRequest',
  unauthorized: 'unavailable',
  forbidden: 'forbidden',
  // Another writer changed the object at the same time.
  notFound: 'conflict',
  alreadyExists: 'conflict',
  conflict: 'conflict',
  gone: 'conflict',
  tooManyRequests: 'unavailable',
  undecided: 'unavailable',
  quotaExceeded: 'forbidden',
  disruptionForbidden: 'unavailable',
  unavailable: 'unavailable',
  unknownOutcome: 'unavailable',
} as const satisfies Record<KubeErrorCode, CallRefusal['kind']>;

function refusalOf(error: unknown, write: PlannedWrite, done: number): CallRefusal {
  const name = write.verb === 'create' ? write.object.metadata.name : write.name;
  const before =
    done === 0 ? '' : ` (${done} change(s) of this call were applied before the error)`;
  const what = `${write.verb} ${write.ref.kind} ${name}${before}`;
  if (isKubeError(error)) {
    const refusal = { kind: REFUSALS[error.code], message: `${what}: ${error.message}` };
    return error.code === 'conflict' && done === 0 ? { ...refusal, isStale: true } : refusal;
  }
  if (!(error instanceof OperatorError)) throw error;
  const why =
    error.code === 'notLeader'
      ? 'not sent, because this operator no longer leads; retry later'
      : error.message;
  return { kind: 'unavailable', message: `${what}: ${why}` };
}
