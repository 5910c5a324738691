import { frameworkId } from '../../common/model/ids.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { RelayCommand, RelayReply } from '../../common/schema/http/executorRelay.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { WireResource } from '../../common/schema/mesos/resource.ts';
import { timestamp } from '../../sandbox/fakeApi/objectRules.ts';
import type { FakeClock } from './fakeClock.ts';
import { FrameworkHarness, launchOf, type Subscription, taskInfo } from './frameworkHarness.ts';
import type { HandOffer } from './handScheduling.ts';

export const EXECUTOR_PEER = '10.1.0.5';
export const EXECUTOR = {
  type: 'CUSTOM',
  executor_id: { value: 'Exec_1' },
  command: { value: './executor' },
  resources: [
    { name: 'cpus', type: 'SCALAR', scalar: { value: 0.1 } },
    { name: 'mem', type: 'SCALAR', scalar: { value: 64 } },
  ],
};

/** Builds a TaskInfo for `EXECUTOR`, or for the executor given in `more`. */
export const inExecutor = (
  id: string,
  more: object = {},
): { readonly [field: string]: unknown } => {
  const { command: _command, ...info } = taskInfo(id);
  return { ...info, executor: EXECUTOR, ...more };
};

export const uuidOf = (count: number): string => Buffer.alloc(16, count).toString('base64');
export const statusOf = (task: string, state: string, count: number): object => ({
  status: {
    task_id: { value: task },
    state,
    uuid: uuidOf(count),
    source: 'SOURCE_EXECUTOR',
    executor_id: { value: 'Exec_1' },
    message: 'as it says',
  },
});

const OFFERED: HandOffer = { resources: { cpus: 4000, mem: 2 ** 30 } };

/**
 * A framework and its custom executor on a fake API server. The test acts as the agent and the
 * executor.
 */
export class ExecutorHarness {
  readonly clock: FakeClock;
  readonly world: FrameworkHarness;
  who: Subscription;
  /** Events that the agent received on its current link. */
  commands: RelayCommand[] = [];
  closeLink: () => void = () => undefined;

  private constructor(clock: FakeClock, world: FrameworkHarness, who: Subscription) {
    this.clock = clock;
    this.world = world;
    this.who = who;
    this.link();
  }

  static async start(
    clock: FakeClock,
    config: ConstructorParameters<typeof FrameworkHarness>[1] = {},
    prepare: (world: FrameworkHarness) => void = () => undefined,
    info: { readonly [field: string]: unknown } = {},
  ): Promise<ExecutorHarness> {
    const world = new FrameworkHarness(clock, config);
    prepare(world);
    return new ExecutorHarness(
      clock,
      world,
      await world.subscribe({ failover_timeout: 600, ...info }),
    );
  }

  link(executors: { pod: string; launched: string[] }[] = []): void {
    const commands: RelayCommand[] = [];
    this.commands = commands;
    const hello = { node: 'node-1', endpoint: '192.0.2.1:5051', executors };
    this.closeLink = this.world.hub.openExecutorLink(hello, {
      send: (command) => commands.push(command),
      end: () => undefined,
    });
  }

  /**
   * Simulates an operator crash and restart. The framework then resubscribes and the agent
   * reconnects.
   */
  async restart(): Promise<void> {
    this.world.restart();
    this.who = await this.world.subscribe({ id: { value: this.who.id }, failover_timeout: 600 });
    this.link(this.world.pods().map((pod) => ({ pod: pod.metadata.uid ?? '', launched: [] })));
    await this.clock.settle();
  }

  launch(...tasks: readonly unknown[]): Promise<void> {
    return this.launchOn(OFFERED, ...tasks);
  }

  async launchOn(offered: HandOffer, ...tasks: readonly unknown[]): Promise<void> {
    const offer = this.world.scheduling.offer(frameworkId(this.who.id), offered);
    this.world.call(this.who, 'ACCEPT', launchOf([offer.id], tasks));
    await this.clock.settle();
  }

  /** Makes an offer, declines it, and returns the named resource from it. */
  offered(name: string): unknown {
    const { id } = this.world.scheduling.offer(frameworkId(this.who.id), OFFERED);
    const event = this.who.sink.events.at(-1);
    this.world.call(this.who, 'DECLINE', { offer_ids: [{ value: id }] });
    const listed: readonly Pick<WireResource, 'name'>[] =
      event?.type === 'OFFERS' ? (event.offers.offers[0]?.resources ?? []) : [];
    return listed.find((resource) => resource.name === name);
  }

  pod(): Pod {
    const [pod] = this.world.pods();
    if (pod === undefined) throw new Error('no Pod of an executor');
    return pod;
  }

  report(phase: 'Running' | 'Succeeded' | 'Failed', state: object, more: object = {}): void {
    const status = {
      phase,
      podIP: EXECUTOR_PEER,
      containerStatuses: [{ name: 'task', state }],
      ...more,
    };
    const pod = { ...this.pod(), status } as KubeObject;
    this.world.api.update(PODS, pod, { subresource: 'status' });
  }

  run(): void {
    this.report('Running', { running: { startedAt: this.#now() } });
  }

  exit(exitCode: number): void {
    this.report(exitCode === 0 ? 'Succeeded' : 'Failed', {
      terminated: { exitCode, startedAt: this.#now(), finishedAt: this.#now() },
    });
  }

  async call(body: object, caller: { peer?: string; token?: string } = {}): Promise<RelayReply> {
    const { peer = EXECUTOR_PEER, ...token } = caller;
    const ids = { framework_id: { value: this.who.id }, executor_id: { value: 'Exec_1' } };
    const call = { ...ids, ...body };
    const reply = this.world.hub.handleExecutorCall({ node: 'node-1', peer, ...token, call });
    await this.clock.settle();
    return await reply;
  }

  subscribe(tasks: object[] = [], updates: object[] = []): Promise<RelayReply> {
    const subscribe = { unacknowledged_tasks: tasks, unacknowledged_updates: updates };
    return this.call({ type: 'SUBSCRIBE', subscribe });
  }

  update(task: string, state: string, count: number): Promise<RelayReply> {
    return this.call({ type: 'UPDATE', update: statusOf(task, state, count) });
  }

  /** Returns the states and reasons that the framework received for this task. */
  statesOf(task: string): string[] {
    return this.who.sink
      .updates(task)
      .map(({ state, reason }) => (reason === undefined ? state : `${state} ${reason}`));
  }

  async acknowledgeAll(): Promise<void> {
    for (const status of this.who.sink.updates()) this.world.acknowledge(this.who, status);
    await this.clock.settle();
  }

  #now(): string {
    return timestamp(this.clock.nowMs());
  }
}
