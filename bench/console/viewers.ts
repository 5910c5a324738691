import { setTimeout as sleep } from 'node:timers/promises';
import type { Snapshot, TasksPage } from '../../console/wire.ts';
import { loginOf } from './busyConsole.ts';

/**
 * The tables that each page shows. Pages are assigned to viewers round-robin. An empty string means
 * the overview page, which polls for its data.
 */
const PAGES = ['jobs', 'agents', 'jobs,roles', 'tasks', ''];
const OVERVIEW_MS = 5_000;
/** Delay before a page reloads all its data. */
const AGAIN_MS = 1_000;

interface Person {
  readonly url: string;
  readonly headers: { readonly [name: string]: string };
  readonly signal: AbortSignal;
}

/**
 * Simulates the browsers of `people` users. Never resolves; rejects when a request fails or the
 * signal aborts.
 */
export async function browse(url: string, people: number, signal: AbortSignal): Promise<unknown> {
  const persons = Array.from({ length: people }, (_, index) =>
    view({ url, headers: loginOf(`viewer-${index}`), signal }, PAGES[index % PAGES.length] ?? ''),
  );
  return await Promise.all(persons);
}

async function view(person: Person, tables: string): Promise<never> {
  for (;;) {
    if (tables === '') {
      await ask(person, 'overview');
      await sleep(OVERVIEW_MS, undefined, { signal: person.signal });
      continue;
    }
    const position = tables === 'tasks' ? await readTasks(person) : await readRows(person, tables);
    await follow(person, `live?of=${tables}&since=${encodeURIComponent(position)}`);
    await sleep(AGAIN_MS, undefined, { signal: person.signal });
  }
}

async function ask<T>({ url, ...init }: Person, path: string): Promise<T> {
  const response = await fetch(`${url}api/${path}`, init);
  if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
  return (await response.json()) as T;
}

const readRows = async (person: Person, tables: string): Promise<string> =>
  (await ask<Snapshot>(person, `snapshot?of=${tables}`)).position;

async function readTasks(person: Person): Promise<string> {
  const first = await ask<TasksPage>(person, 'tasks');
  for (let { next } = first; next !== null; )
    ({ next } = await ask<TasksPage>(person, `tasks?after=${encodeURIComponent(next)}`));
  return first.position;
}

/**
 * Reads the live stream until the console ends the stream, or disconnects this reader for being
 * slow. The page then reloads all its data.
 */
async function follow({ url, ...init }: Person, path: string): Promise<void> {
  const { body } = await fetch(`${url}api/${path}`, init);
  try {
    for await (const _ of body ?? []);
  } catch (error) {
    if (init.signal.aborted) throw error;
  }
}
