import { useRef, useState } from 'preact/hooks';
import { useRows } from '../data/live.ts';
import { hrefOf } from '../route/route.ts';
import { type SearchResult, searchNames, searchPages } from './searchNames.ts';

/** A search result: an object, or a list page with a filter. */
interface Hit extends SearchResult {
  readonly filter?: string;
}

/**
 * Search results. The full list of names is loaded only when the user starts searching, because no
 * page needs that list.
 */
function Results(props: {
  readonly text: string;
  readonly chosen: number;
  readonly found: { current: readonly Hit[] };
}) {
  const jobs = useRows('jobs');
  const roles = useRows('roles');
  const agents = useRows('agents');
  const frameworks = useRows('frameworks');
  const found = searchNames(props.text, {
    jobs: jobs?.keys() ?? [],
    roles: roles?.keys() ?? [],
    agents: agents?.keys() ?? [],
    frameworks: frameworks?.values() ?? [],
  });
  const filter = props.text.trim();
  const pages = searchPages(filter).map(({ page, name }) => ({
    name,
    kind: '',
    path: page,
    filter,
  }));
  const all: readonly Hit[] = [...found, ...pages];
  props.found.current = all;
  return (
    <div class="found" id="found" role="listbox" aria-label="Search results">
      {all.map((hit, index) => (
        <a
          key={`${hit.kind} ${hit.path}`}
          role="option"
          aria-selected={index === Math.min(props.chosen, all.length - 1)}
          href={hrefOf(hit.path, { q: hit.filter })}
        >
          {hit.name}
          <span class="where">{hit.kind}</span>
        </a>
      ))}
    </div>
  );
}

export function Search() {
  const [text, setText] = useState('');
  const [chosen, setChosen] = useState(0);
  const [isOpen, setOpen] = useState(false);
  const found = useRef<readonly Hit[]>([]);
  const field = useRef<HTMLInputElement>(null);
  const leave = (): void => {
    setText('');
    setOpen(false);
    field.current?.blur();
  };
  const press = (event: KeyboardEvent): void => {
    const lastIndex = found.current.length - 1;
    if (event.key === 'ArrowDown') setChosen(Math.min(lastIndex, chosen + 1));
    else if (event.key === 'ArrowUp') setChosen(Math.max(0, chosen - 1));
    else if (event.key === 'Escape') leave();
    else if (event.key === 'Enter' && text.trim() !== '') {
      field.current?.parentElement?.querySelector<HTMLElement>('[aria-selected="true"]')?.click();
      leave();
    } else return;
    event.preventDefault();
  };
  return (
    <search
      class="search"
      onClick={(event) => event.target instanceof HTMLAnchorElement && leave()}
    >
      <input
        ref={field}
        data-key="search"
        type="text"
        role="combobox"
        aria-expanded={isOpen && text !== ''}
        aria-controls="found"
        aria-label="Search jobs, tasks, nodes, roles"
        placeholder="Search jobs, tasks, nodes, roles"
        autocomplete="off"
        spellcheck={false}
        value={text}
        onFocus={() => setOpen(true)}
        onBlur={() => setTimeout(() => setOpen(false), 150)}
        onInput={({ currentTarget }) => {
          setText(currentTarget.value);
          setChosen(0);
        }}
        onKeyDown={press}
      />
      <kbd aria-hidden="true">/</kbd>
      {isOpen && text.trim() !== '' ? <Results text={text} chosen={chosen} found={found} /> : null}
    </search>
  );
}
