import { RE2JS, RE2Set } from 're2js';
import { errorMessage } from './errorMessage.ts';
import { ok, type Result, refuse } from './result.ts';

/**
 * Regular expressions in RE2 syntax, which match in linear time. `re2js` knows the size of a
 * pattern only after compiling it, and compiling can take seconds. So the checks before that step
 * refuse what is slow to compile. The times below are for patterns of `MAX_LENGTH`.
 * Source: Mesos `docs/scheduler-http-api.md` (offer constraints use RE2).
 */

/** Maximum number of instructions. Source: Mesos `--offer_constraints_re2_max_program_size`. */
const MAX_PROGRAM = 100;
const MAX_LENGTH = 4_096;
/** Repetitions are compiled as copies: `a{1000}a{1000}…` takes 3 s. */
const MAX_EXPANDED_LENGTH = 10_000;

/** The flag `i` visits each character of a range: a class of wide ranges takes 4 s. */
const IGNORE_CASE = /\(\?[msU-]*i[imsU-]*[:)]/;
/** Unicode classes are merged range by range: `[\pL\PL…]` takes 0.5 s. */
const FLAGS = RE2JS.DISABLE_UNICODE_GROUPS;

/** A count in braces, and the end of a group or a quote before it. `\x{41}` is no count. */
const REPETITION = /(\)|\\E)?(?<!(?<!\\)\\x)\{(?:\d+,)?(\d+),?\}/g;

export interface LinearPattern {
  /** True when the pattern matches all of `text`. */
  matches(text: string): boolean;
}

/** Compiles a pattern. Errors: a sentence that says what is invalid or too large. */
export function linearPattern(source: string): Result<LinearPattern, string> {
  if (source.length > MAX_LENGTH)
    return refuse(`the pattern is longer than ${MAX_LENGTH} characters`);
  if (expandedLength(source) > MAX_EXPANDED_LENGTH)
    return refuse('the pattern repeats too much; lower the counts in braces, or use + or *');
  if (IGNORE_CASE.test(source))
    return refuse('the flag i is not supported; list both cases, as in [Aa]');
  // A set of one, without a cache: a plain `RE2JS` can keep several MB of tables for each pattern.
  const set = new RE2Set(RE2Set.ANCHOR_BOTH, FLAGS, 0);
  try {
    set.add(source);
    set.compile();
  } catch (error) {
    return refuse(`not a pattern in RE2 syntax without Unicode classes: ${errorMessage(error)}`);
  }
  // Every program starts with an instruction that belongs to no part of the pattern.
  return set.prog.numInst() - 1 > MAX_PROGRAM
    ? refuse(`the pattern needs more than ${MAX_PROGRAM} instructions`)
    : ok({ matches: (text) => set.match(text).length > 0 });
}

/**
 * An upper bound on the length of a pattern with its repetitions written out, and so on the time to
 * compile it. It needs no parser, because it assumes that each repeated group is the whole pattern.
 */
export function expandedLength(source: string): number {
  let length = source.length;
  let copies = 1;
  for (const [, groupEnd, count] of source.matchAll(REPETITION)) {
    if (groupEnd === undefined) length += Number(count);
    else copies *= Math.max(1, Number(count));
  }
  return length * copies;
}
