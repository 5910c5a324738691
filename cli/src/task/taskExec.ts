import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { isatty } from 'node:tty';
import type { Answer, Call, CommandEntry } from '../command.ts';
import { findTasks, isTargeted } from '../job/findTarget.ts';
import { podsOf } from '../job/podsOf.ts';
import type { PodObject } from '../objects.ts';
import { instanceIn } from './instanceIn.ts';
import { containersOf } from './taskStatus.ts';

/**
 * Whether a command can run in the task. Checks the named container. If no container is named, any
 * non-init container will do.
 */
export function takesCommands(task: PodObject, container?: string): boolean {
  const possible =
    container === undefined
      ? (task.status?.containerStatuses ?? [])
      : containersOf(task).filter(({ name }) => name === container);
  return (
    task.metadata.deletionTimestamp === undefined &&
    possible.some(({ state }) => state?.running !== undefined)
  );
}

/**
 * Always passes stdin, as ssh does. Allocates a TTY only for interactive use, because a TTY would
 * alter redirected output.
 */
export const inputFlags = (isTerminal: (descriptor: number) => boolean): readonly string[] =>
  isTerminal(0) && isTerminal(1) ? ['--stdin', '--tty'] : ['--stdin'];

async function exec({ cluster, args, options }: Call): Promise<Answer> {
  const [name = '', ...command] = args;
  const instance = instanceIn(options);
  const container = typeof options['container'] === 'string' ? options['container'] : undefined;
  const target = await findTasks(cluster, name);
  const pods = (await podsOf(cluster, target.job, instance)).filter(isTargeted(target));
  const pod = pods.find((candidate) => takesCommands(candidate, container));
  if (pod === undefined) {
    const what = container === undefined ? 'task' : `container ${container}`;
    const where = instance === undefined ? name : `instance ${instance} of ${name}`;
    throw new Error(`no ${what} of ${where} runs now; mezzo task status ${name} shows its tasks`);
  }
  const flags = container === undefined ? [] : [`--container=${container}`];
  const call = cluster.argsOf('exec', pod.metadata.name, ...flags, ...inputFlags(isatty));
  const words = command.length === 0 ? ['sh'] : command;
  const child = spawn('kubectl', [...call, '--', ...words], { stdio: 'inherit' });
  await once(child, 'close');
  return { text: '', data: undefined, exitCode: child.exitCode ?? 1 };
}

export const EXEC_COMMAND: CommandEntry = {
  usage: 'task exec <job> [command...]',
  does: 'runs a command (given after --; default: sh) in a task of the job, attached to this terminal',
  options: [
    ['--instance <number>', 'instance to run in; defaults to the lowest running instance'],
    ['-c, --container <name>', 'container to run in'],
  ],
  run: exec,
};
