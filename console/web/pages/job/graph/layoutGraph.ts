import type { GraphNode } from '../../../../../common/model/dependencies/jobGraph.ts';

/** Sizes in pixels. */
export const BOX = { width: 184, height: 46 } as const;
const COLUMN_GAP = 48;
const ROW_GAP = 8;
const MARGIN = 8;
/** Keeps the edge that closes a cycle apart from the edge in the other direction. */
const BACK_OFFSET = 12;

type Node = Pick<GraphNode, 'id' | 'layer' | 'parents'>;

export interface GraphLayout {
  readonly width: number;
  readonly height: number;
  /** Top left corners, by column and then from top to bottom. */
  readonly boxes: readonly { readonly id: string; readonly x: number; readonly y: number }[];
  /** `path` is an SVG path from the parent to the child. */
  readonly edges: readonly {
    readonly from: string;
    readonly to: string;
    readonly until: string;
    readonly path: string;
  }[];
}

/**
 * A place in a column: the box of a job, or the lane in which the edges of a job in an earlier
 * column pass between the boxes.
 */
interface Slot {
  readonly height: number;
  /** Ids of the connected slots in the previous column. */
  readonly sources: string[];
  middle: number;
}

type Column = Map<string, Slot>;

const columnX = (layer: number): number => MARGIN + layer * (BOX.width + COLUMN_GAP);

/**
 * Lays a graph out from left to right, with one column per layer.
 * Guarantees: no boxes overlap, no edge crosses a box, and a change of state moves nothing.
 */
export function layoutGraph(nodes: readonly Node[]): GraphLayout {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const links = nodes.flatMap((child) =>
    child.parents.flatMap(({ id, until }) => {
      const parent = byId.get(id);
      return parent === undefined || parent === child ? [] : [{ parent, child, until }];
    }),
  );
  const columns: Column[] = [];
  for (const { id, layer } of nodes)
    (columns[layer] ??= new Map()).set(id, { height: BOX.height, sources: [], middle: 0 });
  for (const { parent, child } of links) {
    const [left, right] = parent.layer < child.layer ? [parent, child] : [child, parent];
    for (const column of columns.slice(left.layer + 1, right.layer))
      column.set(left.id, { height: 0, sources: [left.id], middle: 0 });
    columns[right.layer]?.get(right.id)?.sources.push(left.id);
  }
  const bottoms = columns.map((column, layer) => stack(column, columns[layer - 1]));
  const middle = (layer: number, id: string): number => columns[layer]?.get(id)?.middle ?? 0;
  return {
    width: columnX(columns.length) - COLUMN_GAP + MARGIN,
    height: Math.max(0, ...bottoms),
    boxes: nodes
      .map(({ id, layer }) => ({ id, x: columnX(layer), y: middle(layer, id) - BOX.height / 2 }))
      .toSorted((left, right) => left.x - right.x || left.y - right.y),
    edges: links.map(({ parent, child, until }) => ({
      from: parent.id,
      to: child.id,
      until,
      path: edgePath(parent, child, middle),
    })),
  };
}

/**
 * Places the slots of a column in the order of their sources, which avoids most crossings. No slot
 * lies above its highest source, so chains are straight. Returns the bottom of the column.
 */
function stack(column: Column, previous: Column | undefined): number {
  const ordered = [...column.values()]
    .map((slot) => {
      const middles = slot.sources.map((id) => previous?.get(id)?.middle ?? 0);
      const mean = middles.reduce((sum, y) => sum + y / middles.length, 0);
      return { slot, mean, highest: Math.min(mean, ...middles) };
    })
    .toSorted((left, right) => left.mean - right.mean);
  let top = MARGIN;
  for (const { slot, highest } of ordered) {
    slot.middle = Math.max(top + slot.height / 2, highest);
    top = slot.middle + slot.height / 2 + ROW_GAP;
  }
  return top;
}

function edgePath(
  parent: Node,
  child: Node,
  middle: (layer: number, id: string) => number,
): string {
  const isBack = parent.layer > child.layer;
  const [left, right, offset] = isBack ? [child, parent, BACK_OFFSET] : [parent, child, 0];
  const points = [{ x: columnX(left.layer) + BOX.width, y: middle(left.layer, left.id) + offset }];
  for (let layer = left.layer + 1; layer < right.layer; layer += 1) {
    const y = middle(layer, left.id);
    points.push({ x: columnX(layer), y }, { x: columnX(layer) + BOX.width, y });
  }
  points.push({ x: columnX(right.layer), y: middle(right.layer, right.id) + offset });
  return (isBack ? points.toReversed() : points)
    .map(({ x, y }, index, all) => {
      const last = all[index - 1];
      if (last === undefined) return `M${x} ${y}`;
      const bend = last.x + (x - last.x) / 4;
      return `C${(last.x + x) / 2} ${last.y} ${bend} ${y} ${x} ${y}`;
    })
    .join('');
}
