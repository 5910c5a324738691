import { equalJson } from '../../../../common/model/hash.ts';
import { activeTasks, type Scene, type SharedJob } from '../../sharing/scene.ts';
import { type LivePod, perResource, sum, waitingCount } from '../../untidy/cluster.ts';
import { hasPlainShares } from './plainShares.ts';
import type { Rest } from './restScene.ts';

/** Placement rules limit the demand only of a job that waits. An update that keeps the size changes none. */
function asDemand(scene: Scene, { update, ...job }: SharedJob): SharedJob {
  const isResizing = activeTasks(scene, job).some(
    ({ amounts }) => !equalJson(amounts, job.amounts),
  );
  return {
    ...job,
    ...(update && isResizing && { update }),
    ...(waitingCount(scene, job) <= 0 && {
      ports: [],
      affinity: [],
      antiAffinity: [],
      maxPerValue: [],
    }),
  };
}

/** A borrower wants memory, so its role counts as a sibling that could want all of it in the base shares. */
const asClaimant = (scene: Scene, job: SharedJob): SharedJob => ({
  ...asDemand(scene, job),
  tier: 'preemptible',
  amounts: perResource((name) => Number(name === 'mem')),
});

/**
 * Returns a scene with the same entitlements that the reference of `sharing` understands, if there is
 * one. The room of foreign Pods and the memory of borrowers are taken off their nodes.
 */
export function plainSceneOf(rest: Rest): Scene | undefined {
  const { scene, facts } = rest;
  const hasNoShare = ({ task }: LivePod): boolean => !task || task.tier === 'revocable';
  const plain: Scene = {
    ...scene,
    jobs: scene.jobs.map((job) => (job.tier === 'revocable' ? asClaimant : asDemand)(scene, job)),
    pods: scene.pods.filter((pod) => !hasNoShare(pod)),
    agents: scene.agents.map((agent) => {
      const others = scene.pods.filter((pod) => pod.node === agent.name && hasNoShare(pod));
      const allocatable = perResource(
        (name) => (agent.allocatable[name] ?? 0) - sum(others, ({ amounts }) => amounts[name]),
      );
      return { ...agent, allocatable };
    }),
  };
  // The reference knows a cordon, but neither a window nor a node that is down.
  const agents = plain.agents.map((agent) =>
    agent.isReady && facts.node(agent.name)?.spec?.unschedulable
      ? { ...agent, isCordoned: false, taints: [] }
      : agent,
  );
  return hasPlainShares({ ...rest, scene: { ...plain, agents } }) ? plain : undefined;
}
