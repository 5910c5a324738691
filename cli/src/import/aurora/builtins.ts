import type { Budget } from './budget.ts';
import { dedented } from './shellLine.ts';
import { mergedTask, order, sequentialTask, simpleTask, TASK } from './taskHelpers.ts';
import {
  type Call,
  dictionaryOf,
  type Entries,
  isDictionary,
  structOf,
  type Value,
  ValueError,
  wordOf,
} from './values.ts';

/** The state that a file shares with the files that it includes. */
export interface Program {
  /** The names that are defined so far. */
  readonly names: Map<string, Value>;
  readonly budget: Budget;
  /** Values of `--bind`. They also replace environment variables. */
  readonly bind: ReadonlyMap<string, string>;
  /** Collects notes that apply to all jobs of the file. */
  readonly notes: Set<string>;
  readonly include: (file: string) => void;
}

/** The variable that holds the login name of the person who deployed the job. */
export const LOGIN = 'USER';

const JOB = structOf('Job', { name: '{{task.name}}', instances: 1 });

/** The constants of Aurora, and its types that have defaults to which `{{names}}` can refer. */
export const CONSTANTS: Entries = {
  BYTES: 1,
  KB: 2 ** 10,
  MB: 2 ** 20,
  GB: 2 ** 30,
  TB: 2 ** 40,
  True: true,
  False: false,
  None: null,
  Empty: undefined,
  Job: JOB,
  MesosJob: JOB,
  Service: structOf('Job', { ...JOB.fields, service: true }),
  Task: TASK,
  Announcer: structOf('Announcer', { primary_port: 'http' }),
  DisableLifecycle: structOf('LifecycleConfig', {}),
  DefaultLifecycleConfig: undefined,
  DefaultHealthChecker: undefined,
};

type Implementation = (call: Call, program: Program) => Value;

const first: Implementation = ({ positional }) => positional[0];

/** The functions that a file may call, each with its names. None reads the environment. */
const IMPLEMENTATIONS: readonly (readonly [names: string, Implementation])[] = [
  ['order Processes.order', ({ positional }, { budget }) => order(positional, budget)],
  ['SimpleTask Tasks.simple', simpleTask],
  ['SequentialTask Tasks.sequential', (call, { budget }) => sequentialTask(call, budget)],
  ['combine_tasks Tasks.combine', (call, { budget }) => mergedTask('combine', call, budget)],
  ['concat_tasks Tasks.concat', (call, { budget }) => mergedTask('concat', call, budget)],
  ['java_options Options.java', (call, { budget }) => optionsOf(call, '-', budget)],
  ['python_options Options.python', (call, { budget }) => optionsOf(call, '--', budget)],
  ['String Integer Float Boolean', first],
  ['dict Environment', (call, { budget }) => dictionaryOf(entriesOf(call, budget))],
  ['str', (call) => wordIn(call, 'str')],
  ['int', (call) => numberIn(call, 'int', Math.trunc)],
  ['float', (call) => numberIn(call, 'float', Number)],
  ['textwrap.dedent', (call) => dedented(wordIn(call, 'dedent'))],
  ['getpass.getuser os.getlogin', (_, program) => variableOf(LOGIN, undefined, program)],
  [
    'os.getenv os.environ os.environ.get',
    (call, program) =>
      variableOf(wordIn(call, 'getenv'), call.positional[1] ?? call.named['default'], program),
  ],
  [
    'include',
    (call, { include }) => {
      include(wordIn(call, 'include'));
      return null;
    },
  ],
];

export const FUNCTIONS: ReadonlyMap<string, Implementation> = new Map(
  IMPLEMENTATIONS.flatMap(([names, run]) => names.split(' ').map((name) => [name, run] as const)),
);

/** The functions without a module, and the modules of the others. */
export const BUILTIN_NAMES: ReadonlySet<string> = new Set(
  [...FUNCTIONS.keys()].map((name) => name.replace(/\..*/, '')),
);

/** Merges the dictionaries among the arguments with the named arguments. */
export function entriesOf({ positional, named }: Call, budget: Budget): Entries {
  const parts = [...positional.filter(isDictionary).map(({ entries }) => entries), named];
  return Object.fromEntries(
    parts.flatMap((part) => {
      const entries = Object.entries(part);
      budget.spend(entries.length);
      return entries;
    }),
  );
}

function wordIn({ positional }: Call, name: string): string {
  const word = wordOf(positional[0]);
  if (word === undefined) throw new ValueError(`${name}() takes a string or a number`);
  return word;
}

/** A `{{name}}` passes unchanged, so that the job reports it as a name without a value. */
function numberIn(call: Call, name: string, convert: (number: number) => number): Value {
  const word = wordIn(call, name);
  if (word.includes('{{')) return word;
  if (Number.isNaN(Number(word))) throw new ValueError(`${name}() cannot read ${word}`);
  return convert(Number(word));
}

/** Returns an environment variable from `--bind`, or its default, or else `{{NAME}}`. */
function variableOf(name: string, fallback: Value, { bind, notes }: Program): Value {
  const bound = bind.get(name);
  if (bound !== undefined) return bound;
  const word = wordOf(fallback);
  if (word === undefined || name === LOGIN) return `{{${name}}}`;
  notes.add(
    `the file reads the environment variable ${name}, and its default "${word}" is used: --bind ${name}=VALUE sets another value`,
  );
  return fallback;
}

function optionsOf({ positional, named }: Call, dashes: string, budget: Budget): string {
  const optionOf = (name: string, value?: Value): string =>
    budget.text(`${name.length === 1 ? '-' : dashes}${name}${value ? ` ${wordOf(value)}` : ''}`);
  return [...positional, dictionaryOf(named)]
    .flatMap((option) =>
      isDictionary(option)
        ? Object.entries(option.entries).map(([name, value]) => optionOf(name, value))
        : optionOf(wordOf(option) ?? ''),
    )
    .join(' ');
}
