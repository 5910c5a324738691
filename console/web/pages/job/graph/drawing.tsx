import { useLayoutEffect, useRef } from 'preact/hooks';
import type { GraphNode } from '../../../../../common/model/dependencies/jobGraph.ts';
import { State } from '../../../parts/mark.tsx';
import { rem } from '../../../parts/textSize.ts';
import { BOX, layoutGraph } from './layoutGraph.ts';
import { parentsText, STEP_STATES } from './stepWords.ts';

export interface StepsProps {
  readonly nodes: readonly GraphNode[];
  /** Id of the step whose details are shown. */
  readonly selected: string;
  readonly select: (id: string) => void;
}

/** Scrolls the selected box into the middle of the frame, without scrolling the page. */
function centre(frame: HTMLElement | null): void {
  const box = frame?.querySelector('[aria-pressed=true]')?.parentElement;
  if (frame && box)
    frame.scrollTo(
      box.offsetLeft - (frame.clientWidth - box.offsetWidth) / 2,
      box.offsetTop - (frame.clientHeight - box.offsetHeight) / 2,
    );
}

/** Draws the steps as buttons. Screen readers get the edges as text in each button. */
export function Drawing({ nodes, selected, select }: StepsProps) {
  const frame = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => centre(frame.current), []);
  const { width, height, boxes, edges } = layoutGraph(nodes);
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const isNear = ({ from, to }: (typeof edges)[number]): boolean =>
    from === selected || to === selected;
  return (
    <div class="graph" ref={frame}>
      <svg viewBox={`0 0 ${width} ${height}`} style={{ width: rem(width) }} aria-hidden="true">
        <marker
          id="graph-arrow"
          markerUnits="userSpaceOnUse"
          markerWidth="8"
          markerHeight="8"
          refX="8"
          refY="4"
          orient="auto"
        >
          <polygon points="0,0 8,4 0,8" />
        </marker>
        {[...edges.filter((edge) => !isNear(edge)), ...edges.filter(isNear)].map((edge) => (
          <path
            key={`${edge.from} ${edge.to}`}
            d={edge.path}
            class={isNear(edge) ? 'near' : ''}
            data-until={edge.until}
            marker-end="url(#graph-arrow)"
          />
        ))}
      </svg>
      <ol aria-label="Jobs, parents first">
        {boxes.map(({ id, x, y }) => {
          const node = byId.get(id);
          return (
            node && (
              <li
                key={id}
                style={{
                  left: rem(x),
                  top: rem(y),
                  width: rem(BOX.width),
                  height: rem(BOX.height),
                }}
              >
                <button
                  type="button"
                  data-state={node.state}
                  aria-pressed={id === selected}
                  title={`${node.name}\n${node.message}`.trim()}
                  onClick={() => select(id)}
                >
                  <span class="strong cut">{node.name}</span>
                  <State {...STEP_STATES[node.state]} />
                  {node.parents.length === 0 ? null : (
                    <span class="unseen">after {parentsText(node)}</span>
                  )}
                </button>
              </li>
            )
          );
        })}
      </ol>
    </div>
  );
}
