import type { AgentViewTask } from '../../../common/schema/http/agentView.ts';

/**
 * Directory in which old clients expect sandboxes. It is below the default `--work_dir` of Mesos.
 * Source: Mesos `src/slave/paths.cpp`.
 */
const WORK_DIR = '/var/lib/mesos/slaves';

/**
 * Returns a task's sandbox path as shown in `/state`. The last component is the container ID, for
 * which Mezzo uses the Pod's UID.
 */
export function directoryOf(node: string, task: AgentViewTask): string {
  return `${WORK_DIR}/${node}/frameworks/${task.framework}/executors/${task.id}/runs/${task.podUid}`;
}

/** A path within the sandbox of one task. */
export interface TaskPlace {
  readonly task: AgentViewTask;
  /** Path components below the sandbox; empty for the sandbox itself. */
  readonly parts: readonly string[];
}

/**
 * Resolves a client's path to a task and a path inside that task's sandbox. Returns undefined if
 * the path is outside the sandboxes of `tasks`. `runs/latest` refers to the task's newest Pod.
 */
export function placeOf(
  path: string,
  node: string,
  tasks: readonly AgentViewTask[],
): TaskPlace | undefined {
  const task = tasks.find((candidate) => isAtOrBelow(path, directoryOf(node, candidate)));
  if (task !== undefined) return partsBelow(path, directoryOf(node, task), task);
  const latest = tasks.findLast((candidate) => isAtOrBelow(path, latestOf(node, candidate)));
  return latest === undefined ? undefined : partsBelow(path, latestOf(node, latest), latest);
}

const latestOf = (node: string, task: AgentViewTask): string =>
  directoryOf(node, { ...task, podUid: 'latest' });

const isAtOrBelow = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(`${directory}/`);

function partsBelow(path: string, directory: string, task: AgentViewTask): TaskPlace | undefined {
  const parts = path
    .slice(directory.length)
    .split('/')
    .filter((part) => part !== '');
  const isPlain = parts.every((part) => part !== '.' && part !== '..' && !part.includes('\u0000'));
  return isPlain ? { task, parts } : undefined;
}
