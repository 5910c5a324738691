import { parseJobKey } from '../../../common/model/keys.ts';
import { parseFilter } from '../../filter.ts';
import { FILTER_TABLES } from '../../filterTables.ts';
import { jobName } from '../../words/jobKey.ts';

export interface SearchResult {
  readonly name: string;
  /** Kind of the object: `ServiceJob`, `role`. */
  readonly kind: string;
  readonly path: string;
  /** Id that appears in logs and API output, so that users can paste it into the search. */
  readonly id?: string;
}

export interface Names {
  readonly jobs: Iterable<string>;
  readonly roles: Iterable<string>;
  readonly agents: Iterable<string>;
  readonly frameworks: Iterable<{
    readonly framework: string;
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly object?: string | undefined;
  }>;
}

function* allNames({ jobs, roles, agents, frameworks }: Names): Generator<SearchResult> {
  for (const key of jobs)
    yield { name: jobName(key), kind: parseJobKey(key).kind, path: `jobs/${key}`, id: key };
  for (const role of roles) yield { name: role, kind: 'role', path: `roles/${role}` };
  for (const agent of agents) yield { name: agent, kind: 'node', path: `agents/${agent}` };
  for (const { framework: id, name, namespace, object } of frameworks)
    if (namespace !== undefined && object !== undefined)
      yield { name, kind: 'framework', path: `frameworks/${namespace}/${object}`, id };
}

/** Returns the rank of a match (lower is better), or undefined if the name does not match. */
function rankOf(name: string, words: readonly string[]): number | undefined {
  const text = name.toLowerCase();
  let rank = text.length / 1_000;
  for (const word of words) {
    const at = text.indexOf(word);
    if (at < 0) return undefined;
    if (text === word) continue;
    rank += at === 0 || text.endsWith(`/${word}`) ? 1 : '/-.'.includes(text[at - 1] ?? '') ? 2 : 4;
  }
  return rank;
}

/** Name of a task of a job: `shop/checkout-1f3a-131-4`. */
const TASK = /^[a-z0-9][-a-z0-9]*\/[a-z0-9][-a-z0-9.]*-\d+-\d+$/;
/** Any Pod name: framework tasks follow no naming pattern. */
const POD = /^[a-z0-9][-a-z0-9]*\/[a-z0-9][-a-z0-9.]+$/;

const MAX_RESULTS = 12;

/**
 * Returns the best matches for a search. Tasks are not searched here; the tasks page searches them
 * on the server.
 */
export function searchNames(text: string, names: Names): readonly SearchResult[] {
  const typed = text.trim();
  const words = typed
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '');
  if (words.length === 0) return [];
  const ranked: { readonly found: SearchResult; readonly rank: number }[] = [];
  for (const found of allNames(names)) {
    const rank = found.id === typed ? 0 : rankOf(found.name, words);
    if (rank !== undefined) ranked.push({ found, rank });
  }
  ranked.sort((a, b) => a.rank - b.rank || (a.found.name < b.found.name ? -1 : 1));
  const isTask = TASK.test(typed) || (ranked.length === 0 && POD.test(typed));
  const task = isTask ? [{ name: typed, kind: 'task', path: `tasks/${typed}` }] : [];
  return [...task, ...ranked.slice(0, MAX_RESULTS).map(({ found }) => found)];
}

const TITLES = {
  tasks: 'Tasks',
  jobs: 'Jobs',
  agents: 'Nodes',
  roles: 'Roles',
  frameworks: 'Frameworks',
} as const;
type SearchPage = keyof typeof TITLES;

/**
 * Returns the pages whose filter accepts a text such as `role:eng state:failed`. The tasks page is
 * always included.
 */
export function searchPages(
  text: string,
): readonly { readonly page: SearchPage; readonly name: string }[] {
  const hasField = /[a-z]:/i.test(text);
  return (Object.keys(TITLES) as SearchPage[])
    .filter(
      (page) =>
        page === 'tasks' ||
        (hasField && parseFilter(text, FILTER_TABLES[page]).faults.length === 0),
    )
    .map((page) => ({ page, name: `${TITLES[page]} with “${text.trim()}”` }));
}
