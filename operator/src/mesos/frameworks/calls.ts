import type { FrameworkId } from '../../../../common/model/ids.ts';
import { frameworkId } from '../../../../common/model/ids.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import type { Call } from '../../../../common/schema/mesos/call.ts';
import { amountsFromMesos } from '../../../../common/schema/mesos/resource.ts';
import type { RequestedTask } from '../../scheduler/frameworks/needs.ts';
import type { OfferCalls } from './accept/offerCalls.ts';
import type { OperationCalls } from './accept/operationCalls.ts';
import type { Executors } from './executor/executors.ts';
import { chargedRole } from './registration/inheritedRole.ts';
import type { Lifecycle } from './registration/lifecycle.ts';
import type { Registry } from './registration/registry.ts';
import type { TaskCalls } from './status/taskCalls.ts';
import type { ActingCall, FrameworkHubOptions } from './types.ts';

/** The caller of a call other than SUBSCRIBE, and the stream id it sent. */
export interface Caller {
  readonly principal: string;
  readonly streamId: string | undefined;
}

export type CallOutcome =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'badRequest'; readonly message: string }
  | { readonly kind: 'forbidden'; readonly message: string }
  | { readonly kind: 'notImplemented'; readonly message: string };

/** A call that is answered immediately: all except SUBSCRIBE and UPDATE_FRAMEWORK. */
export type PlainCall = Exclude<Call, { readonly kind: 'SUBSCRIBE' | 'UPDATE_FRAMEWORK' }>;

export interface CallsOptions
  extends Pick<FrameworkHubOptions, 'counts' | 'log' | 'onAction' | 'onRequest'> {
  readonly registry: Pick<Registry, 'live'>;
  readonly lifecycle: Pick<Lifecycle, 'complete'>;
  readonly executors: Pick<Executors, 'message'>;
  readonly offers: OfferCalls;
  readonly tasks: TaskCalls;
  readonly operations: OperationCalls;
}

const ACCEPTED: CallOutcome = { kind: 'accepted' };

const isAction = (call: Call): call is ActingCall =>
  call.kind === 'KILL' || call.kind === 'SHUTDOWN' || call.kind === 'TEARDOWN';

/** Returns the entries of a REQUEST. As in Mesos, none is refused; an unreadable one is empty. */
const requestedTasks = (
  { requests }: Extract<PlainCall, { readonly kind: 'REQUEST' }>['body'],
  charged: (role: string) => string,
): readonly RequestedTask[] =>
  requests.map(({ agent_id, resources }) => {
    const amounts = amountsFromMesos(resources.filter(({ type }) => type === 'SCALAR'));
    const template = resources.find(({ name }) => name === LABEL.template);
    const role = resources[0]?.allocation_info?.role;
    return {
      role: role && charged(role),
      resources: amounts.ok ? amounts.value.resources : {},
      revocable: amounts.ok ? amounts.value.revocable : {},
      agent: agent_id?.value,
      template: template?.type === 'SET' ? template.set?.item[0] : undefined,
    };
  });

/** Checks the caller and dispatches the call. */
export class Calls {
  readonly #options: CallsOptions;

  constructor(options: CallsOptions) {
    this.#options = options;
  }

  handle(call: PlainCall, caller: Caller): CallOutcome {
    const id = frameworkId(call.frameworkId);
    const fault = this.callerFault(id, caller);
    if (fault !== undefined) return fault;
    this.#options.counts?.call(call);
    if (call.kind === 'UNKNOWN')
      return { kind: 'notImplemented', message: `${call.kind} calls are not supported` };
    const framework = this.#options.registry.live(id);
    if (framework !== undefined && isAction(call))
      this.#options.onAction?.(framework, { kind: 'call', call });
    this.#dispatch(call, id);
    return ACCEPTED;
  }

  /**
   * Validates the caller.
   * Source: Mesos `src/master/http.cpp`, `Master::Http::scheduler`, which runs these checks in this
   * order.
   */
  callerFault(id: FrameworkId, caller: Caller): CallOutcome | undefined {
    const registration = this.#options.registry.live(id);
    if (registration === undefined)
      return { kind: 'badRequest', message: 'Framework cannot be found' };
    if (registration.profile.principal !== caller.principal) {
      const message = `Authenticated principal '${caller.principal}' does not match the framework's principal`;
      return { kind: 'badRequest', message };
    }
    if (registration.presence.kind !== 'connected')
      return { kind: 'forbidden', message: 'Framework is not subscribed' };
    if (caller.streamId === undefined)
      return {
        kind: 'badRequest',
        message: "All non-subscribe calls should include the 'Mesos-Stream-Id' header",
      };
    if (caller.streamId !== registration.presence.session.streamId)
      return {
        kind: 'badRequest',
        message: "The 'Mesos-Stream-Id' of this call does not match the framework's current stream",
      };
    return undefined;
  }

  #dispatch(call: Exclude<PlainCall, { readonly kind: 'UNKNOWN' }>, id: FrameworkId): void {
    const { lifecycle, log, offers, operations, registry, tasks } = this.#options;
    switch (call.kind) {
      case 'TEARDOWN':
        log.info('framework torn down', { framework: id });
        return lifecycle.complete(id, undefined);
      case 'ACCEPT':
        return offers.accept(id, call.body);
      case 'DECLINE':
        return offers.decline(id, call.body);
      case 'REVIVE':
        return offers.revive(id, call.body.roles);
      case 'SUPPRESS':
        return offers.suppress(id, call.body.roles);
      case 'ACCEPT_INVERSE_OFFERS':
        return offers.answerInverseOffers(id, call.body, 'accepted');
      case 'DECLINE_INVERSE_OFFERS':
        return offers.answerInverseOffers(id, call.body, 'declined');
      case 'KILL':
        return tasks.kill(id, call.body);
      case 'ACKNOWLEDGE':
        return tasks.acknowledge(id, call.body);
      case 'RECONCILE':
        return tasks.reconcile(id, call.body.tasks);
      case 'SHUTDOWN':
        return tasks.shutdown(id, call.body);
      case 'MESSAGE':
        return this.#forwardMessage(id, call.body);
      case 'ACKNOWLEDGE_OPERATION_STATUS':
        return operations.acknowledge(id, call.body);
      case 'RECONCILE_OPERATIONS':
        return operations.reconcile(id, call.body.operations);
      case 'REQUEST':
        return offers.afterAccepts(id, () =>
          this.#options.onRequest?.(
            id,
            requestedTasks(call.body, (role) => chargedRole(registry.live(id) ?? {}, role)),
          ),
        );
    }
  }

  #forwardMessage(
    framework: FrameworkId,
    { agent_id, executor_id, data }: Extract<PlainCall, { readonly kind: 'MESSAGE' }>['body'],
  ): void {
    const { counts, executors } = this.#options;
    const to = { framework, agent: agent_id.value, executor: executor_id.value };
    const isThere = executors.message({ ...to, data });
    counts?.judged('framework_to_executor_messages', isThere);
  }
}
