import { parseArgs } from 'node:util';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { ok, type Result, refuse } from '../../../../common/model/result.ts';
import type { ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { Environment } from '../../../../common/system/givenFlags.ts';
import { ignoreMissing } from './objects.ts';
import type { UninstallOptions, UninstallTools } from './types.ts';
import { uninstall } from './uninstall.ts';

export const UNINSTALL_USAGE = `usage: operator uninstall --namespace NAME --deployment NAME [flags]

  --tasks stop|keep             stop: delete jobs and frameworks and wait for their tasks; keep: leave tasks running (default keep)
  --stop-timeout-seconds N      how long tasks may take to stop (default 120)
  --lease NAME                  lease of the operator (default mezzo-operator)
  --operator-pods LABELS        how to find the operator's Pods when its Deployment is gone: a=b,c=d
                                (default $MEZZO_OPERATOR_PODS)
  --task-namespaces A,B         where its jobs and tasks are (default everywhere)
  --job NAME                    the Job that runs this command; its short deadline is extended (default $MEZZO_UNINSTALL_JOB)
  --job-seconds N               how long that Job may take once it has started
                                (default $MEZZO_UNINSTALL_JOB_SECONDS or 300)
`;

/**
 * Runs the `uninstall` subcommand. Exit codes: 0 success, 1 failure (run it again), 2 invalid
 * flags.
 */
export async function uninstallCommand(
  args: readonly string[],
  tools: UninstallTools,
  environment: Environment,
): Promise<number> {
  const options = parseUninstallFlags(args, environment);
  if (!options.ok) {
    process.stderr.write(`${options.refusal}\n\n${UNINSTALL_USAGE}`);
    return 2;
  }
  try {
    await prolongJob(tools, options.value);
    const report = await uninstall(tools, options.value);
    tools.log.info('uninstall prepared', { ...report });
    return 0;
  } catch (error) {
    tools.log.error('uninstall failed', { error });
    return 1;
  }
}

interface UninstallJob extends UninstallOptions {
  readonly job?: { readonly name: string; readonly seconds: number } | undefined;
}

const JOBS: ResourceRef = {
  group: 'batch',
  version: 'v1',
  plural: 'jobs',
  kind: 'Job',
  namespaced: true,
};

/**
 * Extends the Job's deadline once it runs. The initial deadline is short in case its image cannot
 * be pulled.
 */
async function prolongJob(
  { api }: UninstallTools,
  { job, namespace }: UninstallJob,
): Promise<void> {
  if (job === undefined) return;
  const body = { spec: { activeDeadlineSeconds: job.seconds } };
  await ignoreMissing(api.patch(JOBS, { namespace, name: job.name }, 'merge', body));
}

export function parseUninstallFlags(
  args: readonly string[],
  environment: Environment = {},
): Result<UninstallJob, string> {
  let values: ReturnType<typeof parse>;
  try {
    values = parse(args);
  } catch (error) {
    return refuse(errorMessage(error));
  }
  const { namespace, deployment, lease, tasks } = values;
  if (namespace === undefined || deployment === undefined)
    return refuse(
      '--namespace and --deployment are required to identify the operator to uninstall',
    );
  if (tasks !== 'stop' && tasks !== 'keep')
    return refuse(`--tasks must be stop or keep, not "${tasks}"`);
  const seconds = Number(values['stop-timeout-seconds']);
  const jobSeconds = Number(
    values['job-seconds'] ?? environment['MEZZO_UNINSTALL_JOB_SECONDS'] ?? 300,
  );
  if (![seconds, jobSeconds].every((value) => Number.isInteger(value) && value >= 0))
    return refuse(
      '--stop-timeout-seconds and --job-seconds must be a whole number of seconds, at least 0',
    );
  const job = values.job ?? environment['MEZZO_UNINSTALL_JOB'];
  return ok({
    namespace,
    deployment,
    lease,
    tasks,
    stopTimeoutMs: seconds * 1000,
    podLabels: values['operator-pods'] ?? environment['MEZZO_OPERATOR_PODS'],
    namespaces: values['task-namespaces']?.split(','),
    job: job === undefined ? undefined : { name: job, seconds: jobSeconds },
  });
}

function parse(args: readonly string[]) {
  return parseArgs({
    args: [...args],
    options: {
      namespace: { type: 'string' },
      deployment: { type: 'string' },
      lease: { type: 'string', default: 'mezzo-operator' },
      tasks: { type: 'string', default: 'keep' },
      'stop-timeout-seconds': { type: 'string', default: '120' },
      'operator-pods': { type: 'string' },
      'task-namespaces': { type: 'string' },
      job: { type: 'string' },
      'job-seconds': { type: 'string' },
    },
  }).values;
}
