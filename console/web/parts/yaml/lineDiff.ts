export interface DiffLine {
  readonly kind: 'same' | 'gone' | 'new';
  readonly text: string;
}

/**
 * Maximum number of lines to compare; objects have a few hundred. In longer texts, everything
 * between the common prefix and suffix counts as changed.
 */
const MAX_LINES = 2_000;

/** The smallest line diff of two texts. */
export function lineDiff(before: readonly string[], after: readonly string[]): readonly DiffLine[] {
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start])
    start += 1;
  let end = 0;
  while (
    end < before.length - start &&
    end < after.length - start &&
    before[before.length - 1 - end] === after[after.length - 1 - end]
  )
    end += 1;
  const same = (texts: readonly string[]): DiffLine[] =>
    texts.map((text) => ({ kind: 'same', text }));
  return [
    ...same(before.slice(0, start)),
    ...middle(before.slice(start, before.length - end), after.slice(start, after.length - end)),
    ...same(before.slice(before.length - end)),
  ];
}

function middle(before: readonly string[], after: readonly string[]): readonly DiffLine[] {
  if (before.length > MAX_LINES || after.length > MAX_LINES)
    return [
      ...before.map((text) => ({ kind: 'gone' as const, text })),
      ...after.map((text) => ({ kind: 'new' as const, text })),
    ];
  const lengths = commonLengths(before, after);
  const lines: DiffLine[] = [];
  let [left, right] = [0, 0];
  const at = (row: number, column: number): number => lengths[row]?.[column] ?? 0;
  while (left < before.length || right < after.length) {
    const text = before[left];
    if (text !== undefined && text === after[right]) {
      lines.push({ kind: 'same', text });
      left += 1;
      right += 1;
    } else if (
      text !== undefined &&
      (right >= after.length || at(left + 1, right) >= at(left, right + 1))
    ) {
      lines.push({ kind: 'gone', text });
      left += 1;
    } else {
      lines.push({ kind: 'new', text: after[right] ?? '' });
      right += 1;
    }
  }
  return lines;
}

/** Returns the length of the longest common subsequence that starts at each pair of lines. */
function commonLengths(
  before: readonly string[],
  after: readonly string[],
): readonly Uint16Array[] {
  const rows = Array.from({ length: before.length + 1 }, () => new Uint16Array(after.length + 1));
  for (let row = before.length - 1; row >= 0; row -= 1)
    for (let column = after.length - 1; column >= 0; column -= 1) {
      const [here, below] = [rows[row], rows[row + 1]];
      if (here === undefined || below === undefined) continue;
      here[column] =
        before[row] === after[column]
          ? (below[column + 1] ?? 0) + 1
          : Math.max(below[column] ?? 0, here[column + 1] ?? 0);
    }
  return rows;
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
