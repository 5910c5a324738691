/** A group of agents, such as a zone with its racks. */
export interface Area {
  readonly name: string;
  readonly racks: readonly { readonly name: string; readonly agents: readonly string[] }[];
}

export interface Cell {
  readonly agent: string;
  readonly x: number;
  readonly y: number;
}

export interface MapLayout {
  readonly cells: readonly Cell[];
  readonly labels: readonly { readonly text: string; readonly x: number; readonly y: number }[];
  /** Side of a cell, without the gap to the next one. */
  readonly size: number;
  readonly height: number;
}

const MIN_CELL_SIZE = 5;
const MAX_CELL_SIZE = 16;
const LABEL = 20;
const BETWEEN_AREAS = 16;

/** Groups agents by zone and rack, in natural order: rack 2 before rack 10. */
export function areasOf(
  agents: Iterable<{
    readonly agent: string;
    readonly zone?: string | undefined;
    readonly rack?: string | undefined;
  }>,
): readonly Area[] {
  const order = new Intl.Collator('en', { numeric: true }).compare;
  const sorted = [...agents].toSorted((left, right) => order(left.agent, right.agent));
  const named = (all: ReadonlyMap<string, typeof sorted>) =>
    [...all].toSorted(([left], [right]) => order(left, right));
  return named(Map.groupBy(sorted, ({ zone = '' }) => zone)).map(([name, of]) => ({
    name,
    racks: named(Map.groupBy(of, ({ rack = '' }) => rack)).map(([rack, here]) => ({
      name: rack,
      agents: here.map(({ agent }) => agent),
    })),
  }));
}

/**
 * Returns the number of columns for a rack. A rack is drawn about twice as high as it is wide,
 * preferably without empty cells.
 */
function columnsFor(agents: number): number {
  const ideal = Math.sqrt(agents / 2);
  const choices = [-1, 0, 1, 2].map((more) => Math.max(1, Math.floor(ideal) + more));
  const cost = (columns: number): number =>
    Math.abs(columns - ideal) + (Math.ceil(agents / columns) * columns - agents);
  return choices.toSorted((left, right) => cost(left) - cost(right))[0] ?? 1;
}

function place(areas: readonly Area[], width: number, size: number): MapLayout {
  const step = size + (size > 8 ? 2 : 1);
  const gap = Math.max(4, Math.round(step * 0.6));
  const largest = Math.max(
    1,
    ...areas.flatMap(({ racks }) => racks.map(({ agents }) => agents.length)),
  );
  const isPlain = areas.every(({ racks }) => racks.length < 2);
  // Without racks the agents fill whole lines.
  const rows = isPlain ? 1 : Math.ceil(largest / columnsFor(largest));
  const cells: Cell[] = [];
  const labels: { text: string; x: number; y: number }[] = [];
  let y = 0;
  for (const { name, racks } of areas) {
    if (name !== '') labels.push({ text: name, x: 0, y });
    if (name !== '') y += LABEL;
    let x = 0;
    for (const { agents } of racks) {
      const columns = Math.ceil(agents.length / rows);
      const isWide = columns * step > width;
      if (x > 0 && x + columns * step > width) {
        x = 0;
        y += rows * step + gap;
      }
      const perLine = isWide ? Math.max(1, Math.floor(width / step)) : columns;
      for (const [index, agent] of agents.entries())
        cells.push({
          agent,
          x: x + (index % perLine) * step,
          y: y + Math.floor(index / perLine) * step,
        });
      if (isWide) y += (Math.ceil(agents.length / perLine) - rows) * step;
      x += columns * step + gap;
    }
    y += rows * step + BETWEEN_AREAS;
  }
  return { cells, labels, size, height: Math.max(0, y - BETWEEN_AREAS) };
}

/** Lays out all agents, using the largest cell size that fits. */
export function layoutMap(areas: readonly Area[], width: number, height: number): MapLayout {
  for (let size = MAX_CELL_SIZE; size > MIN_CELL_SIZE; size -= 1) {
    const layout = place(areas, width, size);
    if (layout.height <= height) return layout;
  }
  return place(areas, width, MIN_CELL_SIZE);
}

/** Returns the cell at a point. The gap after a cell counts as part of that cell. */
export function cellAt({ cells, size }: MapLayout, x: number, y: number): Cell | undefined {
  return cells.find(
    (cell) => x >= cell.x && x < cell.x + size + 1 && y >= cell.y && y < cell.y + size + 1,
  );
}
