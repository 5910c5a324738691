import { equalJson } from '../../../../../common/model/hash.ts';
import type { FrameworkId } from '../../../../../common/model/ids.ts';
import { idFault } from '../../../../../common/schema/mesos/framework.ts';
import type { ExecutorInfo, TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { taskFault } from '../pod/taskToPod.ts';
import { amountsFault } from './executorAmounts.ts';
import { jsonBytes, newTask } from './executorRecord.ts';

/** Maximum size of one task's description. The description is stored on the executor's Pod. */
const MAX_TASK_BYTES = 65_536;

/**
 * Returns why a custom executor's task is invalid, naming the invalid field. Returns undefined if
 * the task is valid.
 * Source of the checks: Mesos `src/master/validation.cpp`, `task::internal::validateTask` and
 * `executor::validate`.
 */
export function executorTaskFault(
  info: TaskInfo,
  executor: ExecutorInfo,
  framework: FrameworkId,
): string | undefined {
  return (
    taskFault(info) ??
    formFault(info, executor) ??
    executorFault(executor, framework) ??
    amountsFault(info, executor)
  );
}

function formFault(info: TaskInfo, executor: ExecutorInfo): string | undefined {
  if (info.command !== undefined) return 'exactly one of command and executor must be set';
  if (executor.type === 'DEFAULT')
    return 'executor.type: must be CUSTOM for LAUNCH; use LAUNCH_GROUP for the DEFAULT executor';
  const bytes = jsonBytes(newTask(info)) + jsonBytes(executor);
  return bytes > MAX_TASK_BYTES
    ? `the task and its executor are ${bytes} bytes long as JSON; the maximum is ${MAX_TASK_BYTES}`
    : undefined;
}

function executorFault(executor: ExecutorInfo, framework: FrameworkId): string | undefined {
  const fault = idFault(executor.executor_id.value);
  if (fault !== undefined) return `executor.executor_id: ${fault}`;
  const named = executor.framework_id?.value;
  if (named !== undefined && named !== framework)
    return `ExecutorInfo has an invalid FrameworkID (Actual: ${named} vs Expected: ${framework})`;
  if (executor.resources.some((resource) => resource.shared !== undefined))
    return 'executor.resources: an executor cannot use shared resources; add them to its tasks';
  if (executor.command === undefined)
    return "'ExecutorInfo.command' must be set for 'CUSTOM' executor";
  if ((executor.shutdown_grace_period?.nanoseconds ?? 0) < 0)
    return "ExecutorInfo's 'shutdown_grace_period' must be non-negative";
  return undefined;
}

/**
 * Describes how a running executor differs from the executor that a task names; undefined if they
 * are equal.
 */
export function mismatchFault(running: ExecutorInfo, named: ExecutorInfo): string | undefined {
  const left = comparable(running);
  const right = comparable(named);
  const field = [...new Set([...Object.keys(left), ...Object.keys(right)])].find(
    (key) => !equalJson(left[key], right[key]),
  );
  return field === undefined
    ? undefined
    : `ExecutorInfo is not compatible with existing ExecutorInfo with same ExecutorID: '${field}' of executor '${named.executor_id.value}' differs from the executor that is already running on this agent`;
}

/** Normalizes the fields that the master fills in, because frameworks may omit them. */
function comparable(info: ExecutorInfo): { readonly [field: string]: unknown } {
  const { framework_id: _framework, type = 'CUSTOM', ...rest } = info;
  const resources = info.resources.map(({ allocation_info: _allocation, ...resource }) => resource);
  return { ...rest, type, resources };
}
