// Decides which commands of a page run on which cluster, and checks their results against the page.

import { type Command, commandsIn } from './guidePage.ts';

/** Extra information needed to run a page. Each entry must match something in the page. */
export interface Notes {
  /** The page has commands in its sentences, as runbooks do. */
  readonly inProse?: boolean;
  /**
   * Values for placeholders such as NAME. If one placeholder contains another, list the longer one
   * first.
   */
  readonly values?: { readonly [words: string]: string };
  /** Notes by command. A key that ends with … matches all commands with that prefix. */
  readonly commands?: { readonly [command: string]: Note };
  /** Maps a heading to the reason why the commands below it are not run. */
  readonly leftOut?: { readonly [heading: string]: string };
}

export type Note =
  /** A command to run first, because the page's prose asks for it. */
  | { readonly first: string }
  /** Why the command returns no results here. It still runs and must not fail. */
  | { readonly findsNothing: string }
  /** Why the command is not run, and what is run in its place. */
  | { readonly why: string; readonly instead?: string };

/** A command as it is run. */
export interface Step extends Command {
  readonly runs: string;
}

/**
 * Shell test to run after `command | grep …`. It passes if the command succeeded and grep matched
 * no line.
 */
const GREP_FOUND_NOTHING = 'test "${PIPESTATUS[*]}" = "0 1"';

/**
 * Returns the steps of a page. Throws an error that lists all unmatched notes and all placeholders
 * without a value.
 */
export function stepsOf(page: string, text: string, notes: Notes): readonly Step[] {
  const { values = {}, commands: noted = {}, leftOut = {} } = notes;
  const all = commandsIn(text, notes);
  const read = all.filter(({ section }) => !Object.hasOwn(leftOut, section));
  const fill = (command: string): string =>
    Object.entries(values).reduce(
      (now, [words, value]) => now.replaceAll(words, () => value),
      command,
    );
  const faults = [
    ...Object.keys(leftOut).filter((heading) => !all.some(({ section }) => section === heading)),
    ...Object.keys(values).filter((words) => !read.some((command) => command.text.includes(words))),
    ...Object.keys(noted).filter((key) => !read.some((command) => isNamed(key, command.text))),
  ].map((key) => `${page} has no "${key}" any more; remove it from the notes`);
  const steps = read.flatMap((command): readonly Step[] => {
    const note = Object.entries(noted).find(([key]) => isNamed(key, command.text))?.[1];
    if (note !== undefined && 'why' in note)
      return note.instead === undefined ? [] : [{ ...command, runs: note.instead }];
    const step = { ...command, runs: fill(command.text) };
    for (const word of placeholdersIn(step.runs))
      if (!text.includes(`${word}=`))
        faults.push(`${page}:${command.line}: ${word} has no value; add it to the notes`);
    if (note !== undefined && 'findsNothing' in note)
      return [{ ...step, finds: false, runs: `${step.runs} || ${GREP_FOUND_NOTHING}` }];
    const { first } = note ?? {};
    return first === undefined
      ? [step]
      : [{ ...command, shows: [], finds: false, runs: first }, step];
  });
  if (faults.length > 0) throw new Error(faults.join('\n'));
  return steps;
}

const isNamed = (key: string, command: string): boolean =>
  key.endsWith('…') ? command.startsWith(key.slice(0, -1)) : command === key;

/**
 * Finds placeholders: standalone upper-case words. Only the first line is searched, because
 * here-documents contain other upper-case words.
 */
const placeholdersIn = (command: string): readonly string[] =>
  command.split('\n')[0]?.match(/(?<=[\s=:/.])[A-Z]{3,}(?=[\s@-]|$)/g) ?? [];

/**
 * The pages to run on one new cluster. A page runs to its end, unless its entry names a heading to
 * stop at. A later entry for the same page resumes at that heading.
 */
export interface Course {
  /** The components to start beforehand. If absent, the page starts the cluster itself. */
  readonly only?: 'cluster' | 'mezzo';
  readonly reads: readonly (readonly [page: string, until?: string])[];
}

interface Reading {
  readonly page: string;
  readonly steps: readonly Step[];
}

/**
 * Returns the steps of each course. Throws if a heading is missing or a page is not run to its end.
 */
export function readingsOf(
  courses: readonly Course[],
  stepsIn: (page: string) => readonly Step[],
): readonly (Pick<Course, 'only'> & { readonly readings: readonly Reading[] })[] {
  const left = new Map<string, readonly Step[]>();
  const planned = courses.map(({ reads, ...course }) => ({
    ...course,
    readings: reads.map(([page, until]) => {
      const steps = left.get(page) ?? stepsIn(page);
      const end =
        until === undefined
          ? steps.length
          : steps.findIndex((candidate) => candidate.section === until);
      if (end < 0) throw new Error(`${page} has no commands below a heading "${until}"`);
      left.set(page, steps.slice(end));
      return { page, steps: steps.slice(0, end) };
    }),
  }));
  for (const [page, steps] of left)
    if (steps.length > 0) throw new Error(`nobody reads ${page} from line ${steps[0]?.line} on`);
  return planned;
}

/** The result of a command. */
export interface Outcome {
  /** Exit code, or undefined if the command timed out. */
  readonly code: number | undefined;
  readonly output: string;
}

const NOTHING = /^no (resources found|tasks?|jobs?)\b/im;

/** Describes how a command's result differs from the page, if it does. */
export function faultOf(
  { shows, finds }: Pick<Step, 'shows' | 'finds'>,
  { code, output }: Outcome,
): string | undefined {
  if (code === undefined) return 'it did not end';
  if (code !== 0) return `exit code ${code}`;
  const seen = plain(output);
  const missing = shows.find((texts) => !texts.some((text) => seen.includes(plain(text))));
  if (missing !== undefined) return `it does not show ${missing.join(' or ')}`;
  return finds && (output.trim() === '' || NOTHING.test(output)) ? 'it finds nothing' : undefined;
}

/**
 * Normalizes amounts, ages, white space and case, which vary between clusters and output formats.
 */
const plain = (text: string): string =>
  text
    .toLowerCase()
    .replaceAll(/\d+(\.\d+)?(m\d+s|[ms]|[kmg]i)?\b/g, '#')
    .replaceAll(/\s+/g, ' ')
    .trim();
