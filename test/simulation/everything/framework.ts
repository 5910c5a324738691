import { ANNOTATION } from '../../../common/model/labels.ts';
import type { SchedulerEvent } from '../../../common/schema/mesos/event.ts';
import { FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../../operator/src/manager/operator.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { isTerminal, podsIn } from '../podFacts.ts';
import type { Verdict } from '../swarm/judges/judge.ts';
import type { FrameworkPlan } from '../swarm/story.ts';

const ENDED = /^TASK_(FINISHED|FAILED|KILLED|ERROR|LOST|DROPPED|GONE|UNKNOWN|UNREACHABLE)$/;

/**
 * A framework that follows docs/guide/frameworks.md. It replaces the tasks that end, subscribes to
 * each new leader, asks about the tasks it has not heard of, and suppresses when it has enough.
 */
export class StoryFramework extends PretendFramework {
  readonly plan: FrameworkPlan;
  /** The number of tasks that it wants to run. */
  instances = 0;
  /** Since when it has suppressed offers. */
  suppressedMs: number | undefined;
  readonly #api: FakeApiServer;
  readonly #ended = new Set<string>();
  /** The tasks whose state the current leader has reported. */
  readonly #reported = new Set<string>();
  #leader: Operator | undefined;
  #isSubscribing = false;

  constructor(api: FakeApiServer, plan: FrameworkPlan) {
    super(api.clock, plan.role);
    this.#api = api;
    this.plan = plan;
    this.cpus = plan.cpus;
    this.capabilities.push('GPU_RESOURCES', 'RESERVATION_REFINEMENT');
  }

  /** The name of its Framework object, once it has subscribed. */
  get objectName(): string | undefined {
    return this.id?.value;
  }

  addTasks(count: number): void {
    this.instances += count;
    this.wanted += count;
  }

  /** Finds the tasks that have no live Pod, although the framework was never told of their end. */
  judgeUpdates(): readonly Verdict[] {
    const live = podsIn(this.#api)
      .filter((pod) => !isTerminal(pod))
      .map(({ metadata }) => metadata.annotations?.[ANNOTATION.taskId]);
    return Array.from(this.taskIds, (id) => ({
      subject: id,
      fault:
        !this.#ended.has(id) &&
        !live.includes(id) &&
        'a framework is not told that its task has ended',
    }));
  }

  /** Takes the framework's next action. The story calls this every second. */
  poll(operator: Operator | undefined): void {
    if (operator?.hub() === undefined || this.#isSubscribing) return;
    if (operator !== this.#leader || this.state !== 'open') return this.#connect(operator);
    const unknown = [...this.taskIds].filter(
      (id) => !this.#ended.has(id) && !this.#reported.has(id),
    );
    const tasks = unknown.map((value) => ({ task_id: { value } }));
    if (tasks.length > 0) this.call({ type: 'RECONCILE', reconcile: { tasks } });
    const hasEnough = this.wanted === 0;
    if (hasEnough === (this.suppressedMs !== undefined)) return;
    this.suppressedMs = hasEnough ? this.#api.clock.monotonicMs() : undefined;
    this.call({ type: hasEnough ? 'SUPPRESS' : 'REVIVE' });
  }

  override send(event: SchedulerEvent): void {
    super.send(event);
    if (event.type !== 'UPDATE') return;
    const { task_id, state } = event.update.status;
    this.#reported.add(task_id.value);
    if (!ENDED.test(state) || this.#ended.has(task_id.value)) return;
    this.#ended.add(task_id.value);
    this.wanted += 1;
  }

  #connect(operator: Operator): void {
    const connected = (): void => {
      this.#leader = operator;
      this.suppressedMs = undefined;
      this.#reported.clear();
      const patch = { spec: { tier: this.plan.tier } };
      for (const { metadata } of this.#api.all(FRAMEWORKS))
        this.#api.patch(FRAMEWORKS, metadata, 'merge', patch, { by: 'user' });
    };
    this.#isSubscribing = true;
    // A subscription fails if its write does. The next poll tries again.
    void this.subscribe(operator)
      .then(connected, () => undefined)
      .finally(() => {
        this.#isSubscribing = false;
      });
  }
}
