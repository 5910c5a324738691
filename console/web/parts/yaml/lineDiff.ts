import { diffArrays } from 'diff';

export interface DiffLine {
  readonly kind: 'same' | 'gone' | 'new';
  readonly text: string;
}

/**
 * If more lines than this differ, the diff reports every line as changed. A typical object has only
 * a few hundred lines.
 */
const MAX_EDITS = 2_000;

/** The smallest line diff of two texts. */
export function lineDiff(before: string[], after: string[]): readonly DiffLine[] {
  const changes = diffArrays(before, after, { maxEditLength: MAX_EDITS }) ?? [
    { value: before, added: false, removed: true },
    { value: after, added: true, removed: false },
  ];
  return changes.flatMap(({ value, added, removed }) =>
    value.map((text): DiffLine => ({ kind: added ? 'new' : removed ? 'gone' : 'same', text })),
  );
}

/** Changed lines with some context; `undefined` marks omitted lines. */
export function aroundChanges(
  lines: readonly DiffLine[],
  near = 3,
): readonly (DiffLine | undefined)[] {
  const shown = new Set<number>();
  for (const [index, { kind }] of lines.entries())
    if (kind !== 'same') for (let at = index - near; at <= index + near; at += 1) shown.add(at);
  const result: (DiffLine | undefined)[] = [];
  for (const [index, line] of lines.entries()) {
    if (shown.has(index)) result.push(line);
    else if (shown.has(index - 1)) result.push(undefined);
  }
  return result.at(-1) === undefined ? result.slice(0, -1) : result;
}
