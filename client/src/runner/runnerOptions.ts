import type { SchedulerHandlers } from '../eventHandling.ts';
import type { SchedulerClientOptions } from '../schedulerClient.ts';
import type { FrameworkInfo } from '../wire.ts';
import { checkFields, type Fields } from './checkFields.ts';
import type { Agent, TaskUpdate } from './taskSpec.ts';

/** Handlers are called one at a time, and a returned promise is awaited. */
export interface TaskRunnerOptions
  extends Omit<
      SchedulerClientOptions,
      'framework' | 'handlers' | 'knownTasks' | 'suppressedRoles' | 'resubscribesSuppressed'
    >,
    Pick<SchedulerHandlers, 'onSubscribed' | 'onDisconnected' | 'onInverseOffers' | 'onFault'> {
  /** Defaults: the user `nobody`, the role `*`, and a failover time-out of a week. */
  readonly framework: Pick<FrameworkInfo, 'name'> & Partial<Omit<FrameworkInfo, 'roles'>>;
  /**
   * An attempt has ended, and its id is no longer wanted. The end is acknowledged when this handler
   * returns. It is repeated if the handler throws, and may be repeated after a restart.
   */
  onEnd(end: TaskUpdate): unknown;
  /** Reports each status update, also of launches that did not start. */
  onUpdate?(update: TaskUpdate): unknown;
  onLaunch?(ids: readonly string[], agent: Agent): unknown;
  /** Called before an offer is matched. With this handler, offers also come while nothing waits. */
  onOffer?(agent: Agent): unknown;
}

const OPTIONS: Fields<TaskRunnerOptions> = {
  url: 'string',
  framework: 'object',
  credentials: 'object?',
  idStore: 'object?',
  offerConstraints: 'object?',
  codec: 'object?',
  clock: 'object?',
  random: 'function?',
  onEnd: 'function',
  onUpdate: 'function?',
  onLaunch: 'function?',
  onOffer: 'function?',
  onSubscribed: 'function?',
  onDisconnected: 'function?',
  onInverseOffers: 'function?',
  onFault: 'function?',
};

const FRAMEWORK: Fields<TaskRunnerOptions['framework']> = {
  name: 'string',
  role: 'string?',
  user: 'string?',
  failover_timeout: 'number?',
  checkpoint: 'boolean?',
  capabilities: 'array?',
  hostname: 'string?',
  principal: 'string?',
  webui_url: 'string?',
  labels: 'object?',
  offer_filters: 'object?',
};

export function checkOptions(options: TaskRunnerOptions): void {
  checkFields('TaskRunner', options, OPTIONS);
  checkFields('framework', options.framework, FRAMEWORK);
}
