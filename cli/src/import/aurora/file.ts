import { dirname, join } from 'node:path';
import { readAs } from '../fileFormat.ts';
import type { Choices, Converted } from '../types.ts';
import { Budget } from './budget.ts';
import type { Program } from './builtins.ts';
import { convertJob } from './job.ts';
import { interpolated } from './mustache.ts';
import { Reader } from './read.ts';
import { ReadError } from './tokens.ts';
import { dictionaryOf, isList, isStruct, ValueError } from './values.ts';

/** Maximum include depth. It prevents endless recursion when files include each other. */
const MAX_INCLUDED = 20;

/** The cost of opening an included file, in values. */
const INCLUDE_COST = 1000;

/**
 * Converts the `jobs` list of an Aurora file. `include()` may only read files in the same folder.
 */
export function importAurora(
  file: string,
  choices: Choices,
  load: (file: string) => string = (name) => readAs('aurora', name),
): readonly Converted[] {
  const { bind = {} } = choices;
  const { names, budget, notes } = readProgram(file, new Map(Object.entries(bind)), load);
  const jobs = names.get('jobs');
  if (!isList(jobs)) throw new Error(`${file} defines no list named jobs`);
  const filled = jobs.map((job, index) => {
    try {
      if (!isStruct(job)) throw new ValueError('it is not a Job');
      budget.spend(notes.size);
      return interpolated({ ...job, bound: [dictionaryOf(bind), ...job.bound] }, budget);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      throw new Error(`${file}: jobs[${index}]: ${error.message}`, { cause: error });
    }
  });
  return filled
    .map((job) => convertJob(job, choices))
    .map((job) => ({ ...job, notes: [...notes, ...job.notes] }));
}

function readProgram(main: string, bind: Program['bind'], load: (file: string) => string): Program {
  let depth = 0;
  const include = (other: string): void => {
    if (!/^(\.\/)?[\w-][\w.-]*$/.test(other))
      throw new ValueError(`it includes ${other}: only files in the same folder are read`);
    if (depth >= MAX_INCLUDED)
      throw new ValueError(`it includes ${other}: too many files in a chain of includes`);
    const file = join(dirname(main), other);
    const source = load(file);
    program.budget.spend(INCLUDE_COST + source.length / 4);
    depth += 1;
    read(file, source, program);
    depth -= 1;
  };
  const program: Program = {
    names: new Map(),
    budget: new Budget(),
    notes: new Set(),
    bind,
    include,
  };
  read(main, load(main), program);
  return program;
}

function read(file: string, source: string, program: Program): void {
  try {
    new Reader(source, program).readAll();
  } catch (error) {
    if (!(error instanceof ReadError)) throw error;
    throw new Error(`${file}:${error.line}: ${error.message}`, { cause: error });
  }
}
