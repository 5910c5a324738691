/** Replays a trace of GPU tasks, and prints how much of the GPUs each policy allocates. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { COUNT, report, runBenchmark } from '../harness.ts';
import { bestFit, mezzo, type Policy } from './policies.ts';
import {
  drawArrivals,
  gpuMillisOf,
  LISTS,
  readNodes,
  readTasks,
  TRACE_FILES,
  type TraceNode,
  type TraceTask,
} from './trace.ts';

const sum = (values: readonly number[]): number => values.reduce((all, value) => all + value, 0);
const percent = (ratio: number): number => Math.round(ratio * 10_000) / 100;

function replay(
  policy: Policy,
  nodes: readonly TraceNode[],
  runs: readonly (readonly TraceTask[])[],
) {
  const ratios = runs.map((arrivals) => {
    const placed = arrivals.filter(policy(nodes));
    return sum(placed.map(({ gpuMillis }) => gpuMillis)) / gpuMillisOf(nodes);
  });
  return { meanPercent: percent(sum(ratios) / runs.length), bySeed: ratios.map(percent) };
}

await runBenchmark({
  name: 'packing',
  description:
    "Replays Alibaba's GPU trace of 2023 from the CSV files in DIR, beside plain best fit.",
  operand: {
    name: 'DIR',
    check(directory) {
      const missing = TRACE_FILES.find((file) => !existsSync(join(directory, file)));
      return missing && `DIR has no file ${missing}; bench/README.md says where to get the trace`;
    },
  },
  flags: {
    every: { type: COUNT, default: 8, help: 'Use only every Nth node.' },
    load: { type: COUNT, default: 100, help: 'The tasks ask for this percentage of the GPUs.' },
    seeds: { type: COUNT, default: 3, help: 'Replay each list with the seeds 1 to N.' },
  },
  measure({ every, load, seeds }, directory) {
    const nodes = readNodes(directory).filter((_node, at) => at % every === 0);
    return LISTS.map((list) => {
      report(`list ${list}`);
      const tasks = readTasks(directory, list);
      const runs = Array.from({ length: seeds }, (_none, at) =>
        drawArrivals(tasks, (gpuMillisOf(nodes) * load) / 100, at + 1),
      );
      return {
        list,
        nodes: nodes.length,
        mezzo: replay(mezzo, nodes, runs),
        bestFit: replay(bestFit, nodes, runs),
      };
    });
  },
});
