import { beforeEach, expect, jest, test } from '@jest/globals';
import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import { agentId, rolePath } from '../../../common/model/ids.ts';
import type { TaskGroup, Tier } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { lazy } from '../../../common/model/memo.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import {
  EventList,
  ended,
  NO_METRICS,
  OperatorWorld,
  RUNNING,
  taskPod,
} from '../../../test/support/operatorWorld.ts';
import { testLoop } from '../../../test/support/testLoop.ts';
import type { HoldPurpose } from '../capacity/hold.ts';
import type { AllocationState } from '../offers/allocationState.ts';
import { createLauncher } from '../tasks/launcher.ts';
import { explainWaiting, type WaitingGroup } from './answers/explainWaiting.ts';
import type { HoldSource } from './holds/holdBook.ts';
import { Holds } from './holds/holds.ts';
import { createPreemptionController } from './passes/preemptionController.ts';
import { repeatPasses } from './passes/repeatPasses.ts';
import { StartTimes } from './queue/startTimes.ts';
import { WorkloadScheduler } from './queue/workloadScheduler.ts';
import { isOpen } from './records/preemptionRecords.ts';
import type { Demand, PreemptionRecords, Workload, Workloads } from './workload.ts';

let clock: FakeClock;
let all: OperatorWorld;
let events: EventList;
let notebooks: Map<string, Notebook>;
let leader: ReturnType<typeof startLeader>;

/** A kind of workload that Mezzo does not have: one Pod, which needs a whole agent. */
class Notebook implements Workload {
  readonly key: string;
  readonly uid: string;
  readonly object: Workload['object'];
  readonly role = rolePath('research');
  readonly tier: Tier;
  readonly priority = 0;
  records: PreemptionRecords = { preemptions: [], preempted: [] };
  /** The reason for waiting, as last reported. */
  report: string | undefined;
  readonly #group: TaskGroup;
  readonly #sinceMs = clock.nowMs();

  constructor(name: string, tier: Tier) {
    this.key = `Notebook/apps/${name}`;
    this.uid = `uid-${name}`;
    this.object = { metadata: { name, namespace: 'apps', uid: this.uid } };
    this.tier = tier;
    this.#group = {
      jobKey: this.key,
      jobUid: `uid-${name}`,
      role: this.role,
      tier,
      priority: this.priority,
      resources: { cpus: 4_000, mem: 2 ** 26 },
      revocable: {},
      constraints: [],
    };
  }

  get pod(): Pod | undefined {
    return all.world.pods.byIndex('job', this.key)[0];
  }

  get pending(): readonly Demand[] {
    const podName = `${this.object.metadata.name}-0-0`;
    const task = {
      group: this.#group,
      instance: 0,
      generation: 0,
      podName,
      sinceMs: this.#sinceMs,
    };
    return this.pod === undefined ? [{ task, notBeforeMs: undefined, templateHash: '' }] : [];
  }

  buildPod(): Pod {
    const shape = { job: parseJobKey(this.key).name, role: this.role, tier: this.tier, cpus: '4' };
    const { metadata, spec, ...pod } = taskPod(shape);
    const { nodeName: _chosenLater, ...unplaced } = spec;
    const labels = { ...metadata.labels, [LABEL.jobKind]: 'Notebook' };
    return { ...pod, metadata: { ...metadata, labels }, spec: unplaced };
  }

  requestReport(): void {
    const waiting = {
      group: this.#group,
      sinceMs: this.#sinceMs,
      preemptions: this.records.preemptions,
    };
    this.report = describeWait(leader.explain(waiting).causes);
  }

  needs(instance: number): boolean {
    return instance === 0;
  }

  saveRecords(records: Partial<PreemptionRecords>): Promise<void> {
    this.records = { ...this.records, ...records };
    return Promise.resolve();
  }
}

const workloads: Workloads = {
  get: (key) => notebooks.get(key),
  version: 0,
  accumulating: () => [],
  keepingRoom: () => [],
  preempting: () =>
    [...notebooks.values()].filter(({ records }) => records.preemptions.some(isOpen)),
};

/** A further source of holds: it keeps node-1 for a notebook that will be opened later. */
const BOOKING: HoldPurpose = {
  source: 'booking',
  covers: 'whole',
  unchecked: 'waiting',
  yieldsTo: 'guarantees',
  endsWith: 'anyTask',
  hasWaited: false,
};
const booked = new Set<string>();
const bookings: HoldSource = {
  addTo(book) {
    const [agent, role] = [agentId('node-1'), rolePath('research')];
    const target = { purpose: BOOKING, agent, role, instance: 0, victims: [] };
    const resources = { cpus: 4_000, mem: 2 ** 26 };
    for (const name of book.table.poll(() => [...booked]))
      book.add({ ...target, jobKey: `Notebook/apps/${name}`, resources });
  },
};

/** Starts the real allocation cycle, scheduler and preemption controller, with empty memory. */
function startLeader(sliceMs?: number) {
  const { world, kube } = all;
  const { signal } = new AbortController();
  const shared = {
    world,
    kube,
    clock,
    log: silentLog,
    metrics: NO_METRICS,
    signal,
    workloads,
    epoch: () => 1,
  };
  const allocation = (): AllocationState => loop.state;
  const launcher = createLauncher({
    ...shared,
    whyOverLimit: () => undefined,
    observe: () => undefined,
    cached: ({ metadata: { name, namespace = '' } }) => world.pods.get({ name, namespace }),
    retentionMs: 60_000,
  });
  const holds = new Holds({ ...shared, launcher, allocation }, [bookings]);
  const loop = testLoop(all, clock, { launcher, holds: () => holds.list() });
  const scheduler = new WorkloadScheduler({
    jobUse: loop.state.usageHistory().jobs,
    shareTree: () => ({ total: {}, nodesOf: () => [] }),
    ...shared,
    loop,
    starts: new StartTimes(shared),
  });
  const preemption = createPreemptionController({
    ...shared,
    allocation: loop.state,
    rescind: (offers) => loop.takeBack(offers),
    scheduler,
    recorder: events,
    holds,
    watches: [],
    coming: () => launcher.coming(),
    ownNamespace: 'mezzo-system',
    sliceMs,
  });
  const explain = (waiting: WaitingGroup) =>
    explainWaiting(
      {
        world,
        snapshot: () => loop.state.snapshot(),
        coming: () => launcher.coming(),
        nowMs: clock.nowMs(),
      },
      waiting,
    );
  loop.start();
  return { scheduler, preemption, explain, stop: () => loop.stop() };
}

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  events = new EventList();
  notebooks = new Map();
  booked.clear();
  all.make(ROLES, 'research', { path: 'research' });
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
  leader = startLeader();
});

/** Queues a new notebook, and runs its Pod if it is placed. */
async function open(name: string, tier: Tier): Promise<Notebook> {
  const notebook = new Notebook(name, tier);
  notebooks.set(notebook.key, notebook);
  leader.scheduler.sync(notebook.key);
  await clock.advance(100);
  if (notebook.pod !== undefined) all.report(notebook.pod.metadata.name, RUNNING);
  leader.scheduler.sync(notebook.key);
  return notebook;
}

test('a workload of any kind is placed on an agent', async () => {
  await open('draft', 'preemptible');
  expect([...all.api.all(PODS)]).toMatchObject([
    { metadata: { name: 'draft-0-0' }, spec: { nodeName: 'node-1' } },
  ]);
});

test('a workload that does not fit is given the reason why it is pending', async () => {
  await open('draft', 'preemptible');
  const second = await open('second', 'preemptible');
  second.requestReport();
  expect([second.pod, second.report]).toEqual([
    undefined,
    expect.stringContaining('too little cpus free (nearest: node-1, which lacks 4 cpus)'),
  ]);
});

test('passes go on after the first one has failed to read the stored preemptions', async () => {
  await open('draft', 'preemptible');
  const demo = await open('demo', 'production');
  const read = jest.spyOn(workloads, 'preempting').mockImplementationOnce(() => {
    throw new Error('a record cannot be read');
  });
  const stop = repeatPasses(leader.preemption, clock, silentLog);
  await clock.advance(1_000);
  expect([read.mock.results[0]?.type, demo.records.preemptions]).toEqual(['throw', []]);

  read.mockRestore();
  await clock.advance(1_000);
  stop();
  expect(demo.records.preemptions).toMatchObject([{ agent: 'node-1' }]);
});

test('a workload preempts a lower tier and gets the freed capacity', async () => {
  const draft = await open('draft', 'preemptible');
  const demo = await open('demo', 'production');
  await leader.preemption.consider();
  demo.requestReport();
  expect(demo.report).toContain('1 task is being stopped to free capacity on node-1');
  expect(draft.pod?.metadata.deletionTimestamp).toBeUndefined();

  await leader.preemption.reconcile(demo.key);
  expect(draft.pod?.metadata.deletionTimestamp).toBeDefined();
  expect(draft.records.preempted).toMatchObject([{ pod: 'apps/draft-0-0', by: demo.key }]);

  all.report('draft-0-0', ended(143));
  await leader.preemption.reconcile(demo.key);
  await clock.advance(100);
  await leader.preemption.reconcile(demo.key);
  expect(demo.pod?.spec.nodeName).toBe('node-1');
  expect(demo.records.preemptions).toMatchObject([{ phase: 'Completed' }]);
  expect(events.lines.map((line) => line.split(': ', 2).join(': '))).toEqual([
    'draft-0-0: Warning TaskPreempted',
    'demo: Normal PreemptionStarted',
    'demo: Normal PreemptionCompleted',
  ]);
});

test("a new leader resumes a preemption from the workload's records, and holds the capacity", async () => {
  const draft = await open('draft', 'preemptible');
  const demo = await open('demo', 'production');
  await leader.preemption.consider();
  leader.stop();

  leader = startLeader();
  await leader.preemption.reconcile(demo.key);
  expect(draft.pod?.metadata.deletionTimestamp).toBeDefined();
  all.report('draft-0-0', ended(143));
  const rival = await open('rival', 'production');
  leader.scheduler.sync(demo.key);
  await clock.advance(100);
  expect([rival.pod, demo.pod]).toEqual([undefined, undefined]);
  await leader.preemption.consider();
  await clock.advance(100);
  expect([rival.pod, demo.pod?.spec.nodeName]).toEqual([undefined, 'node-1']);
});

test('a new source of holds needs only a purpose to keep room and to hand it over', async () => {
  booked.add('lecture');
  const rival = await open('rival', 'preemptible');
  const lecture = await open('lecture', 'preemptible');
  expect([rival.pod, lecture.pod]).toEqual([undefined, undefined]);
  await leader.preemption.consider();
  await clock.advance(100);
  expect([rival.pod, lecture.pod?.spec.nodeName]).toEqual([undefined, 'node-1']);
});

test('a new source of holds cannot start a task above the limit of its role', async () => {
  all.make(QUOTAS, 'research', { role: 'research', limits: { cpus: '3' } });
  booked.add('lecture');
  const lecture = await open('lecture', 'preemptible');
  await leader.preemption.consider();
  await clock.advance(100);
  expect(lecture.pod).toBeUndefined();
});

test('a sliced pass stops no task if room comes free after it has read the cluster', async () => {
  leader.stop();
  leader = startLeader(0);
  const draft = await open('draft', 'production');
  const demo = await open('demo', 'production');
  const pass = () => Promise.all([leader.preemption.consider(), clock.advance(1)]);
  await pass();
  leader.stop();
  // The index reads the new tier first, and the search next. A node joins after that slice.
  const join = lazy(() => clock.setTimer(0, () => all.node('node-2', { cpu: '4', memory: '8Gi' })));
  let reads = 0;
  Object.defineProperty(draft, 'tier', {
    get() {
      if (++reads > 1) join();
      return 'preemptible';
    },
  });
  Object.assign(workloads, { version: workloads.version + 1 });
  await pass();
  expect([all.world.nodes.size, demo.records.preemptions]).toEqual([2, []]);
});
