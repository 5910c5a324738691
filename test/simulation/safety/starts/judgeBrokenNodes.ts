import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { type Facts, REACTION_MS } from '../../model/facts/facts.ts';
import { readGang } from '../../model/facts/gang.ts';
import { instanceOf, isOperator, type PodRecord } from '../../model/facts/podRecord.ts';
import { FIRST_PAUSE_MS, IN_A_ROW } from '../../model/facts/rejections.ts';
import { fits } from '../../model/fit/reference.ts';
import {
  type Cluster,
  isOpen,
  type Job,
  ownerOf,
  poolOf,
  readPod,
} from '../../model/observed/cluster.ts';
import { workloads } from '../../model/observed/restScene.ts';
import {
  endOf,
  failuresAt,
  hasFailed,
  otherAgents,
  waitMsAfter,
} from '../../model/observed/retries.ts';
import { pronounce, type Verdict } from '../../swarm/judges/judge.ts';
import type { JudgeOf, Run } from '../../swarm/run.ts';

/** A Pod may be placed this long after its node was chosen, for example in held room. */
const CHOICE_MS = 4000;
/** The frameworks of a story answer an offer within this time. */
const ANSWER_MS = 10_000;
const MEMORY_MS = 3_000_000;

const isNewLeader = ({ leader }: Facts, { endedMs = 0 }: PodRecord) =>
  (leader?.sinceMs ?? 0) > endedMs && 'the leader has changed';

const isAnyHeld = (facts: Facts): boolean =>
  workloads(facts).some(
    ({ status = {} }) =>
      status.gathering ?? (status.preemptions?.some(isOpen) || 'successors' in status),
  );

/** After three rejections of one amount of GPUs, the node gets no such Pod for five minutes by the leader's clock. */
function judgePause(
  facts: Facts,
  { pod, node, amounts, firstNode, owner }: PodRecord,
): Verdict | undefined {
  // An offer names no size, so only its own rejections are sure to keep a framework away.
  const isOffered = pod.metadata.ownerReferences?.[0]?.kind === 'Framework';
  const equal = facts.rejections
    .on(node)
    .filter(
      (other) => other.amounts.gpus === amounts.gpus && (!isOffered || other.owner === owner),
    );
  const [first, thirdMs = Infinity] = [equal[0], equal[IN_A_ROW - 1]?.endedMs];
  if (first === undefined || node !== firstNode) return undefined;
  const isPaused =
    facts.hasHad(CHOICE_MS + (isOffered ? ANSWER_MS : 0), thirdMs) &&
    facts.measuredSince(first.endedMs ?? 0) < FIRST_PAUSE_MS - REACTION_MS;
  return {
    subject: `${pod.metadata.name} on ${node}`,
    fault: isPaused && 'a node that rejects Pods gets another',
    excuse: isNewLeader(facts, first),
  };
}

/** Returns the job of a Pod if Mezzo chooses the nodes of its retries. */
function batchJobOf({ api }: Facts, cluster: Cluster, { pod }: PodRecord): Job | undefined {
  const job = ownerOf(cluster, readPod(pod, api));
  return job?.isAdhoc && !job.framework && job.tier !== 'revocable' ? job : undefined;
}

/** Batch work returns to a node on which it has failed only if no other node of that pool has room. */
function judgeRetry(
  { stage: { facts, api }, observer: { cluster } }: Run,
  record: PodRecord,
): Verdict | undefined {
  const { pod, node, owner = '' } = record;
  const job = batchJobOf(facts, cluster, record);
  const failed = facts.podsOf(owner).filter((other) => other.pod.status?.phase === 'Failed');
  if (!job || failed.length === 0) return undefined;
  const sinceMs = facts.nowMs - facts.lagMs - CHOICE_MS;
  const here = failed.findLast(
    ({ node: name, stopped, endedMs = 0 }) =>
      name === node && !stopped && endedMs < sinceMs && endedMs > facts.nowMs - MEMORY_MS,
  );
  const others = facts.aliveSince(sinceMs).filter((other) => other !== record);
  const fullest = {
    ...cluster,
    pods: others.map((other) => ({ ...readPod(other.pod, api), node: other.node })),
  };
  const pool = poolOf(cluster.agents.find(({ name }) => name === node)).name;
  const better = cluster.agents
    .filter((agent) => poolOf(agent).name === pool && fits(fullest, job, agent))
    .filter(({ name }) => facts.isOpen(name, sinceMs) && !facts.hasChanged(name, sinceMs))
    .find(
      ({ name }) =>
        !failed.some((other) => other.node === name) && facts.rejections.on(name).length === 0,
    );
  return {
    subject: `${pod.metadata.name} on ${node}, although ${better?.name} has room`,
    fault: here && better && 'a retry returns to the node on which it has failed',
    excuse:
      (here && isNewLeader(facts, here)) ||
      (readGang(facts, record) &&
        facts.podsOf(owner).length > failed.length + 1 &&
        'its gang may need both nodes') ||
      ((isAnyHeld(facts) || cluster.jobs.some(({ update }) => update)) && 'the room may be held') ||
      (facts.frameworks.size > 0 && 'the room may be on offer'),
  };
}

/** A retry outside a gang does not return to a node with repeated failures while another one could hold it. */
function judgeWait(
  { stage: { facts }, observer: { cluster } }: Run,
  record: PodRecord,
): Verdict | undefined {
  const { pod, node, owner = '' } = record;
  const job = batchJobOf(facts, cluster, record);
  if (!job || readGang(facts, record)) return undefined;
  const own = facts.podsOf(owner);
  const former = own.findLast(
    (other) => other !== record && instanceOf(other) === instanceOf(record),
  );
  // A Job's Pod is surely a retry only if it is the only one, and did not exist before the failure.
  const mayBeSibling =
    job.isGuest && (job.instances > 1 || record.createdMs < endOf(former ?? record));
  const isRetry = former && hasFailed(former) && !mayBeSibling;
  if (!isRetry || former.node !== node || (former.endedMs ?? 0) < facts.nowMs - MEMORY_MS)
    return undefined;
  if (facts.nowMs >= endOf(former) + waitMsAfter(facts, job, former) - REACTION_MS)
    return undefined;
  const sinceMs = (former.endedMs ?? 0) - facts.lagMs - CHOICE_MS;
  const blamedAt = (atMs: number) => failuresAt(facts, own, atMs).blamed;
  const isAvoidedAt = (atMs: number) => blamedAt(atMs).some((failure) => failure.node === node);
  // The node was chosen at some moment since `chosenMs`, and only the end of a Pod changes the rule's answer.
  const chosenMs = Math.max(former.endedMs ?? 0, facts.nowMs - facts.lagMs - CHOICE_MS);
  const moments = [chosenMs, ...facts.aliveSince(chosenMs).flatMap(({ endedMs }) => endedMs ?? [])];
  if (!moments.every(isAvoidedAt)) return undefined;
  const other = otherAgents(cluster, job, moments.flatMap(blamedAt)).find(
    ({ name }) =>
      facts.isOpen(name, sinceMs) &&
      !facts.hasChanged(name, sinceMs) &&
      facts.rejections.on(name).length === 0,
  );
  return {
    subject: `${pod.metadata.name} on ${node}, although ${other?.name} could hold it`,
    fault: other && 'a retry does not wait for another node',
    excuse:
      isNewLeader(facts, own.find(hasFailed) ?? former) ||
      (!isAvoidedAt(former.endedMs ?? 0) &&
        isAnyHeld(facts) &&
        'its room may have been held before the second failure'),
  };
}

export const hasBrokenNodes = ({ story }: Run): boolean =>
  story.actions.some(({ kind }) => kind === 'nodeBreaks');

/** Judges where Pods go after failures and rejections. The cluster is not at rest during a pause. */
export const judgeBrokenNodes: JudgeOf = (run) => {
  const { stage } = run;
  const { facts } = stage;
  if (!hasBrokenNodes(run)) return undefined;
  const judged = new WeakSet();
  stage.api.onCommit(({ ref, change }) => {
    const record = ref.plural === PODS.plural ? facts.recordOf(change.object) : undefined;
    if (!record?.placed || !isOperator(record.placed.by) || judged.has(record.placed)) return;
    judged.add(record.placed);
    const verdicts = {
      retries: judgeRetry(run, record),
      'waits of retries': judgeWait(run, record),
      'paused GPUs': judgePause(facts, record),
    };
    for (const [judge, verdict] of Object.entries(verdicts))
      if (verdict) pronounce(run, judge, 'placement', verdict);
  });
  return {
    onTick() {
      if (
        facts.nodeNames.some((name) =>
          facts.rejections.mayBePaused(name, facts.nowMs - facts.lagMs),
        )
      )
        stage.changedMs = facts.nowMs;
    },
  };
};
