import { agentId, rolePath } from '../../common/model/ids.ts';
import type { PendingTask } from '../../common/model/job.ts';
import {
  amountOf,
  fits,
  max,
  type Resources,
  sizeKey,
  subtract,
} from '../../common/model/resources.ts';
import { Tallies } from '../../operator/src/capacity/sums.ts';
import { decideCommonSizes } from '../../operator/src/placement/commonSizes.ts';
import { handCluster } from '../../test/support/placement/handCluster.ts';
import { allocatorOf, placeOn } from '../../test/support/placement/placeOn.ts';
import type { TraceNode, TraceTask } from './trace.ts';

/** Starts with empty nodes. The returned function places a task for ever, or returns false. */
export type Policy = (nodes: readonly TraceNode[]) => (task: TraceTask) => boolean;

/** Takes the node with the least CPUs and GPUs left, each as a fraction of the largest node. */
export const bestFit: Policy = (nodes) => {
  const largest = nodes.map(({ size }) => size).reduce(max, {});
  const scoreOf = (free: Resources): number =>
    amountOf(free, 'cpus') / amountOf(largest, 'cpus') +
    amountOf(free, 'gpus') / amountOf(largest, 'gpus');
  const rooms = nodes.map(({ size, model }) => ({ free: size, model }));
  return ({ size, models }) => {
    const fitting = rooms.filter(
      ({ free, model }) => fits(size, free) && models?.includes(model) !== false,
    );
    if (fitting.length === 0) return false;
    const chosen = fitting.reduce((best, room) =>
      scoreOf(room.free) < scoreOf(best.free) ? room : best,
    );
    chosen.free = subtract(chosen.free, size);
    return true;
  };
};

/** Gives each task one round of the operator's scheduler, on the operator's allocator. */
export const mezzo: Policy = (nodes) => {
  const byName = new Map(nodes.map((node, at) => [`${at}`.padStart(5, '0'), node]));
  const sizes = new Tallies();
  const seen = handCluster(
    Array.from(byName.keys(), (name) => ({ name })),
    [],
  );
  const situation = {
    agents: Array.from(byName, ([name, { size }]) => ({
      id: agentId(name),
      resources: size,
      revocable: {},
    })),
    attributesOf: (agent: string) => ({ model: byName.get(agent)?.model ?? '' }),
    cluster: { ...seen, commonSizes: () => decideCommonSizes(sizes) },
    pending: [],
  };
  const allocator = allocatorOf(situation);
  let count = 0;
  return (task) => {
    const pending = [asJob(task, `task-${count++}`)];
    const isPlaced = placeOn({ ...situation, pending }, allocator).length > 0;
    if (isPlaced && task.gpuMillis > 0)
      sizes.add(sizeKey(task.size), {
        tasks: 1,
        allocated: task.size,
        revocable: {},
        offered: {},
        used: undefined,
      });
    return isPlaced;
  };
};

const asJob = ({ size, models }: TraceTask, name: string): PendingTask => ({
  group: {
    jobKey: `AdhocJob/trace/${name}`,
    jobUid: name,
    role: rolePath('trace'),
    tier: 'preemptible',
    priority: 0,
    resources: size,
    revocable: {},
    constraints: models ? [{ attribute: 'model', operator: 'In', values: models }] : [],
  },
  instance: 0,
  generation: 0,
  podName: name,
  sinceMs: 0,
});
