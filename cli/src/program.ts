import { Command } from 'commander';
import { programVersion } from '../../common/system/programVersion.ts';
import { Cluster, KUBECTL_OPTIONS, type Scope } from './cluster.ts';
import {
  type Answer,
  type CommandEntry,
  commandWords,
  type Options,
  OUTPUT,
  UsageError,
} from './command.ts';
import { COMMANDS, GROUPS } from './commands.ts';
import { byReader, readerOf, SUMMARIES } from './readers.ts';
import type { TableStyle } from './table.ts';

type Format = 'json' | 'yaml' | undefined;
export type OnAnswer = (answer: Answer, format: Format) => void;

/**
 * Creates the command line from the table of commands. Options of kubectl may precede or follow the
 * name of a command.
 */
export function createProgram(onAnswer: OnAnswer): Command {
  const mezzo = new Command('mezzo')
    .description('Jobs, roles and nodes of a Mezzo cluster')
    .version(programVersion())
    .configureHelp({ showGlobalOptions: true })
    .exitOverride();
  for (const [flags, does] of [OUTPUT, ...KUBECTL_OPTIONS]) mezzo.option(flags, does);
  for (const entry of COMMANDS.toSorted(byReader))
    addCommand(mezzo.commandsGroup(`${readerOf(entry)}:`), entry, onAnswer);
  for (const command of mezzo.commands) command.summary(SUMMARIES[command.name()] ?? '');
  // Commands have copied the earlier help settings, so only the overview omits arguments.
  return mezzo
    .helpCommand('help [command]', 'shows the arguments and options of a command')
    .configureHelp({ subcommandTerm: (command) => command.name() });
}

function addCommand(mezzo: Command, entry: CommandEntry, onAnswer: OnAnswer): void {
  const { usage, does, options = [], isDefault = false, readsOwnOptions, run } = entry;
  const groups = commandWords(entry).slice(0, -1);
  const parent = groups.reduce(
    (above, name, index) => groupOf(above, name, GROUPS[groups.slice(0, index + 1).join(' ')]),
    mezzo,
  );
  const own = usage.split(' ').slice(groups.length).join(' ');
  const command = parent.command(own, { isDefault }).description(does);
  for (const [flags, meaning, how] of options)
    if (how === 'repeatable') command.option(flags, meaning, collected);
    else command.option(flags, meaning);
  if (readsOwnOptions === true) command.allowUnknownOption().helpOption(false);
  command.action(async () => {
    const given = command.optsWithGlobals<Options & Scope>();
    const format = outputOf(given, entry);
    const answer: Answer | undefined = await run({
      cluster: new Cluster(given),
      args: command.args,
      options: given,
      now: new Date(),
      style: styleOf(given, process.stdout.columns),
    });
    if (answer !== undefined) onAnswer(answer, format);
  });
}

const collected = (value: string, before: readonly string[] = []): readonly string[] => [
  ...before,
  value,
];

const groupOf = (parent: Command, name: string, does = ''): Command =>
  parent.commands.find((command) => command.name() === name) ??
  parent.command(name).description(does);

function outputOf({ output }: Options, { formats = [], outputIsFile }: CommandEntry): Format {
  if (outputIsFile === true) return undefined;
  if (output === undefined || output === 'json' || output === 'yaml') return output;
  const known = [...formats, 'wide'];
  if (known.includes(String(output))) return undefined;
  throw new UsageError(
    `this command has no --output ${String(output)}; use ${known.join(', ')}, json or yaml`,
  );
}

/** Files and pipes have no `terminalWidth`, and some terminals report 0. */
export function styleOf({ output, headers }: Options, terminalWidth?: number): TableStyle {
  const isWide = output === 'wide';
  const hasHeaders = headers !== false;
  return {
    isWide,
    hasHeaders,
    width: isWide || !hasHeaders ? undefined : terminalWidth || undefined,
  };
}
