import { appOf } from '../../training/story/gangController.ts';
import { type GangPlan, RACK } from '../../training/story/gangPlan.ts';
import { readAmounts } from '../facts/amounts.ts';
import type { LivePod } from './cluster.ts';
import { historyOf, type Rest, recordOf } from './restScene.ts';
import type { Scene, SharedJob } from './scene.ts';

/**
 * Returns the parts of a gang as jobs. A late part counts before it has Pods, because its owner
 * announces it. Children that their parent does not announce form no gang.
 */
function partsOf(jobs: readonly SharedJob[], plan: GangPlan): readonly SharedJob[] {
  const parts = [plan.head, plan.worker];
  const known = parts.map((part) => jobs.find(({ name }) => name === appOf(plan, part)));
  const first = known.find((job) => job && job.instances > 0);
  if (first === undefined || plan.worker.isOwned) return [];
  return parts.map((part, at) => {
    const { cpus, gpus = 0, nodeSelector, minCount } = part;
    const amounts = { ...first.amounts, ...readAmounts({ cpus, gpus }) };
    const job = known[at] ?? { ...first, name: appOf(plan, part), instances: 0, status: {} };
    const gang = { minCount, ...(plan.needsOneRack && { topologyKey: RACK }) };
    const instances = Math.max(job.instances, minCount);
    return { ...job, amounts, nodeSelector, instances, gang, partOf: plan.name };
  });
}

/**
 * Returns the scene as shares see it. A Pod whose namespace names its role is charged to that role,
 * even if Mezzo only counts it, and the parts of a gang belong together.
 */
export function chargedScene({ run, facts, scene }: Rest): Scene {
  const pods = scene.pods.map((pod): LivePod => {
    const { kind, role, tier } = recordOf(facts, pod);
    return kind === 'guest' && role
      ? { ...pod, task: { job: pod.task?.job ?? '', role, tier } }
      : pod;
  });
  const parts = [...run.gangs.values()].flatMap(({ plan }) => partsOf(scene.jobs, plan));
  const others = scene.jobs
    .filter((job) => parts.every(({ name }) => name !== job.name))
    .map((job) => (job.role ? job : { ...job, role: historyOf(facts, job).at(-1)?.role ?? '*' }));
  return { ...scene, pods, jobs: [...others, ...parts] };
}
