import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type Facts, REACTION_MS } from '../facts/facts.ts';
import { hasFinished, type PodRecord } from '../facts/podRecord.ts';
import { nodeFaults } from '../fit/reference.ts';
import { type Agent, matches } from './cluster.ts';
import type { Scene, SharedJob } from './scene.ts';

// Source: docs/guide/jobs.md, "Run one instance per node", and docs/guide/batch.md.

interface Stored {
  readonly uid: string | undefined;
  /** The nodes on which the task of a batch job has failed for good. */
  readonly failedOn: readonly string[];
  /** When a batch job has ended. */
  readonly finishedAt: string | undefined;
}

/**
 * Presents a job with `perAgent` as an ordinary one. It has an instance for each of its Pods, and one
 * for each open node that it matches and where it still has work. A label marks these nodes.
 */
export function withPerAgentJob(
  facts: Facts,
  scene: Scene,
  job: SharedJob,
  { uid = '', failedOn, finishedAt }: Stored,
): Scene {
  const pods = facts.podsOf(uid);
  const createdMs = facts.edits.find(({ object }) => object.metadata.uid === uid)?.atMs ?? 0;
  const present = pods.filter((pod) => pod.endedMs === undefined && !facts.isLost(pod));
  const hasPod = ({ name }: Agent): boolean => present.some(({ node }) => node === name);
  // A batch job chooses its nodes when it starts, and runs once on each.
  const hasWork = ({ name }: Agent): boolean =>
    !job.isAdhoc ||
    (job.instances > 0 &&
      !failedOn.includes(name) &&
      !wasInWindow(facts, name, finishedAt) &&
      !facts.edits.some(({ object, atMs }) => object.metadata.name === name && atMs >= createdMs) &&
      !pods.some((pod) => pod.node === name && hasFinished(pod)));
  const lacking = scene.agents.filter(
    (agent) => !hasPod(agent) && hasWork(agent) && nodeFaults(job, agent).length === 0,
  );
  const mark = { [`has-work/${job.name}`]: 'true' };
  const ordinary: SharedJob = {
    ...job,
    instances: present.length + lacking.length,
    nodeSelector: { ...job.nodeSelector, ...mark },
    maxPerValue: [{ attribute: 'hostname', limit: 1 }],
  };
  return {
    ...scene,
    jobs: scene.jobs.map((other) => (other === job ? ordinary : other)),
    agents: scene.agents.map((agent) =>
      hasPod(agent) || lacking.includes(agent)
        ? { ...agent, labels: { ...agent.labels, ...mark } }
        : agent,
    ),
  };
}

/** A run skips a node that a window still closes when the run ends. `time` is rounded down to seconds. */
function wasInWindow(facts: Facts, name: string, time: string | undefined): boolean {
  if (time === undefined) return false;
  const atMs = facts.nowMs + Date.parse(time) - facts.api.clock.nowMs();
  return facts.windows
    .on(facts.node(name))
    .some(
      ({ fromMs, untilMs }) => fromMs < atMs + 1000 && atMs <= untilMs + facts.lagMs + REACTION_MS,
    );
}

/** Whether a task with `perAgent` runs on a node that was deleted, or that its template has just ceased to select. */
export function isDeselected(facts: Facts, { owner = '', node }: PodRecord): boolean {
  const { spec } = facts.jobs.get(owner)?.latest ?? {};
  const selector = { ...(spec?.podTemplate?.spec as Pod['spec'] | undefined)?.nodeSelector };
  return (
    spec?.perAgent === true &&
    (facts.node(node) === undefined ||
      facts
        .nodeVersions(node, facts.nowMs - facts.lagMs - REACTION_MS)
        .some(({ metadata }) => !matches(selector, metadata.labels ?? {})))
  );
}
