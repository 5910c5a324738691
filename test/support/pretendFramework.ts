import type { Clock } from '../../common/ports/clock.ts';
import type { SchedulerEvent } from '../../common/schema/mesos/event.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { ALICE, callOf, launchOf, RecordingSink, taskInfo } from './frameworkHarness.ts';

export type Offer = NonNullable<
  Extract<SchedulerEvent, { type: 'OFFERS' }>['offers']['offers']
>[number];

/** A framework in simulated time. It launches equal tasks, declines the rest, and never suppresses. */
export class PretendFramework extends RecordingSink {
  /** The number of tasks that it has yet to launch. */
  wanted = 0;
  cpus = 1;
  /** The time that it takes to answer an offer. */
  answerMs = 10;
  /** The filters of its declines. */
  filters: { readonly refuse_seconds: number } | undefined;
  /** It declines the offers of agents with other names. */
  agents = /./;
  /** True while it answers no offer. */
  isSilent = false;
  /** True if it keeps the offers that it cannot use, instead of declining them. */
  keepsUnused = false;
  call: (body: object) => void = () => undefined;
  /** The ids of the tasks that it has launched. It never removes one. */
  protected readonly taskIds = new Set<string>();
  protected readonly capabilities = ['MULTI_ROLE', 'PARTITION_AWARE'];
  /** What a task needs beside its CPUs, and further fields of its TaskInfo. */
  protected otherResources: Record<string, number> = { mem: 64 };
  protected taskFields: object = {};
  protected isRevocable = false;
  protected name: string;
  readonly #clock: Clock;
  readonly #role: string;
  #streamId: string | undefined;
  protected id: { readonly value: string } | undefined;

  constructor(clock: Clock, role: string) {
    super();
    this.#clock = clock;
    this.#role = role;
    this.name = role;
  }

  /** Subscribes, with its former id if it has one, and forgets the events so far. */
  async subscribe(operator: Operator, more: object = {}): Promise<void> {
    const hub = operator.hub();
    const framework_info = {
      id: this.id,
      user: 'root',
      name: this.name,
      roles: [this.#role],
      failover_timeout: 3_600,
      capabilities: this.capabilities.map((type) => ({ type })),
    };
    const subscribe = { framework_info, ...more };
    const call = callOf({ type: 'SUBSCRIBE', framework_id: this.id, subscribe });
    const outcome = await hub?.subscribe(call as never, ALICE);
    if (outcome?.kind !== 'accepted')
      throw new Error(`the framework was not accepted: ${JSON.stringify(outcome)}`);
    const caller = { principal: ALICE.name, streamId: outcome.streamId };
    this.call = (body) =>
      void hub?.handleCall(callOf({ ...body, framework_id: this.id }) as never, caller);
    this.events.length = 0;
    this.state = 'open';
    this.#streamId = outcome.streamId;
    // Each subscription has its own connection, so the end of a former one leaves this one open.
    const isCurrent = () => this.#streamId === outcome.streamId;
    outcome.attach({
      send: (event) => this.send(event),
      end: () => isCurrent() && this.end(),
      cut: () => isCurrent() && this.cut(),
    });
  }

  override send(event: SchedulerEvent): void {
    super.send(event);
    if (event.type === 'SUBSCRIBED') this.id = event.subscribed.framework_id;
    if (event.type === 'OFFERS' && !this.isSilent)
      for (const offer of event.offers.offers ?? [])
        this.#clock.setTimer(this.answerMs, () => this.answer(offer));
    if (event.type !== 'UPDATE' || event.update.status.uuid === undefined) return;
    const { agent_id, task_id, uuid } = event.update.status;
    const acknowledge = { agent_id, task_id, uuid };
    this.#clock.setTimer(10, () => this.call({ type: 'ACKNOWLEDGE', acknowledge }));
  }

  protected answer({ id, agent_id, resources: offered }: Offer): void {
    // A task takes reserved resources first, and may need several parts of an offer.
    const parts = offered
      .filter((it) => 'scalar' in it)
      .filter(({ name, revocable }) => name !== 'cpus' || Boolean(revocable) === this.isRevocable)
      .toSorted((a, b) => (b.reservations?.length ?? 0) - (a.reservations?.length ?? 0))
      .map((part) => ({ part, left: part.scalar.value }));
    const partsOf = (name: string) => parts.filter(({ part }) => part.name === name);
    const needs = Object.entries({ cpus: this.cpus, ...this.otherResources });
    const fitting = needs.map(([name, value]) =>
      Math.floor(partsOf(name).reduce((total, { left }) => total + left, 0) / value),
    );
    const take = ([name, needed]: [string, number]) => {
      let lacking = needed;
      return partsOf(name).flatMap((source) => {
        const value = Math.min(lacking, source.left);
        source.left -= value;
        lacking -= value;
        return value > 0 ? { ...source.part, scalar: { value } } : [];
      });
    };
    const wanted = this.agents.test(agent_id.value) ? this.wanted : 0;
    const tasks = Array.from({ length: Math.min(wanted, ...fitting) }, () => {
      const taskId = `task-${this.taskIds.size}`;
      this.taskIds.add(taskId);
      return taskInfo(
        taskId,
        { ...this.taskFields, resources: needs.flatMap(take) },
        agent_id.value,
      );
    });
    this.wanted -= tasks.length;
    if (tasks.length > 0) this.call({ type: 'ACCEPT', accept: launchOf([id.value], tasks) });
    else if (!this.keepsUnused)
      this.call({ type: 'DECLINE', decline: { offer_ids: [id], filters: this.filters } });
  }
}
