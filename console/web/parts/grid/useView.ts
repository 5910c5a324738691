import type { RefObject } from 'preact';
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { RESTS_AFTER_MS, ScrollPace } from './scrollPace.ts';
import type { View } from './visibleRows.ts';

const FIRST: View = { top: 0, height: 1_000 };

export interface ScrolledView extends View {
  /** Whether the page is scrolling too fast to read. */
  readonly isFlying: boolean;
}

/**
 * Tracks the visible part of an element while its page scrolls. The result changes in increments of
 * `step`, to cause fewer renders.
 */
export function useView(element: RefObject<HTMLElement | null>, step: number): ScrolledView {
  const [view, setView] = useState(FIRST);
  const [isFlying, setFlying] = useState(false);
  const measure = (): void => {
    const page = element.current?.closest('.page');
    if (!page || !element.current) return;
    const top = page.getBoundingClientRect().top - element.current.getBoundingClientRect().top;
    const shown = { top: Math.floor(top / step) * step, height: page.clientHeight + step };
    setView((former) =>
      former.top === shown.top && former.height === shown.height ? former : shown,
    );
  };
  useLayoutEffect(measure);
  useEffect(() => {
    const page = element.current?.closest('.page');
    if (!page) return undefined;
    const pace = new ScrollPace();
    let rest: ReturnType<typeof setTimeout> | undefined;
    const onScroll = ({ timeStamp }: Event): void => {
      setFlying(pace.isFlying(page.scrollTop / page.clientHeight, timeStamp));
      clearTimeout(rest);
      rest = setTimeout(() => setFlying(false), RESTS_AFTER_MS);
      measure();
    };
    page.addEventListener('scroll', onScroll, { passive: true });
    addEventListener('resize', measure);
    return () => {
      clearTimeout(rest);
      page.removeEventListener('scroll', onScroll);
      removeEventListener('resize', measure);
    };
  }, []);
  return { ...view, isFlying };
}
