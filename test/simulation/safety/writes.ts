// No object is rewritten without end, no foreign Pod is changed, and no wanted Pod is stopped. Only
// finished jobs succeed, and each scheduled time has one run.

import { ANNOTATION } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  type CronJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { timestamp } from '../../../sandbox/fakeApi/objectRules.ts';
import { isRunning } from '../guests/guestFacts.ts';
import { jobNameOf } from '../guests/guestJobs.ts';
import { type Amounts, isWithin, namesIn, readRequests } from '../model/facts/amounts.ts';
import { revisionOf } from '../model/facts/demand.ts';
import { Facts, isOpen, REACTION_MS } from '../model/facts/facts.ts';
import { readGang } from '../model/facts/gang.ts';
import {
  hasFinished,
  instanceOf,
  isActive,
  isOperator,
  isServing,
  type PodRecord,
  stopIntent,
} from '../model/facts/podRecord.ts';
import { isDeselected } from '../model/observed/perAgent.ts';
import { cronTargetOf, type Oracle } from '../oracles.ts';
import { slotOf } from '../podFacts.ts';
import { leavesRoom } from '../progress/leftovers.ts';
import { firstExcuse, pronounce } from '../swarm/judges/judge.ts';
import type { JudgeOf, Run } from '../swarm/run.ts';

/** A leader creates a scheduled run within this time. */
const CRON_MS = 20_000;
const ROLLBACK_MS = 50_000;
const MAX_WRITES_AT_ONCE = 100;

const failureOf =
  ({ findings }: Run) =>
  (oracle: Oracle, kind: string, { metadata }: KubeObject): void =>
    void findings.push({ oracle, kind, message: `${kind}: ${metadata.name}` });

/** A job succeeds only if each instance has finished. */
const judgeFinished: JudgeOf = (run) => {
  const [{ api, facts }, fail] = [run.stage, failureOf(run)];
  const finished = new Set<string | undefined>();
  api.onCommit(({ ref, change }) => {
    const pod = change.object as Pod;
    if (ref.plural !== PODS.plural || pod.status?.phase !== 'Succeeded') return;
    const { annotations = {}, deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
    // After the kubelet's last step, a Pod no longer shows whether it ended before its deletion.
    if (!deletionTimestamp || !(annotations[ANNOTATION.killedAt] ?? deletionGracePeriodSeconds))
      finished.add(slotOf(pod));
  });
  api.onCommit(({ ref, change: { object, previous } }) => {
    const { metadata, spec, status } = object as AdhocJobObject;
    if (ref.plural !== ADHOC_JOBS.plural || status?.result !== 'Succeeded') return;
    if ((previous as AdhocJobObject | undefined)?.status?.result) return;
    facts.cases.note('results');
    // A job with `perAgent` has an instance for each node, and skips the nodes that have closed.
    const instances = spec.perAgent
      ? facts
          .podsOf(metadata.uid ?? '')
          .filter(({ node, createdMs }) => facts.isOpen(node, createdMs))
          .map(instanceOf)
      : Array(spec.instances ?? 1).keys();
    for (const instance of instances)
      if (!finished.has(`${metadata.uid}/${instance}`))
        fail('unfinished', 'a job succeeds although an instance was stopped half-way', object);
  });
  return {};
};

/** Whether a job has had a task on a node for `maxRunSeconds`, by a leader's clock. Source: docs/guide/batch.md. */
function hasRunOut(facts: Facts, owner: string): boolean {
  const spec = facts.jobs.get(owner)?.latest?.spec;
  const maxRunSeconds = spec && 'maxRunSeconds' in spec ? spec.maxRunSeconds : undefined;
  const pods = facts.podsOf(owner);
  const firstMs = pods[0]?.createdMs ?? facts.nowMs;
  let [waitedMs, busyUntilMs] = [0, firstMs];
  for (const { createdMs, endedMs = Infinity } of pods) {
    waitedMs += Math.max(0, createdMs - busyUntilMs);
    busyUntilMs = Math.max(busyUntilMs, endedMs);
  }
  // A status rounds its times down to a second.
  const ranMs = facts.measuredSince(firstMs) - waitedMs + 1000;
  return ranMs >= 1000 * (maxRunSeconds ?? Infinity);
}

/** Whether a task is outdated, surplus, out of time, on a node that it no longer selects, or what is left of a gang. */
function hasCause(facts: Facts, record: PodRecord): boolean {
  const { owner = '', createdMs } = record;
  const versions = facts.jobs.get(owner)?.since(createdMs - facts.lagMs - REACTION_MS) ?? [];
  const wanted = Math.min(...versions.map(({ spec }) => spec.instances ?? 1));
  const gang = readGang(facts, record, [record]);
  // A victim is marked just before its eviction, which the stop of its gang may overtake.
  const isSpared = ({ pod }: PodRecord) => !pod.metadata.annotations?.['mezzo.dev/preempted-by'];
  return (
    new Set(versions.map(revisionOf)).size > 1 ||
    facts.podsOf(owner).filter(isActive).length >= wanted ||
    hasRunOut(facts, owner) ||
    isDeselected(facts, record) ||
    (gang !== undefined && gang.members.filter(isSpared).length < gang.quorum)
  );
}

const isKilledByFramework = ({ frameworks }: Run, { pod }: PodRecord): boolean =>
  frameworks.get(jobNameOf(pod) ?? '')?.hasKilled(pod.metadata.annotations?.[ANNOTATION.taskId]) ===
  true;

/** Returns what may justify any other stop that no preemption names. */
function excuseOf(facts: Facts, record: PodRecord): string | undefined {
  const { owner = '', node, createdMs } = record;
  const versions = facts.jobs.get(owner)?.since(-Infinity) ?? [];
  const counts = versions.map(({ spec }) => spec.instances ?? 1);
  const moved = facts.moves.since(createdMs).flatMap(({ tasks }) => tasks.map(({ uid }) => uid));
  const excuses = {
    'it may have a former template': new Set(versions.map(revisionOf)).size > 1,
    'its job was scaled down': counts.some((count, at) => count < (counts[at - 1] ?? 0)),
    'its gang has lost a member':
      readGang(facts, record) &&
      facts
        .podsOf(owner)
        .some((other) => other !== record && !isServing(other) && !hasFinished(other)),
    'its job moves': facts.podsOf(owner).some(({ pod }) => moved.includes(pod.metadata.uid ?? '')),
    'its node was closed': ![
      facts.node(node),
      ...facts.nodeVersions(node, createdMs - facts.lagMs),
    ].every(isOpen),
  };
  return firstExcuse(excuses);
}

/** The operator writes to no foreign Pod, and stops no running Pod without a cause. */
const judgeOtherStops: JudgeOf = (run) => {
  const [{ api, facts }, fail] = [run.stage, failureOf(run)];
  /** The placeholders and blocking Pods, which an operator has created. */
  const own = new Set<string | undefined>();
  // `safety/` judges preemptions, and all stops of guests.
  const isWanted = (record: PodRecord): boolean =>
    run.plans.has(facts.jobs.get(record.owner ?? '')?.latest?.metadata.name ?? '') &&
    ['kill', 'restart', undefined].includes(stopIntent(record));
  api.onCommit(({ change: { object, previous }, by }) => {
    const record = facts.recordOf(object);
    if (!previous && isOperator(by) && record?.kind !== 'task') own.add(object.metadata.uid);
    if (!record || !isOperator(by) || own.has(object.metadata.uid)) return;
    if (record.kind === 'foreign') return fail('foreign', 'a foreign Pod is changed', object);
    const isStop = previous && isRunning(previous as Pod) && object.metadata.deletionTimestamp;
    if (!isStop || !isWanted(record)) return;
    pronounce(run, 'other stops', 'needless', {
      subject: object.metadata.name,
      fault:
        !hasCause(facts, record) &&
        !isKilledByFramework(run, record) &&
        'a running and wanted Pod is stopped',
      excuse: excuseOf(facts, record),
    });
  });
  return {};
};

/** A CronJob starts no run whose task alone exceeds a limit. */
function exceedsLimit({ observer }: Run, { spec }: CronJobObject): boolean {
  const { role, tier = 'preemptible', podTemplate } = spec.jobTemplate.spec;
  const size = podTemplate ? readRequests(podTemplate.spec as never) : {};
  return observer.cluster.quotas
    .filter((quota) => isWithin(role, quota.role))
    .flatMap(({ limits, tierLimits }): Amounts[] => [limits, tierLimits[tier] ?? {}])
    .some((limits) => namesIn(size).some((name) => (size[name] ?? 0) > (limits[name] ?? Infinity)));
}

/** Each scheduled time has at most one run. It has one unless an earlier run is in the way. */
const judgeCron: JudgeOf = (run) => {
  const [{ api, facts, clock }, fail] = [run.stage, failureOf(run)];
  const [targets, names] = [new Set<string>(), new Set<string>()];
  /** When each CronJob last had an unfinished run, or no leader. */
  const busyMs = new Map<string, number>();
  api.onCommit(({ ref, change: { type, object } }) => {
    const target = ref.plural === ADHOC_JOBS.plural && type === 'added' && cronTargetOf(object);
    if (!target) return;
    facts.cases.note('scheduled runs');
    if (targets.has(target)) fail('cron', 'a scheduled time has two runs', object);
    targets.add(target);
  });
  return {
    onEvent: (event) => event.kind === 'create' && event.of === 'cron' && names.add(event.name),
    onTick(hasLeader) {
      // A leader can read the time of day only from its own clock.
      const own = facts.operatorClocks.get(facts.leader?.name ?? '');
      if (own === undefined) return;
      const targetMs = own.nowMs() - (own.nowMs() % 60_000);
      const reachedMs = clock.nowMs() - own.ageOf(targetMs);
      for (const cron of api.all(CRON_JOBS) as Iterable<CronJobObject>) {
        const { name, uid = '' } = cron.metadata;
        const isRunningOne = ([...api.all(ADHOC_JOBS)] as AdhocJobObject[]).some(
          (job) => cronTargetOf(job)?.startsWith(uid) && !job.status?.result,
        );
        if (!hasLeader || isRunningOne || cron.spec.suspend || !busyMs.has(uid))
          busyMs.set(uid, clock.nowMs());
        const wasIdle = (busyMs.get(uid) ?? 0) < Math.min(targetMs, reachedMs) - facts.lagMs - 3000;
        const isDue =
          names.has(name) && wasIdle && clock.nowMs() > reachedMs + CRON_MS + facts.lagMs;
        if (!isDue || targets.has(`${uid}@${timestamp(targetMs)}`)) continue;
        if (exceedsLimit(run, cron)) busyMs.set(uid, clock.nowMs());
        else fail('convergence', 'a scheduled time has no run', cron);
      }
    },
  };
};

/** A service leaves the image `broken` by itself. */
const judgeRollback: JudgeOf = (run) => {
  const { facts } = run.stage;
  let calmSinceMs = Infinity;
  return {
    onEvent: (event) =>
      void (calmSinceMs =
        event.kind === 'image' && event.image === 'broken' ? facts.nowMs : Infinity),
    onTick(hasLeader) {
      if (!hasLeader) calmSinceMs = Math.max(calmSinceMs, facts.nowMs);
      if (!facts.hasHad(ROLLBACK_MS, calmSinceMs)) return;
      calmSinceMs = Infinity;
      const last = facts.pods.findLast(({ pod }) => pod.spec.containers[0]?.image === 'broken');
      if (last === undefined) return;
      const excuse = !leavesRoom(facts, last) && 'the good image may lack room';
      const fault =
        facts.podsOf(last.owner ?? '').at(-1) === last && 'a service does not roll back';
      pronounce(run, 'rollbacks', 'convergence', {
        subject: last.pod.metadata.name,
        fault,
        excuse,
      });
    },
  };
};

/** No object is rewritten without end. Writes take no simulated time, so such a loop would stop the clock. */
const judgeRewrites: JudgeOf = (run) => {
  const [{ stage }, fail] = [run, failureOf(run)];
  let instant = { atMs: 0, writes: new Map<string | undefined, number>() };
  stage.api.onCommit(({ change: { object }, by }) => {
    if (!isOperator(by)) return;
    if (instant.atMs !== stage.facts.nowMs)
      instant = { atMs: stage.facts.nowMs, writes: new Map() };
    const count = (instant.writes.get(object.metadata.uid) ?? 0) + 1;
    instant.writes.set(object.metadata.uid, count);
    if (count !== MAX_WRITES_AT_ONCE) return;
    fail('convergence', 'an object is rewritten without end', object);
    stage.killOperator();
  });
  return {};
};

/** The judges of single writes. */
export const WRITE_JUDGES = [
  judgeRewrites,
  judgeFinished,
  judgeOtherStops,
  judgeCron,
  judgeRollback,
];
