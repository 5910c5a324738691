import { equalJson } from '../../../common/model/hash.ts';
import { forEachInSteps } from '../runtime/inSlices.ts';
import type { World } from '../runtime/world.ts';
import { TaskSums } from './taskSums.ts';
import { PodRow, taskTableOf } from './taskTable.ts';

/** Recounts the sums from the cached Pods. Returns the differences, and repairs the table. */
export function* auditTaskTable(pods: World['pods']): Generator<void, readonly string[]> {
  const table = taskTableOf(pods);
  // The sums and the Pods are taken in one step, because both change between steps.
  const [kept, sums] = [amountsIn(table.sums), new TaskSums()];
  yield* forEachInSteps(pods.list(), (pod) => new PodRow(pod).countIn(sums, 1));
  const counted = amountsIn(sums);
  const differences: string[] = [];
  yield* forEachInSteps([...new Set([...kept.keys(), ...counted.keys()])], (name) => {
    const [has = {}, should = {}] = [kept.get(name), counted.get(name)];
    if (!equalJson(has, should))
      differences.push(
        `${name}: the task table has ${JSON.stringify(has)}, not ${JSON.stringify(should)}`,
      );
  });
  if (differences.length > 0) table.rebuild(pods.list());
  return differences;
}

function amountsIn({ agents, roles, jobs }: TaskSums): ReadonlyMap<string, object> {
  const amounts = new Map<string, object>();
  for (const [kind, tallies] of Object.entries({ agent: agents, role: roles, job: jobs }))
    for (const [key, tally] of tallies) {
      const { tasks, allocated, revocable } = tally.sums();
      amounts.set(`${kind} ${key}`, { tasks, allocated, revocable });
    }
  return amounts;
}
