import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { agentShown } from '../../../words/states.ts';
import { shownTheme } from '../../app/theme.ts';
import { colourReader } from '../../parts/chart/colours.ts';
import { rem, textScale } from '../../parts/textSize.ts';
import { openPage } from '../../route/navigation.ts';
import { type AgentRow, type Colour, heatOf } from './agentState.ts';
import { areasOf, type Cell, cellAt, layoutMap, type MapLayout } from './layoutMap.ts';

const ROOM = 640;
const HEATS = 6;

/** Returns the style sheet colour for an agent. Its state takes precedence over its allocation. */
function fillOf(agent: AgentRow | undefined, colour: Colour): string {
  if (agent === undefined) return 'edge';
  const { mark } = agentShown(agent);
  if (mark === 'lost') return 'fail';
  if (mark === 'stopping') return 'stop';
  const heat = heatOf(agent, colour);
  return heat === undefined ? 'edge' : `heat${Math.min(HEATS - 1, Math.floor(heat * HEATS))}`;
}

interface CanvasState {
  readonly layout: MapLayout;
  readonly theme: string;
  readonly width: number;
  readonly fills: Map<string, string>;
}

/** Redraws the cells whose colour has changed. If the layout has changed, redraws all cells. */
function draw(canvas: HTMLCanvasElement, former: CanvasState | undefined, next: CanvasState): void {
  const context = canvas.getContext('2d');
  if (context === null) return;
  const colour = colourReader();
  const isSame =
    former?.layout === next.layout && former.theme === next.theme && former.width === next.width;
  if (!isSame) {
    const ratio = devicePixelRatio * textScale();
    canvas.width = next.width * ratio;
    canvas.height = next.layout.height * ratio;
    context.scale(ratio, ratio);
    context.font = '12px system-ui, sans-serif';
    context.textBaseline = 'top';
    context.fillStyle = colour('text');
    for (const { text, x, y } of next.layout.labels) context.fillText(text, x, y);
  }
  const { size } = next.layout;
  for (const { agent, x, y } of next.layout.cells) {
    const fill = next.fills.get(agent) ?? 'edge';
    if (isSame && former.fills.get(agent) === fill) continue;
    context.fillStyle = colour(fill);
    context.fillRect(x, y, size, size);
    if (fill.startsWith('heat')) continue;
    // Also draw a shape, for users who cannot distinguish the colours.
    context.fillStyle = colour('bg');
    const third = size / 3;
    if (fill === 'fail') context.fillRect(x + third, y + third, third, third);
    else if (fill === 'edge') context.fillRect(x + 1, y + 1, size - 2, size - 2);
    else context.fillRect(x + size / 5, y + (size * 2) / 5, (size * 3) / 5, size / 5);
  }
}

function useWidth(element: { readonly current: HTMLElement | null }): number {
  const [width, setWidth] = useState(0);
  useEffect(() => {
    if (element.current === null) return undefined;
    const watcher = new ResizeObserver(([entry]) =>
      setWidth(Math.floor((entry?.contentRect.width ?? 0) / textScale())),
    );
    watcher.observe(element.current);
    return () => watcher.disconnect();
  }, []);
  return width;
}

/**
 * A canvas with one cell per agent. Keyboard and screen reader users get the same data from the
 * table view.
 */
export function AgentMap(props: {
  readonly agents: readonly AgentRow[];
  readonly colour: Colour;
  readonly chosen: string;
  readonly choose: (agent: string) => void;
}) {
  const { agents, colour, choose } = props;
  const box = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const drawn = useRef<CanvasState>(undefined);
  const [over, setOver] = useState<Cell>();
  const width = useWidth(box);
  const places = agents.map(({ agent, zone, rack }) => `${zone} ${rack} ${agent}`).join();
  const layout = useMemo(() => layoutMap(areasOf(agents), width, ROOM), [places, width]);
  const colours = shownTheme();
  useLayoutEffect(() => {
    if (canvas.current === null || width === 0) return;
    const fills = new Map(agents.map((agent) => [agent.agent, fillOf(agent, colour)]));
    const next = { layout, theme: colours, width, fills };
    draw(canvas.current, drawn.current, next);
    drawn.current = next;
  });
  const find = (event: MouseEvent): Cell | undefined =>
    cellAt(layout, event.offsetX / textScale(), event.offsetY / textScale());
  const pointed = agents.find(({ agent }) => agent === over?.agent);
  const place = [pointed?.zone, pointed?.rack].filter((part) => part !== undefined).join(' ');
  const marked = layout.cells.find(({ agent }) => agent === props.chosen);
  const frame = (cell: Cell) => ({
    left: rem(cell.x - 2),
    top: rem(cell.y - 2),
    width: rem(layout.size + 4),
    height: rem(layout.size + 4),
  });
  return (
    <div ref={box} class="map">
      <canvas
        ref={canvas}
        style={{ width: rem(width), height: rem(layout.height) }}
        role="img"
        aria-label={`Map of ${agents.length} nodes; the table shows the same data`}
        onMouseMove={(event) => setOver(find(event))}
        onMouseLeave={() => setOver(undefined)}
        onClick={(event) => {
          const cell = find(event);
          if (cell !== undefined) choose(cell.agent);
        }}
        onDblClick={(event) => {
          const cell = find(event);
          if (cell !== undefined) openPage(`agents/${cell.agent}`);
        }}
      />
      {marked === undefined ? null : <span class="frame" style={frame(marked)} />}
      {over === undefined ? null : (
        <>
          <span class="frame over" style={frame(over)} />
          <span
            class="tip"
            style={{
              left: rem(Math.min(over.x, width - 140)),
              top: rem(over.y + layout.size + 6),
            }}
          >
            {over.agent}
            {place === '' ? '' : ` · ${place}`}
          </span>
        </>
      )}
    </div>
  );
}
