import { type BackOff, backOffMs } from '../../../../../common/model/backOff.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import { sleep } from '../../../../../common/ports/clock.ts';
import type { OperatorCallType } from '../../../../../common/schema/mesos/operatorCall.ts';
import { planCall, type WriteCall } from '../../../mesosAdmin/calls/planCall.ts';
import type { CallRefusal } from '../../../mesosAdmin/calls/types.ts';
import { atOnce } from '../../../runtime/inSlices.ts';
import type { RouteContext } from '../../context.ts';
import { applyWrites } from './applyWrites.ts';

/**
 * Performs a write call. Resolves with undefined on success, or with the reason for rejection.
 * Throws on unexpected errors.
 */
export type CallWriter = (
  call: WriteCall,
  principal: Principal,
) => Promise<CallRefusal | undefined>;

/**
 * Maximum number of attempts for a call whose plan is stale. Controllers update objects right after
 * a call changes them, so the next call may hit a conflict.
 */
const MAX_TRIES = 5;
const PAUSE: BackOff = { firstMs: 50, longestMs: 400 };

/**
 * Creates a writer that runs the write calls of all routes one at a time, because each call is
 * planned from the state that the previous call left.
 */
export function createCallWriter(context: RouteContext): CallWriter {
  let last: Promise<unknown> = Promise.resolve();
  return async (call, principal) => {
    const perform = async (): Promise<CallRefusal | undefined> => {
      const { cluster, kube, access, impersonate, onWritten } = context.operatorApi;
      const nowMs = context.clock.nowMs();
      // Not in slices: a task could start between two slices and use a volume that the call destroys.
      const view = atOnce(cluster());
      const plan = planCall(call, { view, principal: principal.name, nowMs });
      if (!plan.ok) return plan.refusal;
      const refusal = await applyWrites(plan.value, { kube, access, principal, impersonate });
      if (refusal === undefined)
        onWritten?.({ kind: call.kind, principal: principal.name, writes: plan.value });
      return refusal;
    };
    const performWithRetry = async (): Promise<CallRefusal | undefined> => {
      for (let tries = 1; ; tries += 1) {
        const refusal = await perform();
        if (refusal?.isStale !== true || tries === MAX_TRIES) return refusal;
        await sleep(context.clock, backOffMs(PAUSE, tries));
      }
    };
    const turn = last.then(performWithRetry);
    last = turn.catch(() => undefined);
    const refusal = await turn;
    context.log.info('operator call', {
      call: call.kind,
      principal: principal.name,
      outcome: refusal?.kind ?? 'done',
      ...(refusal === undefined ? {} : { reason: refusal.message }),
    });
    return refusal;
  };
}

/** Calls that return 202 Accepted, because they complete after the response is sent. */
const ACCEPTED: ReadonlySet<OperatorCallType> = new Set([
  'RESERVE_RESOURCES',
  'UNRESERVE_RESOURCES',
  'CREATE_VOLUMES',
  'DESTROY_VOLUMES',
  'GROW_VOLUME',
  'SHRINK_VOLUME',
]);

/** HTTP status of each refusal. */
const STATUS_OF = {
  badRequest: 400,
  forbidden: 403,
  notFound: 404,
  conflict: 409,
  notImplemented: 501,
  unavailable: 503,
} as const satisfies Record<CallRefusal['kind'], number>;

/** The HTTP status for the outcome of a call. */
export function statusOfWrite(kind: OperatorCallType, refusal: CallRefusal | undefined): number {
  if (refusal !== undefined) return STATUS_OF[refusal.kind];
  return ACCEPTED.has(kind) ? 202 : 200;
}
