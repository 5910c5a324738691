import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import type { HandNode, HandPod } from '../../support/placement/handCluster.ts';
import { mayRun } from '../../support/placement/slowPlacement.ts';
import { isGated } from '../guests/guestFacts.ts';
import { isLaunch } from '../guests/guestJobs.ts';
import { buildPodTemplate, type JobPlan } from '../model/changes.ts';
import { sum } from '../model/facts/amounts.ts';
import type { Finding } from '../model/finding.ts';
import { readCluster, waitingCount } from '../model/observed/cluster.ts';
import { isTerminal, placeOf, podsIn } from '../podFacts.ts';
import type { RunResult } from '../runResult.ts';
import { Stage, type StoryOptions } from '../stage.ts';
import type { Steps } from './drawTopology.ts';
import { failure, START_MS } from './plans.ts';

/** The cluster is at rest if no Pod has changed for this long, and no task is due. */
const QUIET_MS = 4_000;
const MAX_STEP_MS = 200_000;

/** Plays the story, and judges each start and each wait by the rules of Kubernetes (`mayRun`). */
export async function runTopology(story: Steps, options: StoryOptions): Promise<RunResult> {
  const stage = new Stage({ ...options, hasGuests: true });
  const plans = story.flatMap(({ changes }) => changes.filter((change) => change.kind === 'job'));
  watchStarts(stage);
  for (const { changes } of story) {
    if (stage.findings.length > 0) break;
    stage.apply(changes);
    stage.findings.push(...(await comeToRest(stage, plans)));
  }
  return stage.close([]);
}

async function comeToRest(stage: Stage, plans: readonly JobPlan[]): Promise<readonly Finding[]> {
  for (let ms = 0; ms < MAX_STEP_MS; ms += 1_000) {
    await stage.clock.advance(1_000);
    const quietMs = stage.clock.monotonicMs() - stage.changedMs;
    if (quietMs < QUIET_MS) continue;
    const findings = plans.flatMap((plan) => judgeWait(stage.api, plan));
    if (findings.length === 0 || quietMs > START_MS) return findings;
  }
  return failure('the cluster never comes to rest');
}

const readPod = (pod: Pod): HandPod & { readonly name: string } => ({
  name: pod.metadata.name,
  on: placeOf(pod),
  labels: pod.metadata.labels ?? {},
  spec: pod.spec,
  leaving: pod.metadata.deletionTimestamp !== undefined,
});

const readTopology = (api: FakeApiServer) => ({
  nodes: ([...api.all(NODES)] as Node[]).map(
    ({ metadata: { name, labels }, spec }) => ({ name, labels, taints: spec?.taints }) as HandNode,
  ),
  pods: podsIn(api)
    .filter((pod) => !isTerminal(pod) && !isGated(pod))
    .map(readPod),
  namespaces: {},
});

function judgeWait(api: FakeApiServer, plan: JobPlan): readonly Finding[] {
  const [cluster, topology] = [readCluster(api), readTopology(api)];
  const job = cluster.jobs.find(({ name }) => name === plan.name);
  if (job === undefined || waitingCount(cluster, job) <= 0) return [];
  const candidate = { labels: job.labels, spec: buildPodTemplate(plan).spec };
  const freeOn = ({ name }: HandNode): number =>
    sum(cluster.agents, (agent) => (agent.name === name ? agent.allocatable.cpus : 0)) -
    sum(cluster.pods, (pod) => (pod.node === name ? pod.amounts.cpus : 0));
  const open = topology.nodes.find(
    (node) => freeOn(node) >= 1000 * plan.cpus && mayRun(candidate, node, topology),
  );
  const kind = 'a task waits although its rules allow a free node';
  const message = `${job.name} waits although it may run on ${open?.name}: ${job.status.pending?.summary}`;
  return open === undefined ? [] : [{ oracle: 'waiting', kind, message }];
}

interface Start {
  readonly pod: ReturnType<typeof readPod>;
  readonly topology: ReturnType<typeof readTopology>;
}

/** The Pods of one round are written at the same time and in any order, so some order must be legal. */
function watchStarts({ api, clock, findings }: Stage): void {
  const round: Start[] = [];
  const judge = (): void => {
    const starts = round.splice(0);
    if (hasLegalOrder(starts, [], new Set())) return;
    const kind = 'a start breaks a rule about other Pods';
    const places = starts.map(({ pod }) => `${pod.name} on ${pod.on}`).join(', ');
    findings.push({ oracle: 'placement', kind, message: `${kind}, in any order: ${places}` });
  };
  api.onCommit(({ ref, change }) => {
    if (ref.plural !== PODS.plural || !isLaunch(change)) return;
    if (round.length === 0) clock.setTimer(1, judge);
    round.push({ pod: readPod(change.object as Pod), topology: readTopology(api) });
  });
}

function hasLegalOrder(
  left: readonly Start[],
  done: readonly Start[],
  tried: Set<string>,
): boolean {
  if (left.length === 0) return true;
  const key = left.map(({ pod }) => pod.name).join();
  if (tried.has(key)) return false;
  tried.add(key);
  const names = new Set([...left, ...done].map(({ pod }) => pod.name));
  return left.some((start, at) => {
    const { pod, topology } = start;
    const pods = [
      ...topology.pods.filter(({ name }) => !names.has(name)),
      ...done.map((each) => each.pod),
    ];
    return (
      topology.nodes.some(
        (node) => node.name === pod.on && mayRun(pod, node, { ...topology, pods }),
      ) && hasLegalOrder(left.toSpliced(at, 1), [...done, start], tried)
    );
  });
}
