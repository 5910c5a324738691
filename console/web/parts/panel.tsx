import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';

export type PanelSize = 'wide' | 'menu';

const FOCUSABLE = 'input, select, textarea, button, a[href]';

const MARGIN = 8;

/**
 * Moves a panel to the right if it would overflow the left edge of the page. This can happen
 * because panels are right-aligned with their button.
 */
function moveInside(panel: HTMLElement): void {
  if (getComputedStyle(panel).position === 'fixed') return;
  const edge = panel.closest('.page')?.getBoundingClientRect().left ?? 0;
  const missing = edge + MARGIN - panel.getBoundingClientRect().left;
  if (missing > 0) panel.style.right = `${-missing}px`;
}

/**
 * A panel that opens below its button or, on a phone, at the bottom of the screen. Pressing Escape
 * or clicking outside closes it and returns the focus to the previously focused element.
 */
export function Panel(props: {
  readonly label: string;
  readonly close: () => void;
  readonly size?: PanelSize | undefined;
  readonly children: ComponentChildren;
}) {
  const panel = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (panel.current !== null) moveInside(panel.current);
  }, []);
  useEffect(() => {
    const before = document.activeElement;
    const first = panel.current?.querySelector<HTMLElement>(FOCUSABLE);
    first?.focus();
    if (first instanceof HTMLInputElement) first.select();
    const press = (event: KeyboardEvent): void => {
      if (event.key !== 'Escape') return;
      event.preventDefault();
      props.close();
    };
    const click = (event: PointerEvent): void => {
      const place = panel.current?.parentElement;
      if (event.target instanceof Node && place?.contains(event.target) === false) props.close();
    };
    document.addEventListener('keydown', press, true);
    document.addEventListener('pointerdown', click);
    return () => {
      document.removeEventListener('keydown', press, true);
      document.removeEventListener('pointerdown', click);
      if (before instanceof HTMLElement && before.isConnected) before.focus();
    };
  }, []);
  return (
    <div ref={panel} class={`panel ${props.size ?? ''}`} role="dialog" aria-label={props.label}>
      {props.children}
    </div>
  );
}
