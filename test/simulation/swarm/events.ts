import { keyOf } from '../../../common/model/keys.ts';
import { KubeApiError } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { evictPod } from '../../support/fakeApi/podSubresources.ts';
import { type Admission, FakeApiServer } from '../../support/fakeApiServer.ts';
import { StoryFramework } from '../everything/framework.ts';
import { NAMESPACE } from '../jobs.ts';
import { FAILS_TO_START } from '../kubelet.ts';
import { type Change, cordon, KINDS } from '../model/changes.ts';
import { Facts, isReady } from '../model/facts/facts.ts';
import { readGang } from '../model/facts/gang.ts';
import { isServing, type PodRecord } from '../model/facts/podRecord.ts';
import { compact, describeChange } from '../model/narrate.ts';
import { withReceiver } from '../safety/reports/notificationLog.ts';
import { stickPod } from '../training/stickPod.ts';
import { GangController } from '../training/story/gangController.ts';
import { ask } from './ask.ts';
import { breakNextTemplate } from './breakNextTemplate.ts';
import { FAULT_EVENTS, UNREADABLE } from './faultEvents.ts';
import { reportShortage } from './reportShortage.ts';
import { Run } from './run.ts';
import { startLimitedJob } from './startLimitedJob.ts';
import { startOwnPod } from './startOwnPod.ts';
import type { Event } from './story.ts';

const DRAIN_RETRY_MS = 5000;

type OwnEvent = Exclude<Event, Change>;
type Table = {
  readonly [Kind in OwnEvent['kind']]: (run: Run, event: OwnEvent & { kind: Kind }) => void;
};

/** What each event does. The stage applies the changes of single objects. */
export const EVENTS: Table = {
  ...FAULT_EVENTS,
  gang: ({ gangs, stage }, { plan }) => gangs.set(plan.name, new GangController(stage.api, plan)),
  framework: (run, { tasks, framework = { sendsNoRequest: true }, ...plan }) => {
    const known = run.frameworks.get('grower');
    if (known) known.scale(known.instances + tasks);
    else change(run, { ...plan, kind: 'job', name: 'grower', instances: tasks, framework });
  },
  crash: ({ stage }, { app }) => endPod(stage.facts, app, 'Failed'),
  finish: ({ stage }, { app }) => endPod(stage.facts, app, 'Succeeded'),
  stick: ({ stage: { api, facts } }, { app }) =>
    stickPod(api, servingPod(facts, app)?.pod, 'CrashLoopBackOff'),
  evict: ({ stage: { facts } }, { app }) => evict(facts, servingPod(facts, app)),
  break: ({ stage }, { app }) => breakNextPod(stage.api, app),
  brokenRollout: (run, { name }) => {
    breakNextTemplate(run.stage.facts, name);
    act(run, { kind: 'restart', name });
  },
  ask,
  shortage: (run, { resource }) => reportShortage(run, resource),
  limitedJob: startLimitedJob,
  ownPod: startOwnPod,
  lend: ({ nodeAgents }, { millis, actuators }) => nodeAgents.lend(millis, actuators),
  window: (run, { name, mode, nodes: agents, seconds: durationSeconds, deadlineSeconds }) => {
    const start = new Date(run.stage.clock.nowMs()).toISOString();
    act(run, {
      kind: 'create',
      of: 'window',
      name,
      spec: { agents, mode, start, durationSeconds, ...(deadlineSeconds && { deadlineSeconds }) },
    });
  },
  drain: (run, { name }) => {
    act(run, cordon(name));
    evictAll(run, name);
  },
  breakGang,
  killOperator: ({ stage }) => stage.operator && stage.killOperator(),
  deleteYoungest: (run) => {
    const name = run.stage.facts.live.findLast(isServing)?.pod.metadata.name;
    if (name !== undefined) act(run, { kind: 'delete', of: 'pod', name });
  },
  openNodes: (run) => {
    for (const { name, isCordoned, isReady: isAlive } of run.observer.cluster.agents) {
      if (isCordoned) act(run, cordon(name, false));
      if (!isAlive) act(run, { kind: 'nodeReturns', name });
    }
  },
  when: (run, { moment, afterMs = 0, event }) =>
    run.when(moment, () => {
      // A kill can fall between two writes. Other events write, which a listener must not.
      if (afterMs === 0 && event.kind === 'killOperator') act(run, event, true);
      else run.stage.clock.setTimer(afterMs || 1, () => act(run, event, true));
    }),
};

export const isChange = (event: Event): event is Change => !(event.kind in EVENTS);

/** Whether the event edits an unreadable object without repairing it, which the API server refuses. */
function isRefused({ api }: Run['stage'], event: Event): boolean {
  const isUpdate = ['restart', 'resize', 'brokenRollout'].includes(event.kind);
  if (!('name' in event) || !(isUpdate || ['edit', 'label'].includes(event.kind))) return false;
  const ref = KINDS['of' in event ? event.of : 'service'];
  const key = { name: event.name, ...(ref.namespaced && { namespace: NAMESPACE }) };
  const { spec } = (api.peek(ref, key) ?? {}) as { spec?: object };
  return Object.values({ ...spec, ...('spec' in event && event.spec) }).includes(UNREADABLE);
}

/** Lets an event happen. It does nothing if its subject does not exist, or cannot be edited. */
export function act(run: Run, written: Event, isAimed = false): void {
  const { stage } = run;
  const event = run.aimed(written);
  if (isRefused(stage, event)) return;
  run.events.push({ atMs: stage.facts.nowMs, event });
  stage.changedMs = run.editedMs;
  for (const { onEvent } of run.judges) onEvent?.(event, isAimed);
  if (isChange(event)) return change(run, event);
  stage.history.record('==>', compact(event).replace('kind:', ''));
  (EVENTS[event.kind] as (run: Run, event: OwnEvent) => void)(run, event);
}

function change({ stage, story, plans, gangs, frameworks }: Run, event: Change): void {
  const { kind, name } = event;
  const node = stage.facts.node(name);
  if (['nodeDies', 'nodeLeaves'].includes(kind) && !isReady(node)) return;
  if (kind === 'nodeReturns' && (node === undefined || isReady(node))) return;
  if (kind === 'job') plans.set(name, event);
  if (kind === 'delete') gangs.get(name)?.remove();
  if (kind === 'delete') gangs.delete(name);
  if (kind === 'job' && event.framework)
    frameworks.set(name, new StoryFramework(stage.api, event, NAMESPACE));
  const framework = frameworks.get(name);
  if (!framework) return stage.apply([story.hasReceivers ? withReceiver(event) : event]);
  stage.history.record('==>', describeChange(event));
  stage.facts.frameworks.set(name, framework);
  if (kind === 'edit') framework.scale((event.spec as { instances: number }).instances);
  if (kind === 'delete') framework.scale(0);
}

const servingPod = ({ live }: Facts, app: string) =>
  live.filter(isServing).find(({ pod }) => pod.metadata.labels?.['app'] === app);

function evict({ api }: Facts, record: PodRecord | undefined): void {
  try {
    if (record) evictPod(api, keyOf(record.pod), { by: 'drain' });
  } catch (error) {
    if (!(error instanceof KubeApiError)) throw error;
  }
}

function endPod(facts: Facts, app: string, phase: string): void {
  const [{ api }, victim] = [facts, servingPod(facts, app)];
  const status = { phase, conditions: [{ type: 'Ready', status: 'False' }] };
  const options = { subresource: 'status', by: 'kubelet' } as const;
  if (victim !== undefined) api.patch(PODS, keyOf(victim.pod), 'merge', { status }, options);
}

function breakNextPod({ admissions }: FakeApiServer, app: string): void {
  const mark: Admission = (object, { ref, old, dryRun }) => {
    const { metadata } = object;
    if (ref.plural !== PODS.plural || old || metadata.labels?.['app'] !== app) return object;
    if (!dryRun) admissions.delete(mark);
    const annotations = { ...metadata.annotations, [FAILS_TO_START]: 'true' };
    return { ...object, metadata: { ...metadata, annotations } };
  };
  admissions.add(mark);
}

function evictAll(run: Run, node: string): void {
  const { facts } = run.stage;
  const left = facts.live.filter(({ pod, stopped }) => !stopped && pod.spec.nodeName === node);
  if (left.length === 0 || !facts.node(node)?.spec?.unschedulable)
    return void run.drained.delete(node);
  run.drained.add(node);
  for (const record of left) evict(facts, record);
  facts.api.clock.setTimer(DRAIN_RETRY_MS, () => evictAll(run, node));
}

function breakGang(run: Run, { closes }: Event & { kind: 'breakGang' }): void {
  const { facts } = run.stage;
  const byOwner = Map.groupBy(facts.live.filter(isServing), ({ owner }) => owner);
  const lost = Array.from(byOwner.values(), (members) =>
    members.filter((member, at) => at + 1 >= (readGang(facts, member)?.quorum ?? Infinity)),
  ).find(({ length }) => length > 0);
  for (const { name } of run.observer.cluster.agents)
    if (lost?.some(({ node }) => closes === 'allNodes' || node === name)) act(run, cordon(name));
  for (const { pod } of lost ?? [])
    act(run, { kind: 'delete', of: 'pod', name: pod.metadata.name });
}
