import { ok, type Result } from '../../../../common/model/result.ts';
import { BATCH_JOBS } from '../../../../common/schema/kubeKinds.ts';
import {
  type Command,
  type Environment,
  parserOf,
  runCommand,
} from '../../../../common/system/commandLine.ts';
import { type FlagType, NAME, oneOf, text } from '../../../../common/system/flagTypes.ts';
import { ignoreMissing } from '../objects.ts';
import type { CommandTools } from '../tools.ts';
import type { UninstallOptions } from './types.ts';
import { uninstall } from './uninstall.ts';

/** Accepts every notation of a whole number, such as 1e+06. */
const SECONDS: FlagType<number> = {
  placeholder: 'N',
  expected: 'a whole number of seconds, at least 0',
  bounds: 'at least 0',
  parse: (given) => {
    const seconds = Number(given);
    return Number.isInteger(seconds) && seconds >= 0 ? seconds : undefined;
  },
};

const FLAGS = {
  namespace: { type: NAME, required: true, help: 'Namespace of the operator.' },
  deployment: { type: NAME, required: true, help: 'Deployment of the operator.' },
  lease: { type: NAME, default: 'mezzo-operator', help: 'Lease of the operator.' },
  'operator-pods': {
    type: text('LABELS'),
    variable: 'MEZZO_OPERATOR_PODS',
    help: "Selects the operator's Pods if its Deployment is gone, such as a=b,c=d.",
  },
  gate: {
    type: NAME,
    variable: 'MEZZO_UNINSTALL_GATE',
    help: 'Policy bindings or webhook configurations that change new Pods, separated by commas. They are deleted first.',
  },
  tasks: {
    type: oneOf('ACTION', ['stop', 'keep']),
    default: 'keep',
    help: '"stop" deletes jobs and frameworks and waits for their tasks to end. "keep" leaves tasks running.',
  },
  'stop-timeout-seconds': { type: SECONDS, default: 120, help: 'How long tasks may take to stop.' },
  'task-namespaces': {
    type: text('NAME,NAME'),
    fallback: 'all',
    help: "Namespaces of this operator's jobs and tasks.",
  },
  job: {
    type: NAME,
    variable: 'MEZZO_UNINSTALL_JOB',
    help: 'Kubernetes Job that runs this command. The command extends the deadline of this Job when it starts.',
  },
  'job-seconds': {
    type: SECONDS,
    variable: 'MEZZO_UNINSTALL_JOB_SECONDS',
    default: 300,
    help: 'Extended deadline of that Job.',
  },
} as const;

export const UNINSTALL_COMMAND: Command<typeof FLAGS> = {
  name: 'operator uninstall',
  synopsis: ['--namespace NAME --deployment NAME [flags]'],
  description: 'Stops the operator and removes its finalizers and gates from all objects.',
  flags: FLAGS,
};

export const parseUninstallFlags = parserOf(
  UNINSTALL_COMMAND,
  (flags): Result<UninstallJob, string> =>
    ok({
      namespace: flags.namespace,
      deployment: flags.deployment,
      lease: flags.lease,
      gate: flags.gate,
      tasks: flags.tasks,
      stopTimeoutMs: flags.stopTimeoutSeconds * 1000,
      podLabels: flags.operatorPods,
      namespaces: flags.taskNamespaces?.split(','),
      job: flags.job === undefined ? undefined : { name: flags.job, seconds: flags.jobSeconds },
    }),
);

/**
 * Runs the `uninstall` subcommand. Exit codes: 0 for success, 1 for an error (the command can be
 * retried), 2 for invalid flags.
 */
export function uninstallCommand(
  args: readonly string[],
  tools: CommandTools,
  environment: Environment,
): Promise<number> {
  const run = async (options: UninstallJob): Promise<number> => {
    try {
      await prolongJob(tools, options);
      const report = await uninstall(tools, options);
      tools.log.info('uninstall prepared', { ...report });
      return 0;
    } catch (error) {
      tools.log.error('uninstall failed', { error });
      return 1;
    }
  };
  return runCommand(UNINSTALL_COMMAND, args, { parse: parseUninstallFlags, run, environment });
}

interface UninstallJob extends UninstallOptions {
  readonly job?: { readonly name: string; readonly seconds: number } | undefined;
}

/**
 * Extends the deadline of the Job that runs this command. The initial deadline is short, so that
 * the Job fails quickly if its image cannot be pulled.
 */
async function prolongJob({ api }: CommandTools, { job, namespace }: UninstallJob): Promise<void> {
  if (job === undefined) return;
  const body = { spec: { activeDeadlineSeconds: job.seconds } };
  await ignoreMissing(api.patch(BATCH_JOBS, { namespace, name: job.name }, 'merge', body));
}
