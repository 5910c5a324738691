import type { Command } from 'commander';
import type { Answer, Options } from '../../cli/src/command.ts';
import { COMMANDS } from '../../cli/src/commands.ts';
import { createProgram, styleOf } from '../../cli/src/program.ts';
import { ClusterInMemory } from './clusterInMemory.ts';
import type { ServedCluster } from './servedCluster.ts';

/** Runs `mezzo` with these arguments in this process, against a stored cluster. */
export async function runCommand(
  served: Pick<ServedCluster, 'api' | 'url' | 'clock'>,
  words: readonly string[],
): Promise<Answer> {
  const command = await parse(words);
  const path = pathOf(command).join(' ');
  const entry = COMMANDS.find(({ usage }) => `${usage} `.startsWith(`${path} `));
  const options = command.optsWithGlobals<Options & { readonly namespace?: string }>();
  const running = () =>
    entry?.run({
      cluster: new ClusterInMemory(served, options.namespace),
      args: command.args,
      options,
      style: styleOf(options),
      now: new Date(served.clock.nowMs()),
    });
  const answer = await withoutStderr(running);
  if (answer === undefined) throw new Error(`mezzo ${words.join(' ')} returns no result`);
  return answer;
}

const pathOf = (command: Command): readonly string[] =>
  command.parent === null ? [] : [...pathOf(command.parent), command.name()];

/** Commands print notes for people there, which would land in the report of the tests. */
async function withoutStderr<T>(work: () => T): Promise<Awaited<T>> {
  const write = process.stderr.write.bind(process.stderr);
  process.stderr.write = () => true;
  try {
    return await work();
  } finally {
    process.stderr.write = write;
  }
}

/** The command that the real parser selects. The hook stops it before its action calls kubectl. */
function parse(words: readonly string[]): Promise<Command> {
  return new Promise((resolve, reject) => {
    createProgram(() => undefined)
      .hook('preAction', (_program, command) => {
        resolve(command);
        throw new Error('parsed');
      })
      .parseAsync(words, { from: 'user' })
      .catch(reject);
  });
}
