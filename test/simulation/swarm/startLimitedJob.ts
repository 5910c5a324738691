import { KUEUE_LABEL, QUEUE_LABEL } from '../../../common/model/queues.ts';
import { BATCH_JOBS, NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import { BatchJob } from '../guests/controllers.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import { REACTION_MS } from '../model/facts/facts.ts';
import type { PodRecord } from '../model/facts/podRecord.ts';
import { pronounce } from './judges/judge.ts';
import type { Run } from './run.ts';
import type { LimitedJob } from './story.ts';

type Conditions = { readonly status?: { readonly conditions?: readonly { type: string }[] } };

const NAMESPACE = 'queued';
/** A new leader waits 60 s for the writes of the former one, and a failed write is tried again. */
const PATIENCE_SECONDS = 90;

/** Returns for how long at least one of the Pods has had a node. */
function placedMs(records: readonly PodRecord[], nowMs: number): number {
  const spans = records
    .flatMap(({ placed, endedMs = nowMs }) => (placed ? { fromMs: placed.atMs, endedMs } : []))
    .toSorted((left, right) => left.fromMs - right.fromMs);
  let [totalMs, untilMs] = [0, 0];
  for (const { fromMs, endedMs } of spans) {
    totalMs += Math.max(0, endedMs - Math.max(fromMs, untilMs));
    untilMs = Math.max(untilMs, endedMs);
  }
  return totalMs;
}

/**
 * Starts a batch Job with Kueue's limit on run time. Mezzo fails it soon after it has run for that
 * long, and no earlier: the time in which all its Pods wait does not count.
 */
export function startLimitedJob(run: Run, { seconds, ...plan }: LimitedJob): void {
  const { api, facts, clock } = run.stage;
  const { name, role, instances: replicas } = plan;
  const annotations = { 'mezzo.dev/role': role, 'mezzo.dev/queues': `main=${role}` };
  // The label of a Stage leaves the role open to the jobs of the other namespaces.
  const marks = { 'mezzo.dev/admit': 'true', 'mezzo.dev/stage': NAMESPACE };
  const namespace = { name: NAMESPACE, labels: marks, annotations };
  if (!api.peek(NAMESPACES, namespace)) api.create(NAMESPACES, { metadata: namespace });
  const labels = { [QUEUE_LABEL]: 'main', [KUEUE_LABEL.maxRunSeconds]: String(seconds) };
  const key = { name, namespace: NAMESPACE };
  const { uid = '' } = api.create(BATCH_JOBS, { metadata: { ...key, labels } }).metadata;
  const job = new BatchJob({ api, ...key, replicas, template: guestTemplate(name, plan) });
  run.tenants.set(name, job);
  const judge = (fault: string | false): void =>
    pronounce(run, 'limits on run time', 'outcome', { subject: name, fault });

  let hasFailed = false;
  api.onCommit(({ change: { object } }) => {
    const { conditions = [] } = (object as Conditions).status ?? {};
    if (hasFailed || object.metadata.uid !== uid) return;
    hasFailed = conditions.some(({ type }) => type === 'FailureTarget');
    if (!hasFailed) return;
    const pods = facts.podsOf(uid);
    // The operator may see the end of each Pod late.
    const seenMs = placedMs(pods, facts.nowMs) + pods.length * facts.lagMs + REACTION_MS;
    judge(seenMs < 1000 * seconds && 'a Job is stopped before its limit');
    clock.setTimer(1, () => job.remove());
  });

  // A run that no operator saw is not counted, so the count begins again with each leader.
  let ranSeconds = 0;
  const isRunning = (): boolean => !hasFailed && job.running.length > 0;
  run.judges.push({
    isAtRest: () => !isRunning(),
    onTick(hasLeader) {
      ranSeconds = hasLeader ? ranSeconds + Number(isRunning()) : 0;
      if (ranSeconds > seconds + PATIENCE_SECONDS) judge('a Job runs beyond its limit');
    },
  });
}
