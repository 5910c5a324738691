import { createHash } from 'node:crypto';
import type { Profiler } from 'node:inspector';

// A gap is a stretch of the operator's source that no seed has run: a branch or a whole function.

export const SOURCE_ROOT = new URL('../../../operator/src/', import.meta.url);

/** Offsets in a source file. The end is exclusive. */
export type Span = readonly [start: number, end: number];

/** What one process has not reached. */
export interface Recording {
  readonly seeds: number;
  readonly files: readonly {
    /** The path from `operator/src/`. */
    readonly path: string;
    /** Identifies the text to which the offsets refer. */
    readonly digest: string;
    readonly unreached: readonly Span[];
  }[];
}

export interface Gap {
  /** The number of the first line. */
  readonly line: number;
  /** The code of each line that the gap touches. */
  readonly code: readonly string[];
}

export const digestOf = (source: string): string => createHash('sha1').update(source).digest('hex');

/** Returns the spans that never ran. V8's ranges are nested, and the innermost one counts. */
export function unreachedIn(ranges: readonly Profiler.CoverageRange[]): readonly Span[] {
  const isUnreached = new Uint8Array(1 + Math.max(0, ...ranges.map(({ endOffset }) => endOffset)));
  const outerFirst = ranges.toSorted(
    (left, right) => left.startOffset - right.startOffset || right.endOffset - left.endOffset,
  );
  for (const { startOffset, endOffset, count } of outerFirst)
    isUnreached.fill(Number(count === 0), startOffset, endOffset);
  const spans: Span[] = [];
  for (let start = isUnreached.indexOf(1); start >= 0; ) {
    const end = isUnreached.indexOf(0, start);
    spans.push([start, end]);
    start = isUnreached.indexOf(1, end);
  }
  return spans;
}

/** Returns what neither of two runs has reached. */
export const intersect = (left: readonly Span[], right: readonly Span[]): readonly Span[] =>
  left
    .flatMap(([start, end]) =>
      right.map(([from, to]): Span => [Math.max(start, from), Math.min(end, to)]),
    )
    .filter(([start, end]) => start < end);

/** A line counts unless it is a comment, or has only brackets and the like. */
export const isCode = (line: string): boolean =>
  !/^\s*(\/\/|\/?\*)/.test(line) && /[^\s()[\]{};,]/.test(line);

export const gapsIn = (source: string, unreached: readonly Span[]): readonly Gap[] =>
  unreached.flatMap(([start, end]) => {
    const lines = source.slice(start, end).split('\n');
    const line = source.slice(0, start).split('\n').length + lines.findIndex(isCode);
    const code = lines.filter(isCode).map((text) => text.trim());
    return code.length === 0 ? [] : { line, code };
  });
