import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { hasTyped, mayDiscard, rescueTyped } from '../route/typedWork.ts';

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
 * or clicking outside closes it and returns the focus to the previously focused element. If the
 * user has typed something, it asks first.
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
    return rescueTyped;
  }, []);
  useEffect(() => {
    const before = document.activeElement;
    const first = panel.current?.querySelector<HTMLElement>(FOCUSABLE);
    first?.focus();
    if (first instanceof HTMLInputElement) first.select();
    const leave = (event: Event): void => {
      if (mayDiscard()) return props.close();
      event.preventDefault();
      event.stopImmediatePropagation();
    };
    const press = (event: KeyboardEvent): void => {
      if (event.key !== 'Escape') return;
      event.preventDefault();
      leave(event);
    };
    // The question waits for the click, so that a “no” can cancel it, and a scroll bar asks nothing.
    let isOutside = false;
    const point = ({ target }: Event): void => {
      const place = panel.current?.parentElement;
      isOutside = !place?.contains(target as Node) && !(target as Element).closest('.cover');
      if (isOutside && !hasTyped()) props.close();
    };
    const click = (event: MouseEvent): void => void (isOutside && event.detail > 0 && leave(event));
    const stop = new AbortController();
    const options = { capture: true, signal: stop.signal };
    document.addEventListener('keydown', press, options);
    document.addEventListener('pointerdown', point, options);
    document.addEventListener('click', click, options);
    return () => {
      stop.abort();
      if (before instanceof HTMLElement && before.isConnected) before.focus();
    };
  }, []);
  return (
    <div ref={panel} class={`panel ${props.size ?? ''}`} role="dialog" aria-label={props.label}>
      {props.children}
    </div>
  );
}
