import type { ComponentChildren } from 'preact';
import { inQuery, setQuery } from '../route/navigation.ts';
import { withQuery } from '../route/route.ts';

/** Filter input of a table. Its value is stored in the URL. */
export const FilterBar = (props: {
  readonly example: string;
  readonly faults: readonly string[];
  readonly children?: ComponentChildren;
}) => (
  <div class="filter">
    <input
      class="field"
      type="text"
      aria-label="Filter"
      placeholder={`Filter, such as ${props.example}`}
      autocomplete="off"
      spellcheck={false}
      value={inQuery('q')}
      onInput={({ currentTarget }) => setQuery({ q: currentTarget.value })}
    />
    {props.children}
    {props.faults.map((fault) => (
      <span key={fault} class="fault">
        {fault}
      </span>
    ))}
  </div>
);

/** An option that is stored in the URL. Clicking the selected option clears it. */
export const Chip = (props: {
  readonly name: string;
  readonly value: string;
  readonly usual?: string;
  readonly children: ComponentChildren;
}) => {
  const isChosen = inQuery(props.name, props.usual ?? '') === props.value;
  const next = isChosen || props.value === props.usual ? '' : props.value;
  // Changing the filter returns the list to its first page.
  const query = withQuery(location.search, { [props.name]: next, after: '' });
  return (
    <a href={`${location.pathname}${query}`} aria-current={isChosen ? 'true' : undefined}>
      {props.children}
    </a>
  );
};
