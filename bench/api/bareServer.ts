import { serveTasks, update } from './bareProtocol.ts';

// Baseline for `bench:api`: it creates no Pods, and a task moves to its next state as soon as its
// last update is acknowledged.

serveTasks({
  launch: (framework, { task_id }) => update(framework, task_id, 0),
  acknowledge: (framework, task, step) => update(framework, task, step + 1),
});
