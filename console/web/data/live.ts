import { batch, type Signal, signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { type BackOff, backOffMs } from '../../../common/model/backOff.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { FeedRows, FeedTable } from '../../../common/schema/http/feed.ts';
import type { OperatorState, Snapshot, TableChange, TasksPage } from '../../wire.ts';
import { BASE } from '../route/route.ts';
import { call, findSession, session } from './api.ts';
import { Rows } from './rows.ts';
import { openStream } from './stream.ts';
import { TaskList } from './taskList.ts';

type Table = Exclude<FeedTable, 'tasks'>;

/** Connection states: from the console to the operator, and from the page to the console. */
export const operatorState = signal<OperatorState | undefined>(undefined);
export const lostSince = signal<number | undefined>(undefined);
/** Error message if rows cannot be loaded. */
export const liveFailure = signal<string | undefined>(undefined);

/** Missing permissions that hide rows, such as `list roles.mezzo.dev`. */
export const missingRights = signal<Snapshot['missing']>({});

const HIDDEN_MS = 30_000;
/** How long an unused table is kept, as the next page often shows the same tables. */
const UNUSED_MS = 60_000;
const FIRST_PAUSE_MS = 1_000;
const RETRY: BackOff = { firstMs: FIRST_PAUSE_MS, longestMs: 30_000 };

const tables = new Map<Table, Rows<object>>();
const revisions = new Map<FeedTable, Signal<number>>();
/** Followed tables, each with the number of components that show it. */
const wanted = new Map<Table, number>();
/** Tables whose old rows are shown until the new ones are loaded. */
const outdated = new Set<FeedTable>();
let tasks: TaskList | undefined;
let taskFilter: string | undefined;
let position: string | undefined;
let stream: { readonly query: string; readonly close: () => void } | undefined;
let isRunning = false;
/** True if the tab has been hidden for a while. */
let isResting = false;
/** Number of retries since the stream was last open. */
let retries = 0;
let again: ReturnType<typeof setTimeout> | undefined;

function revisionOf(table: FeedTable): Signal<number> {
  const known = revisions.get(table) ?? signal(0);
  revisions.set(table, known);
  return known;
}
const bump = (table: FeedTable): void => {
  revisionOf(table).value += 1;
};

function applyChanges(changes: readonly TableChange[], at: string): void {
  position = at;
  batch(() => {
    for (const change of changes) {
      if (change.table === 'tasks') tasks?.apply(change);
      else tables.get(change.table)?.apply(change);
      bump(change.table);
    }
  });
}

function startAnew(): void {
  close();
  position = undefined;
  for (const table of [...tables.keys(), 'tasks'] as const) outdated.add(table);
  syncLater();
}

function close(): void {
  stream?.close();
  stream = undefined;
}

/**
 * Loads missing tables, then follows them. Tables that are requested meanwhile are loaded in the
 * same run.
 */
function sync(): void {
  if (!session.peek() || isResting || isRunning) return;
  isRunning = true;
  void run();
}

function syncLater(): void {
  clearTimeout(again);
  retries += 1;
  again = setTimeout(sync, backOffMs(RETRY, retries));
}

async function run(): Promise<void> {
  try {
    while (isBehind()) await load();
    liveFailure.value = undefined;
  } catch (error) {
    liveFailure.value = errorMessage(error);
    // Also after a 401, because the user may have logged in again while the request was under way.
    syncLater();
  } finally {
    isRunning = false;
  }
}

const missing = (): readonly Table[] =>
  [...wanted.keys()].filter((table) => !tables.has(table) || outdated.has(table));
const lacksTasks = (): boolean => tasks?.filter !== taskFilter || outdated.has('tasks');
const isBehind = (): boolean =>
  !isResting && (missing().length > 0 || lacksTasks() || stream?.query !== streamQuery());

async function load(): Promise<void> {
  // Save the position before loading. Changes that arrive during the load advance it, but cover
  // only the tables that were already followed.
  const before = position;
  const names = missing();
  if (names.length > 0) {
    const snapshot = await call<Snapshot>(`api/snapshot?of=${names.join(',')}`);
    // Keep the older position. Some changes are then received twice, which is harmless.
    position ??= snapshot.position;
    missingRights.value = snapshot.missing;
    for (const name of names) {
      const rows = snapshot.tables[name];
      tables.set(name, new Rows(rows ?? { columns: [], rows: [] }));
      outdated.delete(name);
      bump(name);
    }
  }
  if (lacksTasks()) await loadTasks(taskFilter);
  if (before !== undefined && position !== undefined) position = before;
  connect();
}

const tasksPath = (filter: string, after = ''): string =>
  `api/tasks?q=${encodeURIComponent(filter)}${after === '' ? '' : `&after=${encodeURIComponent(after)}`}`;

async function loadTasks(filter: string | undefined): Promise<void> {
  if (filter === undefined) {
    tasks = undefined;
    outdated.delete('tasks');
    return;
  }
  const page = await call<TasksPage>(tasksPath(filter));
  position ??= page.position;
  const { tasks: _, ...others } = missingRights.peek();
  missingRights.value = page.missing === null ? others : { ...others, tasks: page.missing };
  const list = new TaskList(filter, page);
  tasks = list;
  outdated.delete('tasks');
  bump('tasks');
  loadFurther(list).catch(() => {
    if (tasks !== list) return;
    outdated.add('tasks');
    syncLater();
  });
}

/** Loads the remaining pages of a long list while the first page is already shown. */
async function loadFurther(list: TaskList): Promise<void> {
  if (list.next === null || tasks !== list) return;
  list.addPage(await call<TasksPage>(tasksPath(list.filter, list.next)));
  bump('tasks');
  await loadFurther(list);
}

function streamQuery(): string | undefined {
  const of = [...wanted.keys(), ...(taskFilter === undefined ? [] : ['tasks'])]
    .toSorted()
    .join(',');
  if (of === '') return undefined;
  return `of=${of}${taskFilter === undefined ? '' : `&q=${encodeURIComponent(taskFilter)}`}`;
}

function connect(): void {
  const query = streamQuery();
  if (query === stream?.query) return;
  close();
  if (query === undefined || position === undefined || isResting) {
    lostSince.value = undefined;
    return;
  }
  const url = `${BASE}api/live?${query}&since=${encodeURIComponent(position)}`;
  const closeStream = openStream(url, {
    change: applyChanges,
    reset: startAnew,
    state: (state) => {
      operatorState.value = state;
    },
    open: () => {
      lostSince.value = undefined;
      retries = 0;
    },
    lost: (isOver) => {
      lostSince.value ??= Date.now();
      if (!isOver) return;
      close();
      void findSession();
      syncLater();
    },
  });
  stream = { query, close: closeStream };
}

/**
 * Sets the operator's state from a polled response, for pages without live rows. A stream takes
 * precedence: the response may be older, and the stream sends each change only once.
 */
export function maybeSetOperatorState(state: OperatorState): void {
  if (stream === undefined) operatorState.value = state;
}

/** Stops following tables that no page has shown for a while. */
function forgetUnused(): void {
  for (const [table, users] of wanted)
    if (users === 0) {
      wanted.delete(table);
      outdated.add(table);
    }
  sync();
}

/** Rows of a table, kept up to date; undefined until they are loaded. */
export function useRows<Name extends Table>(
  name: Name,
): ReadonlyMap<string, FeedRows[Name]> | undefined {
  useEffect(() => {
    wanted.set(name, (wanted.get(name) ?? 0) + 1);
    sync();
    return () => {
      wanted.set(name, (wanted.get(name) ?? 1) - 1);
      setTimeout(forgetUnused, UNUSED_MS);
    };
  }, [name]);
  const revision = revisionOf(name).value;
  return revision === 0
    ? undefined
    : (tables.get(name)?.all as ReadonlyMap<string, FeedRows[Name]>);
}

/**
 * Returns the tasks that match a filter. A page can follow only one filter at a time. `revision`
 * changes whenever the tasks change.
 */
export function useTasks(filter: string): {
  readonly list: TaskList | undefined;
  readonly revision: number;
} {
  useEffect(() => {
    taskFilter = filter;
    sync();
    return () => {
      if (taskFilter === filter) taskFilter = undefined;
      setTimeout(sync, FIRST_PAUSE_MS);
    };
  }, [filter]);
  const revision = revisionOf('tasks').value;
  return { list: tasks?.filter === filter ? tasks : undefined, revision };
}

export const tableRevision = (name: FeedTable): number => revisionOf(name).value;

/**
 * Closes the tab's connection after the tab has been hidden for 30 seconds, and reconnects when the
 * tab is shown again.
 */
export function restWhileHidden(): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const rest = (): void => {
    isResting = true;
    close();
  };
  document.addEventListener('visibilitychange', () => {
    clearTimeout(timer);
    isResting = false;
    if (document.hidden) timer = setTimeout(rest, HIDDEN_MS);
    else sync();
  });
  session.subscribe((who) => {
    if (who) sync();
    else if (who === null) close();
  });
}
