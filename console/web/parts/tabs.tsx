import type { ComponentChildren } from 'preact';
import { inQuery } from '../route/navigation.ts';
import { withQuery } from '../route/route.ts';
import { chosenPart } from './chosenPart.ts';

export interface Part {
  /** Value of the tab in the URL. */
  readonly name: string;
  readonly title: string;
  readonly show: () => ComponentChildren;
}

/** Tab bar. The selected tab is stored in the URL; the first tab is the default. */
export function Tabs(props: {
  readonly of: readonly Part[];
  /** Extra content at the end of the tab bar, related to the selected tab. */
  readonly children?: ComponentChildren;
}) {
  const [first] = props.of;
  const chosen = chosenPart(props.of, inQuery('tab'));
  return (
    <section class="block">
      <nav class="tabs" aria-label="Sections of this page">
        {props.of.map((part) => (
          <a
            key={part.name}
            href={`${location.pathname}${withQuery(location.search, { tab: part === first ? '' : part.name })}`}
            aria-current={part === chosen ? 'page' : undefined}
          >
            {part.title}
          </a>
        ))}
        {props.children === undefined ? null : <span class="extra">{props.children}</span>}
      </nav>
      {chosen?.show()}
    </section>
  );
}
