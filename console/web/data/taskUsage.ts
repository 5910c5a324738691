import { useEffect, useState } from 'preact/hooks';
import type { Resources } from '../../../common/model/resources.ts';
import type { TaskUsage } from '../../wire.ts';
import { call } from './api.ts';
import { VisibleUsage } from './visibleUsage.ts';

async function ask(tasks: readonly string[]): Promise<TaskUsage> {
  if (document.hidden) throw new Error('the page is hidden');
  const query = new URLSearchParams(tasks.map((task) => ['task', task]));
  return await call<TaskUsage>(`api/task-usage?${query.toString()}`);
}

const visible = new VisibleUsage({
  ask,
  later: (afterMs, act) => {
    const timer = setTimeout(act, afterMs);
    return () => clearTimeout(timer);
  },
});

/**
 * Returns a task's usage while its row is on screen; undefined if it is not measured or not yet
 * known.
 */
export function useTaskUsage(task: string): Resources | undefined {
  const [used, setUsed] = useState<Resources>();
  useEffect(() => visible.show(task, setUsed), [task]);
  return used;
}
