import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { POOL_ATTRIBUTE } from '../../../common/model/pools.ts';
import type { SchedulerEvent } from '../../../common/schema/mesos/event.ts';
import { API_VERSION, FRAMEWORKS } from '../../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../../operator/src/manager/operator.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { ALICE } from '../../support/frameworkHarness.ts';
import { type Offer, PretendFramework } from '../../support/pretendFramework.ts';
import { JOB_ANNOTATION } from '../frameworkJobs.ts';
import { jobNameOf } from '../guests/guestJobs.ts';
import { buildJobSpec, buildPodTemplate, type JobPlan } from '../model/changes.ts';
import { type Amounts, readAmounts } from '../model/facts/amounts.ts';
import { isTerminal, podsIn } from '../podFacts.ts';
import type { Verdict } from '../swarm/judges/judge.ts';

type Plan = Partial<JobPlan> & Pick<JobPlan, 'role' | 'cpus'>;

const ENDED = /^TASK_(FINISHED|FAILED|KILLED|ERROR|LOST|DROPPED|GONE|UNKNOWN|UNREACHABLE)$/;
const RENEW_MS = 300_000;

/** Returns the groups of an offer constraint. An agent of the default pool lacks the attribute. */
function constraintsOf({ pools, nodeSelector = {} }: JobPlan): readonly object[] {
  const pairs = pools?.map((pool) => [POOL_ATTRIBUTE, pool]) ?? Object.entries(nodeSelector);
  if (pools?.includes('default')) pairs.push([POOL_ATTRIBUTE, '']);
  return pairs.map(([attribute_name, value]) => {
    const predicate = value ? { text_equals: { value } } : { not_exists: {} };
    return { attribute_constraints: [{ selector: { attribute_name }, predicate }] };
  });
}

/**
 * A framework that follows docs/guide/frameworks.md. It replaces the tasks that end, subscribes to
 * each new leader, asks about the tasks it has not heard of, and suppresses when it has enough.
 */
export class StoryFramework extends PretendFramework {
  readonly plan: JobPlan;
  /** The number of tasks that it wants to run. */
  instances = 0;
  /** Since when it has suppressed offers. */
  suppressedMs: number | undefined;
  /** When it last stopped waiting for a replacement, because the unreachable task returned. */
  withdrawnMs = -Infinity;
  readonly #api: FakeApiServer;
  readonly #namespace: string;
  readonly #ended = new Set<string>();
  /** The tasks whose state the current leader has reported. */
  readonly #reported = new Set<string>();
  readonly #killed = new Set<string>();
  readonly #offers = new Map<string, Offer>();
  /** A new leader repeats the updates whose acknowledgement was not stored. */
  readonly #finished = new Set<string>();
  #generation = 0;
  #requestedMs = -Infinity;
  #leader: Operator | undefined;
  #subscribingTo: Operator | undefined;

  constructor(api: FakeApiServer, given: Plan, namespace = 'tenants') {
    super(api.clock, given.role);
    const plan = { name: 'framework', instances: 0, ...given };
    const { name, cpus, gpus, memGi = 1 / 16, tier = 'preemptible' } = plan;
    [this.#api, this.plan, this.name, this.cpus] = [api, plan, name, cpus];
    this.#namespace = namespace;
    this.answerMs = plan.framework?.answerMs ?? this.answerMs;
    this.isRevocable = tier === 'revocable';
    this.otherResources = { mem: 1024 * memGi, ...(gpus && { gpus }) };
    this.taskFields = { labels: { labels: [{ key: LABEL.template, value: 'main' }] } };
    this.capabilities.push('GPU_RESOURCES', 'RESERVATION_REFINEMENT');
    if (this.isRevocable) this.capabilities.push('REVOCABLE_RESOURCES');
    const spec = {
      principal: ALICE.name,
      ...(!this.isRevocable && !plan.framework?.omitsTier && { tier }),
      ...(plan.framework?.statesSize && {
        taskSize: {
          cpus: String(plan.framework.statedCpus ?? cpus),
          mem: `${1024 * memGi}Mi`,
          ...(gpus && { gpus }),
        },
      }),
      templates: [
        {
          name: 'main',
          podTemplate: buildPodTemplate(plan),
          // No REQUEST names the template, so only the default one tells where a task can run.
          ...(plan.framework?.sendsNoRequest && { default: true }),
        },
      ],
    };
    const metadata = this.#want(plan.instances);
    const object = { apiVersion: API_VERSION, kind: FRAMEWORKS.kind, metadata, spec };
    api.create(FRAMEWORKS, object, { by: 'user' });
  }

  scale(instances: number): void {
    const metadata = this.#want(instances);
    this.#api.patch(FRAMEWORKS, metadata, 'merge', { metadata }, { by: 'user' });
  }

  /** Finds the tasks that have no live Pod, although the framework was never told of their end. */
  judgeUpdates(): readonly Verdict[] {
    const live = podsIn(this.#api)
      .filter((pod) => !isTerminal(pod) && jobNameOf(pod) === this.name)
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
  poll(operator: Operator | undefined, alive?: readonly Operator[]): void {
    // A killed operator never answers, but its connection breaks.
    if (alive?.every((other) => other !== this.#subscribingTo)) this.#subscribingTo = undefined;
    if (operator?.hub() === undefined || this.#subscribingTo) return;
    if (operator !== this.#leader || this.state !== 'open') return this.#connect(operator);
    const unknown = [...this.taskIds].filter(
      (id) => !this.#ended.has(id) && !this.#reported.has(id),
    );
    const tasks = unknown.map((value) => ({ task_id: { value } }));
    if (tasks.length > 0) this.call({ type: 'RECONCILE', reconcile: { tasks } });
    for (const value of this.#killed)
      if (!this.#ended.has(value)) this.call({ type: 'KILL', kill: { task_id: { value } } });
    if (this.#api.clock.nowMs() > this.#requestedMs + RENEW_MS) this.#request();
    const hasEnough = this.wanted === 0;
    if (hasEnough === (this.suppressedMs !== undefined)) return;
    this.suppressedMs = hasEnough ? this.#api.clock.monotonicMs() : undefined;
    this.call({ type: hasEnough ? 'SUPPRESS' : 'REVIVE' });
  }

  override send(event: SchedulerEvent): void {
    super.send(event);
    if (event.type === 'SUBSCRIBED') this.#offers.clear();
    if (event.type === 'RESCIND') this.#offers.delete(event.rescind.offer_id.value);
    if (event.type === 'OFFERS')
      for (const offer of event.offers.offers ?? []) this.#offers.set(offer.id.value, offer);
    if (event.type !== 'UPDATE') return;
    const { task_id, state } = event.update.status;
    this.#reported.add(task_id.value);
    // A task that returns with its node may have been replaced.
    if (
      state === 'TASK_RUNNING' &&
      !this.#finished.has(task_id.value) &&
      this.#ended.delete(task_id.value)
    ) {
      if (this.wanted > 0) this.withdrawnMs = this.#api.clock.monotonicMs();
      this.#recount();
    }
    if (!ENDED.test(state) || this.#ended.has(task_id.value)) return;
    this.#ended.add(task_id.value);
    if (state === 'TASK_FINISHED' && this.plan.isAdhoc) this.#finished.add(task_id.value);
    this.#recount();
  }

  hasKilled(taskId = ''): boolean {
    return this.#killed.has(taskId);
  }

  /** Returns the parts of its unanswered offers on a node, without lent resources. */
  offeredOn(node: string): readonly { amounts: Amounts; isReserved: boolean }[] {
    return [...this.#offers.values()]
      .flatMap(({ hostname, resources }) => (hostname === node ? resources : []))
      .filter((part) => 'scalar' in part)
      .filter(({ revocable }) => !revocable)
      .map(({ name, scalar: { value }, reservations = [] }) => ({
        amounts: readAmounts({ [name]: name === 'mem' ? `${value}Mi` : value }),
        isReserved: reservations.length > 0,
      }));
  }

  protected override answer(offer: Offer): void {
    if (this.#offers.delete(offer.id.value)) super.answer(offer);
  }

  /** Returns the metadata that tell the judges of the new number. */
  #want(instances: number) {
    this.instances = instances;
    this.#recount();
    const { name, isAdhoc, framework = {} } = this.plan;
    const spec = { ...buildJobSpec(this.plan), instances, movable: false };
    const kind = isAdhoc ? 'AdhocJob' : 'ServiceJob';
    const job = JSON.stringify({ kind, generation: ++this.#generation, framework, spec });
    return { name, namespace: this.#namespace, annotations: { [JOB_ANNOTATION]: job } };
  }

  #recount(): void {
    const live = [...this.taskIds].filter((id) => !this.#ended.has(id));
    const left = Math.max(0, this.instances - this.#finished.size);
    for (const id of live.slice(left)) this.#killed.add(id);
    this.wanted = Math.max(0, left - live.length);
    this.#requestedMs = -Infinity;
  }

  #request(): void {
    if (this.plan.framework?.sendsNoRequest) return;
    this.#requestedMs = this.#api.clock.nowMs();
    const amounts = Object.entries({ cpus: this.cpus, ...this.otherResources });
    const resources = amounts.map(([name, value]): object => {
      const revocable = name === 'cpus' && this.isRevocable ? {} : undefined;
      return { name, type: 'SCALAR', scalar: { value }, revocable };
    });
    resources.push({ name: LABEL.template, type: 'SET', set: { item: ['main'] } });
    const requests = Array.from({ length: this.wanted }, () => ({ resources }));
    this.call({ type: 'REQUEST', request: { requests } });
  }

  #connect(operator: Operator): void {
    const connected = (): void => {
      this.#leader = operator;
      this.suppressedMs = undefined;
      this.#reported.clear();
      this.#request();
    };
    const groups = constraintsOf(this.plan);
    const role_constraints = groups.length > 0 ? { [this.plan.role]: { groups } } : {};
    this.#subscribingTo = operator;
    // A subscription fails if its write does. The next poll tries again.
    void this.subscribe(operator, { offer_constraints: { role_constraints } })
      .then(connected, () => undefined)
      .finally(() => {
        if (this.#subscribingTo === operator) this.#subscribingTo = undefined;
      });
  }
}
