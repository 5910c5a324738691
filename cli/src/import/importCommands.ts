import { yamlOf } from '../../../common/manifests/scalars.ts';
import { type Answer, type CommandEntry, listOf, type Options, UsageError } from '../command.ts';
import { escapeControls } from '../terminal.ts';
import { separateByEnvironment } from './aurora/environments.ts';
import { importAurora } from './aurora/file.ts';
import { importChronos } from './chronos.ts';
import { type Format, readAs, readObjects } from './fileFormat.ts';
import { BASH_HINT, hintsOf, SANDBOX_HINT } from './hints.ts';
import { importKubernetes } from './kubernetes.ts';
import { KUEUE_COMMAND } from './kueue/kueueCommand.ts';
import { importMarathon } from './marathon.ts';
import { parseJson } from './readFile.ts';
import { inNamespace, report } from './report.ts';
import { importSingularity } from './singularity.ts';
import { takeOver } from './takeOver/takeOver.ts';
import type { Choices, Converted } from './types.ts';

type Import = (files: readonly string[], choices: Choices, now: Date) => readonly Converted[];

const readJson = (format: Format, files: readonly string[]): readonly unknown[] =>
  files.map((file) => parseJson(readAs(format, file), file));

const importing =
  (read: Import, hints: readonly string[] = [SANDBOX_HINT]): CommandEntry['run'] =>
  async ({ args, options, now }) =>
    answerOf(read(args, choicesOf(options), now), options, hints);

function choicesOf(options: Options): Choices {
  const { role, image, bind } = options as {
    readonly role?: string;
    readonly image?: string;
    readonly bind?: readonly string[];
  };
  return { role: role ?? '*', image, bind: bindingsOf(bind) };
}

/**
 * Builds the command's result from the converted jobs. Prints notes and problems to standard error.
 */
function answerOf(
  converted: readonly Converted[],
  { role, namespace }: Options,
  formatHints: readonly string[] = [],
): Answer {
  const { objects, said, failed } = report(inNamespace(converted, namespace as string | undefined));
  const hints = [
    ...hintsOf(objects, role as string | undefined),
    ...(objects.length > 0 ? formatHints : []),
  ].map((hint) => `${hint}\n`);
  process.stderr.write(escapeControls(said + hints.join('')));
  return {
    text: objects.map((object) => yamlOf(object)).join('---\n'),
    data: listOf(objects),
    failed,
  };
}

const importManifests: CommandEntry['run'] = async ({ cluster, args, options }) => {
  const takesOver = options['takeOver'] === true;
  if (takesOver && options['role'] === undefined)
    throw new UsageError(
      '--take-over needs --role, because the role of a job cannot be changed later; "*" is the shared role',
    );
  const choices = choicesOf(options);
  const converted = args.flatMap((file) => importKubernetes(readObjects(file), choices));
  const isWhole = !report(converted).failed;
  if (takesOver && !isWhole)
    process.stderr.write('nothing was taken over, since some jobs cannot be converted:\n');
  return answerOf(takesOver && isWhole ? await takeOver(cluster, converted) : converted, options);
};

/** Parses the `NAME=VALUE` arguments of --bind. */
const bindingsOf = (texts: readonly string[] = []): { readonly [name: string]: string } =>
  Object.fromEntries(
    texts.map((text) => {
      const sign = text.indexOf('=');
      if (sign < 1) throw new UsageError(`--bind ${text} is not of the form NAME=VALUE`);
      return [text.slice(0, sign), text.slice(sign + 1)];
    }),
  );

const ROLE = ['--role <path>', 'role for jobs that specify none (default: *)'] as const;
const IMAGE = ['--image <image>', 'image for jobs that specify none'] as const;

/**
 * The import commands. They print objects for `kubectl apply -f -`, and report unsupported fields on
 * standard error.
 */
export const IMPORT_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'import deployment <file...>',
    does: 'converts Kubernetes Deployments, StatefulSets, Jobs and CronJobs, keeping their whole Pod template',
    options: [
      ROLE,
      [
        '--take-over',
        'migrates running Deployments without downtime: starts the jobs, points the Services at them, then deletes the Deployments',
      ],
    ],
    run: importManifests,
  },
  {
    usage: 'import statefulset <file...>',
    does: 'the same as `import deployment`; the job of a StatefulSet keeps its claims and DNS names',
    options: [ROLE, ['--take-over', 'prints the steps that replace a running StatefulSet']],
    run: importManifests,
  },
  {
    usage: 'import marathon <file...>',
    does: 'converts Marathon apps and groups',
    options: [ROLE, IMAGE],
    run: importing((files, choices) => importMarathon(readJson('marathon', files), choices)),
  },
  {
    usage: 'import aurora <file...>',
    does: 'converts Aurora jobs; their Python is parsed, never run',
    options: [
      ROLE,
      IMAGE,
      [
        '--bind <name=value>',
        'value of a name used in {{ }}, or of an environment variable that the file reads; may be repeated',
        'repeatable',
      ],
    ],
    run: importing(
      (files, choices) =>
        separateByEnvironment(files.flatMap((file) => importAurora(file, choices))),
      [BASH_HINT, SANDBOX_HINT],
    ),
  },
  {
    usage: 'import singularity <file...>',
    does: 'converts Singularity requests and their deploys, which may be separate files',
    options: [ROLE, IMAGE],
    run: importing((files, choices) => importSingularity(readJson('singularity', files), choices)),
  },
  {
    usage: 'import chronos <file...>',
    does: 'converts Chronos jobs',
    options: [ROLE, IMAGE],
    run: importing((files, choices, now) =>
      importChronos(readJson('chronos', files), choices, now),
    ),
  },
  KUEUE_COMMAND,
];
